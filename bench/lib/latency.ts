// Times a job from outside: by the command's child processes, relay messages and chain events, never by what it prints.
import { execFile } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { pathToFileURL } from "node:url";
import { promisify } from "node:util";
import { jobMarketAbi } from "@quorate/abi";
import { type Hex, jobIdOf } from "@quorate/core/internal";
import { freePorts } from "@quorate/testkit";
import { createRelayClient, REQUESTS_TOPIC } from "@quorate/wire/internal";
import type { LocalMarket } from "../../packages/devnet/src/market.ts";
import { pickSize } from "./options.ts";

/**
 * Elapsed time, mined blocks, and processor seconds of the command and of the market's processes, with their children.
 */
export type Usage = {
  readonly seconds: number;
  readonly blocks: number;
  readonly commandCpu: number;
  readonly marketCpu: number;
};

/** One measured command. */
export type TimedRun = {
  readonly total: Usage;
  readonly phases: Readonly<Record<string, Usage>>;
  readonly events: readonly { readonly name: string; readonly seconds: number; readonly block: number }[];
};

type Mark = Usage & { readonly name: string };

const WARM_UPS = pickSize(1, 0);
const SAMPLE_MS = 40;
const TIMEOUT_MS = 1_800_000;
const PROGRAM = "let sum = 0; for (let n = 1; n <= 1000; n += 1) sum += n; print(sum);\n";
const RESULT = "500500";

/**
 * Each phase ends with the last of its events. Votes by a set are binding once it's signed, before they're on chain.
 */
const PHASES: Readonly<Record<string, readonly string[]>> = {
  startup: ["local run starts"],
  localRun: ["local run ends"],
  request: ["request"],
  offers: ["offer"],
  open: ["JobOpened"],
  commit: ["CommitmentPlaced", "set-signature"],
  reveal: ["opening"],
  settle: ["JobSettled"],
  delivery: ["exit"],
};

