import { FatalError } from "@quorate/core";
import { getSettingName, type ProgramDescription } from "@quorate/programs/internal";

/**
 * Translates settings to the names that the program reads, keeping their order.
 *
 * @throws FatalError `USAGE_PROGRAM` if a setting has different values under its two names.
 */
export function resolveSettingAliases(
  program: ProgramDescription,
  settings: Readonly<Record<string, string>>,
): Readonly<Record<string, string>> {
  const entries = Object.entries(settings).map(([given, value]) => {
    const name = program.options.find((option) => getSettingName(program, option.name) === given)?.name ?? given;
    if ((settings[name] ?? value) !== value) {
      throw new FatalError(
        "USAGE_PROGRAM",
        `${given}=${value} and ${name}=${settings[name]} give one setting two values. Use only ${given}.`,
      );
    }
    return [name, value] as const;
  });
  return Object.fromEntries(entries);
}
