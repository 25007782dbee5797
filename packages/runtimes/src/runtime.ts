import type { RunLimits, SharedFile } from "@quorate/core/internal";

/** A runtime's file, as jobs reference it. */
export type RuntimeFile = SharedFile & {
  /** The content's SHA-256, in hex. */
  readonly sha256: string;
};

/** An interpreter that runs in the sandbox, as its `runtime.json` describes it. */
export type Runtime = {
  /** Such as `python`. */
  readonly name: string;
  /** The runtime whose folder has its licenses, and the files that they share. */
  readonly extends?: string;
  readonly title: string;
  readonly version: string;
  /** The licenses of its contents, as an SPDX expression. */
  readonly license: string;
  /** Its scripts' file extensions, such as `.py`. */
  readonly endings: readonly string[];
  /** Modules that the plain interpreter lacks. A script that mentions one gets this interpreter. */
  readonly modules?: readonly string[];
  /** The file to execute. */
  readonly program: string;
  /** The interpreter's arguments before the script's name. */
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** Default limits that suit most scripts. */
  readonly limits: Pick<RunLimits, "memoryBytes">;
  readonly files: Readonly<Record<string, RuntimeFile>>;
  /** Other ways to start it. Stored jobs and certificates name these files, so they never change. */
  readonly earlier?: readonly Pick<Runtime, "args" | "files">[];
};

/** A runtime with its files. */
export type LoadedRuntime = Runtime & { readonly contents: ReadonlyMap<string, Uint8Array> };
