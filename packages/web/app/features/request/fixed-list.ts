import type { Package } from "@quorate/core";
import type { ProgramDescription } from "@quorate/programs";
import { type Hex, sha256 } from "viem";

/** Settings that must stay unknown until a list is locked, such as a seed, and the list that they apply to. */
export type LaterSettings = {
  /** SHA-256 of the list as the program gets it. */
  readonly list: Hex;
  readonly settings: Readonly<Record<string, string>>;
  /** All other settings, where they were fixed with the list, one a line. */
  readonly fixed?: string | undefined;
};

/** Binds settings to a list. Anyone who could swap the list after seeing the seed could pick the winners. */
export function settingsOfList(list: Uint8Array, settings: LaterSettings["settings"]): LaterSettings {
  return { list: sha256(list), settings };
}

/**
 * Binds settings to a list and to all other settings. Anyone who could raise the number of winners after seeing the
 * seed could pick winners too.
 */
export function settingsOfDraw(
  list: Uint8Array,
  settings: LaterSettings["settings"],
  args: readonly string[],
): LaterSettings {
  return { ...settingsOfList(list, settings), fixed: othersThan(settings, args) };
}

/**
 * Adds the settings that a program needs to read its table as the page did. They're fixed with the list like any other.
 */
export function withTableArgs(typed: readonly string[], added: readonly string[] = []): readonly string[] {
  return [...typed, ...added.filter((arg) => !typed.some((own) => own.split("=")[0] === arg.split("=")[0]))];
}

function othersThan(settings: LaterSettings["settings"], args: readonly string[]): string {
  return args.filter((arg) => arg !== "" && !Object.hasOwn(settings, arg.split("=")[0] ?? "")).join("\n");
}

/**
 * Returns the settings that are bound to a list.
 *
 * @returns None for any other list than the one that was fixed, nor with other settings.
 */
export function getListSettings(
  later: LaterSettings | undefined,
  list: Uint8Array | undefined,
  args: readonly string[],
): LaterSettings["settings"] {
  if (later === undefined || list === undefined || later.list !== sha256(list)) return {};
  return later.fixed === undefined || later.fixed === othersThan(later.settings, args) ? later.settings : {};
}

/** Splits an example's settings into ordinary ones and those bound to its list. */
export function getExampleSettings(
  program: Pick<ProgramDescription, "options">,
  options: Readonly<Record<string, string>>,
  list: Uint8Array,
): { readonly args: string; readonly later: LaterSettings } {
  const isLater = ([name]: readonly [string, string]): boolean =>
    program.options.some((option) => option.name === name && option.comesLater !== undefined);
  const all = Object.entries(options);
  const own = all.filter((option) => !isLater(option));
  return {
    args: own.map(([name, value]) => `${name}=${value}`).join("\n"),
    later: settingsOfList(list, Object.fromEntries(all.filter(isLater))),
  };
}

/** Whether a package may be sent: its seed must belong to its own list. */
export function hasMatchingSeed(
  program: Pick<ProgramDescription, "options">,
  later: LaterSettings | undefined,
  { manifest, files }: Package,
): boolean {
  const [list] = [...files].flatMap(([name, bytes]) => (name === manifest.program ? [] : [bytes]));
  const settings = getListSettings(later, list, manifest.args);
  return program.options.every(
    ({ name, comesLater }) => comesLater === undefined || manifest.args.includes(`${name}=${settings[name]}`),
  );
}
