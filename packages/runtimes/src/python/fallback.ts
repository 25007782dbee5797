// A script that chooses no version gets the default Python, so that it keeps its result and its rules hash. Its author
// probably has a newer one, so the preview tries that too. A header that neither version meets chooses none either, but may
// start on the current one. It only leaves that after a crash.
import { isQuorateError, type Package } from "@quorate/core";
import { loadRuntime } from "../catalog.ts";
import { chooseRuntime } from "../choose-runtime.ts";
import { interpretedBy, withoutInterpreter } from "../interpreted-by.ts";
import type { LoadedRuntime, Runtime } from "../runtime.ts";
import { type Difference, findDifferences } from "./compare-results.ts";
import { listFittingPythons } from "./header.ts";
import { lacksFeature, listOutcomes, type Outcome, type PreviewRun } from "./outcomes.ts";
import { hasRemovedCall } from "./removed-calls.ts";
import { readPythonScript } from "./script.ts";
import { CURRENT_PYTHON, DEFAULT_PYTHON, findNamedPython, getCurrentRuntime, listVersions } from "./versions.ts";
import * as wording from "./wording.ts";

/** Runs a job, or a batch's trial tasks. */
type Runner<Run> = {
  readonly run: (pkg: Package, options: { readonly mayRaiseLimits: boolean }) => Promise<Run>;
  readonly isBatch: boolean;
};

/** The other Python, for a script that chooses no version. */
export type Fallback = {
  /** Moves the script's package to it. */
  readonly apply: (pkg: Package) => Promise<Package>;
  /** Runs the script on the versions that matter, and returns the run that its job should repeat. */
  readonly preview: <Run extends PreviewRun>(pkg: Package, runner: Runner<Run>) => Promise<Warned<Run>>;
  /** For a job without a preview, if one would have compared the versions, or its header isn't met. */
  readonly warning: string | undefined;
  /** How to choose a version. */
  readonly advice: string;
  /** For a job that has moved. */
  readonly moveWarning: string;
  /** Whether neither version meets the script's header. */
  readonly isHeaderUnmet: boolean;
  /** Whether it leads from the current Python to the default one. */
  readonly isDowngrade: boolean;
  /** Whether the script's text suggests that it needs that downgrade. */
  readonly hasRemovedCall: boolean;
  /** Whether a run crashed in a way that makes the preview try the other Python. */
  readonly mayMove: (run: PreviewRun, isBatch: boolean) => boolean;
  /** Whether a run crashed on syntax, a name or an argument that its interpreter doesn't have. */
  readonly lacksFeature: (run: PreviewRun, isBatch: boolean) => boolean;
  /** Whether the second run avoids a crash of the first, and loses no result. It may still need higher limits. */
  readonly avoidsCrash: (first: PreviewRun, second: PreviewRun, isBatch: boolean) => boolean;
};

type Warned<Run> = Run & { readonly warning?: string | undefined };

type Options = {
  /** The name that `chooseRuntime` got. */
  readonly runtime?: string | undefined;
  /** Default: `loadRuntime`. */
  readonly load?: ((runtime: Runtime) => Promise<LoadedRuntime>) | undefined;
  /** Spells the option that takes a runtime's name, for the advice. */
  readonly spellOption?: ((name: string) => string) | undefined;
};

type Choice = Pick<Fallback, "apply" | "advice" | "mayMove" | "isHeaderUnmet"> & {
  readonly from: string;
  readonly to: string;
  readonly isCompared: boolean;
};

const MAX_DIFFERENCES = 5;
const HEADER = `# /// script\n# requires-python = "${CURRENT_PYTHON.range}"\n# ///`;

/**
 * Offers the other Python to a script that chooses no version. Undefined for any other program.
 *
 * @param pkg Its program may be the script or its interpreter.
 */
export function findFallback(pkg: Package, options: Options = {}): Fallback | undefined {
  const { load = ({ name }) => loadRuntime(name), spellOption } = options;
  const script = readPythonScript(pkg);
  if (script === undefined || script.isProject || findNamedPython(options.runtime) !== undefined) return undefined;

  const { runtime, python, hasPandas } = script;
  const fitting = listFittingPythons(script);
  const isHeaderUnmet = fitting.length === 0;
  const isDowngrade = python === CURRENT_PYTHON;
  if (fitting.length === 1 || (isDowngrade && !isHeaderUnmet)) return undefined;

  const apply = async (given: Package): Promise<Package> => {
    const own = withoutInterpreter(runtime, given);
    const target = isDowngrade
      ? (chooseRuntime(own.manifest.program, own.files, DEFAULT_PYTHON.name) as Runtime)
      : getCurrentRuntime(hasPandas);
    return interpretedBy(await load(target), own);
  };

  const from = listVersions(python, hasPandas);
  const to = listVersions(isDowngrade ? DEFAULT_PYTHON : CURRENT_PYTHON, hasPandas);
  const byHeader = isHeaderUnmet
    ? wording.describeUnmetHeader(from, to)
    : `${wording.describeChoice(`"${DEFAULT_PYTHON.range}"`)}\n${HEADER}`;
  const byOption =
    spellOption && `\nOr use ${spellOption(CURRENT_PYTHON.name)} or ${spellOption(DEFAULT_PYTHON.name)}.`;
  const advice = `${byHeader}${byOption ?? ""}`;

  const mayDiffer = hasPandas || isHeaderUnmet;
  const isSuspect = isDowngrade && hasRemovedCall(script.code);
  const mayMove = (run: PreviewRun, isBatch: boolean): boolean => {
    const outcomes = listOutcomes(run, isBatch);
    // Some of a batch's tasks may fail on their input, which is no reason for a downgrade.
    const isInputFault = isDowngrade && !isSuspect && outcomes.some(isOk) && !outcomes.some(lacksFeature);
    return outcomes.some(isCrash) && !isInputFault;
  };

  const shared = { apply, advice, mayMove, isHeaderUnmet };
  return {
    ...shared,
    isDowngrade,
    hasRemovedCall: isSuspect,
    warning: mayDiffer ? `${wording.describeUncompared(from, to)}\n${advice}` : undefined,
    moveWarning: `${wording.describeFallback(from, to)}\n${advice}`,
    lacksFeature: (run, isBatch) => listOutcomes(run, isBatch).some(lacksFeature),
    avoidsCrash: (first, second, isBatch) =>
      isGain(listOutcomes(first, isBatch), listOutcomes(second, isBatch), (outcome) => !isCrash(outcome)),
    preview: (given, runner) => preview(given, runner, { ...shared, from, to, isCompared: mayDiffer && !isDowngrade }),
  };
}

