import { BALLOT_MARKS, nameKey } from "@quorate/programs/internal";
import { TableProblem } from "../internal/formats/split-csv.ts";
import type { TableMapping } from "../mapping/types.ts";
import { findCandidate } from "./read-choices.ts";

/**
 * Applies a mapping's spellings, and keeps track of those that no text has needed.
 *
 * @throws TableProblem if one would give a vote to nobody, or take it from a candidate.
 */
export function createSpeller(
  { spellings = {}, ranking }: TableMapping,
  candidates: readonly string[],
): { respell(text: string): string; listIdle(): readonly string[] } {
  const isGrid = ranking !== undefined && ranking.layout !== "list";
  const rules = new Map<string, { readonly text: string; readonly meaning: string; isUsed: boolean }>();

  for (const [meaning, texts] of Object.entries(spellings)) {
    const isMark = meaning === BALLOT_MARKS.equal || meaning === BALLOT_MARKS.skipped;
    const isRank = isGrid && /^[1-9]\d?$/.test(meaning);
    if (!isMark && !isRank && candidates.length > 0 && findCandidate(candidates, meaning) === undefined)
      throw new TableProblem(`the mapping has spellings for "${meaning}", who isn't a candidate; correct that name`);

    for (const text of texts) {
      const key = nameKey(text);
      const isTaken = (rules.get(key)?.meaning ?? meaning) !== meaning || findCandidate(candidates, text) !== undefined;
      if (key === "" || isTaken)
        throw new TableProblem(`"${text}" has a meaning already; remove it from the spellings of "${meaning}"`);
      rules.set(key, { text, meaning, isUsed: false });
    }
  }

  const respell = (text: string): string => {
    const rule = rules.size === 0 ? undefined : rules.get(nameKey(text));
    if (rule !== undefined) rule.isUsed = true;
    return rule?.meaning ?? text;
  };

  return {
    respell,
    listIdle: () =>
      Object.values(spellings)
        .flat()
        .filter((text) => !rules.get(nameKey(text))?.isUsed),
  };
}
