import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { FatalError, hideUrlKeys } from "@quorate/core/internal";
import { Argument, Command, CommanderError } from "commander";
import { backupCommands } from "./commands/backup.ts";
import { redirectOutput } from "./framework/action.ts";
import { ExitCode, getExitCode, withErrorCode } from "./framework/exit-codes.ts";
import { layOutHelp } from "./framework/help.ts";
import { layOutCommands } from "./framework/help-commands.ts";
import { SHELLS, type Shell } from "./framework/shells.ts";
import type { Output } from "./output/output.ts";
import { type Part, PartMissing, requirePart } from "./parts.ts";
import { translateUnitCommand } from "./server/unit-command.ts";

const { version } = JSON.parse(readFileSync(fileURLToPath(new URL("../package.json", import.meta.url)), "utf8")) as {
  version: string;
};

/** A usage error, with the command that it belongs to. */
class UsageError extends CommanderError {
  readonly path: string;

  constructor({ exitCode, code, message }: CommanderError, path: string) {
    super(exitCode, code, message);
    this.path = path;
  }
}

type Group = readonly [about: string, load: () => Promise<(group: Command) => void>, needs?: Part];
/** The command groups, with their help text. A group's code is loaded only if the command line names it. */
const groups: Readonly<Record<string, Group>> = {
  job: ["run a program on several providers", async () => (await import("./commands/job.ts")).jobCommand],
  program: [
    "ready programs: draws, elections, payouts and more",
    async () => (await import("./commands/program.ts")).programCommand,
  ],
  package: [
    "create, build and test your own program",
    async () => (await import("./commands/package.ts")).packageCommand,
  ],
  order: [
    "publish programs for smart contracts, and follow their orders",
    async () => (await import("./commands/order.ts")).orderCommand,
  ],
  provider: [
    "run other people's programs and get paid",
    async () => (await import("./commands/provider.ts")).providerCommand,
    "node",
  ],
  query: [
    "ask zero-knowledge queries about a person's records",
    async () => (await import("./commands/query.ts")).queryCommand,
  ],
  subject: [
    "view your records, and consent to queries about you",
    async () => (await import("./commands/subject.ts")).subjectCommand,
  ],
  "data-provider": [
    "answer zero-knowledge queries about records you hold",
    async () => (await import("./commands/data-provider.ts")).dataProviderCommand,
  ],
  account: ["manage your keys and funds", async () => (await import("./commands/account.ts")).accountCommand],
  trust: ["choose which providers may read your data", async () => (await import("./commands/trust.ts")).trustCommand],
  join: ["join a market by its link", async () => (await import("./commands/launch.ts")).joinCommand],
  launch: ["deploy a market that others can join", async () => (await import("./commands/launch.ts")).launchCommand],
  serve: [
    "run a server for your market: relay, web app and keys",
    async () => (await import("./commands/launch.ts")).serveCommand,
  ],
  compose: [
    "write a Docker Compose file for your servers",
    async () => (await import("./commands/launch.ts")).composeCommand,
  ],
  network: [
    "choose a chain and market, or deploy your own",
    async () => (await import("./commands/network.ts")).networkCommand,
  ],
  ceremony: [
    "make the keys for zero-knowledge queries with others",
    async () => (await import("./commands/ceremony.ts")).ceremonyCommand,
  ],
  relay: ["pass messages between users and providers", async () => (await import("./commands/relay.ts")).relayCommand],
  worker: [
    "add machines that compute for you",
    async () => (await import("./commands/worker.ts")).workerCommand,
    "node",
  ],
  migrate: [
    "move your servers' data to PostgreSQL or back",
    async () => (await import("./commands/migrate.ts")).migrateCommand,
  ],
  create: ["start a project from a template", async () => (await import("./commands/create.ts")).createCommand],
  devnet: [
    "run a local Hardhat market with test tokens",
    async () => (await import("./commands/devnet.ts")).devnetCommand,
  ],
  check: ["verify a job's certificate", async () => (await import("./commands/check.ts")).checkCommand],
};

/** Commands that don't need their group's part, so they run on any supported Node. */
const portableCommands: ReadonlySet<string> = new Set(["provider list", "provider install", "worker install"]);

/** The part that a command gets before its action runs. The action may require one too. */
export function getRequiredPart(group: string, command: string): Part | undefined {
  const [, , needs] = groups[group] ?? [];
  return portableCommands.has(`${group} ${command}`) ? undefined : needs;
}

/**
 * Builds the command tree. Parsing it throws a CommanderError for help, version and usage errors.
 *
 * @param print - Gets the help and version texts.
 * @param argv - If given, only the groups that it names get their commands.
 */
