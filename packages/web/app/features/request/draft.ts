import { engineOf, equalBytes, fuelFor, MAX_OUTPUT_BYTES, type Manifest, safeFileNames, utf8 } from "@quorate/core";
import { languages, runtimeOf } from "@quorate/runtimes";
import type { MapTask } from "@quorate/sdk";
import { resolveLimits } from "@quorate/sdk/jobs";
import type { Answers } from "@quorate/tables";
import type { ChosenProvider } from "../../connection/index.ts";
import type { TaskRun } from "../../data/task-runs.ts";
import { wholeNumber } from "../../lib/format.ts";
import { locale } from "../../lib/locale.ts";
import { programWords } from "../../parts/program-words.ts";
import type { Headings } from "../../parts/result.ts";
import { story, storyTable } from "../../parts/story.ts";
import { type LaterSettings, settingsForList, withTableArgs } from "./fixed-list.ts";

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

/** Tells by its name whether a file holds a table. */
export function isTable({ name }: DraftFile): boolean {
  return /\.(csv|tsv|txt|xlsx|xlsm|ods)$/i.test(name);
}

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

/** What the editor begins with, by the name that the program gets. */
export const BLANK_PROGRAMS = {
  "program.py": `# What it prints is the result.
import os

for name in sorted(os.listdir()):
    print(name, "has", sum(1 for line in open(name)), "lines")
`,
  "program.js": `// What it returns is the result.
export default function ({ files, args }) {
  return files.names().map((name) => {
    const [head, ...lines] = files.text(name).trim().split("\\n");
    return { file: name, columns: head, lines: lines.length };
  });
}
`,
} as const;

const MIB = 1024 * 1024;

/**
 * Limits that suit most programs of a language, as they are typed.
 *
 * @param program - Name of its file.
 */
export function limitsFor(program: string): DraftLimits {
  const { fuel, memoryBytes, outputBytes, wallTimeMs } = resolveLimits({}, runtimeOf(program));

  return {
    fuelMillions: String(fuel / 1_000_000),
    memoryMiB: String(memoryBytes / MIB),
    outputKiB: String(outputBytes / 1024),
    wallTimeS: String(wallTimeMs / 1_000),
  };
}

/**
 * Whoever asks for more time means more work, so the compute limit follows.
 *
 * @param wallTimeS - As typed.
 */
export function limitsOfTime(wallTimeS: string): Partial<DraftLimits> {
  const seconds = wholeNumber(wallTimeS);
  return { wallTimeS, ...(seconds > 0 && { fuelMillions: String(Math.ceil(fuelFor(seconds * 1_000) / 1_000_000)) }) };
}

/**
 * The engine that runs a program, itself or its interpreter.
 *
 * @param name - Of the program's file.
 */
export function engineNameOf(name: string): Manifest["engine"]["name"] | undefined {
  return engineOf(runtimeOf(name)?.program ?? name);
}

/**
 * What runs a program, for people.
 *
 * @param name - Of the program's file.
 * @param files - With the program: what it imports decides on its interpreter.
 */
export function engineWords(name: string, files: ReadonlyMap<string, Uint8Array>): string {
  const runtime = runtimeOf(name, files);
  if (runtime !== undefined) return `${runtime.title} ${runtime.version}`;
  return engineNameOf(name) === "wasi-p1" ? "WASI preview 1" : "JavaScript";
}

/**
 * Tells whether a program is text that people write.
 *
 * @param name - Of its file.
 */
export function isSource(name: string): boolean {
  return runtimeOf(name) !== undefined || engineOf(name) === "quickjs";
}

const WASM_MAGIC = [0x00, 0x61, 0x73, 0x6d];
/** Version field of a core module; that of a component differs. */
const CORE_MODULE = [0x01, 0x00, 0x00, 0x00];

/**
 * What is wrong with a file as the program, in words.
 *
 * @param file - Dropped or chosen.
 * @returns Undefined when nothing is.
 */
