import type { ColumnUse } from "@quorate/tables/internal";
import type { LeftOutReason } from "../../programs/tables/record.ts";

/** The lines that say how a table was read. */
export type TableFact =
  | "tableOriginal"
  | "tableRanking"
  | "tableColumns"
  | "tableVoters"
  | "tableUnique"
  | "tableExempt"
  | "tableSpellings"
  | "tableNewColumns"
  | "tableDates"
  | "tableSharedId"
  | "tableExemptRows"
  | "tableRowsWithoutId"
  | "tableTies"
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
  sharedId(count: number, rows: number): string;
  readonly ties: string;
  readonly dates: Readonly<Record<"dmy" | "mdy", string>>;
  more(count: number): string;
  // The arguments of these are quoted already.
  readonly layouts: Readonly<Record<"ranks" | "reversed", (columns: string) => string>> & {
    list(column: string, separator: string): string;
  };
  readonly voters: { readonly everyRow: string; once(id: string): string; latest(id: string, time: string): string };
  readonly spelling: Readonly<Record<"name" | "rank", (text: string, meaning: string) => string>> &
    Readonly<Record<"overvote" | "undervote", (text: string) => string>>;
  readonly late: Readonly<Record<"ranks" | "reversed", string>> &
    Readonly<Record<"exemptId" | "voters" | "encoding", (text: string) => string>>;
  readonly couldBe: Readonly<Record<ColumnUse, (column: string) => string>>;
};

/** The English texts. */
export const tableWording: TableWording = {
  facts: {
    tableOriginal: "Original table",
    tableRanking: "Ballots",
    tableColumns: "Columns used",
    tableVoters: "Which ballot counts",
    tableUnique: "No value twice in",
    tableExempt: "Every row counts with the ID",
    tableSpellings: "Other spellings",
    tableNewColumns: "Columns that weren't announced",
    tableDates: "Dates",
    tableSharedId: "Shared ID",
    tableExemptRows: "Rows with an ID that isn't one voter's",
    tableRowsWithoutId: "Rows without a voter's ID, which all count",
    tableTies: "In a tie",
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
  sharedId: (count, rows) => `${count} of ${rows} rows have the same ID, so at most one of those counts.`,
  ties: "Of the tied candidates, the one who comes first in the order for ties leaves first.",
  dates: { dmy: "The day comes before the month.", mdy: "The month comes before the day." },
  more: (count) => `and ${count} more`,
  layouts: {
    ranks: (columns) => `Each candidate has a column, and 1 is the best rank: ${columns}`,
    reversed: (columns) => `Each candidate has a column, and 1 is the worst rank: ${columns}`,
    list: (column, separator) =>
      `${column} has the whole ballot, best choice first, with ${separator} between the names.`,
  },
  voters: {
    everyRow: "Every row counts, even a voter's second one.",
    once: (id) => `${id} identifies voters. A voter's identical ballots count once, and conflicting ones are all void.`,
    latest: (id, time) =>
      `${id} identifies voters. A voter's latest ballot counts, going by ${time}. If it's unclear which of two different ones is later, all of theirs are void.`,
  },
  spelling: {
    name: (text, meaning) => `${text} counts as ${meaning}`,
    rank: (text, meaning) => `${text} counts as rank ${meaning}`,
    overvote: (text) => `${text} counts as several choices at one rank`,
    undervote: (text) => `${text} counts as a skipped rank`,
  },
  late: {
    ranks: "1 is the best rank",
    reversed: "1 is the worst rank",
    exemptId: (text) => `every row with the ID ${text} counts`,
    voters: (text) => `${text} identifies voters`,
    encoding: (text) => `the file's text encoding is ${text}`,
  },
  couldBe: {
    weight: (column) => `${column} could be a weight`,
    filter: (column) => `${column} could say which rows count`,
    voter: (column) => `${column} could identify voters`,
  },
};
