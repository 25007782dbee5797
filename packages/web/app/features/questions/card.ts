import { parseSubjectCard, type SubjectCard } from "@quorate/sdk/internal/queries";
import { readShared } from "../../lib/share.ts";

/**
 * Parses a subject card, which a person gives to those who may ask about them.
 *
 * @param site - The query market of this network; a card for another one is refused.
 * @throws FatalError `SUBJECT_CARD_INVALID`, `SUBJECT_CARD_OTHER_MARKET`.
 */
export function readCard(text: string, site: Pick<SubjectCard, "chainId" | "market">): SubjectCard {
  return parseSubjectCard(readShared(text, "a card"), site);
}
