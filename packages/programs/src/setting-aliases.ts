import type { ProgramDescription } from "./program.ts";

/**
 * Preferred names for settings that could be mistaken for a job's `seats` or `quorum`. A program's source and arguments
 * are hashed into jobs and certificates, so the program itself still gets the original name.
 */
const ALIASES: ReadonlyMap<string, string> = new Map([
  ["draw seats", "winners"],
  ["stv seats", "winners"],
  ["retro-funding quorum", "min-votes"],
]);

/** The name to show users for a program's setting, such as `winners` for the draw's `seats`. */
export function getSettingName(program: Pick<ProgramDescription, "name" | "options">, setting: string): string {
  const alias = ALIASES.get(`${program.name} ${setting}`);
  return alias === undefined || program.options.some(({ name }) => name === alias) ? setting : alias;
}
