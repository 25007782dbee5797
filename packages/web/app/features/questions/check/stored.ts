// Checks that wait for a person. With their consent, a check becomes an ordinary question, which keeps no document number.

import type { Statement } from "@quorate/proofs/internal";
import type { StartedCheck } from "@quorate/sdk/internal/checks";
import { type NamedPerson, toNamedPerson } from "@quorate/sdk/internal/queries";
import type { Hex } from "viem";
import { listSettings } from "../../../data/values.ts";
import { type AskDraft, readDraft } from "../ask-draft.ts";

/** A check without a consent. */
export type OpenCheck = {
  readonly version: 1;
  readonly started: StartedCheck;
  readonly statement: Statement;
  /** Read it with {@link describeCheck} or `readDraft`, since an earlier release may have stored it. */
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

/** Whom a check is about, and the asker's title for it. */
export function describeCheck(form: AskDraft): { readonly about: NamedPerson; readonly title: string | undefined } {
  return { about: toNamedPerson(form), title: readDraft(form).title.trim() || undefined };
}
