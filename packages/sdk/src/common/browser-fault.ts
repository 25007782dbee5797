import { equalBytes, FailureCause, readTaskResults, type TaskResult } from "@quorate/core/internal";
import type { RunResult } from "@quorate/sandbox";

/**
 * Whether a run may have failed through a browser's own fault. Traps and compile errors come from the host's
 * WebAssembly, and a browser's isn't the one that providers use. Such a run never counts against them.
 */
export function mayBeBrowserFault(result: RunResult): boolean {
  const isBrowser = "document" in globalThis || "WorkerGlobalScope" in globalThis;
  if (!isBrowser || result.kind === "report") return false;

  if (result.kind === "ok") return readTasks(result.output).some(isTrapped);
  return result.cause === FailureCause.Trap || result.cause === FailureCause.ProgramInvalid;
}

/** Whether a run's tasks that didn't trap contradict a claimed result. One task's trap excuses no other task. */
export function differsBeyondTraps(result: RunResult, claimed: Uint8Array): boolean {
  if (result.kind !== "ok") return false;

  const own = readTasks(result.output);
  const theirs = readTasks(claimed);
  return own.length !== theirs.length || own.some((task, index) => !isTrapped(task) && !isSame(task, theirs[index]));
}

function isTrapped(task: TaskResult): boolean {
  return task.kind === "failed" && task.cause === "Trap";
}

function isSame(task: TaskResult, other: TaskResult | undefined): boolean {
  if (task.kind === "ok") return other?.kind === "ok" && equalBytes(task.output, other.output);
  return other?.kind === "failed" && task.cause === other.cause && task.exitCode === other.exitCode;
}

function readTasks(output: Uint8Array): readonly TaskResult[] {
  try {
    return readTaskResults(output);
  } catch {
    // The job has no tasks.
    return [];
  }
}
