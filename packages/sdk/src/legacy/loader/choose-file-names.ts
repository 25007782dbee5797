// A data file such as `May sales.csv` can reach a program under that name, or as `May_sales.csv`. Programs exist for
// both spellings, so previews show which one a program needs. This file also runs in browsers.
import { equalBytes, FailureCause, type Package, readTaskResults, stripComments } from "@quorate/core/internal";
import type { RunResult } from "@quorate/sandbox";
import type { MapTask } from "../../tasks/package-tasks.ts";
import { buildTrialPackage, sampleTasks } from "../../tasks/trial.ts";
import { renameFiles, type SpacedNames } from "./file-names.ts";
import type { Run } from "./remember-runs.ts";
import { guessSpacedNames, searchSpacedNames } from "./search-names.ts";

/** The files that keep their spaces. */
export type NameChoice = { readonly kept: SpacedNames; readonly isGuess: boolean };

/** A run with some files renamed. `opened` has their names with underscores. */
type Trial = { readonly kept: SpacedNames; readonly result: RunResult; readonly opened: ReadonlySet<string> };

/**
 * Finds the spelling under which a program opens its files, or else the one under which it succeeds.
 *
 * @param pkg Has the files under their names with underscores.
 * @param run Without it, the choice is a guess.
 * @param tasks A batch's tasks, of which a few are run.
 */
export async function chooseFileNames(
  pkg: Package,
  names: SpacedNames,
  run: Run | undefined,
  tasks: readonly MapTask[] = [],
): Promise<NameChoice> {
  if (names.size === 0) return { kept: names, isGuess: false };

  const guess = guessSpacedNames(pkg, names, tasks);
  if (run === undefined) return { kept: guess, isGuess: true };

  const sample = listSample(tasks);
  const attempt = (kept: SpacedNames): Promise<Trial> => runRenamed(pkg, kept, run, sample);
  const opensAll = ({ opened }: Trial): boolean => [...names.keys()].every((name) => opened.has(name));

  const plain = await attempt(new Map());
  const released = searchSpacedNames(pkg, names);
  const isUndisputed = released.size + guess.size === 0 && plain.result.kind === "ok" && opensAll(plain);
  if (isUndisputed) return { kept: plain.kept, isGuess: false };

  // Of equally good spellings the first wins, so those whose rules hashes may be published come first.
  const trials = [plain];
  const isNew = (kept: SpacedNames): boolean => !trials.some((trial) => isSame(trial.kept, kept));
  for (const kept of [released, guess, names]) if (isNew(kept)) trials.push(await attempt(kept));
  while (!trials.some(opensAll) && isNew(mixSpellings(names, trials)))
    trials.push(await attempt(mixSpellings(names, trials)));

  const finders = await dropThoseMissingFiles(trials, () => findOpenedByPattern(pkg, names, attempt));
  const best = finders.every(hasCrashed) ? finders : finders.filter((trial) => !hasCrashed(trial));
  const [first = plain] = best;
  if (best.length === 1 && first.result.kind !== "report") return { kept: first.kept, isGuess: false };

  // Equal results prove nothing about the data that replaces an empty file, or about the other tasks.
  const hasPlaceholder = [...names.keys()].some((name) => pkg.files.get(name)?.length === 0);
  const isPartial = hasPlaceholder || (sample.length < tasks.length && !opensAll(first));
  const matchesFirst = ({ result }: Trial, read = (output: Uint8Array) => output): boolean =>
    !isPartial && hasSameOutput(first.result, result, read);
  if (best.every((trial) => matchesFirst(trial))) return { kept: first.kept, isGuess: false };

  const onlyPrintsNames = best.some((trial) => isSame(trial.kept, names) && matchesFirst(trial, withUnderscores));
  const guessed = onlyPrintsNames ? undefined : best.find(({ kept }) => isSame(kept, guess));
  return { kept: (guessed ?? first).kept, isGuess: true };
}

/**
 * Checks a choice that was made on another interpreter. Its rules hash may be published, so it stands unless the
 * program crashes with it, or misses a file that matters.
 */
export async function reviseFileNames(
  pkg: Package,
  names: SpacedNames,
  earlier: NameChoice,
  run: Run,
  tasks: readonly MapTask[],
): Promise<NameChoice> {
  const sample = listSample(tasks);
  const held = await runRenamed(pkg, earlier.kept, run, sample);
  if (hasCrashed(held)) return await chooseFileNames(pkg, names, run, tasks);

  // A script that quotes a file's present name could have opened it. The warning about the guess remains.
  const isSkipped = (name: string): boolean => earlier.isGuess && quotesName(pkg, earlier.kept.get(name) ?? name);
  const missed = [...names.keys()].filter((name) => !held.opened.has(name) && !isSkipped(name));
  if (missed.length === 0) return earlier;

  const respelled = new Map([...names].filter(([name]) => earlier.kept.has(name) !== missed.includes(name)));
  const other = await runRenamed(pkg, respelled, run, sample);
  const findsMore = missed.some((name) => other.opened.has(name));
  const matters = findsMore && !hasSameOutput(held.result, other.result, (output) => output);
  return matters ? await chooseFileNames(pkg, names, run, tasks) : earlier;
}

