// Compares what a local run looked for with the project on disk. This is what keeps a missing file from changing a
// result in silence.
import { FatalError, readTaskResults, shellWord } from "@quorate/core";
import type { RunResult } from "@quorate/sandbox";
import type { TraceEvent } from "@quorate/sandbox/internal/project";
import type { FittedRun } from "../../jobs/fit-limits.ts";
import { NOT_CHECKED } from "../../jobs/project-check.ts";
import type { MapTask } from "../../tasks/package-tasks.ts";
import { isHidden, looksSecret } from "../secrets.ts";
import type { OptionSpelling } from "../types.ts";
import type { CollectedProject } from "./collect-project.ts";
import type { MissingDependency } from "./collected.ts";
import { findGaps, type Gap } from "./find-gaps.ts";
import { withFileNames } from "./stack-trace.ts";

type Checked = CollectedProject & { readonly spelling: OptionSpelling; readonly tasks: readonly MapTask[] | undefined };

const MAX_NAMES = 10;
const MAY_DIFFER = "The result may differ from a run in the project's folder.";

/**
 * Adds a project's warnings to a run.
 *
 * @throws FatalError `PROJECT_INCOMPLETE`
 */
export function checkRun(run: FittedRun, project: Checked): FittedRun {
  const { result } = run;
  if (result.kind === "report" || result.trace === undefined) return { ...run, warning: NOT_CHECKED };

  const events = result.trace.map((text) => JSON.parse(text) as TraceEvent);
  const gaps = findGaps(project, events, result.openedFiles ?? []);
  const errors = hasFailure(result, project) ? result.diagnostics : "";

  const isNamedInErrors = ({ imported }: MissingDependency): boolean =>
    errors.includes(`'${imported}'`) || errors.includes(`'${imported}/`);
  const uninstalled = project.missing.filter(isNamedInErrors);
  const reasons = [...uninstalled.map(({ message }) => message), ...listReasons(gaps, project.spelling)];
  if (reasons.length > 0) {
    const files = gaps.filter(isUnsent).map(({ path }) => path);
    throw new FatalError("PROJECT_INCOMPLETE", `${reasons.join("\n")}\nNothing was requested or paid.`, {
      details: { files: files.join("\n") },
    });
  }

  const warnings = [
    ...gaps.flatMap((gap) => describeGap(gap, errors)),
    ...events.flatMap((event) => describeEvent(event, errors)),
  ];
  warnings.push(...project.notFound.filter(isNamedInErrors).map(({ message }) => message));

  const diagnostics = withFileNames(result.diagnostics, project);
  return { ...run, result: { ...result, diagnostics }, warning: [...new Set(warnings)].join("\n") || undefined };
}

function hasFailure(result: RunResult, { tasks }: Checked): boolean {
  if (result.kind !== "ok" || tasks === undefined) return result.kind === "failed";
  return readTaskResults(result.output).some(({ kind }) => kind === "failed");
}

function isUnsent({ kind, path }: Gap): boolean {
  return kind === "unsent" && !isHidden(path);
}

/** Why the run stops. */
function listReasons(gaps: readonly Gap[], spelling: OptionSpelling): readonly string[] {
  const unsent = gaps.filter(isUnsent).map(({ path }) => path);
  const ordinary = unsent.filter((path) => !looksSecret(path));
  return [
    ...(ordinary.length === 0 ? [] : [describeUnsent(ordinary, spelling)]),
    ...unsent.filter(looksSecret).map(describeSecret),
    ...gaps.flatMap(describeStop),
  ];
}

function describeUnsent(paths: readonly string[], spelling: OptionSpelling): string {
  const [first = ""] = paths;
  const advice =
    paths.length === 1
      ? `wasn't sent. If it holds no secret, add ${spelling.option("data", quote(first, spelling))}`
      : `weren't sent. Add those that hold no secret with ${spelling.option("data")}`;
  const mayBeOutput = paths.some((path) => !/(\/|\.py|\.[cm]?[jt]s)$/.test(path));
  const alternative = mayBeOutput ? " If it's left from an earlier run, move it away instead." : "";
  return `The program looks for ${formatNames(paths)}, which ${advice}. Providers can read all that is sent.${alternative}`;
}

function describeSecret(path: string): string {
  return (
    `The program looks for ${path}, which may hold a secret and wasn't sent. ` +
    "Change the program so that it doesn't need that. If it's no secret, rename it."
  );
}

function describeStop({ kind, path }: Gap): readonly string[] {
  if (kind === "absolute")
    return [`The program looks for ${path}, but providers have the project in another place. Use a relative path.`];
  if (kind === "lateImport")
    return [
      `The program loads ${path} by a computed name or inside a library's function, so it wasn't sent as code. Add a plain import of it to your program.`,
    ];
  return [];
}

function describeGap({ kind, path, names = [] }: Gap, errors: string): readonly string[] {
  switch (kind) {
    case "unsent":
      return [`The program looks for ${path}, which is hidden, and so wasn't sent. ${MAY_DIFFER}`];
    case "listed":
      return [`The program looks into ${path}/, where it doesn't find ${formatNames(names)}. ${MAY_DIFFER}`];
    case "otherTasks":
      return [`Only a few tasks were tried. The others won't find ${formatNames(names)}, which you aren't sending.`];
    case "temporary":
      return ["Files that are written to tmp/ don't come back. To keep them, give the folder another name."];
    case "compiled": {
      const isCause = new RegExp(
        `(site-packages|node_modules)/${escapePattern(path)}[/.]|'${escapePattern(path)}[.']`,
      ).test(errors);
      const isLoadError = /(Import|ModuleNotFound|OS)Error|native|addon|binding/i.test(errors);
      return isCause && isLoadError
        ? [`The package ${path} needs its compiled parts, which can't run in the sandbox.`]
        : [];
    }
    default:
      return [];
  }
}

function describeEvent(event: TraceEvent, errors: string): readonly string[] {
  if (event[0] === "overflow") return [`The program looks for too many paths to check them all. ${MAY_DIFFER}`];
  if (event[0] !== "unsupported" || errors.includes(event[1])) return [];
  return [`The program uses ${event[1]}, which the sandbox doesn't have, and goes on. ${MAY_DIFFER}`];
}

function formatNames(names: readonly string[]): string {
  const more = names.length - MAX_NAMES;
  return new Intl.ListFormat("en").format([...names.slice(0, MAX_NAMES), ...(more > 0 ? [`${more} more`] : [])]);
}

function quote(path: string, spelling: OptionSpelling): string {
  return spelling.option("data").startsWith("-") ? shellWord(path) : path;
}

function escapePattern(text: string): string {
  return text.replaceAll(/\W/g, "\\$&");
}
