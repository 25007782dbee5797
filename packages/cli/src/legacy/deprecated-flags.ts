import { type Command, Option } from "commander";

/**
 * Adds an option that was renamed. The old flag keeps working, and the help mentions it only as a deprecated alias.
 *
 * @param key - Where either flag's value goes in the parsed options.
 */
export function addRenamedOption(command: Command, option: Option, oldFlag: string, key: string): Command {
  const newFlag = `--${option.name()}`;
  const alias = new Option(option.flags.replace(newFlag, oldFlag), `deprecated alias of ${newFlag}`).hideHelp();
  option.description += `. Deprecated alias: ${oldFlag}`;
  const values = new Map<Option, string | undefined>();
  for (const each of [option, alias]) {
    // Commander treats every --no-… as a negation, but --no-result-fee takes a value.
    if (each.required) each.negate = false;
    each.attributeName = () => key;
    command.addOption(each).on(`option:${each.name()}`, (value?: string) => {
      values.set(each, value);
      if (new Set(values.values()).size === 1) return;
      const both = `${newFlag} ${values.get(option)} and ${oldFlag} ${values.get(alias)}`;
      command.error(`${both} give one option two values. Use only ${newFlag}`);
    });
  }
  return command;
}
