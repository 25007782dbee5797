import { FailureCause, readTaskResults } from "@quorate/core";
import type { RunResult } from "@quorate/sandbox";

/**
 * Whether a run may have failed through a browser's own fault. Traps and compile errors come from the host's
 * WebAssembly, and a browser's isn't the one that providers use. Such a run never counts against them.
 */
export function mayBeBrowserFault(result: RunResult): boolean {
  const isBrowser = "document" in globalThis || "WorkerGlobalScope" in globalThis;
  if (!isBrowser || result.kind === "report") return false;

  if (result.kind === "ok") return hasTrappedTask(result.output);
  return result.cause === FailureCause.Trap || result.cause === FailureCause.ProgramInvalid;
}

function hasTrappedTask(output: Uint8Array): boolean {
  try {
    return readTaskResults(output).some((task) => task.kind === "failed" && task.cause === "Trap");
  } catch {
    // The job has no tasks.
    return false;
  }
}
