import { listFirst } from "./notes.ts";
import type { Import } from "./report.ts";

/** What an import without a source found. People are named by their references. */
type Findings = {
  readonly corrected: number;
  /** Their rows were summed although the dates differ. */
  readonly staggered: ReadonlySet<string>;
  readonly returned: ReadonlySet<string>;
  readonly merged: readonly string[];
  readonly several: readonly (readonly string[])[];
};

/** Words the warnings of an import without a source. */
export function listNotes({ addUp, mapping }: Import, findings: Findings): readonly string[] {
  const { corrected, staggered, returned, merged, several } = findings;
  const added =
    "These people have rows with different dates, which are added up where they overlap: " +
    `${listFirst([...staggered])}. If a row replaces another, as after a raise, give the older one a last day.`;
  const notes = staggered.size === 0 ? [] : [added];
  if (returned.size > 0)
    notes.push(`These people had left, and get answers again: ${listFirst([...returned])}. Is this file up to date?`);
  if (addUp === true && mapping.lists === "changes" && corrected > 0)
    notes.push(
      "--add-up only adds the rows of one file, so these replaced earlier values. If those were from another " +
        "employer, import each employer's file with --source instead.",
    );
  if (merged.length > 0)
    notes.push(`These references have the same ID details, so their rows were added up: ${listFirst(merged)}.`);
  if (several.length > 0)
    notes.push(
      "These people get no answers, because they have current records under several references: " +
        `${listFirst(several.map((group) => group.join(" + ")))}. ` +
        "Import their rows together with --add-up, or give the outdated ones a last day. If they're from several " +
        "employers, import each employer's file with --source instead.",
    );

  return notes;
}
