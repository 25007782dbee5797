import { type Command, Help, Option } from "commander";
import { type HelpLayout, helpLayouts } from "./help-layouts.ts";

const USUAL = "Usual options";

/** Gives the help of each command with a layout its example, and its options in groups. */
export function layOutHelp(command: Command, path: readonly string[] = []): void {
  const name = path.join(" ");
  const layout = helpLayouts[name];
  if (layout !== undefined) {
    groupOptions(command, layout);
    addExample(command, `quorate ${name} ${layout.example}`);
  }

  for (const child of command.commands) layOutHelp(child, [...path, child.name()]);
}

/** Puts an example above the options. It isn't wrapped, so that it can be copied. */
function addExample(command: Command, example: string): void {
  command.configureHelp({
    ...command.configureHelp(),
    formatHelp(_, helper) {
      const text = Help.prototype.formatHelp.call(helper, command, helper);
      return text.replace(`${USUAL}:`, (heading) => `Example:\n  ${example}\n\n${heading}`);
    },
  });
}

function groupOptions(command: Command, { usual, groups }: HelpLayout): void {
  const ordered = new Set<Option>();
  for (const [heading, names] of Object.entries({ [USUAL]: usual, ...groups })) {
    for (const name of names.split(" ")) {
      const option = command.options.find(({ long }) => long === `--${name}`);
      if (option !== undefined && !ordered.has(option)) ordered.add(option.helpGroup(`${heading}:`));
    }
  }

  // Commander prints groups and options in the order of this list.
  Object.assign(command, { options: [...new Set([...ordered, ...command.options])] });
  command.addHelpOption(new Option("-h, --help", "display help for command").helpGroup(`${USUAL}:`));
}
