// Checks that wait for a person. With their consent, a check becomes an ordinary question, which keeps only a title.

import type { Statement } from "@quorate/proofs/internal";
import type { StartedCheck } from "@quorate/sdk/internal/checks";
import { MAX_QUERY_LABEL } from "@quorate/sdk/internal/queries";
import type { Hex } from "viem";
import { listSettings } from "../../../data/values.ts";
import type { AskDraft } from "../ask-draft.ts";

/** A check without a consent. */
export type OpenCheck = {
  readonly version: 1;
  readonly started: StartedCheck;
  readonly statement: Statement;
  readonly form: AskDraft;
  /** In Unix milliseconds. */
  readonly createdAt: number;
};

/** A stored check. After the consent, it only refers to its question. */
export type OwnCheck = OpenCheck | { readonly version: 1; readonly queryId: Hex };

/** The setting that holds an {@link OwnCheck}. */
export function checkSetting(networkKey: string, id: string): string {
  return `asked/${networkKey}/${id}`;
}

/** A network's checks without a consent, newest first. */
export async function listOpenChecks(networkKey: string): Promise<readonly OpenCheck[]> {
  const stored = Object.entries(await listSettings<OwnCheck>("asked"));
  const checks = stored.flatMap(([name, check]) => (name.startsWith(checkSetting(networkKey, "")) ? [check] : []));
  return checks.filter((check) => "started" in check).sort((a, b) => b.createdAt - a.createdAt);
}

/** A check's title. By default it names the person, since many may get the same question. */
export function getTitle({ label, name }: AskDraft): string {
  return label.trim() || `About ${name.trim()}`.slice(0, MAX_QUERY_LABEL);
}
