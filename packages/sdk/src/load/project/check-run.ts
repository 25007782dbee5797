// Compares what a local run looked for with the project on disk. This is what keeps a missing file from changing a
// result in silence.
import { join, resolve } from "node:path";
import { FatalError, readProgramResult, readTaskResults } from "@quorate/core/internal";
import type { RunResult } from "@quorate/sandbox";
import { decodeName, type TraceEvent } from "@quorate/sandbox/internal/project";
import type { FittedRun } from "../../jobs/fit-limits.ts";
import { NOT_CHECKED } from "../../jobs/project-check.ts";
import type { MapTask } from "../../tasks/package-tasks.ts";
import type { OptionSpelling } from "../types.ts";
import type { CollectedProject } from "./collect-project.ts";
import { MAY_DIFFER, type MissingDependency } from "./collected.ts";
import { describeGap, describeStops, formatNames, isStop } from "./describe-gaps.ts";
import { findGaps } from "./find-gaps.ts";
import { findFilesOfOtherTasks } from "./other-tasks.ts";
import { SentFiles } from "./sent-files.ts";
import { withFileNames } from "./stack-trace.ts";

type Checked = CollectedProject & { readonly spelling: OptionSpelling; readonly tasks: readonly MapTask[] | undefined };

type Ended = Exclude<RunResult, { kind: "report" }>;

/**
 * Adds a project's warnings to a run.
 *
 * @throws FatalError `PROJECT_INCOMPLETE`
 */
export function checkRun(run: FittedRun, project: Checked): FittedRun {
  const { result } = run;
  if (result.kind === "report" || result.trace === undefined) return { ...run, warning: NOT_CHECKED };

  const { spelling, layout } = project;
  const sent = new SentFiles(project);
  const events = result.trace.map((text) => JSON.parse(text) as TraceEvent);
  const { written, errors } = readOutcome(result, project);
  const gaps = findGaps(
    project,
    sent,
    events,
    written.map((name) => join(layout.top, name)),
  );

  const isInErrors = ({ imported }: MissingDependency): boolean =>
    errors.includes(`'${imported}'`) || errors.includes(`'${imported}/`);
  const toMessages = (missing: readonly MissingDependency[]): string[] =>
    missing.filter(isInErrors).map(({ message }) => message);

  const stops = gaps.filter(isStop);
  const reasons = [...toMessages(project.missing), ...describeStops(stops, spelling)];
  if (reasons.length > 0) {
    // As a script, it might look for other files.
    const hints = gaps.filter(({ kind }) => kind === "asScript").flatMap((gap) => describeGap(gap, errors, spelling));
    const files = stops.flatMap(({ kind, path }) => (kind === "unsent" ? path : [])).join("\n");
    throw new FatalError("PROJECT_INCOMPLETE", [...hints, ...reasons, "Nothing was requested or paid."].join("\n"), {
      details: { files },
    });
  }

  const warnings = new Set([
    ...gaps.flatMap((gap) => describeGap(gap, errors, spelling)),
    ...events.flatMap((event) => describeEvent(event, errors)),
    ...describeOtherTasks(project, sent, events, result),
    ...toMessages(project.notFound),
  ]);
  const diagnostics = withFileNames(result.diagnostics, project);
  return { ...run, result: { ...result, diagnostics }, warning: [...warnings].join("\n") || undefined };
}

/** The names of the files that a run wrote, and what it said if it or a task failed. */
function readOutcome(
  result: Ended,
  { tasks }: Checked,
): { readonly written: readonly string[]; readonly errors: string } {
  if (result.kind === "failed") return { written: [], errors: result.diagnostics };

  const parts = tasks === undefined ? [result] : readTaskResults(result.output);
  return {
    written: parts.flatMap((part) => (part.kind === "ok" ? [...readProgramResult(part.output).files.keys()] : [])),
    errors: parts.some(({ kind }) => kind === "failed") ? result.diagnostics : "",
  };
}

function describeEvent(event: TraceEvent, errors: string): readonly string[] {
  if (event[0] === "overflow") return [`The program looks for too many paths to check them all. ${MAY_DIFFER}`];
  if (event[0] !== "unsupported" || errors.includes(event[1])) return [];
  return [`The program uses ${event[1]}, which the sandbox doesn't have, and goes on. ${MAY_DIFFER}`];
}

function describeOtherTasks(
  { layout, tasks = [] }: Checked,
  sent: SentFiles,
  events: readonly TraceEvent[],
  { openedFiles = [] }: Ended,
): readonly string[] {
  const missed = events.flatMap((event) => (event[0] === "missed" ? (sent.toLocal(event[1]) ?? []) : []));
  const opened = openedFiles.map((name) => resolve(layout.cwd, decodeName(name)));
  const names = findFilesOfOtherTasks(layout, sent, tasks, [...missed, ...opened]).map((path) => sent.show(path));

  if (names.length === 0) return [];
  return [`Only a few tasks were tried. The others won't find ${formatNames(names)}, which you aren't sending.`];
}
