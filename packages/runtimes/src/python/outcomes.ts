import { FailureCause, type Package, readTaskResults } from "@quorate/core/internal";

/** A local run: its package with the final limits, and part of the sandbox's `RunResult`. */
export type PreviewRun = {
  readonly pkg: Package;
  readonly result:
    | { readonly kind: "ok"; readonly output: Uint8Array; readonly diagnostics: string }
    | { readonly kind: "failed"; readonly cause: FailureCause; readonly diagnostics: string }
    | { readonly kind: "report" };
};

/** How a job or a task ended. With neither an output nor an error, it hit a limit, or this machine couldn't finish it. */
export type Outcome = { readonly output?: Uint8Array; readonly error?: string };

const CRASHES = ["NonZeroExit", "Trap"] as const;
const MAX_ERROR_LENGTH = 300;
const MISSING_FEATURE = /^(Syntax|Import|ModuleNotFound)Error|^AttributeError: (?!'NoneType')|keyword argument/;

/** One outcome for a job, or one for each trial task of a batch. */
export function listOutcomes({ result }: PreviewRun, isBatch: boolean): readonly Outcome[] {
  if (result.kind === "report") return [{}];
  if (result.kind === "failed") {
    const crash = CRASHES.find((name) => FailureCause[name] === result.cause);
    return [crash === undefined ? {} : { error: findError(result.diagnostics) ?? crash }];
  }
  if (!isBatch) return [{ output: result.output }];

  const logs = result.diagnostics.split(/^task (?=\d+: )/m);
  return readTaskResults(result.output).map((task, index) => {
    if (task.kind === "ok") return { output: task.output };

    const log = logs.find((text) => text.startsWith(`${index + 1}: `))?.replace(/^\d+: /, "");
    return CRASHES.some((name) => name === task.cause) ? { error: findError(log ?? "") ?? task.cause } : {};
  });
}

/** Whether it crashed on syntax, a name or an argument that the interpreter doesn't have. */
export function lacksFeature({ error = "" }: Outcome): boolean {
  return MISSING_FEATURE.test(error);
}

/** Notes may follow an exception, so it isn't always the last line. */
function findError(diagnostics: string): string | undefined {
  const lines = diagnostics.split("\n").filter((line) => line.trim() !== "");
  const line = lines.findLast((text) => /^[\w.]*(Error|Exception)\b/.test(text)) ?? lines.at(-1);
  return line?.slice(0, MAX_ERROR_LENGTH);
}
