import { FatalError, type Package, readProgramResult, readTaskResults } from "@quorate/core/internal";
import type { RunResult } from "@quorate/sandbox";
import type { TraceEvent } from "@quorate/sandbox/internal/project";
import type { FittedRun } from "../../jobs/fit-limits.ts";
import type { CheckedRun, Doubt } from "../../jobs/project-check.ts";
import type { CollectedProject } from "./collect-project.ts";
import { MAY_DIFFER, type MissingDependency } from "./collected.ts";
import { withFileNames } from "./stack-trace.ts";

/** A local run that ended, and what it looked for. */
export type SeenRun = {
  readonly pkg: Package;
  readonly result: Exclude<RunResult, { kind: "report" }>;
  readonly events: readonly TraceEvent[];
  /** What it said if it or one of its tasks failed. */
  readonly errors: string;
  /** The names of the result's files. */
  readonly written: readonly string[];
};

/** What a run would have found on this computer. `files` are the paths that the user could send. */
export type Findings = {
  readonly stops: readonly string[];
  readonly warnings: readonly string[];
  readonly files: readonly string[];
  readonly doubts: readonly Doubt[];
};

type Options = {
  /** The warning for a run that shows nothing. */
  readonly unchecked?: string | undefined;
  /** Undefined for a project that is exactly its given files. */
  readonly compare?: (seen: SeenRun) => Findings;
};

const TOO_MANY_PATHS = `The program looks for too many paths to check them all. ${MAY_DIFFER}`;

/**
 * Adds a project's warnings to a run.
 *
 * @throws FatalError `PROJECT_INCOMPLETE`
 */
export function checkRun(run: FittedRun, project: CollectedProject, options: Options = {}): CheckedRun {
  const { unchecked, compare } = options;
  const { result } = run;
  if (result.kind === "report" || result.trace === undefined) return { ...run, warning: unchecked };

  const events = result.trace.map((text) => JSON.parse(text) as TraceEvent);
  const parts =
    result.kind === "ok" && run.pkg.manifest.tasks !== undefined ? readTaskResults(result.output) : [result];
  const errors = parts.some(({ kind }) => kind === "failed") ? result.diagnostics : "";
  const written = parts.flatMap((part) => (part.kind === "ok" ? [...readProgramResult(part.output).files.keys()] : []));
  const found = compare?.({ pkg: run.pkg, result, events, errors, written }) ?? {
    stops: [],
    warnings: [],
    files: [],
    doubts: [],
  };

  const isInErrors = ({ imported }: MissingDependency): boolean =>
    errors.includes(`'${imported}'`) || errors.includes(`'${imported}/`);
  const toMessages = (missing: readonly MissingDependency[]): string[] =>
    missing.filter(isInErrors).map(({ message }) => message);

  const ignored = events.flatMap((event) => (event[0] === "unsupported" && !errors.includes(event[1]) ? event[1] : []));
  const own = ignored.filter((name) => isInOwnCode(name, project));

  const stops = [...toMessages(project.missing), ...found.stops, ...own.map(describeIgnored)];
  if (stops.length > 0) {
    const details = { files: found.files.join("\n") };
    throw new FatalError("PROJECT_INCOMPLETE", [...stops, "Nothing was requested or paid."].join("\n"), { details });
  }

  const warnings = new Set([
    ...found.warnings,
    ...(events.some(([kind]) => kind === "overflow") ? [TOO_MANY_PATHS] : []),
    ...ignored.map((name) => `A library uses ${name}, which the sandbox doesn't have, and goes on. ${MAY_DIFFER}`),
    ...toMessages(project.notFound),
  ]);
  const diagnostics = withFileNames(result.diagnostics, project);
  return {
    ...run,
    result: { ...result, diagnostics },
    warning: [...warnings].join("\n") || undefined,
    doubts: found.doubts,
  };
}

/** Libraries try many such calls, to see what kind of computer they're on. */
function isInOwnCode(name: string, { project, code, layout }: CollectedProject): boolean {
  const member = name.match(/\w+/g)?.at(-1) ?? name;
  const hasLibraries = project.files.some(({ isDependency }) => isDependency);
  return !hasLibraries || [...code].some((file) => layout.disk.readText(file)?.includes(member));
}

function describeIgnored(name: string): string {
  return (
    `The program uses ${name}, which providers don't have, and goes on without it. ` +
    "Remove the call, and send what it would have given as data."
  );
}
