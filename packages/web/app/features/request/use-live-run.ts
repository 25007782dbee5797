import { FailureCause, isQuorateError, ReportCode } from "@quorate/core/internal";
import type { RunResult } from "@quorate/sandbox";
import type { MapTask } from "@quorate/sdk";
import { buildTrialPackage, checkPreview, fitTasks, readTrialResults, sampleTasks } from "@quorate/sdk/internal";
import type { Tasks, TriedTask } from "@quorate/sdk/internal/tasks";
import { useCallback, useEffect, useRef, useState } from "react";
import { runInWorker, type TriedRun } from "../../workers/run.ts";
import type { Parts } from "./draft.ts";
import type { PreviewEvent } from "./preview.ts";

/** A run in this browser. */
export type LiveRun =
  | { readonly kind: "idle" | "loading" | "running" }
  | { readonly kind: "failed"; readonly error: unknown }
  | {
      readonly kind: "done";
      readonly run: TriedRun;
      /** What the run lacked. */
      readonly warning?: string | undefined;
      /** Some of many tasks. */
      readonly tried?: readonly TriedTask[] | undefined;
    };

/** While somebody types, nothing is run. */
const PAUSE_MS = 400;

/**
 * Runs a program in this browser after each change. Languages other than JavaScript wait for a press the first time,
 * because their interpreters are large downloads.
 *
 * @param onEvent - Gets what the run finds out. Some tasks that pass foretell all of them.
 */
export function useLiveRun(
  parts: Parts | undefined,
  tasks: Tasks | undefined,
  onEvent: (event: PreviewEvent) => void,
): {
  readonly state: LiveRun;
  readonly isAutomatic: boolean;
  readonly start: () => void;
  readonly stop: () => void;
  /** The result of the last run, if it was of exactly these parts and succeeded. */
  readonly getResult: (parts: Parts) => RunResult | undefined;
} {
  const [shown, setShown] = useState<{
    readonly parts: Parts;
    readonly tasks: Tasks | undefined;
    readonly state: LiveRun;
  }>();
  const stopper = useRef<AbortController>(undefined);
  const report = useRef(onEvent);
  report.current = onEvent;
  const wasAsked = parts !== undefined && shown?.parts.manifest.program === parts.manifest.program;
  const isAutomatic = tasks === undefined && (parts?.manifest.engine.name === "quickjs" || wasAsked);
  const isShown = shown !== undefined && shown.parts === parts && shown.tasks === tasks;

  const start = useCallback(async (): Promise<void> => {
    if (parts === undefined) return;
    stopper.current?.abort();
    const controller = new AbortController();
    const { signal } = controller;
    stopper.current = controller;
    const show = (state: LiveRun): void => {
      // Ignore a run that a newer one has replaced.
      if (stopper.current === controller) setShown({ parts, tasks, state });
    };
    show({ kind: "loading" });
    const numbers = tasks && sampleTasks(tasks.tasks);
    const some = numbers?.map((number) => tasks?.tasks[number] as MapTask);
    try {
      const onStart = (): void => show({ kind: "running" });
      const { loadParts } = await import("./load-parts.ts");
      const loaded = await loadParts(parts);
      const pkg = some === undefined ? loaded : buildTrialPackage(loaded, some);
      const { result, warning } = await checkPreview(
        { pkg, result: await runInWorker(pkg, { signal, onStart }) },
        { run: (again, options) => runInWorker(again, { ...options, signal }) },
      );
      signal.throwIfAborted();

      const isOutOfTime = result.kind === "report" && result.code === ReportCode.WallTime;
      const ended: TriedRun = isOutOfTime ? { kind: "out-of-time" } : result;
      const tried = numbers !== undefined && ended.kind === "ok" ? readTrialResults(ended, numbers) : undefined;
      show({ kind: "done", run: ended, tried, warning });
      if (
        stopper.current !== controller ||
        ended.kind !== "ok" ||
        ended.output.length === 0 ||
        tried?.some(({ result }) => result.kind === "failed")
      )
        return;

      const sample = { tried: numbers?.length ?? 1, usage: ended.usage };
      report.current({ type: "passed", plan: tasks && fitTasks({ ...parts, tasks: tasks.tasks }, sample) });
    } catch (error) {
      show(signal.aborted ? { kind: "done", run: { kind: "stopped" } } : toFailure(error));
    }
  }, [parts, tasks]);

  useEffect(() => {
    if (!isAutomatic || isShown) return;
    const timer = setTimeout(() => void start(), PAUSE_MS);
    return () => clearTimeout(timer);
  }, [isAutomatic, isShown, start]);
  // biome-ignore lint/correctness/useExhaustiveDependencies: another content makes the run of the last one worthless
  useEffect(() => () => stopper.current?.abort(), [parts, tasks]);

  return {
    state: isShown ? shown.state : { kind: isAutomatic ? "loading" : "idle" },
    isAutomatic,
    start: () => void start(),
    stop: () => stopper.current?.abort(),
    getResult(wanted) {
      if (shown?.parts !== wanted || shown.tasks !== undefined || shown.state.kind !== "done") return undefined;
      const ended = shown.state.run;
      return ended.kind === "ok" && ended.output.length > 0 ? ended : undefined;
    },
  };
}

/** While somebody types, a syntax error is as ordinary as any other that the program has. */
function toFailure(error: unknown): LiveRun {
  if (!isQuorateError(error, "PROGRAM_UNUSABLE")) return { kind: "failed", error };

  const usage = { fuel: 0, memoryBytes: 0, outputBytes: 0, elapsedMs: 0 };
  const diagnostics = String(error.details?.reason);
  return { kind: "done", run: { kind: "failed", cause: FailureCause.NonZeroExit, exitCode: 1, usage, diagnostics } };
}
