// A script that chooses no version gets the default Python, so that it keeps its result and its rules hash. Its author
// probably has a newer one, so the preview tries that too.
import { isQuorateError, type Package } from "@quorate/core";
import { loadRuntime } from "../catalog.ts";
import { interpretedBy, withoutInterpreter } from "../interpreted-by.ts";
import type { LoadedRuntime, Runtime } from "../runtime.ts";
import { type Difference, findDifferences } from "./compare-results.ts";
import { listFittingPythons } from "./header.ts";
import { listOutcomes, type Outcome, type PreviewRun } from "./outcomes.ts";
import { readPythonScript } from "./script.ts";
import { CURRENT_PYTHON, DEFAULT_PYTHON, findNamedPython, getCurrentRuntime, listVersions } from "./versions.ts";
import * as wording from "./wording.ts";

/** Runs a job, or a batch's trial tasks. */
type Runner<Run> = {
  readonly run: (pkg: Package, options: { readonly mayRaiseLimits: boolean }) => Promise<Run>;
  readonly isBatch: boolean;
};

/** The current Python, for a script that chooses no version. */
export type Fallback = {
  /** Moves the script's package to it. */
  readonly apply: (pkg: Package) => Promise<Package>;
  /** Runs the script on the versions that matter, and returns the run that its job should repeat. */
  readonly preview: <Run extends PreviewRun>(pkg: Package, runner: Runner<Run>) => Promise<Warned<Run>>;
  /** For a job without a preview, if one would have compared the versions. */
  readonly warning: string | undefined;
  /** How to choose a version. */
  readonly advice: string;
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

type Choice = Pick<Fallback, "apply" | "advice"> & {
  readonly older: string;
  readonly newer: string;
  readonly isCompared: boolean;
};

const MAX_DIFFERENCES = 5;
const HEADER = `# /// script\n# requires-python = "${CURRENT_PYTHON.range}"\n# ///`;

/**
 * Offers the current Python to a script that chooses no version. Undefined for any other program.
 *
 * @param pkg Its program may be the script or its interpreter.
 */
export function findFallback(pkg: Package, options: Options = {}): Fallback | undefined {
  const { load = ({ name }) => loadRuntime(name), spellOption } = options;
  const script = readPythonScript(pkg);
  if (script?.python !== DEFAULT_PYTHON || findNamedPython(options.runtime) !== undefined) return undefined;

  const fitting = listFittingPythons(script);
  if (fitting.length === 1) return undefined;

  const { runtime, hasPandas } = script;
  const apply = async (given: Package): Promise<Package> =>
    interpretedBy(await load(getCurrentRuntime(hasPandas)), withoutInterpreter(runtime, given));

  const byOption =
    spellOption && `\nOr use ${spellOption(CURRENT_PYTHON.name)} or ${spellOption(DEFAULT_PYTHON.name)}.`;
  const advice = `${wording.describeChoice(`"${DEFAULT_PYTHON.range}"`)}\n${HEADER}${byOption ?? ""}`;

  const older = listVersions(DEFAULT_PYTHON, hasPandas);
  const newer = listVersions(CURRENT_PYTHON, hasPandas);
  const isCompared = hasPandas || fitting.length === 0;
  return {
    apply,
    advice,
    warning: isCompared ? `${wording.describeUncompared(older, newer)}\n${advice}` : undefined,
    preview: (given, runner) => preview(given, runner, { apply, advice, older, newer, isCompared }),
  };
}

async function preview<Run extends PreviewRun>(
  pkg: Package,
  runner: Runner<Run>,
  choice: Choice,
): Promise<Warned<Run>> {
  const { older, newer, advice } = choice;
  const withWarning = (run: Run, text: string | undefined): Warned<Run> =>
    text === undefined ? run : { ...run, warning: `${text}\n${advice}` };

  const first = await runner.run(pkg, { mayRaiseLimits: true });
  const before = listOutcomes(first, runner.isBatch);
  const hasCrashed = before.some(({ error }) => error !== undefined);
  const isCompared = choice.isCompared && before.some(isOk);
  if (!hasCrashed && !isCompared) return first;

  // A run that is only compared gets no more room, since it may never end.
  const second = await choice
    .apply(hasCrashed ? pkg : first.pkg)
    .then((moved) => runner.run(moved, { mayRaiseLimits: hasCrashed }))
    .catch(ignoreMissingInterpreter);
  if (second === undefined) return withWarning(first, wording.describeUncompared(older, newer));

  const after = listOutcomes(second, runner.isBatch);
  const mendsCrash = before.some(({ error }, at) => error !== undefined && isOk(after[at]));
  const losesResult = before.some((outcome, at) => isOk(outcome) && !isOk(after[at]));
  if (mendsCrash && !losesResult) return withWarning(second, wording.describeFallback(older, newer));

  if (isCompared) return withWarning(first, await compare(first, after, runner, choice));
  if (before.some(isOk)) return first;

  // The first error may only be about newer syntax, and hide the real fault.
  const error = after[0]?.error;
  if (error === undefined) return withWarning(first, wording.describeUnfinished(newer));
  return error === before[0]?.error ? first : withWarning(first, wording.describeSecondFailure(newer, error));
}

/** Says how the current Python's outcomes differ from a run on the default one, if they do. */
async function compare<Run extends PreviewRun>(
  first: Run,
  after: readonly Outcome[],
  { run, isBatch }: Runner<Run>,
  { older, newer }: Choice,
): Promise<string | undefined> {
  let reseeded: readonly Outcome[] | undefined;

  for (const [at, { output }] of listOutcomes(first, isBatch).entries()) {
    if (output === undefined) continue;

    const { output: other, error } = after[at] ?? {};
    if (error !== undefined) return wording.describeNewerFailure(older, newer, error);
    if (other === undefined) return wording.describeUncompared(older, newer);

    if (findDifferences(output, other).next().done) continue;

    // The package seeds the random numbers, so those always differ between interpreters.
    reseeded ??= listOutcomes(await run(withOtherSeed(first.pkg), { mayRaiseLimits: false }), isBatch);
    const lines = formatDifferences(findDifferences(output, other, reseeded[at]?.output), [older, newer]);
    if (lines.length > 0) return [wording.describeDifference(older), ...lines].join("\n");
  }
  return reseeded && wording.describeRandomResult(older, newer);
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

function isOk(outcome: Outcome | undefined): boolean {
  return outcome?.output !== undefined;
}
