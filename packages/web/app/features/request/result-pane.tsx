import { runtimeOf } from "@quorate/runtimes/internal";
import { hitLimit } from "@quorate/sdk/internal/steps";
import type { Tasks } from "@quorate/sdk/internal/tasks";
import { Play, Square } from "lucide-react";
import { lazy, type ReactNode, Suspense } from "react";
import { formatInteger } from "../../lib/format.ts";
import type { Headings } from "../../parts/result.ts";
import { Badge, Button, Card, ErrorNote, Wait } from "../../ui/index.ts";
import type { TriedRun } from "../../workers/run.ts";
import type { DraftLimits, Parts } from "./draft.ts";
import { formatLimits } from "./limits.ts";
import styles from "./request.module.css";
import type { Prepared } from "./table/prepare.ts";
import type { useLiveRun } from "./use-live-run.ts";

const NeededLimits = lazy(() => import("./needed-limits.tsx"));
const ScriptNotes = lazy(() => import("./script-notes.tsx"));
const Tried = lazy(() => import("./tried.tsx"));
const TriedTasks = lazy(() => import("./tasks/tried-tasks.tsx"));

/** The free run in this browser. */
export function ResultPane({
  parts,
  tasks,
  tried,
  isTrial,
  isEditing,
  waitsFor,
  live,
  headings,
  locate = String,
  onLimits,
}: {
  readonly headings: Headings;
  readonly parts: Parts | undefined;
  readonly tasks: Tasks | undefined;
  /** Whether this content ran to its end here before, or is sent without that. */
  readonly tried: "ran" | "skipped" | undefined;
  /** A draw with an old number. */
  readonly isTrial: boolean;
  /** The program is in the editor, so its logs are shown even while there are none. */
  readonly isEditing: boolean;
  /** What is missing before it can run, in words. */
  readonly waitsFor: string | undefined;
  readonly live: ReturnType<typeof useLiveRun>;
  readonly locate: Prepared["locate"];
  readonly onLimits: (limits: DraftLimits) => void;
}): ReactNode {
  const { state, isAutomatic, start, stop } = live;
  const hasRun = tried === "ran";
  const isBusy = state.kind === "loading" || state.kind === "running";

  const renderResult = (): ReactNode => {
    if (state.kind !== "done" || parts === undefined) return undefined;
    if (state.tried !== undefined && tasks !== undefined)
      return (
        <Suspense>
          <TriedTasks tasks={tasks} tried={state.tried} />
        </Suspense>
      );

    return (
      <Suspense>
        <Tried
          headings={headings}
          parts={parts}
          run={state.run}
          logs={"diagnostics" in state.run ? locate(state.run.diagnostics.trim()) : ""}
          isTrial={isTrial}
          isEditing={isEditing}
          outputLimit={parts.manifest.limits.outputBytes}
        />
      </Suspense>
    );
  };

  return (
    <div className={styles.preview} data-step="preview">
      <Card isPlain title="Preview" aside={<Badge>Free, not verified</Badge>}>
        <div className="stack">
          {parts === undefined || waitsFor !== undefined ? (
            <p className="soft">{waitsFor ?? "It appears here."}</p>
          ) : (
            <>
              {isAutomatic && state.kind === "done" && state.run.kind === "ok" ? undefined : (
                <div className="row">
                  {isBusy ? (
                    <>
                      <Wait>
                        {state.kind === "loading"
                          ? `Loading ${runtimeOf(parts.manifest.program, parts.files)?.title ?? "the program"}`
                          : "Running"}
                      </Wait>
                      {state.kind === "running" ? (
                        <Button isSmall onPress={stop}>
                          <Square size={16} aria-hidden />
                          Stop
                        </Button>
                      ) : undefined}
                    </>
                  ) : (
                    <Button onPress={start}>
                      <Play size={16} aria-hidden />
                      {state.kind === "done" || hasRun ? "Run it again" : "Run it here"}
                    </Button>
                  )}
                </div>
              )}
              {state.kind === "idle" && hasRun ? (
                <p className="soft">It ran here before, on the same data.</p>
              ) : undefined}
              {state.kind === "idle" && !hasRun && tasks !== undefined && tasks.tasks.length > 3 ? (
                <p className="soft">
                  Three of your {formatInteger(tasks.tasks.length)} inputs show what all of them take.
                </p>
              ) : undefined}
              <Suspense>
                <ScriptNotes parts={parts} done={state.kind === "done" ? state : undefined} />
              </Suspense>
              {state.kind === "failed" ? <ErrorNote error={state.error} onRetry={start} /> : undefined}
              {renderResult()}
              {state.kind === "done" && tasks === undefined && needsMore(state.run) ? (
                <Suspense>
                  <NeededLimits pkg={parts} onFound={(limits) => onLimits(formatLimits(limits))} />
                </Suspense>
              ) : undefined}
            </>
          )}
        </div>
      </Card>
    </div>
  );
}

function needsMore(run: TriedRun): boolean {
  return "usage" in run ? hitLimit(run) : run.kind === "out-of-time";
}
