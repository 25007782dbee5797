import type { Package } from "@quorate/core";
import type { Program } from "@quorate/programs";
import type { Answers, AnyDoubt, MappingReview, TableMapping, TableReport } from "@quorate/tables/internal";
import type { LimitOptions } from "../jobs/limits.ts";
import type { FetchedOrigin } from "../jobs/origins/fetch-origins.ts";
import type { LinkedTable } from "../programs/tables/follow-link.ts";
import type { MapTask } from "../programs/tasks/package-tasks.ts";

/** A program and its inputs. Paths are relative to the working directory. */
export type ProgramSource = {
  /** The path of a script or a WebAssembly module, a key of `files`, or a ready program such as `stv` or `stv@1.1`. */
  readonly program: string;
  /**
   * Gives a script only what `python` or `node` would: an export is no result, and there's no `print`. Python is 3.13
   * unless `runtime` says otherwise. Default false.
   */
  readonly project?: boolean | undefined;
  /** Paths of files, folders or patterns. The program finds each under its path, or under `name` for `name=path`. */
  readonly data?: string | readonly string[] | undefined;
  /** More files, by name, with their content. */
  readonly files?: Readonly<Record<string, string | Uint8Array>> | undefined;
  /**
   * Whether names may be paths on this computer. Set it to false for a request that someone else wrote: the job then
   * gets nothing but `files` and ready programs. Default true.
   */
  readonly localFiles?: boolean | undefined;
  /** The path of a file for standard input, or a key of `files`. */
  readonly stdin?: string | undefined;
  /** The program's command-line arguments. */
  readonly args?: readonly string[] | undefined;
  /** The program's environment variables. */
  readonly env?: Readonly<Record<string, string>> | undefined;
  /** Such as `python-3.13`, `python`, `js` or `wasi`. Default: by the program's extension and its PEP 723 header. */
  readonly runtime?: string | undefined;
  /** Any of `wallTimeMs`, `memoryBytes`, `outputBytes` and `fuel`. A limit that you set is never raised. */
  readonly limits?: LimitOptions | undefined;
  /** A ready program's settings, as text or whole numbers. */
  readonly settings?: Readonly<Record<string, string | number | undefined>> | undefined;
  /** How to read a table: its `mapping`, a filter in `where`, or options such as `sheet` and `decimal`. */
  readonly table?: TableOptions | undefined;
};

/** How to read a table. Without `mapping`, a guess that could change the result is an error that proposes one. */
export type TableOptions = Answers & {
  /** By column, the values whose rows count, such as `{ Status: "Paid" }`. */
  readonly where?: Readonly<Record<string, string | readonly string[]>> | undefined;
  /** A mapping, or the path of its file. It replaces `columns` and `where`, and a table that doesn't fit is an error. */
  readonly mapping?: TableMapping | string | undefined;
};

/** Shows a proposed mapping to the user, and returns the one that they accept. */
export type ConfirmMapping = (file: string, review: MappingReview) => Promise<TableMapping>;

/** What was read from one file. */
export type FileReport = TableReport & {
  readonly file: string;
  /** Whether the program gets a copy instead of the file's own bytes. */
  readonly isCopy: boolean;
  /** How a ready program's table was read. */
  readonly mapping?: TableMapping | undefined;
};

/** A program, ready to run or request. */
export type LoadedProgram = Package & {
  /**
   * Whether it's a dry run of a draw, with a placeholder seed that `withDrawnSeed` replaces. Never pay for a dry run.
   */
  readonly isRehearsal?: true;
  /** What the user should know about its files. */
  readonly notes?: readonly string[];
  readonly tables?: readonly FileReport[];
  /** If a job gets code that the call doesn't name: how it runs, and all that is sent. Show it before payment. */
  readonly sends?: string;
};

/** Asks the user about a file, and returns the value of the reading that they chose. */
export type AskAboutTable = (file: string, doubt: AnyDoubt) => Promise<string | number>;

/** How messages spell options, so that a front end's users read its own flags. */
export type OptionSpelling = {
  /** @param name - A member of {@link ProgramSource} or of its `table`. */
  option(name: string, value?: string): string;
  answer(doubt: AnyDoubt, value: string | number): string;
};

/** Options of `loadProgram`. */
export type LoadOptions = {
  /** Allows a draw without a seed, which then loads as a dry run. Default false. */
  readonly rehearse?: boolean | undefined;
  /** Default: an ambiguous table is an error that lists the options that resolve it. */
  readonly ask?: AskAboutTable | undefined;
  /**
   * Called for a ready program's table that has other headings, or doubtful ballots. Default: a guess that could
   * change the result is an error.
   */
  readonly confirmMapping?: ConfirmMapping | undefined;
  /** Default: only the ready programs of this release. */
  readonly findProgram?: ((name: string) => Promise<Program | undefined>) | undefined;
  readonly spelling?: OptionSpelling | undefined;
  /** Data files from `fetchOrigins`. They reach the program unchanged, and the manifest gets their recipes. */
  readonly origins?: readonly FetchedOrigin[] | undefined;
  /** False if no local run follows. A program that brings its imports then gets a warning in `notes`. */
  readonly preview?: boolean | undefined;
  /** A batch's tasks. */
  readonly tasks?: readonly MapTask[] | undefined;
};

/** What the steps of a load share. */
export type LoadContext = LoadOptions & {
  readonly spelling: OptionSpelling;
  /** The program folder that the program starts in, in place of the working directory. */
  readonly folder?: string | undefined;
  /** Whether everyone will read the package, so that the call has to name each of its own modules. */
  readonly isPublic?: boolean | undefined;
  /** The link that the job is for. Its table may have other unused columns than the mapping. */
  readonly link?: LinkedTable | undefined;
};