async function preview<Run extends PreviewRun>(
  pkg: Package,
  runner: Runner<Run>,
  choice: Choice,
): Promise<Warned<Run>> {
  const { from, to, advice } = choice;
  const withWarning = (run: Run, text?: string): Warned<Run> => {
    if (text !== undefined) return { ...run, warning: `${text}\n${advice}` };
    return choice.isHeaderUnmet ? { ...run, warning: advice } : run;
  };

  const first = await runner.run(pkg, { mayRaiseLimits: true });
  const before = listOutcomes(first, runner.isBatch);
  const hasCrashed = choice.mayMove(first, runner.isBatch);
  const isCompared = choice.isCompared && before.some(isOk);
  if (!hasCrashed && !isCompared) return withWarning(first);

  // A run that is only compared gets no more room, since it may never end.
  const second = await choice
    .apply(hasCrashed ? pkg : first.pkg)
    .then((moved) => runner.run(moved, { mayRaiseLimits: hasCrashed }))
    .catch(ignoreMissingInterpreter);
  if (second === undefined) return withWarning(first, wording.describeUncompared(from, to));

  const after = listOutcomes(second, runner.isBatch);
  if (isGain(before, after, isOk)) return withWarning(second, wording.describeFallback(from, to));

  if (isCompared) return withWarning(first, await compare(first, after, runner, choice));
  if (before.some(isOk)) return withWarning(first);

  // The first error may only be about newer syntax, and hide the real fault.
  const error = after[0]?.error;
  if (error === undefined) return withWarning(first, wording.describeUnfinished(to));
  return withWarning(first, error === before[0]?.error ? undefined : wording.describeSecondFailure(to, error));
}

function isGain(before: readonly Outcome[], after: readonly Outcome[], isMended: typeof isOk): boolean {
  const mendsCrash = before.some((outcome, at) => isCrash(outcome) && isMended(after[at]));
  const losesResult = before.some((outcome, at) => isOk(outcome) && !isOk(after[at]));
  return mendsCrash && !losesResult;
}

/** Says how the current Python's outcomes differ from a run on the default one, if they do. */
async function compare<Run extends PreviewRun>(
  first: Run,
  after: readonly Outcome[],
  { run, isBatch }: Runner<Run>,
  { from, to }: Choice,
): Promise<string | undefined> {
  let reseeded: readonly Outcome[] | undefined;

  for (const [at, { output }] of listOutcomes(first, isBatch).entries()) {
    if (output === undefined) continue;

    const { output: other, error } = after[at] ?? {};
    if (error !== undefined) return wording.describeNewerFailure(from, to, error);
    if (other === undefined) return wording.describeUncompared(from, to);

    if (findDifferences(output, other).next().done) continue;

    // The package seeds the random numbers, so those always differ between interpreters.
    reseeded ??= listOutcomes(await run(withOtherSeed(first.pkg), { mayRaiseLimits: false }), isBatch);
    const lines = formatDifferences(findDifferences(output, other, reseeded[at]?.output), [from, to]);
    if (lines.length > 0) return [wording.describeDifference(from), ...lines].join("\n");
  }
  return reseeded && wording.describeRandomResult(from, to);
}

/** Shows several, since the first is often only a label, and a changed number comes later. */
function formatDifferences(differences: Iterable<Difference>, versions: readonly string[]): readonly string[] {
  const lines: string[] = [];
  let count = 0;
  for (const { file, line, excerpts } of differences) {
    if (++count > MAX_DIFFERENCES) return [...lines, wording.MORE_DIFFERENCES];

    lines.push(line === undefined ? wording.describeBinaryFile(file ?? "") : wording.describeLine(line, file));
    lines.push(...excerpts.map((excerpt, at) => `  ${versions[at]}: ${excerpt ?? wording.NO_LINE}`));
  }
  return lines;
}

/** The fuel limit is part of the seed, and a script can't see it in any other way. */
function withOtherSeed({ manifest, files }: Package): Package {
  return { manifest: { ...manifest, limits: { ...manifest.limits, fuel: manifest.limits.fuel - 1 } }, files };
}

/** A failed download of the second interpreter mustn't stop a job that doesn't need it. */
function ignoreMissingInterpreter(error: unknown): undefined {
  if (!isQuorateError(error, "RUNTIME_DAMAGED")) throw error;
}

function isCrash(outcome: Outcome | undefined): boolean {
  return outcome?.error !== undefined;
}

function isOk(outcome: Outcome | undefined): boolean {
  return outcome?.output !== undefined;
}
