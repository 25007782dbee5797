import type { FetchedDataset } from "@quorate/sdk/queries";
import { type AskDraft, type DraftedStatement, draftedStatement, topicsOf } from "../ask-draft.ts";

/**
 * What a draft says now: today is the day on which it is asked, not the one on which it was written.
 *
 * @param draft - As typed.
 * @param dataset - What the provider answers about.
 */
export function draftedOf(draft: AskDraft, { definition }: FetchedDataset): DraftedStatement | undefined {
  const topics = topicsOf(definition);
  const topic = topics.find(({ id }) => id === draft.topic) ?? topics[0];
  if (topic === undefined) return;
  const now = Math.floor(Date.now() / 1000);
  return draftedStatement(draft, topic, { now, history: definition.history });
}
