// The settings and outcomes of an import.
import { FatalError } from "@quorate/core";
import { oneLine } from "@quorate/core/internal";
import type { IdentityField } from "@quorate/proofs/internal";
import type { LeftOut } from "@quorate/tables/internal";
import type { Dataset } from "../context.ts";
import type { Pacer } from "../pacer.ts";
import type { DoubtKind } from "../sources/career.ts";
import { toReference } from "../sources/names.ts";
import type { State } from "../storage/state.ts";
import type { RowProblem } from "./mapper.ts";
import type { ImportMapping } from "./mapping.ts";
import type { ImportSource } from "./rows.ts";

/** What an import did. */
export type ImportReport = {
  readonly rows: number;
  /** Newly added subjects. */
  readonly subjects: number;
  readonly added: number;
  /** Records that were ended by a new one. */
  readonly corrected: number;
  /** Records that already existed unchanged. */
  readonly unchanged: number;
  /** Jobs that ended, because the file lists everyone but has no row for them. Omitted if there are none. */
  readonly ended?: number;
  /** People whose identity document was replaced, with the changed parts. Omitted if there are none. */
  readonly newPapers?: readonly { readonly reference: string; readonly parts: readonly IdentityField[] }[];
  /**
   * People who were enrolled or had a code, but whose identity document is now a different person's. Each needs a new
   * code. Omitted if there are none.
   */
  readonly toEnrol?: readonly string[];
  /** Rows that weren't stored, because they're doubtful. Their people get no answers. Omitted if there are none. */
  readonly heldBack?: readonly HeldBackRow[];
  /** True if the source is left without a record for today or later. Otherwise it's omitted. */
  readonly isNobodyCurrent?: true;
  /** Skipped lines, such as titles and totals, with the reason. */
  readonly leftOut?: readonly LeftOut[];
  /** Warnings without values, such as a total that doesn't match the rows. Omitted if there are none. */
  readonly notes?: readonly string[];
};

/** A doubtful row. The message says what to do, and contains none of the row's values. */
export type HeldBackRow = {
  readonly line: number;
  readonly reference: string;
  readonly reason: DoubtKind;
  readonly message: string;
};

/** A rejected import, with the offending rows. Nothing was changed. */
export class ImportError extends FatalError {
  /** The first problems, in source order. */
  readonly problems: readonly RowProblem[];

  constructor(problems: readonly RowProblem[], total: number, advice?: string) {
    const shown = problems.slice(0, 10).map(({ line, rule, message }) => `  line ${line}: ${rule}: ${message}`);
    const rest = total - shown.length;
    const lines = [...shown, ...(rest > 0 ? [`  and ${rest} more`] : []), ...(advice === undefined ? [] : [advice])];
    super(
      "IMPORT_REFUSED",
      `Nothing was imported because of ${total === 1 ? "1 problem" : `${total} problems`}:\n${lines.map(oneLine).join("\n")}`,
      { docsPath: "operate/import.md", details: { problems: total } },
    );
    this.problems = problems;
  }
}

/** Receives the number of rows read, and then the number of people stored. */
export type ImportProgress = (step: "read" | "taken", rows: number) => void;

/** Options for an import. */
export type ImportSettings = {
  /** The source that the file is from, such as an employer, unless it's the default one. The file replaces its jobs. */
  readonly sourceName?: string | undefined;
  /** The day that the file describes, such as `2027-01-31`. Required with `sourceName`, and otherwise today by default. */
  readonly asOf?: string | undefined;
  /** Ends the default source's jobs of the people whom a named source's file lists under the same number. */
  readonly takeOver?: boolean | undefined;
  /** Runs a dry run, which reports the outcome but changes nothing. */
  readonly isTrial?: boolean | undefined;
  /** Sums a person's overlapping rows for the same attribute, also across their references, as for two jobs. */
  readonly addUp?: boolean | undefined;
  /** References confirmed as the same people, although most of their identity document has changed. */
  readonly newPapers?: readonly string[] | undefined;
  /** References confirmed as new people, although they resemble known ones. `true` confirms all. */
  readonly isNew?: boolean | readonly string[] | undefined;
  /** References to skip, so that a problem with one person doesn't block the rest. */
  readonly leaveOut?: readonly string[] | undefined;
  /** The number of people whose records may end or be replaced, even if that's unusually many. */
  readonly allowEnding?: number | undefined;
  readonly onProgress?: ImportProgress | undefined;
};

/** A running import. */
export type Import = ImportSettings & {
  readonly state: State;
  readonly dataset: Dataset;
  readonly source: ImportSource;
  readonly mapping: ImportMapping;
  /** When it began, in Unix seconds. */
  readonly now: number;
  readonly pacer: Pacer;
};

/** Normalizes references to their stored form. */
export function normalizeReferences(typed: readonly string[] = []): ReadonlySet<string> {
  return new Set(typed.map((reference) => reference.trim().normalize("NFC")));
}

/** Creates a test for the numbers that an option names. Reports name a source's row by its reference, so that counts too. */
export function createNumberTest(
  typed: readonly string[] | undefined,
  source: string | undefined,
): (number: string) => boolean {
  const named = normalizeReferences(typed);
  return (number) => named.has(number) || (source !== undefined && named.has(toReference({ source, number })));
}
