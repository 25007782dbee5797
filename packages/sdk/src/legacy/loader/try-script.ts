// A crash on one Python hides which files a script opens, so its file names are tried on the Python that it ends up on.
// The job's preview reuses these runs. This file also runs in browsers.
import { isQuorateError, type Package } from "@quorate/core";
import type { RunResult } from "@quorate/sandbox";
import type { LoadedFallback } from "../../jobs/fallback.ts";
import type { FittedRun } from "../../jobs/fit-limits.ts";
import type { MapTask } from "../../tasks/package-tasks.ts";
import { buildTrialPackage } from "../../tasks/trial.ts";
import { chooseFileNames, listSample, type NameChoice, reviseFileNames } from "./choose-file-names.ts";
import { renameFiles, type SpacedNames } from "./file-names.ts";
import { type Run, rememberRuns } from "./remember-runs.ts";

type TrialOptions = {
  /** Without it, the names are a guess. */
  readonly run: Run | undefined;
  readonly tasks: readonly MapTask[] | undefined;
  readonly fallback: LoadedFallback | undefined;
  /** Whether a preview with this fallback follows. Otherwise, the other Python is only tried on a sign of need. */
  readonly previewFollows: boolean;
};

export type ScriptTrial = NameChoice & {
  /** The choice that the first Python alone gives. */
  readonly keptAtFirst: SpacedNames;
  /** Whether the script crashes with these names, and doesn't on the other Python. */
  readonly needsMove: boolean;
  readonly recall?: LoadedFallback["recall"];
};

/**
 * Finds a program's file names, and whether those trials show that it needs its fallback.
 *
 * @param pkg Has the files under their names with underscores.
 */
export async function tryScript(pkg: Package, names: SpacedNames, options: TrialOptions): Promise<ScriptTrial> {
  const { tasks = [], fallback, previewFollows } = options;
  const isSuspect = !previewFollows && fallback?.hasRemovedCall === true;
  if (options.run === undefined || fallback === undefined || (names.size === 0 && !isSuspect)) {
    const choice = await chooseFileNames(pkg, names, options.run, tasks);
    return { ...choice, keptAtFirst: choice.kept, needsMove: false };
  }

  const { run, recall } = rememberRuns(options.run);
  const isBatch = tasks.length > 0;
  const attempt = async (given: Package, { kept }: NameChoice): Promise<FittedRun> => {
    const named = renameFiles(given, kept);
    return { pkg: named, result: await run(isBatch ? buildTrialPackage(named, listSample(tasks)) : named) };
  };

  let anyLacksFeature = false;
  const runAndWatch: Run = async (trial) => {
    const result = await run(trial);
    anyLacksFeature ||= fallback.lacksFeature({ pkg: trial, result }, isBatch);
    return result;
  };
  const first = await chooseFileNames(pkg, names, runAndWatch, tasks);
  const unchanged = { ...first, keptAtFirst: first.kept, needsMove: false, recall };

  const before = await attempt(pkg, first);
  const mayMove = fallback.mayMove(before, isBatch);
  const isTriedAnyway = mayMove && previewFollows && !hasPlaceholder(pkg);
  // A script may also succeed only because it doesn't find its file, and so never reaches what it lacks.
  const isHeldBack = anyLacksFeature && (mayMove || !opensAll(before.result, names, first));
  if (!isTriedAnyway && !isHeldBack && !(isSuspect && mayMove)) return unchanged;

  try {
    const moved = await fallback.apply(pkg);
    const second = await reviseFileNames(moved, names, first, run, tasks);
    const needsMove = fallback.avoidsCrash(await attempt(pkg, second), await attempt(moved, second), isBatch);
    return needsMove ? { ...unchanged, ...second, needsMove } : unchanged;
  } catch (error) {
    // A failed download of the other interpreter mustn't stop a job that may not need it.
    if (!isQuorateError(error, "RUNTIME_DAMAGED")) throw error;
    return { ...unchanged, isGuess: true };
  }
}

/** Rules are announced with empty data files, on which any script may crash. */
function hasPlaceholder({ files }: Package): boolean {
  return [...files].some(([name, bytes]) => bytes.length === 0 && !name.endsWith(".py"));
}

function opensAll(result: RunResult, names: SpacedNames, { kept }: NameChoice): boolean {
  const opened = new Set(result.kind === "report" ? [] : result.openedFiles);
  return [...names.keys()].every((name) => opened.has(kept.get(name) ?? name));
}
