import { availableParallelism } from "node:os";
import { join, resolve } from "node:path";
import { FatalError } from "@quorate/core";
import { createLogger } from "@quorate/service/internal";
import { type Command, Option } from "commander";
import { loadDataProvider } from "../data-provider/access.ts";
import { dataProviderDataFolder } from "../data-provider/settings.ts";
import { verifyProvingKeys } from "../data-provider/verify-keys.ts";
import { action } from "../framework/action.ts";
import type { Context } from "../framework/context.ts";
import { omitUndefined } from "../framework/omit-undefined.ts";
import { parseInteger, parseSize, toSizeFlag } from "../input/units.ts";
import { dataFolder, loadAgent } from "../provider/agent-config.ts";
import { describeWeakIsolation } from "../provider/isolation-advice.ts";
import { countProgramsThatFit } from "../provider/memory.ts";
import { type InstallOptions, install, installCommand } from "../server/install-service.ts";
import {
  parseDatabase,
  readWorkers,
  warnOfSharedDatabase,
  warnOfVariables,
  writeWorkers,
} from "../server/workers-file.ts";

type WorkerOptions = {
  readonly database?: string;
  readonly slots?: string;
  readonly memory: string;
  readonly isolation: "process" | "bubblewrap";
  readonly prover?: string;
  readonly provingKeys?: string;
};

const DATABASE = ["--database <url>", "postgres://… of the queue (default: the one from quorate worker use)"] as const;

/** `quorate worker`: machines that compute for a provider or a data provider. */
export function workerCommand(command: Command): void {
  withSettings(command.command("start"))
    .description("run programs and generate proofs until Ctrl-C, with JSON logs on standard error")
    .action(action(start));
  withSettings(installCommand(command)).action(action(installWorker));
  command
    .command("use")
    .argument("<database>", "postgres://… of the queue, or none")
    .description("let your provider or data provider hand its work to workers")
    .action(action(use));
  command
    .command("list")
    .description("show the workers that are running")
    .option(...DATABASE)
    .action(action(list));
}

function withSettings(command: Command): Command {
  const isolation = new Option("--isolation <mode>", "how the sandbox is isolated from this machine");
  return command
    .option(...DATABASE)
    .option("--slots <number>", "tasks at a time (default: as many as cores and memory allow)")
    .addOption(
      new Option("--memory <size>", "maximum memory per program")
        .choices(["256M", "512M", "1G", "2G", "4G"])
        .default("2G"),
    )
    .addOption(isolation.choices(["process", "bubblewrap"]).default("process"))
    .option("--prover <file>", "external prover, such as rapidsnark")
    .option("--proving-keys <folder>", "proving keys from the trusted setup, the same as your data provider's");
}

async function getDatabaseUrl({ home }: Context, { database }: Pick<WorkerOptions, "database">): Promise<string> {
  const url = database ?? readWorkers(home);
  if (url !== undefined) return await parseDatabase(url, "The database");
  throw new FatalError("USAGE_DATABASE", "Name the workers' database with --database postgres://user@host/database.");
}

/** A run that is killed for lack of memory can cost a bond. */
function resolveCapacity(options: WorkerOptions): { readonly slots: number; readonly memoryBytes: number } {
  const memoryBytes = parseSize(options.memory, "--memory", 2 ** 32);
  const fit = countProgramsThatFit(memoryBytes);
  const slots =
    options.slots === undefined
      ? Math.min(availableParallelism(), fit)
      : parseInteger(options.slots, "--slots", 1, 256);
  if (slots >= 1 && slots <= fit) return { slots, memoryBytes };
  throw new FatalError(
    "USAGE_MEMORY",
    `This machine has room for ${fit} programs of ${toSizeFlag(memoryBytes)} at a time. Lower --memory or --slots.`,
  );
}

async function warnOfWeakIsolation({ output }: Context, { isolation }: WorkerOptions): Promise<void> {
  if (isolation !== "bubblewrap") output.warn(await describeWeakIsolation(undefined, "add --isolation bubblewrap"));
}

