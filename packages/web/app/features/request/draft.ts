import { equalBytes, type Manifest, utf8 } from "@quorate/core";
import type { Answers } from "@quorate/tables";
import type { ChosenProvider } from "../../connection/index.ts";
import type { TaskRun } from "../../data/task-runs.ts";
import { programWords } from "../../parts/program-words.ts";
import type { Headings } from "../../parts/result.ts";
import { story, storyTable } from "../../parts/story.ts";
import type { LaterSettings } from "./fixed-list.ts";

/** A file that goes into the package. */
export type DraftFile = {
  readonly name: string;
  readonly bytes: Uint8Array;
  /** Answers to its doubts, for a table of tasks or one of two lists. */
  readonly reading?: RequestDraft["reading"];
  /** The table that it was converted from, which never leaves the browser. */
  readonly from?: {
    readonly file: DraftFile;
    readonly reading: NonNullable<RequestDraft["reading"]>;
    /** Somebody has yet to say how it's read. */
    readonly isInDoubt: boolean;
  };
};

/** Characters of a job's name that are kept. */
export const LONGEST_NAME = 200;

/** Where the program comes from. */
export type ProgramSource = "example" | "ready" | "file" | "editor";

/** Terms as they are typed; what is undefined follows the market or the other fields. */
export type DraftTerms = {
  readonly token?: string | undefined;
  readonly priceCeiling?: string | undefined;
  readonly bond?: string | undefined;
  readonly carrierFee?: string | undefined;
  readonly seats?: string | undefined;
  readonly quorum?: string | undefined;
  readonly spares?: string | undefined;
  readonly shadows?: string | undefined;
  readonly calloutPercent?: string | undefined;
  readonly standbyPercent?: string | undefined;
  readonly commitWindow?: string | undefined;
  readonly revealWindow?: string | undefined;
  readonly offerWindow?: string | undefined;
  readonly acceptProbation?: boolean | undefined;
  readonly setVotes?: boolean | undefined;
};

/** Limits as they are typed. */
export type DraftLimits = {
  readonly fuelMillions: string;
  readonly memoryMiB: string;
  readonly outputKiB: string;
  readonly wallTimeS: string;
};

/** The form, files aside. */
export type RequestDraft = {
  readonly version: 1;
  readonly source: ProgramSource;
  /** Name of an example, or of a ready program with its version. */
  readonly example?: string | undefined;
  /** Signed file of the program, where somebody else published it. */
  readonly published?: string | undefined;
  /** Which column of the table a ready program reads as which of its own, by the program's name for it. The table as it is, if absent. */
  readonly columns?: Readonly<Record<string, string>> | undefined;
  /** How a table is read that can be read in several ways, by the option that decides. */
  readonly reading?: Omit<Answers, "columns"> | undefined;
  /** Providers that may compute this job; those on the trust list if absent. */
  readonly companies?: readonly ChosenProvider[] | undefined;
  /** What the program runs for, one after the other; once if absent. */
  readonly each?: Each | undefined;
  /** The one column of a table that the program gets; all if absent. */
  readonly column?: string | undefined;
  /** Tasks of an earlier run that are tried again. */
  readonly again?: TaskRun["again"];
  /** One a line. */
  readonly args: string;
  /** Further settings of a ready program, which hold for one list alone. */
  readonly later?: LaterSettings | undefined;
  /** Under which a draw was announced. */
  readonly drawName?: string | undefined;
  /** Name of a data file; empty for none. */
  readonly stdin: string;
  readonly label: string;
  readonly limits: DraftLimits;
  readonly terms: DraftTerms;
  /** Keys that the wallet can derive again, instead of random ones. */
  readonly derivedKeys: boolean;
  /** Content that was tried here and ran to its end, or that somebody sends without trying; of many tasks, what that foretells. */
  readonly tried?:
    | { readonly key: string; readonly how: "ran" | "skipped"; readonly plan?: Plan | undefined }
    | undefined;
  /** Whether a second panel follows a job without a result. Default: as in the SDK. */
  readonly secondPanel?: boolean | undefined;
  /** Whether the user sees the offers before paying. */
  readonly reviewOffers?: boolean | undefined;
};

/** What is packed. */
export type Parts = { readonly manifest: Manifest; readonly files: ReadonlyMap<string, Uint8Array> };

/** Lines of a table, or files. */
export type Each = "lines" | "files";

/** What some tasks foretell of all. */
export type Plan = {
  /** Tasks of one job. */
  readonly perJob: number;
  /** What a job takes a computer like this one. */
  readonly seconds: number;
};

/** Files of the form. */
export type DraftFiles = {
  readonly program: DraftFile | undefined;
  readonly data: readonly DraftFile[];
  /** The table whose lines are tasks, or files that are tasks themselves. */
  readonly each?: readonly DraftFile[] | undefined;
  /** Settings that a ready program needs to read its table as the page did. Typed ones win. */
  readonly args?: readonly string[] | undefined;
};

/** The form before anything was typed. */
export const emptyDraft: RequestDraft = {
  version: 1,
  source: "example",
  args: "",
  stdin: "",
  label: "",
  limits: { fuelMillions: "1000", memoryMiB: "64", outputKiB: "256", wallTimeS: "20" },
  terms: {},
  derivedKeys: false,
};

/**
 * What a job is called: as somebody typed it, or by what happens with which file.
 *
 * @param form - The form.
 */
export function nameOfJob({ draft, files }: { readonly draft: RequestDraft; readonly files: DraftFiles }): string {
  if (draft.label !== "") return draft.label;
  const [ready] = (draft.example ?? "").split("@");
  const title = programWords.find(({ name }) => name === ready)?.title ?? files.program?.name;
  return [title, files.data[0]?.name].filter((part) => part !== undefined).join(": ");
}

/**
 * What the columns of a result are called in somebody's own table, by the program's names for them.
 *
 * @param draft - The form.
 */
export function headingsOf({ example, columns, published }: RequestDraft): Headings {
  return example?.startsWith("totals@") && published === undefined
    ? { group: columns?.group, total: columns?.amount }
    : {};
}

/** What every new program begins with: it runs once, with all of its data, and no list is fixed for it. */
export const once = { each: undefined, column: undefined, again: undefined, later: undefined } as const;

/** No file yet. */
export const noFiles: DraftFiles = { program: undefined, data: [] };

/** Tells whether nothing would be lost with a form. */
export function isEmptyForm({ draft, files }: { readonly draft: RequestDraft; readonly files: DraftFiles }): boolean {
  const { program, data, each = [] } = files;
  return program === undefined && data.length === 0 && each.length === 0 && draft.args === "" && draft.label === "";
}

/** Tells whether a form holds nothing of somebody's own: it's empty, or has the example of the first page. */
export function isDisposable(form: { readonly draft: RequestDraft; readonly files: DraftFiles }): boolean {
  const [table, ...others] = form.files.data;
  const isExample =
    form.draft.label === story.label &&
    others.length === 0 &&
    table !== undefined &&
    equalBytes(table.bytes, utf8(storyTable));
  return isExample || isEmptyForm(form);
}

/**
 * Reads a draft that an earlier version of the app may have stored.
 *
 * @param stored - From the database.
 */
export function readDraft(stored: unknown): RequestDraft {
  if (typeof stored !== "object" || stored === null || (stored as { version?: unknown }).version !== 1) {
    return emptyDraft;
  }
  const draft = stored as Partial<RequestDraft>;
  return {
    ...emptyDraft,
    ...draft,
    limits: { ...emptyDraft.limits, ...draft.limits },
    terms: { ...draft.terms },
  };
}