function quotesName({ files }: Package, name: string): boolean {
  return [...files]
    .filter(([file]) => file.endsWith(".py"))
    .map(([, bytes]) => stripComments(new TextDecoder().decode(bytes), "py"))
    .some((code) => code.includes(`"${name}"`) || code.includes(`'${name}'`));
}

/** The tasks that a trial runs. */
export function listSample(tasks: readonly MapTask[]): readonly MapTask[] {
  return tasks.length === 0 ? [] : sampleTasks(tasks).map((number) => tasks[number] as MapTask);
}

async function runRenamed(pkg: Package, kept: SpacedNames, run: Run, sample: readonly MapTask[]): Promise<Trial> {
  const renamed = renameFiles(pkg, kept);
  const result = await run(sample.length === 0 ? renamed : buildTrialPackage(renamed, sample));

  const seen = new Set(result.kind === "report" ? [] : result.openedFiles);
  const opened = new Set([...pkg.files.keys()].filter((name) => seen.has(kept.get(name) ?? name)));
  return { kept, opened, result: sample.length === 0 ? result : failIfAllTasksFail(result) };
}

function failIfAllTasksFail(result: RunResult): RunResult {
  if (result.kind !== "ok") return result;

  const allFail = readTaskResults(result.output).every(
    (task) => task.kind === "failed" && task.cause === "NonZeroExit",
  );
  return allFail ? { ...result, kind: "failed", cause: FailureCause.NonZeroExit, exitCode: 1 } : result;
}

/** Keeps the spaces of the files that were only opened with them, for a program that uses both spellings. */
function mixSpellings(names: SpacedNames, trials: readonly Trial[]): SpacedNames {
  const needsSpaces = (name: string): boolean => {
    const finders = trials.filter(({ opened }) => opened.has(name));
    return finders.length > 0 && finders.every(({ kept }) => kept.has(name));
  };
  return new Map([...names].filter(([name]) => needsSpaces(name)));
}

/**
 * Drops each trial that opened only some of another's files. A file that's also opened under a made-up name doesn't
 * count: the program takes whatever it finds, so it may have skipped that file on purpose.
 */
async function dropThoseMissingFiles(
  trials: readonly Trial[],
  findSkippable: () => Promise<readonly string[]>,
): Promise<readonly Trial[]> {
  const listMissed = ({ opened, result }: Trial): readonly string[] =>
    trials
      .filter((other) => result.kind !== "report" && [...opened].every((name) => other.opened.has(name)))
      .flatMap((other) => [...other.opened].filter((name) => !opened.has(name)));

  const mayHaveSkipped = trials.some((trial) => !hasCrashed(trial) && listMissed(trial).length > 0);
  const skippable = mayHaveSkipped ? await findSkippable() : [];
  return trials.filter((trial) => listMissed(trial).every((name) => skippable.includes(name)));
}

/** The files that a program also opens under a made-up name: without any separator, or with either. */
async function findOpenedByPattern(
  { files }: Package,
  names: SpacedNames,
  attempt: (names: SpacedNames) => Promise<Trial>,
): Promise<readonly string[]> {
  const listOpened = async (toDecoy: (name: string, spaced: string) => string): Promise<string[]> => {
    const decoys = [...names].map(([name, spaced]) => [name, toDecoy(name, spaced)] as const);
    const { kept, opened } = await attempt(new Map(decoys.filter(([, decoy]) => !files.has(decoy))));
    return [...kept.keys()].filter((name) => opened.has(name));
  };

  const joined = await listOpened((_, spaced) => spaced.replaceAll(/[ ()]/g, "x"));
  if (joined.length === names.size) return joined;

  const withSpaces = await listOpened((_, spaced) => misspell(spaced));
  const withoutSpaces = withSpaces.length === 0 ? [] : await listOpened(misspell);
  return [...joined, ...withSpaces.filter((name) => withoutSpaces.includes(name))];
}

/** Swaps the last letter or digit before the extension for another of its kind. Different names stay different. */
function misspell(name: string): string {
  return name.replace(/[a-z\d](?=[ ()_-]*(?:\.\w+)?$)/i, (character) => {
    if (/\d/.test(character)) return String((Number(character) + 5) % 10);
    return String.fromCharCode(character.charCodeAt(0) + (/[a-m]/i.test(character) ? 13 : -13));
  });
}

/** A run that hit a limit may still succeed with a higher one. */
function hasCrashed({ result }: Trial): boolean {
  return result.kind === "failed" && (result.cause === FailureCause.NonZeroExit || result.cause === FailureCause.Trap);
}

function hasSameOutput(one: RunResult, other: RunResult, read: (output: Uint8Array) => Uint8Array): boolean {
  return one.kind === "ok" && other.kind === "ok" && equalBytes(read(one.output), read(other.output));
}

function withUnderscores(output: Uint8Array): Uint8Array {
  return output.map((byte) => (" ()".includes(String.fromCharCode(byte)) ? "_".charCodeAt(0) : byte));
}

function isSame(one: SpacedNames, other: SpacedNames): boolean {
  return one.size === other.size && [...one.keys()].every((name) => other.has(name));
}
