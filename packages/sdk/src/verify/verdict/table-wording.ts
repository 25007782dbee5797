// What a check says of a job's tables. The web app's build translates this file, so it imports no logic.

import type { LeftOutReason } from "../../programs/tables/record.ts";
import type { CaveatWords } from "./caveat-words.ts";

/** The texts about how a table became a job's data. */
export type TableWording = {
  readonly caveats: Readonly<Record<"tableGuessed" | "tableChosen" | "tableTotals" | "tableUnsafe", CaveatWords>>;
  readonly facts: Readonly<
    Record<"tableOriginal" | "tableColumns" | "tableIgnored" | "tableFilter" | "tableOptions" | "tableRows", string>
  >;
  original(sha256: string, isCompared: boolean): string;
  readonly leftOut: RowWording;
  /** About what a job keeps to itself. */
  readonly withheld: { readonly original: string; readonly otherRows: string; readonly filter: CaveatWords };
  readonly met: string;
  readonly otherFile: string;
  readonly unmet: Readonly<Record<"hidden" | "differs" | "unrecorded" | "untrue" | "unreadable", string>>;
};

/** The texts about the rows that don't count, and about a file that can't show them. */
export type RowWording = {
  readonly caveat: CaveatWords;
  readonly facts: Readonly<Record<"tableLeftOut" | "tablePicked", string>>;
  sum(counted: number, leftOut: number): string;
  line(line: number): string;
  /** Each follows a count or a line. */
  readonly reasons: Readonly<Record<Exclude<LeftOutReason, "replaced" | "voided">, string>>;
  readonly secondVotes: SecondVoteWording;
  readonly ownCopy: string;
};

/** The texts about voters who cast several ballots. */
export type SecondVoteWording = {
  readonly label: string;
  readonly reasons: Readonly<Record<"replaced" | "voided", string>>;
  stated(replaced: number, voided: number): string;
  checked(replaced: number, voided: number): string;
  readonly differs: string;
};

/** The English texts about second votes. */
const secondVoteWording: SecondVoteWording = {
  label: "Second votes",
  reasons: { replaced: "as replaced by a second vote", voided: "as conflicting votes" },
  stated: (replaced, voided) =>
    `${replaced} replaced and ${voided} void, says the organizer. Only a check with the original table proves it.`,
  checked: (replaced, voided) => `${replaced} replaced and ${voided} void, as in your table.`,
  differs: "Your table has another number of second votes than the organizer states.",
};

/** The English texts. */
export const tableWording: TableWording = {
  caveats: {
    tableGuessed: {
      label: "table not confirmed",
      clause: "nobody confirmed which of the table's columns count",
      words: "Columns were guessed or left out, and that can change the result. Check how the table was read.",
    },
    tableChosen: {
      label: "table mapped",
      clause: "the requester chose how the table was read",
      words:
        "The choice of columns and rows can change the result. Check how the table was read, or require a rules hash that covers its mapping and every option, such as a skipped line.",
    },
    tableTotals: {
      label: "totals counted",
      clause: "the requester let lines count that may be totals",
      words: "A total that counts as one more line doubles a sum. Look for one in the data.",
    },
    tableUnsafe: {
      label: "data in doubt",
      clause: "the data doesn't pass the checks for tables",
      words:
        "This data would have been refused, questioned or changed before a job, as mixed currencies and totals are. Read it before you rely on the result.",
    },
  },
  facts: {
    tableOriginal: "Original table",
    tableColumns: "Columns used",
    tableIgnored: "Columns left out",
    tableFilter: "Only rows with",
    tableOptions: "Table options",
    tableRows: "Rows",
  },
  original: (sha256, isCompared) =>
    isCompared
      ? `SHA-256 ${sha256}. Read as follows, it yields the job's data.`
      : `SHA-256 ${sha256}, read as follows, says the requester. Only a check with that file proves it.`,
  leftOut: {
    caveat: {
      label: "rows left out",
      clause: "rows were left out for a reason that wasn't announced",
      words: "Leaving out rows can change the result. A check with the original table lists them.",
    },
    facts: { tableLeftOut: "Left out", tablePicked: "Rows picked by" },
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
    },
    secondVotes: secondVoteWording,
    ownCopy: "Your file is the certificate's own copy of the table. Ask the organizer for the original.",
  },
  withheld: {
    original: "Read as follows, says the requester. Only a check with that file proves it.",
    otherRows: "The job says that it left out another number of rows, so it was made from another file.",
    filter: {
      label: "rows left out",
      clause: "rows were left out by a private filter",
      words: "Leaving out rows can change the result. A check with the original table lists them.",
    },
  },
  met: "Your table yields the job's data.",
  otherFile: "The job names another file as its original, so the two may differ in what was left out.",
  unmet: {
    hidden:
      "It doesn't show its data and a known program, so it can't be compared with your table. Ask for a certificate that shows everything.",
    differs: "Your table doesn't yield the job's data.",
    unrecorded: "The job doesn't say how its table was read, and without options, yours doesn't yield its data.",
    untrue: "The job's table wasn't read as the job says.",
    unreadable: "The job's note about its table is damaged, or from a newer version. Update, and try again.",
  },
};