export function programProblem(file: DraftFile): string | undefined {
  if (engineNameOf(file.name) === undefined) {
    return `${file.name} can't run here. Use ${languages.map(({ title, endings }) => `${title} (${endings.join(", ")})`).join(", ")} or JavaScript (.js), or a .wasm file compiled for WASI preview 1.`;
  }
  if (isSource(file.name)) {
    return isText(file.bytes) ? undefined : `${file.name} isn't text in UTF-8. Save it as UTF-8, and drop it again.`;
  }
  if (!WASM_MAGIC.every((byte, index) => file.bytes[index] === byte)) {
    return `${file.name} isn't WebAssembly. Compile the program to a module for WASI preview 1.`;
  }
  if (!CORE_MODULE.every((byte, index) => file.bytes[4 + index] === byte)) {
    return `${file.name} is a WebAssembly component. Compile the program to a module for WASI preview 1 (target wasm32-wasip1).`;
  }
  return undefined;
}

/**
 * Puts files that somebody brought into the form: what can run is the program, where there is none yet.
 *
 * @param files - What the form has already; files of the same name are replaced.
 * @param given - Dropped or chosen.
 * @returns The form's files, and what a person has to know of the new ones.
 */
export function addFiles(
  files: DraftFiles,
  given: readonly DraftFile[],
): { readonly files: DraftFiles; readonly said: readonly string[] } {
  const names = safeFileNames(given.map(({ name }) => name));
  const named = given.map((file, index) => ({ ...file, name: names[index] as string }));
  const found = files.program ?? named.find((file) => programProblem(file) === undefined);
  const data = named.filter(({ name }) => name !== found?.name);
  const taken = new Set([...named.map(({ name }) => name), found?.name]);
  return {
    files: { ...files, program: found, data: [...files.data.filter(({ name }) => !taken.has(name)), ...data] },
    said: [
      ...(found === undefined ? named.flatMap((file) => programProblem(file) ?? []) : []),
      ...given.flatMap(({ name }, index) =>
        name === names[index] || names[index] === found?.name
          ? []
          : [`${name} is called ${names[index]} here. Your program has to open it by that name.`],
      ),
    ],
  };
}

/** The text of a file, whatever ends its lines. */
export function plainText(bytes: Uint8Array): string {
  return new TextDecoder().decode(bytes).replaceAll("\r\n", "\n").trimEnd();
}

/** Tells whether bytes are text in UTF-8. */
export function isText(bytes: Uint8Array): boolean {
  try {
    new TextDecoder("utf-8", { fatal: true }).decode(bytes);
    return true;
  } catch {
    return false;
  }
}

/** A package's parts, or what is wrong by field. */
export type BuiltParts =
  | { readonly manifest: Manifest; readonly files: ReadonlyMap<string, Uint8Array>; readonly problems?: undefined }
  | { readonly manifest?: undefined; readonly problems: PartProblems };

/** What is wrong with program, data and limits, in words. */
export type PartProblems = {
  readonly program?: string;
  readonly args?: string;
  readonly stdin?: string;
  readonly limits: { readonly [Field in keyof DraftLimits]?: string };
};

const LONGEST_ARGUMENT = 4_096;
const MOST_ARGUMENTS = 256;
const MOST_MEMORY_MIB = 4_096;
const MOST_FUEL_MILLIONS = 9_007_199_254;
const LONGEST_WALL_TIME_S = 604_800;

/**
 * Puts manifest and files together.
 *
 * @param draft - How the program is run, as typed.
 * @param files - Program and data.
 * @param engines - What this build can run, exact versions.
 */