export async function createProgram(print: (text: string) => void, argv?: readonly string[]): Promise<Command> {
  const program = new Command("quorate")
    .description("Escrowed compute jobs and zero-knowledge queries on EVM chains.")
    .version(version)
    .option("--home <folder>", "state folder, with your keys, jobs and settings (default: QUORATE_HOME or ~/.quorate)")
    .option("--network <name>", "network to use (default: the one chosen with quorate network use)")
    .option("--account <name>", "key to sign with (default: the one chosen with quorate account use)")
    .option(
      "--passphrase-file <file>",
      "file with the key's passphrase in its first line (default: QUORATE_PASSPHRASE, or you're asked)",
    )
    .option("--json", "print the result as one line of JSON, and everything else on standard error", false)
    .configureHelp({ showGlobalOptions: true })
    .configureOutput({ writeOut: print, writeErr: print, outputError: () => {} })
    .addHelpText(
      "after",
      "\nExit codes: 0 done, 2 invalid command or file, 3 try again later, 4 refused by a rule, 5 no " +
        "result, 6 not fully verified, 7 only checked offline, 130 stopped, 1 a bug.",
    );

  for (const [name, [about, load]] of Object.entries(groups)) {
    const group = program.command(name).description(about);
    group.hook("preAction", (_, command) => {
      const part = getRequiredPart(name, command.name());
      if (part !== undefined) requirePart(part);
    });
    if (argv === undefined || argv.includes(name)) (await load())(group);
  }

  for (const command of backupCommands()) program.addCommand(command);
  program
    .command("completion")
    .description("print a shell completion script")
    .addArgument(new Argument("<shell>", "your shell").choices(SHELLS))
    .action(async (shell: Shell) => {
      // It lists the ready programs, which the help doesn't need.
      const { completionScript } = await import("./framework/completion.ts");
      print(completionScript(await createProgram(print), shell));
    });

  configureSubcommands(program, "quorate");
  layOutHelp(program);
  layOutCommands(program, argv?.includes("--all") === true);
  return program;
}

/** Passes the root's settings down to subcommands, and tags usage errors with their command. */
function configureSubcommands(command: Command, path: string): void {
  command.exitOverride((error) => {
    throw new UsageError(error, path);
  });
  for (const child of command.commands) {
    child.copyInheritedSettings(command);
    configureSubcommands(child, `${path} ${child.name()}`);
  }
}

/**
 * Runs a command line, and returns the exit code.
 *
 * @param given - The arguments after the program's name.
 * @param create - Creates the output. Also called for errors, which can occur before any command runs.
 * @throws PartMissing
 */
export async function run(given: readonly string[], create: (json: boolean) => Output): Promise<ExitCode> {
  // An error goes through its command's output, which knows whether the one line of JSON is used up.
  const outputs = new Map<boolean, Output>();
  const output = (json: boolean): Output => outputs.getOrInsertComputed(json, create);

  const argv = translateUnitCommand(given);
  const end = argv.indexOf("--");
  const json = argv.slice(0, end < 0 ? undefined : end).includes("--json");
  let printed = "";
  const program = await createProgram((text) => {
    printed += text;
  }, argv);
  redirectOutput(program, output);

  try {
    await program.parseAsync([...argv], { from: "user" });
    if (printed !== "") output(json).result({ script: printed }, [printed.trimEnd()]);
    return ExitCode.Ok;
  } catch (error) {
    if (error instanceof PartMissing) throw error;
    const { result, failure } = output(json);
    if (!(error instanceof CommanderError)) {
      const known = withErrorCode(error);
      failure(known);
      return getExitCode(known);
    }
    if (error.exitCode === 0) {
      result(error.code === "commander.version" ? { version } : { help: printed }, [printed.trimEnd()]);
      return ExitCode.Ok;
    }

    const path = error instanceof UsageError ? error.path : "quorate";
    const what = hideUrlKeys(await describeMisuse(error, path));
    const misuse = new FatalError("USAGE_COMMAND_LINE", `${what}${getUsageAdvice(error, argv)} See: ${path} --help`);
    failure(misuse);
    return getExitCode(misuse);
  }
}

async function describeMisuse({ code, message }: CommanderError, path: string): Promise<string> {
  if (code === "commander.help") return `${path} needs a command.`;

  // Commander suggests only from the same level, such as "provider" for "preview".
  const [, name] = /^error: unknown command '([^']+)'/.exec(message) ?? [];
  const nested = name !== undefined && path === "quorate" ? await findNestedCommands(name) : [];
  if (nested.length > 0) return `unknown command '${name}' (Did you mean ${nested.join(" or ")}?).`;

  const line = message.replace(/^error: /, "").replaceAll(/\s*\n\s*/g, " ");
  return line.endsWith(".") ? line : `${line}.`;
}

async function findNestedCommands(name: string): Promise<readonly string[]> {
  const { commands } = await createProgram(() => {});
  const owners = commands.filter((group) => group.commands.some((command) => command.name() === name));
  return owners.map((group) => `${group.name()} ${name}`);
}

function getUsageAdvice({ code }: CommanderError, argv: readonly string[]): string {
  // `--data a.csv analysis.py` treats both files as data.
  const hasListOption = argv.includes("--data") || argv.includes("--arg");
  if (code === "commander.missingArgument" && hasListOption) return " Write it before the options.";
  // The shell expands `--each scans/*.txt` into several arguments.
  if (code === "commander.excessArguments" && argv.includes("--each")) return " For files, say --each-file.";
  return "";
}
