import type { Package } from "@quorate/core";
import type { RunResult } from "@quorate/sandbox";
import type { PreviewOptions } from "../../programs/preview-package.ts";

/** Spells a member of a `ProgramSource`, or of its `table`, as the user would type it. */
export type SpellOption = (name: string, value?: string) => string;

/** A run that providers would agree on. */
type EndedRun = Exclude<RunResult, { kind: "report" }>;

/** Runs a package on this machine. If it ignores the options, no result seems to depend on them. */
export type Rerun = (pkg: Package, options: PreviewOptions) => Promise<RunResult>;

/** A local run, and the means to examine it. */
export type Suspect = {
  readonly pkg: Package;
  readonly result: EndedRun;
  readonly run: Rerun;
  readonly spell: SpellOption;
};

/** Why a result is wrong, and what to do. */
export type Fault = {
  readonly cause:
    | "assignment"
    | "buffer"
    | "clock"
    | "encoding"
    | "fileTimes"
    | "folder"
    | "locale"
    | "memory"
    | "numbers";
  readonly message: string;
};
