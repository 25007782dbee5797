import { runtimeOf } from "@quorate/runtimes";
import { identifyProgram } from "@quorate/sdk/certificates";
import { hitLimit } from "@quorate/sdk/steps";
import type { Tasks } from "@quorate/sdk/tasks";
import { Play, Square } from "lucide-react";
import { lazy, type ReactNode, Suspense, useMemo } from "react";
import { formatBytes, formatInteger } from "../../lib/format.ts";
import { type Headings, summarize } from "../../parts/result.ts";
import { ResultView } from "../../parts/result-view.tsx";
import { Badge, Button, Card, Disclosure, ErrorNote, Facts, Note, Wait } from "../../ui/index.ts";
import type { TriedRun } from "../../workers/run.ts";
import type { DraftLimits, Parts, PythonChoice } from "./draft.ts";
import { formatLimits } from "./limits.ts";
import { Logs } from "./logs.tsx";
import styles from "./request.module.css";
import type { Prepared } from "./table/prepare.ts";
import { describePreview } from "./try-words.ts";
import type { useLiveRun } from "./use-live-run.ts";

const NeededLimits = lazy(() => import("./needed-limits.tsx"));
const ScriptNotes = lazy(() => import("./script-notes.tsx"));
const TriedTasks = lazy(() => import("./tasks/tried-tasks.tsx"));

/** The free run in this browser. */
export function ResultPane({
  parts,
  tasks,
  python,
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
  readonly python: PythonChoice | undefined;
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
      <Tried
        headings={headings}
        parts={parts}
        run={state.run}
        logs={"diagnostics" in state.run ? locate(state.run.diagnostics.trim()) : ""}
        isTrial={isTrial}
        isEditing={isEditing}
        outputLimit={parts.manifest.limits.outputBytes}
      />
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
                <ScriptNotes
                  parts={parts}
                  python={python}
                  isSkipped={tried === "skipped"}
                  run={state.kind === "done" ? state.run : undefined}
                />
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

function Tried({
  run: ended,
  logs,
  isTrial,
  isEditing,
  outputLimit,
  headings,
  parts,
}: {
  readonly headings: Headings;
  readonly parts: Parts;
  readonly run: TriedRun;
  readonly logs: string;
  readonly isTrial: boolean;
  readonly isEditing: boolean;
  readonly outputLimit: number;
}): ReactNode {
  const { tone, title, text } = describePreview(ended);
  const program = useMemo(() => (ended.kind === "ok" ? identifyProgram(parts) : undefined), [ended, parts]);
  const summary = useMemo(() => (ended.kind === "ok" ? summarize(program, ended.output) : undefined), [ended, program]);
  return (
    <>
      <div className={isEditing ? styles.workbench : "stack"}>
        {ended.kind === "ok" ? (
          <div className="stack">
            {isTrial ? (
              <Note>
                <p>
                  <strong>This is a trial.</strong> The real winners are drawn after you lock the list.
                </p>
              </Note>
            ) : undefined}
            {summary?.draw && !isTrial ? (
              <Note>
                <p>
                  <strong>Paying won't change these winners.</strong> It buys the certificate that others can check.
                </p>
              </Note>
            ) : undefined}
            {program?.kind === "ready" && program.name === "holder-rewards" ? (
              <Note tone="warn">
                <p>Holders may be missing or wrong. To compare this list with the token, use the command line.</p>
              </Note>
            ) : undefined}
            {summary && !isTrial && <p>{summary.headline}</p>}
            <ResultView bytes={ended.output} name="result" headings={headings} summary={summary} />
          </div>
        ) : (
          <Note tone={tone}>
            <p>
              <strong>{title}.</strong> {text}
            </p>
          </Note>
        )}
        {logs !== "" || isEditing ? <Logs text={logs} /> : undefined}
      </div>
      {"usage" in ended ? (
        <Disclosure title="How it ran">
          <Facts
            rows={[
              ["Time here", `${formatInteger(Math.round(ended.usage.elapsedMs))} ms`],
              ["Memory", formatBytes(ended.usage.memoryBytes)],
              ["Output", `${formatBytes(ended.usage.outputBytes)} of ${formatBytes(outputLimit)}`],
              ["Computing", `${formatInteger(ended.usage.fuel)} steps`],
            ]}
          />
        </Disclosure>
      ) : undefined}
    </>
  );
}
