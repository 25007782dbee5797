// The settings and outcomes of an import.
import { FatalError } from "@quorate/core";
import { oneLine } from "@quorate/core/internal";
import type { IdentityField } from "@quorate/proofs/internal";
import type { LeftOut } from "@quorate/tables/internal";
import type { Dataset } from "../context.ts";
import type { Pacer } from "../pacer.ts";
import { type DoubtKind, toReference } from "../sources/career.ts";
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
  /** People whose records ended, because the source lists everyone but has no value for them. Omitted if there are none. */
  readonly ended?: number;
  /** Such people whose records stay, because the mapping has no `lists`. Omitted if there are none. */
  readonly missing?: number;
  /** People whose identity document was replaced, with the changed parts. Omitted if there are none. */
  readonly newPapers?: readonly { readonly reference: string; readonly parts: readonly IdentityField[] }[];
  /**
   * People who were enrolled or had a code, but whose identity document is now a different person's. Each needs a new
   * code. Omitted if there are none.
   */
  readonly toEnrol?: readonly string[];
  /**
   * People confirmed as new although they resemble a known person, by identity or by a reference such as `E1` and
   * `E-1`. Omitted if there are none.
   */
  readonly similar?: readonly { readonly reference: string; readonly known: string }[];
  /** A source's rows that weren't stored, because they're doubtful. Their people get no answers. Omitted if there are none. */
  readonly heldBack?: readonly HeldBackRow[];
  /** True if the dataset, or the source, is left without a record for today or later. Otherwise it's omitted. */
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

/**
 * What happens when a record overlaps a stored one, or an identity document has changed. `add` rejects the import.
 * `correct` ends the earlier record and accepts the new document.
 */
export type ImportMode = "add" | "correct";

/** Receives the number of rows read, and then the number of people stored. */
export type ImportProgress = (step: "read" | "taken", rows: number) => void;

/** Options for an import. */
export type ImportSettings = {
  /** The source that the file is from, such as an employer. The file then replaces only that source's jobs. */
  readonly sourceName?: string | undefined;
  /** The day that a source's file describes, such as `2027-01-31`. Required with `sourceName`. */
  readonly asOf?: string | undefined;
  /** Ends the records without a source of the people whom a source's file lists under the same reference. */
  readonly takeOver?: boolean | undefined;
  /** `add` by default. A source's file always corrects. */
  readonly mode?: ImportMode | undefined;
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
  /** The number of missing people whose records may end, even if that's unusually many. */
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
