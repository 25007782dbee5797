// docs/reference/cli.md: every command and option, from the command tree.
import type { Command, Option } from "commander";
import { banner, code, findCommonRows, hasRow, inline, joinBlocks, type Row, slugify, table } from "./markdown.ts";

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

function renderOption(command: Command, option: Option): Row {
  // Every switch is off by default.
  const description = quoteFlags(command.createHelp().optionDescription(option)).replace(" (default: false)", "");
  return [code(option.flags), option.mandatory ? `(required) ${description}` : description];
}

/** Fewer options than this are repeated, because they aren't worth following a link. */
const MIN_SHARED = 3;

/** An option that this many commands have is described at the top of the page. */
const MIN_COMMON = 4;

type Page = {
  /** The rows of the table of common options. */
  readonly common: readonly Row[];
  /** Readers look for a job's options and notes under `job run`, so it claims them first. */
  readonly jobRun: Command | undefined;
  /** The command under which each other row was first printed. */
  readonly printedUnder: Map<string, Command>;
};

const listCommands = (command: Command): readonly Command[] => [command, ...command.commands.flatMap(listCommands)];

const link = (command: Command): string => `[${code(getName(command))}](#${slugify(getName(command))})`;

const listFlags = (options: readonly Option[]): readonly string[] =>
  options.map(({ long, flags }) => code(long ?? flags));

const getGroup = ({ helpGroupHeading }: Option): string | undefined => helpGroupHeading?.slice(0, -1);

/** The help hides options that a command takes only to explain its refusal. */
function listOptions({ options }: Command): readonly Option[] {
  return options.filter((option) => !option.hidden);
}

/** Names the options that `other` describes: by those that are missing, by whole groups, or one by one. */
function renderShared(command: Command, other: Command, shared: readonly Option[]): string {
  const isShared = ({ flags }: Option): boolean => shared.some((option) => option.flags === flags);
  // An option that the command describes in its own words isn't missing.
  const missing = listOptions(other).filter(({ long }) => !listOptions(command).some((own) => own.long === long));

  const wholeGroups = [...Map.groupBy(listOptions(other), getGroup)].filter(
    ([heading, options]) => heading !== undefined && options.length > 1 && options.every(isShared),
  );
  const single = shared.filter(({ flags }) => !wholeGroups.some(([, all]) => all.some((each) => each.flags === flags)));
  const names = [...listFlags(single), ...wholeGroups.map(([heading]) => `all of *${heading}*`)];

  if (missing.length >= names.length) return `As for ${link(other)}: ${names.join(", ")}.`;
  return `Also takes the other options of ${link(other)}${missing.length === 0 ? "" : `, except ${listFlags(missing).join(", ")}`}.`;
}

/** One table for each group of the help. Options that are described elsewhere are only named. */
function renderOptions(command: Command, { common, jobRun, printedUnder }: Page): readonly string[] {
  const getRow = (option: Option): Row => renderOption(command, option);

  const listed = listOptions(command);
  const byCommand = Map.groupBy(listed, (option) => printedUnder.get(getRow(option).join()) ?? command);
  const elsewhere = [...byCommand].filter(([other, options]) => other !== command && options.length >= MIN_SHARED);
  const rest = listed.filter((option) => !elsewhere.some(([, options]) => options.includes(option)));

  // The command that the others refer to describes all of its options.
  const usual = command === jobRun ? [] : rest.filter((option) => hasRow(common, getRow(option)));
  const own = rest.filter((option) => !usual.includes(option));
  for (const key of own.map((option) => getRow(option).join())) printedUnder.set(key, printedUnder.get(key) ?? command);

  const groups = Map.groupBy(own, (option) => getGroup(option) ?? "Option");
  return [
    ...Array.from(groups, ([heading, options]) => table([heading, "Description"], options.map(getRow))),
    ...elsewhere.map(([other, options]) => renderShared(command, other, options)),
    usual.length === 0 ? "" : `[Common options](#common-options): ${listFlags(usual).join(", ")}.`,
  ];
}

/** The notes below a command's help, without those that it shares with `job run`. */
function getNotes(command: Command, jobRun: Command | undefined): string {
  const shared = jobRun === undefined || jobRun === command ? "" : getEpilog(jobRun);
  return getEpilog(command).replace(shared, "").trim();
}

function renderCommand(command: Command, depth: number, page: Page): string {
  const help = command.createHelp();
  const name = getName(command);
  const [, example] = /^Example:\n +(.*)$/m.exec(command.helpInformation()) ?? [];
  const notes = getNotes(command, page.jobRun);
  const children = command.commands.map((child) => `[${code(child.name())}](#${slugify(getName(child))})`);

  return joinBlocks(
    `${"#".repeat(Math.max(depth + 1, 2))} ${name}`,
    inline(sentence(quoteFlags(command.description()))),
    // Without arguments, the usage only repeats the heading.
    command.registeredArguments.length === 0 ? "" : code(`${name} ${command.usage().replace("[options] ", "")}`),
    example === undefined ? "" : `For example: ${code(example)}`,
    table(
      ["Argument", "Description"],
      command.registeredArguments
        .map((argument) => [code(argument.name()), quoteFlags(help.argumentDescription(argument))])
        .filter(([, description]) => description !== ""),
    ),
    ...renderOptions(command, page),
    children.length === 0 ? "" : `Commands: ${children.join(", ")}.`,
    notes === "" ? "" : `\`\`\`text\n${notes}\n\`\`\``,
    depth === 0 && page.common.length > 0 ? renderCommonOptions(page) : "",
    ...command.commands.map((child) => renderCommand(child, depth + 1, page)),
  );
}

const renderCommonOptions = ({ common }: Page): string =>
  joinBlocks(
    "## Common options",
    "A command takes those that its section names.",
    table(["Option", "Description"], common),
  );

/** The rows that would otherwise be printed under many commands. */
function findCommonOptions(program: Command, jobRun: Command | undefined): readonly Row[] {
  const draft = renderCommand(program, 0, createPage([], jobRun)).split("\n");
  const rows = listCommands(program).flatMap((command) =>
    listOptions(command).map((each) => renderOption(command, each)),
  );
  return findCommonRows(rows, MIN_COMMON).filter((row) => {
    const line = table(row, [row]).split("\n")[0];
    return draft.filter((each) => each === line).length >= MIN_COMMON;
  });
}

function createPage(common: readonly Row[], jobRun: Command | undefined): Page {
  const page: Page = { common, jobRun, printedUnder: new Map() };
  if (jobRun !== undefined) renderOptions(jobRun, page);
  return page;
}

/** The reference of a command and all its subcommands. */
export function renderCli(program: Command): string {
  const jobRun = listCommands(program).find((command) => getName(command).endsWith(" job run"));

  return joinBlocks(
    `${banner("the command tree of packages/cli")}\n# CLI reference`,
    `Every command and option of \`quorate\`. \`--help\` prints the same for one command, and
\`--help --all\` also lists the less common commands. The options of \`quorate\`
itself work with every command. For the usual steps, read [the guide](../use/cli.md).`,
    renderCommand(program, 0, createPage(findCommonOptions(program, jobRun), jobRun)),
  );
}