/** Starts a checkout's local market, and times `count` jobs after one that warms it up. */
export async function measureLatency(options: {
  readonly checkout: string;
  readonly count: number;
  readonly jobOptions: readonly string[];
}): Promise<TimedRun[]> {
  const { checkout, count, jobOptions } = options;
  const programs: typeof import("../../scripts/lib/programs.ts") = await import(
    pathToFileURL(join(checkout, "scripts/lib/programs.ts")).href
  );
  const { startLocalMarket } = await programs.bundledDevnet();
  const folder = mkdtempSync(join(tmpdir(), "quorate-bench-"));
  try {
    const market = await startLocalMarket({
      folder: join(folder, "market"),
      port: await freePorts(3),
      blockTimeMs: 1_000,
      isEverybodyHonest: true,
      onStep: (step) => console.error(step),
    });
    try {
      const { home } = market.requester;
      const program = join(folder, "sum.js");
      writeFileSync(program, PROGRAM);
      const wallet = ["--home", home, "--passphrase-file", join(home, "passphrase")];
      const command = [join(checkout, "scripts/quorate.ts"), ...wallet, "job", "run", program];
      const runs: TimedRun[] = [];
      for (let run = 0; run < WARM_UPS + count; run += 1) {
        // A command ends just after a block. Starting the next one right then would hit the same moment every time.
        await delay(2_000 + (1_000 * run) / count);
        runs.push(summarize(await timeCommand(market, [...command, "--price", "150", "--yes", ...jobOptions])));
      }
      return runs.slice(WARM_UPS);
    } finally {
      await market.stop();
    }
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

async function timeCommand(market: LocalMarket, args: readonly string[]): Promise<Mark[]> {
  const { client, deployment } = market;
  const domain = { chainId: deployment.chainId, market: deployment.market };
  const relays = createRelayClient({ urls: market.relays.map(({ url }) => url), domain });
  const earlier = new Set((await relays.list(REQUESTS_TOPIC)).map(({ signature }) => signature));
  const pids = [market.chain.pid, ...[...market.relays, ...market.providers].map((each) => each.process().pid)];
  const getMarketCpu = (): number => pids.reduce((sum, pid) => sum + getCpuSeconds(pid), 0);
  let block = await client.getBlockNumber({ cacheTime: 0 });
  const start = { ms: performance.now(), block, marketCpu: getMarketCpu(), reapedCpu: getReapedCpuSeconds() };
  const running = promisify(execFile)(process.execPath, args, { timeout: TIMEOUT_MS });
  const { pid = 0 } = running.child;
  const marks: Mark[] = [];
  const mark = (name: string): void => {
    marks.push({
      name,
      seconds: (performance.now() - start.ms) / 1_000,
      blocks: Number(block - start.block),
      commandCpu: getCpuSeconds(pid) + getReapedCpuSeconds() - start.reapedCpu,
      marketCpu: getMarketCpu() - start.marketCpu,
    });
  };
  const ended = new AbortController();
  const { signal } = ended;
  let jobId: Hex | undefined;

  const watchRelays = async (): Promise<void> => {
    for await (const envelope of relays.subscribe(REQUESTS_TOPIC, { signal })) {
      if (envelope.kind !== "request" || earlier.has(envelope.signature)) continue;
      jobId = jobIdOf(envelope.body.request, domain);
      mark("request");
      break;
    }
    if (jobId !== undefined) for await (const { kind } of relays.subscribe(jobId, { signal })) mark(kind);
  };
  const watchChain = async (): Promise<void> => {
    for (; !signal.aborted; await delay(SAMPLE_MS)) {
      const [fromBlock, toBlock] = [block + 1n, await client.getBlockNumber({ cacheTime: 0 })];
      if (toBlock < fromBlock) continue;
      block = toBlock;
      const logs = await client.getContractEvents({ address: domain.market, abi: jobMarketAbi, fromBlock, toBlock });
      for (const name of new Set(logs.map(({ eventName }) => eventName))) mark(name);
    }
  };
  const watchChildren = async (): Promise<void> => {
    for (let hadChild = false; !signal.aborted && jobId === undefined; await delay(SAMPLE_MS / 4)) {
      const hasChild = listChildren(pid).length > 0;
      if (hasChild && marks.length === 0) mark("local run starts");
      if (hadChild && !hasChild) mark("local run ends");
      hadChild = hasChild;
    }
  };
  const command = running.finally(() => {
    mark("exit");
    ended.abort();
  });
  const [{ stdout }] = await Promise.all([command, watchRelays(), watchChain(), watchChildren()]);
  if (!stdout.includes(RESULT)) throw new Error(`The command didn't print ${RESULT}:\n${stdout}`);
  return marks;
}

function summarize(marks: readonly Mark[]): TimedRun {
  const zero: Usage = { seconds: 0, blocks: 0, commandCpu: 0, marketCpu: 0 };
  const phases: Record<string, Usage> = {};
  let previous = zero;
  for (const [phase, names] of Object.entries(PHASES)) {
    const last = marks.findLast(({ name }) => names.includes(name));
    const end = last !== undefined && last.seconds > previous.seconds ? last : previous;
    phases[phase] = subtract(end, previous);
    previous = end;
  }
  const events = marks.map(({ name, seconds, blocks }) => ({ name, seconds, block: blocks }));
  return { total: subtract(previous, zero), phases, events };
}

function subtract(end: Usage, start: Usage): Usage {
  const between = (key: keyof Usage): number => Number((end[key] - start[key]).toFixed(2));
  return {
    seconds: between("seconds"),
    blocks: between("blocks"),
    commandCpu: between("commandCpu"),
    marketCpu: between("marketCpu"),
  };
}

/** Empty once the process has ended. */
function readProc(path: string): string {
  try {
    return readFileSync(`/proc/${path}`, "utf8");
  } catch {
    return "";
  }
}

function listChildren(pid: number): number[] {
  return (readProc(`${pid}/task/${pid}/children`).match(/\d+/g) ?? []).map(Number);
}

/** Own and ended children's processor seconds: fields 14 to 17 of proc_pid_stat(5), in hundredths. */
function readCpuSeconds(pid: number): { readonly own: number; readonly reaped: number } {
  const stat = readProc(`${pid}/stat`);
  const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  const [user = 0, system = 0, childUser = 0, childSystem = 0] = fields.slice(11, 15).map(Number);
  return { own: (user + system) / 100, reaped: (childUser + childSystem) / 100 };
}

/** CPU seconds of a process and all its descendants, running or exited. */
export function getCpuSeconds(pid: number): number {
  const { own, reaped } = readCpuSeconds(pid);
  return listChildren(pid).reduce((sum, child) => sum + getCpuSeconds(child), own + reaped);
}

/** The command's time moves here when it ends. */
function getReapedCpuSeconds(): number {
  return readCpuSeconds(process.pid).reaped;
}
