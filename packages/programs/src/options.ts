import { readDrawSource } from "./draw-note.ts";
import type { ProgramDescription } from "./program.ts";
import { parseSeedSource } from "./seed-source.ts";
import { getSettingName } from "./setting-aliases.ts";

/**
 * Says what is wrong with the settings of a program, before it runs.
 *
 * @param program - That gets them.
 * @param settings - Values by the name of their option.
 * @param written - How people give an option, by its name.
 * @returns A sentence for people; undefined when it can run.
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
  return missing && `${name} needs ${written(show(missing.name))}. ${missing.about}`;
}

/**
 * The arguments by which a program gets its settings.
 *
 * @param settings - Values by the name of their option; empty ones are left out.
 */
export function argumentsOf(settings: Readonly<Record<string, string>>): readonly string[] {
  return Object.entries(settings).flatMap(([name, value]) => (value === "" ? [] : [`${name}=${value}`]));
}

/**
 * The settings that arguments of a program stand for.
 *
 * @param args - Each `name=value`; others are left out.
 */
export function settingsOf(args: readonly string[]): Readonly<Record<string, string>> {
  const pairs = args.filter((arg) => arg.includes("="));
  return Object.fromEntries(pairs.map((arg) => [arg.slice(0, arg.indexOf("=")), arg.slice(arg.indexOf("=") + 1)]));
}

/**
 * Where a typed seed is said to come from. Nothing checks that.
 *
 * @param program - That drew.
 * @param args - It was given.
 * @returns Undefined for a seed that checkers can verify, and for programs that draw nothing.
 */
export function getUnverifiedSeedSource({ options }: ProgramDescription, args: readonly string[]): string | undefined {
  const name = options.find(({ comesLater }) => comesLater === "source")?.name;
  const source = name === undefined ? undefined : settingsOf(args)[name];
  return source === undefined || isCheckable(source) ? undefined : source;
}

/** How a result begins to say where a typed seed comes from. */
export const TYPED_SEED = "typed by the organizer, not checked: ";

/**
 * Calls a typed seed that, in the setting that the result repeats as the seed's source.
 *
 * @param program - Only `draw` from 1.1 on is affected: what published programs print for the same settings never
 *   changes.
 * @param settings - Values by the name of their option.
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

/** @deprecated Use {@link getUnverifiedSeedSource}. */
export const numberFromElsewhere: typeof getUnverifiedSeedSource = getUnverifiedSeedSource;