async function start(context: Context, options: WorkerOptions): Promise<void> {
  const { home, output } = context;
  const url = await getDatabaseUrl(context, options);
  const { slots, memoryBytes } = resolveCapacity(options);
  await warnOfWeakIsolation(context, options);

  const [{ runWorker }, { runTasks }, { proofTasks }, { createProver }] = await Promise.all([
    import("@quorate/cluster/internal"),
    loadAgent(),
    loadDataProvider(),
    import("@quorate/proofs/internal/node"),
  ]);
  const logger = createLogger({ level: "info", stream: process.stderr });
  const broken = new AbortController();
  const signal = AbortSignal.any([context.signal, broken.signal]);
  const onBroken = (problem: string): void =>
    broken.abort(new FatalError("WORKER_BROKEN", `Programs can't run on this machine. ${problem}`));
  const runs = await runTasks(
    { cacheDir: join(home, "worker"), isolation: options.isolation, memoryBytes, logger, onBroken },
    signal,
  );
  broken.signal.throwIfAborted();

  const artifactsDir = resolvePath(options.provingKeys);
  const cacheDir = join(home, "cache", "verified-keys");
  await verifyProvingKeys(context, artifactsDir, cacheDir, []);
  const prover = await createProver({ executable: resolvePath(options.prover), artifactsDir, cacheDir, logger });

  const onReady = (): void =>
    output.result({ ready: true, pid: process.pid, slots, memoryBytes }, [
      `Ready for work: ${slots} at a time, with up to ${toSizeFlag(memoryBytes)} each. Press Ctrl-C to stop.`,
    ]);
  await runWorker({ url, slots, tasks: { ...runs, ...proofTasks(prover) }, logger, onReady }, signal).finally(() =>
    prover.close(),
  );
  broken.signal.throwIfAborted();
  output.step("stopped. Other workers take over what was running here");
}

const resolvePath = (typed: string | undefined): string | undefined => typed && resolve(typed);

async function installWorker(context: Context, options: WorkerOptions & InstallOptions): Promise<void> {
  const { slots, memory, isolation, prover, provingKeys } = options;
  const { url, variables } = await getServiceUrl(context, options);
  resolveCapacity(options);
  await warnOfWeakIsolation(context, options);

  const settings = omitUndefined({
    slots,
    memory,
    isolation,
    prover: resolvePath(prover),
    "proving-keys": resolvePath(provingKeys),
  });
  const words = Object.entries(settings).flatMap(([name, value]) => [`--${name}`, String(value)]);
  await install(context, { name: "worker", options: words }, options);
  if (url === readWorkers(context.home)) return;
  // Unit files are world-readable, and the URL may contain a password.
  if (options.print === true) {
    context.output.step(
      "the service doesn't name the database. If you install it by hand, run quorate worker use first",
    );
    return;
  }
  writeWorkers(context.home, url);
  if (variables.length > 0) context.output.step(`saved ${variables.join(", ")} with the URL, in a private file`);
}

/** A service doesn't see this shell's `PGPASSWORD` and the like. */
async function getServiceUrl(
  context: Context,
  options: WorkerOptions,
): Promise<{ readonly url: string; readonly variables: readonly string[] }> {
  const { databaseError, embedVariables } = await import("@quorate/cluster/internal");
  const url = await getDatabaseUrl(context, options);
  try {
    return embedVariables(url);
  } catch (error) {
    throw databaseError(url, error);
  }
}

async function use(context: Context, database: string): Promise<void> {
  const { home, output } = context;
  if (database === "none") {
    writeWorkers(home, undefined);
    output.result({ database: null }, ["From its next start, your provider or data provider does its own work."]);
    return;
  }
  const { databaseName, describeWorkers, listWorkers, readLink } = await import("@quorate/cluster/internal");
  const url = await getDatabaseUrl(context, { database });
  const data = [dataFolder(home), dataProviderDataFolder(home), join(home, "relay")].map(
    (folder) => readLink(folder)?.url,
  );
  await warnOfSharedDatabase(output, url, data);
  const workers = await listWorkers(url);
  writeWorkers(home, url);
  await warnOfVariables(output, url);
  output.result({ database: databaseName(url), workers: workers.length }, [
    `From its next start, your provider or data provider hands its work to the workers at ${databaseName(url)}.`,
    `Workers: ${describeWorkers(workers)}`,
  ]);
}

async function list(context: Context, options: Pick<WorkerOptions, "database">): Promise<void> {
  const { describeWorkers, listWorkers } = await import("@quorate/cluster/internal");
  const workers = await listWorkers(await getDatabaseUrl(context, options));
  context.output.result({ workers }, [
    ...workers.map(({ name, slots, busy }) => `${name}  ${busy} of ${slots} slots busy`),
    `Workers: ${describeWorkers(workers)}`,
  ]);
}
