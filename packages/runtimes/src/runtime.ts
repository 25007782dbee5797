import type { RunLimits, SharedFile } from "@quorate/core";

/** A file of a runtime, as jobs name it. */
export type RuntimeFile = SharedFile & {
  /** Of its content, in hex. */
  readonly sha256: string;
};

/** An interpreter that runs in the sandbox, as its `runtime.json` describes it. */
export type Runtime = {
  /** As people name it: `python`. */
  readonly name: string;
  readonly title: string;
  readonly version: string;
  /** Licences of what is in it, as an SPDX expression. */
  readonly license: string;
  /** How names of its programs end: `.py`. */
  readonly endings: readonly string[];
  /** Modules that it has beyond those of the plain interpreter: for scripts that name one of them. */
  readonly modules?: readonly string[];
  /** Which of the files is started. */
  readonly program: string;
  /** What the interpreter is told before the name of the program. */
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** What suits most of its programs. */
  readonly limits: Pick<RunLimits, "memoryBytes">;
  readonly files: Readonly<Record<string, RuntimeFile>>;
  /** How earlier versions of Quorate started it. Their jobs and certificates name these files, so they never change. */
  readonly earlier?: readonly Pick<Runtime, "args" | "files">[];
};

/** A runtime with its files. */
export type LoadedRuntime = Runtime & { readonly contents: ReadonlyMap<string, Uint8Array> };