export function buildParts(
  draft: Pick<RequestDraft, "args" | "later" | "stdin" | "limits">,
  files: DraftFiles,
  engines: readonly Manifest["engine"][],
): BuiltParts {
  const { program } = files;
  const engine = program === undefined ? undefined : engines.find(({ name }) => name === engineNameOf(program.name));
  const programWords =
    program === undefined
      ? "Choose what to do with your data."
      : (programProblem(program) ??
        (engine === undefined ? `This version of the app has no engine for ${program.name}.` : undefined) ??
        (program.bytes.length === 0 ? "The program is empty." : undefined));
  const typed = withTableArgs(draft.args === "" ? [] : draft.args.replace(/\n$/, "").split("\n"), files.args);
  const later = Object.entries(settingsForList(draft.later, files.data[0]?.bytes, typed));
  const args = [
    ...typed.filter((arg) => !later.some(([name]) => arg.startsWith(`${name}=`))),
    ...later.map(([name, value]) => `${name}=${value}`),
  ];
  const argsWords =
    args.length > MOST_ARGUMENTS
      ? `At most ${MOST_ARGUMENTS} arguments.`
      : args.some((arg) => arg.length > LONGEST_ARGUMENT)
        ? `An argument has at most ${LONGEST_ARGUMENT} characters.`
        : undefined;
  const stdinWords =
    draft.stdin !== "" && !files.data.some(({ name }) => name === draft.stdin)
      ? `${draft.stdin} isn't one of the data files.`
      : undefined;
  const { limits } = draft;
  const fuel = inRange(limits.fuelMillions, 1, MOST_FUEL_MILLIONS);
  const memory = inRange(limits.memoryMiB, 1, MOST_MEMORY_MIB);
  const output = inRange(limits.outputKiB, 1, MAX_OUTPUT_BYTES / 1024);
  const wall = inRange(limits.wallTimeS, 1, LONGEST_WALL_TIME_S);
  const limitWords = {
    ...whenWrong("fuelMillions", fuel),
    ...whenWrong("memoryMiB", memory),
    ...whenWrong("outputKiB", output),
    ...whenWrong("wallTimeS", wall),
  };
  if (
    program === undefined ||
    engine === undefined ||
    programWords !== undefined ||
    argsWords !== undefined ||
    stdinWords !== undefined ||
    typeof fuel === "string" ||
    typeof memory === "string" ||
    typeof output === "string" ||
    typeof wall === "string"
  ) {
    return {
      problems: {
        ...(programWords === undefined ? {} : { program: programWords }),
        ...(argsWords === undefined ? {} : { args: argsWords }),
        ...(stdinWords === undefined ? {} : { stdin: stdinWords }),
        limits: limitWords,
      },
    };
  }
  return {
    manifest: {
      version: 1,
      engine,
      program: program.name,
      args,
      env: {},
      ...(draft.stdin === "" ? {} : { stdin: draft.stdin }),
      limits: {
        fuel: fuel * 1_000_000,
        memoryBytes: memory * MIB,
        outputBytes: output * 1024,
        wallTimeMs: wall * 1000,
      },
    },
    files: new Map([[program.name, program.bytes], ...files.data.map(({ name, bytes }) => [name, bytes] as const)]),
  };
}

function inRange(text: string, least: number, most: number): number | string {
  const value = wholeNumber(text);
  if (value >= least && value <= most) return value;
  return `Enter a whole number from ${least.toLocaleString(locale)} to ${most.toLocaleString(locale)}.`;
}

function whenWrong<Field extends string>(field: Field, value: number | string): { readonly [Name in Field]?: string } {
  return (typeof value === "string" ? { [field]: value } : {}) as { readonly [Name in Field]?: string };
}

/**
 * Tells one content of the form from another, to know whether what was tried is what would be sent.
 *
 * @param parts - Manifest and files.
 * @param tasks - What the program runs for, unless it runs once.
 */
export async function contentKey(
  parts: { readonly manifest: Manifest; readonly files: ReadonlyMap<string, Uint8Array> },
  tasks: readonly MapTask[] = [],
): Promise<string> {
  const digestOf = async (bytes: Uint8Array): Promise<string> => {
    const digest = await crypto.subtle.digest("SHA-256", bytes as Uint8Array<ArrayBuffer>);
    return [...new Uint8Array(digest).subarray(0, 12)].join(".");
  };
  const own = tasks.flatMap(({ files = {} }) => Object.entries(files as Readonly<Record<string, Uint8Array>>));
  const digests = await Promise.all(
    [...parts.files, ...own].map(async ([name, bytes]) => [name, await digestOf(bytes)]),
  );
  const all = await digestOf(utf8(JSON.stringify(tasks.map(({ args }) => args))));
  return JSON.stringify([parts.manifest, digests, ...(tasks.length === 0 ? [] : [all])]);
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
