// docs/reference/cli.md: every command and option, from the command tree.
import type { Command, Option } from "commander";
import { banner, code, inline, joinBlocks, slugify, table } from "./markdown.ts";

const capitalize = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);
const sentence = (text: string): string => capitalize(text).replace(/(?<![.?])$/, ".");
/** Help texts are plain text. Outside of code, typographers turn the two hyphens of a flag into a dash. */
const quoteFlags = (text: string): string => text.replaceAll(/(?<![\w`-])--[a-z][a-z0-9-]*/g, code);

const getName = (command: Command): string =>
  command.parent === null ? command.name() : `${getName(command.parent)} ${command.name()}`;

/** What `addHelpText` appends to a command's help. */
function getEpilog(command: Command): string {
  let printed = "";
  command.configureOutput({ writeOut: (text) => (printed += text) }).outputHelp();
  return printed.replace(command.helpInformation(), "").replace(/^\n+/, "").trimEnd();
}

function renderOption(command: Command, option: Option): readonly string[] {
  // Every switch is off by default.
  const description = quoteFlags(command.createHelp().optionDescription(option)).replace(" (default: false)", "");
  return [code(option.flags), option.mandatory ? `(required) ${description}` : description];
}

/** Fewer options than this are repeated, because they aren't worth following a link. */
const MIN_SHARED = 4;

/** The command under which each option's row was first printed. */
type PrintedUnder = Map<string, string>;

/** One table for each group of the help. Options that another command describes are only named. */
function renderOptions(command: Command, printedUnder: PrintedUnder): readonly string[] {
  const name = getName(command);
  const getRow = (option: Option): readonly string[] => renderOption(command, option);

  // The help hides old names, which keep working, and options that a command takes only to explain its refusal.
  const listed = command.options.filter(({ hidden, description }) => !hidden || /deprecated/i.test(description));
  const byCommand = Map.groupBy(listed, (option) => printedUnder.get(getRow(option).join()) ?? name);
  const elsewhere = [...byCommand].filter(([other, options]) => other !== name && options.length >= MIN_SHARED);
  const own = listed.filter((option) => !elsewhere.some(([, options]) => options.includes(option)));
  for (const option of byCommand.get(name) ?? []) printedUnder.set(getRow(option).join(), name);

  const hasGroups = command.options.some(({ helpGroupHeading }) => helpGroupHeading !== undefined);
  const fallback = hasGroups ? "Deprecated" : "Option";
  const groups = Map.groupBy(own, ({ helpGroupHeading }) => helpGroupHeading?.slice(0, -1) ?? fallback);
  const tables = Array.from(groups, ([heading, options]) => table([heading, "Description"], options.map(getRow)));

  const shared = elsewhere.map(([other, options]) => {
    const names = options.map(({ flags }) => code(flags)).join(", ");
    return `As for [${code(other)}](#${slugify(other)}): ${names}.`;
  });
  return [...tables, ...shared];
}

function renderCommand(command: Command, depth: number, printedUnder: PrintedUnder): string {
  const help = command.createHelp();
  const name = getName(command);
  const parent = command.parent === null ? "" : `${getName(command.parent)} `;
  const aliases = command.aliases().map((alias) => code(parent + alias));
  const [, example] = /^Example:\n +(.*)$/m.exec(command.helpInformation()) ?? [];
  const epilog = getEpilog(command);
  const children = command.commands.map((child) => `[${code(child.name())}](#${slugify(getName(child))})`);

  return joinBlocks(
    `${"#".repeat(Math.max(depth + 1, 2))} ${name}`,
    inline(sentence(quoteFlags(command.description()))),
    aliases.length === 0 || epilog.includes("Deprecated alias") ? "" : `Deprecated alias: ${aliases.join(", ")}.`,
    `\`\`\`text\n${name} ${command.usage()}\n\`\`\``,
    example === undefined ? "" : `For example:\n\n\`\`\`text\n${example}\n\`\`\``,
    table(
      ["Argument", "Description"],
      command.registeredArguments
        .map((argument) => [code(argument.name()), quoteFlags(help.argumentDescription(argument))])
        .filter(([, description]) => description !== ""),
    ),
    ...renderOptions(command, printedUnder),
    children.length === 0 ? "" : `Commands: ${children.join(", ")}.`,
    epilog === "" ? "" : `\`\`\`text\n${epilog}\n\`\`\``,
    ...command.commands.map((child) => renderCommand(child, depth + 1, printedUnder)),
  );
}

/** The reference of a command and all its subcommands. */
export function renderCli(program: Command): string {
  // Readers look for a job's options under `job run`, so it claims them first.
  const printedUnder: PrintedUnder = new Map();
  const jobRun = program.commands
    .flatMap(({ commands }) => commands)
    .find((each) => getName(each).endsWith(" job run"));
  if (jobRun !== undefined) renderOptions(jobRun, printedUnder);

  return joinBlocks(
    `${banner("the command tree of packages/cli")}\n# CLI reference`,
    `Every command and option of \`quorate\`. \`--help\` prints the same for one command, and
\`--help --all\` also lists the less common commands. The options of \`quorate\`
itself work with every command. For the usual steps, read [the guide](../use/cli.md).`,
    renderCommand(program, 0, printedUnder),
  );
}
