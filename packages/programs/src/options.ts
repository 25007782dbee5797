import { readDrawSource } from "./draw-note.ts";
import { findElectionProblem, takesCandidates } from "./election.ts";
import type { ProgramDescription } from "./program.ts";
import { parseSeedSource } from "./seed-source.ts";
import { getSettingName } from "./setting-aliases.ts";

/**
 * Validates a program's settings before it runs.
 *
 * @param written Formats an option's name the way users enter it.
 * @returns An error message, or undefined if the settings are valid.
 */
export function settingsProblem(
  program: ProgramDescription,
  settings: Readonly<Record<string, string>>,
  written: (name: string) => string = (name) => `the option "${name}"`,
): string | undefined {
  const { name, options } = program;
  const names = options.map((option) => option.name);
  const show = (setting: string): string => getSettingName(program, setting);
  const unknown = Object.keys(settings).find((given) => !names.includes(given));
  if (unknown !== undefined) return `${name} has no option "${unknown}". It has ${names.map(show).join(", ")}.`;
  const missing = options.find((option) => option.otherwise === undefined && !settings[option.name]?.trim());
  if (missing !== undefined) {
    const problem = `${name} needs ${written(show(missing.name))}. ${missing.about}`;
    const isElection = missing.name === "candidates" && takesCandidates(program);
    return isElection ? `${problem} For a count that is already under way without them, run stv@1.1.` : problem;
  }

  // These rules are announced before there is a ballot to try them on.
  return takesCandidates(program) ? findElectionProblem(settings) : undefined;
}

/** Converts settings into a program's `name=value` arguments, omitting empty ones. */
export function argumentsOf(settings: Readonly<Record<string, string>>): readonly string[] {
  return Object.entries(settings).flatMap(([name, value]) => (value === "" ? [] : [`${name}=${value}`]));
}

/** Parses a program's `name=value` arguments into settings, ignoring other arguments. */
export function settingsOf(args: readonly string[]): Readonly<Record<string, string>> {
  const pairs = args.filter((arg) => arg.includes("="));
  return Object.fromEntries(pairs.map((arg) => [arg.slice(0, arg.indexOf("=")), arg.slice(arg.indexOf("=") + 1)]));
}

/**
 * Returns the claimed source of a manually entered seed, which nothing verifies. Undefined for a verifiable seed, and
 * for programs without a seed.
 */
export function getUnverifiedSeedSource({ options }: ProgramDescription, args: readonly string[]): string | undefined {
  const name = options.find(({ comesLater }) => comesLater === "source")?.name;
  const source = name === undefined ? undefined : settingsOf(args)[name];
  return source === undefined || isCheckable(source) ? undefined : source;
}

/** The prefix that marks a seed's source as manually entered. */
export const TYPED_SEED = "typed by the organizer, not checked: ";

/**
 * Marks a manually entered seed in the setting that the result shows as the seed's source. It affects only `draw` from
 * 1.1 on, since a published program's output for the same settings never changes.
 */
export function markTypedSeed(
  { name, version }: Pick<ProgramDescription, "name" | "version">,
  settings: Readonly<Record<string, string>>,
): Readonly<Record<string, string>> {
  const { from = "" } = settings;
  const isMarked = from.trim() === "" || from.startsWith(TYPED_SEED) || isCheckable(from);
  return name !== "draw" || version === "1.0" || isMarked ? settings : { ...settings, from: `${TYPED_SEED}${from}` };
}

function isCheckable(source: string): boolean {
  return parseSeedSource(source) !== undefined || readDrawSource(source) !== undefined;
}
