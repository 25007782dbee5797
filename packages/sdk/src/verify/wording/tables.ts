import type { LeftOutReason } from "../../programs/tables/record.ts";

/** The lines that say how a table was read. */
export type TableFact =
  | "tableOriginal"
  | "tableColumns"
  | "tableIgnored"
  | "tableFilter"
  | "tablePicked"
  | "tableOptions"
  | "tableRows"
  | "tableSecondVotes"
  | "tableLeftOut"
  | "tableSkipped";

/** The texts about how a table became a job's data. */
export type TableWording = {
  readonly facts: Readonly<Record<TableFact, string>>;
  readonly original: Readonly<Record<"compared" | "stated", (sha256: string) => string>> &
    Readonly<Record<"withheld" | "otherFile" | "otherRows", string>>;
  sum(counted: number, leftOut: number): string;
  line(line: number): string;
  /** Each follows a count or a line. */
  readonly reasons: Readonly<Record<LeftOutReason, string>>;
  readonly secondVotes: Readonly<Record<"stated" | "checked", (replaced: number, voided: number) => string>>;
};

/** The English texts. */
export const tableWording: TableWording = {
  facts: {
    tableOriginal: "Original table",
    tableColumns: "Columns used",
    tableIgnored: "Columns left out",
    tableFilter: "Only rows with",
    tablePicked: "Rows picked by",
    tableOptions: "Table options",
    tableRows: "Rows",
    tableSecondVotes: "Second votes",
    tableLeftOut: "Left out",
    tableSkipped: "Rows left out with",
  },
  original: {
    compared: (sha256) => `SHA-256 ${sha256}. Read as follows, it yields the job's data.`,
    stated: (sha256) =>
      `SHA-256 ${sha256}, read as follows, says the requester. Only a check with that file proves it.`,
    withheld: "Read as follows, says the requester. Only a check with that file proves it.",
    otherFile: "The job names another file as its original, so the two may differ in what was left out.",
    otherRows: "The job says that it left out another number of rows, so it was made from another file.",
  },
  sum: (counted, leftOut) => `${counted + leftOut} in the file: ${counted} counted + ${leftOut} left out`,
  line: (line) => `line ${line}`,
  reasons: {
    filtered: "by a filter",
    total: "as a total",
    remark: "as a remark",
    skipped: "by line number",
    hidden: "as hidden",
    empty: "as blank",
    title: "as a title",
    heading: "as a repeated heading",
    replaced: "as replaced by a second vote",
    voided: "as conflicting votes",
  },
  secondVotes: {
    stated: (replaced, voided) =>
      `${replaced} replaced and ${voided} void, says the organizer. Only a check with the original table proves it.`,
    checked: (replaced, voided) => `${replaced} replaced and ${voided} void, as in your table.`,
  },
};
