import type { Program, ProgramDescription } from "@quorate/programs";
import type { Answers } from "./answers.ts";
import type { ColumnChoice } from "./columns.ts";
import type { FinalTotal } from "./mapping/final-total.ts";
import type { LeftOutRows } from "./mapping/left-out-rows.ts";
import type { OtherText, Question, SharedId } from "./mapping/questions.ts";
import type { LineFilter, TableMapping } from "./mapping/types.ts";
import type { TableReport } from "./report.ts";
import type { TableDoubt } from "./types.ts";

/** The parts of a ready program's description that are needed to read its table. */
export type TableProgram = Pick<ProgramDescription, "name" | "columns" | "options"> &
  Partial<Pick<Program, "version" | "maxLines">>;

/** Options of `prepareTable`. */
export type PrepareOptions = Answers & {
  /** The file's name, for messages. */
  readonly name?: string | undefined;
  /** The program's settings, by name. */
  readonly settings?: Readonly<Record<string, string>> | undefined;
  /** By column, the values whose rows count. */
  readonly where?: Readonly<Record<string, readonly string[]>> | undefined;
  /** A confirmed mapping, which replaces `columns` and `where`. Pass its format options to `readCells` too. */
  readonly mapping?: TableMapping | undefined;
  /** Always make a copy, so the program never gets a column that it doesn't use. */
  readonly alwaysCopy?: boolean | undefined;
};

/** A table ready for a program, or the doubts to resolve first. */
export type PreparedTable = {
  /** The file's column for each of the program's, as far as that's settled. */
  readonly choice: ColumnChoice;
  /** `input` is absent until all of them are resolved. */
  readonly doubts: readonly TableDoubt[];
  readonly input?: {
    readonly bytes: Uint8Array;
    /** False if `bytes` is the file itself. */
    readonly isCopy: boolean;
    /** Settings that the program needs to read the table as it was read here. */
    readonly settings: Readonly<Record<string, string>>;
    readonly report: TableReport;
    /** The mapping that was given, or else proposed. */
    readonly mapping: TableMapping;
    /** What someone has to answer before a preview or a job. Until then, the rest is only one possible reading. */
    readonly questions: readonly Question[];
    /** Whether the program would read the file itself in the same way. */
    readonly isReadable: boolean;
    /** The file is plain CSV with the program's headings, but the program would find other columns or cells in it. */
    readonly isMisread?: true;
    /** The mapping's answers that weren't applied, because this file was saved differently. */
    readonly stale?: readonly ("decimal" | "dates")[];
    /** The rows that the filters leave out, by value. */
    readonly filtered?: readonly LeftOutRows[];
    /** What to send instead of the private filters. */
    readonly privateFilters?: Readonly<Record<string, LineFilter>> | undefined;
    /** The last line, if it's left out as a total. */
    readonly total?: FinalTotal | undefined;
    /** Only for a count that is told its candidates. */
    readonly ballots?: BallotReport | undefined;
  };
};

/** What the organizer should know about the ballots that count. */
export type BallotReport = {
  /** The lines with a choice that isn't a candidate, or with a rank that isn't one. */
  readonly otherLines: readonly number[];
  /** The lines that are empty in the column of voters. */
  readonly anonymousLines: readonly number[];
  /** The first ballots in the file's order, as the program gets them. */
  readonly firstRows: readonly (readonly string[])[];
  /** How many lines name each candidate before any other, the commonest first. */
  readonly firstChoices: readonly { readonly name: string; readonly count: number }[];
  /** The commonest first. Voters wrote them, so only the organizer may see them. */
  readonly otherTexts: readonly OtherText[];
  /** Set if most rows have one ID that isn't exempt. */
  readonly sharedId?: SharedId | undefined;
  /** How many rows have an exempt ID. */
  readonly exemptRows: number;
  /** The mapping's other spellings and exempt IDs that change no ballot. */
  readonly idleRules: readonly string[];
  readonly isWeighted: boolean;
  /** A line above the heading has a candidate or a rank, as a misplaced ballot would. */
  readonly hasBallotInTitle: boolean;
};
