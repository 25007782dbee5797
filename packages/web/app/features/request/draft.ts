import { equalBytes, type Hex, type Manifest, utf8 } from "@quorate/core/internal";
import type { Answers, TableMapping } from "@quorate/tables/internal";
import type { ChosenProvider } from "../../connection/index.ts";
import type { TaskRun } from "../../data/task-runs.ts";
import { programWords } from "../../parts/program-words.ts";
import type { Headings } from "../../parts/result.ts";
import { stories } from "../../parts/story.ts";
import type { LaterSettings } from "./fixed-list.ts";
import { type Preview, readPreview, type StoredPreview } from "./preview.ts";

/** A file that goes into the package. */
export type DraftFile = {
  readonly name: string;
  readonly bytes: Uint8Array;
  /** Its name before other letters became underscores. The user's own program gets it under this name. */
  readonly givenName?: string;
  /** Answers to its doubts, for a table of tasks or one of two lists. */
  readonly reading?: RequestDraft["reading"];
  /** The table that it was converted from, which never leaves the browser. */
  readonly from?: {
    readonly file: DraftFile;
    readonly reading: NonNullable<RequestDraft["reading"]>;
    /** The user still has to say how to read it. */
    readonly isInDoubt: boolean;
  };
};

/** Characters of a job's name that are kept. */
export const MAX_NAME_LENGTH = 200;

/** Where the program comes from. */
export type ProgramSource = "example" | "ready" | "file" | "editor";

/** Terms as typed. An undefined field follows the market or the other fields. */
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
  readonly welcomeNewcomers?: boolean | undefined;
  readonly setVotes?: boolean | undefined;
};

/** Limits as they are typed. */
export type DraftLimits = {
  readonly fuelMillions: string;
  readonly memoryMiB: string;
  readonly outputKiB: string;
  readonly wallTimeS: string;
};

/** A table's mapping as it's shown. */
export type MappedTable = {
  /** Stands for the program and the headings that it's for. */
  readonly key: string;
  readonly mapping: TableMapping;
  readonly isAccepted: boolean;
  /** Until it's accepted: the columns that the user chose to ignore. */
  readonly ignored?: readonly string[];
  /** Until it's accepted: whether they said which end of a grid's scale is best. */
  readonly hasDirection?: boolean;
};

/** The form without its files. */
export type RequestDraft = {
  readonly version: 1;
  readonly source: ProgramSource;
  /** Name of an example, or of a ready program with its version. */
  readonly example?: string | undefined;
  /** Signed file of the program, where somebody else published it. */
  readonly published?: string | undefined;
  /** The columns that a ready program's proposed mapping starts with. If absent, the table is sent as it is. */
  readonly columns?: Readonly<Record<string, string>> | undefined;
  readonly mapped?: MappedTable | undefined;
  /** The user's answers about an ambiguous table. */
  readonly reading?: Omit<Answers, "columns"> | undefined;
  /** Providers chosen for this job. Default: the trust list. Stored drafts use this key. */
  readonly companies?: readonly ChosenProvider[] | undefined;
  /** What the program runs for, one after the other; once if absent. */
  readonly each?: Each | undefined;
  /** The one column of a table that the program gets; all if absent. */
  readonly column?: string | undefined;
  /** Tasks of an earlier run that are tried again. */
  readonly again?: TaskRun["again"];
  /** One per line. */
  readonly args: string;
  /** Further settings of a ready program, which hold for one list alone. */
  readonly later?: LaterSettings | undefined;
  /** The name that a draw or a link is announced under. */
  readonly drawName?: string | undefined;
  /** A draw's list as it was typed. The form's table is made from it. */
  readonly typedNames?: string | undefined;
  /** The text that a stored form announced. */
  readonly announced?: string | undefined;
  /** The link that will show the result. */
  readonly link?: DraftLink | undefined;
  /** Name of a data file; empty for none. */
  readonly stdin: string;
  readonly label: string;
  readonly limits: DraftLimits;
  readonly terms: DraftTerms;
  /** Keys that the wallet can derive again, instead of random ones. */
  readonly derivedKeys: boolean;
  readonly preview?: Preview | undefined;
  /** Whether a second panel follows a job without a result. Default: as in the SDK. */
  readonly secondPanel?: boolean | undefined;
  /** Whether the user sees the offers before paying. */
  readonly reviewOffers?: boolean | undefined;
};

/** A link, with the way that it says to read each table. */
export type DraftLink = {
  readonly hash: Hex;
  /** Its file, so that the form doesn't depend on the servers. */
  readonly file: string;
  readonly mapping: TableMapping | undefined;
  readonly reading: RequestDraft["reading"];
  /** Whether it will show the data. Until the job starts, it's only set if the user has chosen. */
  readonly showsData?: boolean | undefined;
  /** How many results it had when the job was started. */
  readonly knownResults?: number | undefined;
};

/** What is packed. */
export type Parts = {
  readonly manifest: Manifest;
  readonly files: ReadonlyMap<string, Uint8Array>;
  /** Whether it's the user's own program, of which `loadParts` still has to make a package. */
  readonly isOwn?: true;
};

/** Lines of a table, or files. */
export type Each = "lines" | "files";

/** Files of the form. */
export type DraftFiles = {
  readonly program: DraftFile | undefined;
  readonly data: readonly DraftFile[];
  /** The table whose lines are tasks, or files that are tasks themselves. */
  readonly each?: readonly DraftFile[] | undefined;
  /** Settings that a ready program needs to read its table as the page did. Typed ones win. */
  readonly args?: readonly string[] | undefined;
  /** How that table was read, for the job's certificate. */
  readonly note?: string | undefined;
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

/** The job's name as typed, or else its program and first file. */
export function getJobName({ draft, files }: { readonly draft: RequestDraft; readonly files: DraftFiles }): string {
  if (draft.label !== "") return draft.label;
  if (draft.later?.fixed !== undefined && draft.drawName) return draft.drawName;

  const [ready] = (draft.example ?? "").split("@");
  const title = programWords.find(({ name }) => name === ready)?.title ?? files.program?.name;
  return [title, files.data[0]?.name].filter((part) => part !== undefined).join(": ");
}

/** Maps the result's columns to their names in the user's table. */
export function getHeadings({ example, columns: given, mapped, published }: RequestDraft): Headings {
  const columns = mapped?.mapping.columns ?? given;
  return example?.startsWith("totals@") && published === undefined
    ? { group: columns?.group, total: columns?.amount }
    : {};
}

/** What every new program begins with: it runs once, with all of its data, and no list is fixed for it. */
export const once = {
  each: undefined,
  column: undefined,
  again: undefined,
  later: undefined,
  typedNames: undefined,
  announced: undefined,
  link: undefined,
} as const;

/** No file yet. */
export const noFiles: DraftFiles = { program: undefined, data: [] };

/** Whether nothing would be lost with a form. */
export function isEmptyForm({ draft, files }: { readonly draft: RequestDraft; readonly files: DraftFiles }): boolean {
  const { program, data, each = [] } = files;
  return program === undefined && data.length === 0 && each.length === 0 && draft.args === "" && draft.label === "";
}

/** Whether a form holds none of the user's work: it's empty, or has an example. */
export function isDisposable(form: { readonly draft: RequestDraft; readonly files: DraftFiles }): boolean {
  return isExample(form) || isEmptyForm(form);
}

/** Whether a form has an example's data, and no other. */
export function isExample({ draft, files }: { readonly draft: RequestDraft; readonly files: DraftFiles }): boolean {
  const [table, ...others] = files.data;
  const story = stories.find(({ label }) => label === draft.label);
  if (story === undefined || table === undefined || others.length > 0) return false;

  return equalBytes(table.bytes, utf8(story.table));
}

/** Reads a stored draft, in any of its formats. */
export function readDraft(stored: unknown): RequestDraft {
  if (typeof stored !== "object" || stored === null || (stored as { version?: unknown }).version !== 1) {
    return emptyDraft;
  }

  const { preview: whole, tried, python, fileNames: _, ...draft } = stored as Partial<RequestDraft> & StoredPreview;
  const preview = readPreview({ preview: whole, tried, python });
  return {
    ...emptyDraft,
    ...(preview && { preview }),
    ...draft,
    limits: { ...emptyDraft.limits, ...draft.limits },
    terms: { ...draft.terms },
  };
}
