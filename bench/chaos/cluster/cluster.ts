// One organization on many machines: workers, 2 agents and 3 relay processes behind one address, killed while jobs run.
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { appendFileSync, cpSync, mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { jobMarketAbi } from "@quorate/abi";
import { moveToPostgres } from "@quorate/cluster/internal";
import { type Hex, pause, Verdict } from "@quorate/core/internal";
import { getRelayStorage, type RelayConfigInput } from "@quorate/relay/internal";
import { createLogger } from "@quorate/service/internal";
import { seededRandom, startPostgres, startTcpLink, until } from "@quorate/testkit";
import { generatePrivateKey, privateKeyToAccount } from "viem/accounts";
import { currentPrograms } from "../../../scripts/lib/programs.ts";
import { startLocalAgent } from "../../../test/integration/agent/in-process.ts";
import { kill, Machines } from "../../../test/integration/agent/machines.ts";
import { type TestJob, TestMarket } from "../../../test/integration/agent/market.ts";
import { startBucket } from "../../../test/integration/cluster/bucket.ts";

/** How much a trial runs and kills. */
export type ClusterSize = {
  readonly workers: number;
  /** Number of jobs used to time one worker against all workers. */
  readonly timedJobs: number;
  /** Number of jobs that run while processes are killed. */
  readonly jobs: number;
  /** A short run could end before the first random kill. `one-of-each` needs a job for every worker. */
  readonly kills: "random" | "one-of-each";
};

const RUN_MS = 8_000;
const waitOptions = { timeoutMs: 900_000, everyMs: 500 };

type Started = { readonly child: ChildProcess; readonly firstLine: string };

async function start(
  stack: AsyncDisposableStack,
  argv: readonly string[],
  onLine = (_: string): void => {},
): Promise<Started> {
  const child = spawn(process.execPath, argv, { stdio: ["ignore", "pipe", "inherit"] });
  stack.defer(() => kill(child));
  const [firstLine] = await once(createInterface(child.stdout).on("line", onLine), "line", {
    signal: AbortSignal.timeout(180_000),
  });
  return { child, firstLine };
}

async function startRelays(url: string, config: RelayConfigInput) {
  const stack = new AsyncDisposableStack();
  const { bucket } = stack.use(await startBucket(`${config.dataDir}-bucket`));
  await moveToPostgres(getRelayStorage(config.dataDir), { url, name: "relay", bucket });
  const program = join(await currentPrograms(), "relay", "relay-process.js");
  const limits = {
    ...config.limits,
    requestsPerSender: 10_000,
    messagesPerSender: 100_000,
    streamsPerSource: 2_000,
    connectionsPerSource: 4_000,
  };
  const children: ChildProcess[] = [];
  const urls: string[] = [];
  const restart = async (index: number): Promise<void> => {
    await kill(children[index]);
    urls[index] = urls[(index + 1) % 3] ?? "";
    const settings = JSON.stringify({ ...config, limits, dataDir: `${config.dataDir}-${index}` });
    ({ child: children[index], firstLine: urls[index] } = await start(stack, [program, settings]));
  };
  for (const index of [0, 1, 2]) {
    cpSync(config.dataDir, `${config.dataDir}-${index}`, { recursive: true });
    await restart(index);
  }
  return { url: stack.use(await startTcpLink(urls)).url, close: () => stack.disposeAsync(), restart };
}

/** Runs the jobs, and counts what the chain, the relays and the agents' logs show of them. */
export async function runClusterTrial(
  { workers: workerCount, timedJobs, jobs: count, kills }: ClusterSize,
  seed: number,
  say: (line: string) => void,
) {
  await using stack = new AsyncDisposableStack();
  const logs = mkdtempSync(join(tmpdir(), "quorate-cluster-"));
  const log = (name: string, line: string): void =>
    appendFileSync(join(logs, `${name}.log`), `${new Date().toISOString()} ${line.trim()}\n`);
  say(`seed ${seed}: the logs are in ${logs}`);
  const { url } = stack.use(await startPostgres());
  let restartRelay = async (_: number): Promise<void> => {};
  const market = stack.use(
    await TestMarket.start(async (config) => {
      const relays = await startRelays(url, config);
      restartRelay = relays.restart;
      return relays;
    }),
  );
  const key = generatePrivateKey();
  const account = privateKeyToAccount(key);
  await market.fund(account.address);
  const panel = [{ account, agent: account }, await market.provider(), await market.provider()];
  for (const each of panel) await market.deposit(each.account, 10n ** 10n);
  const requesters = { mode: "allow", allow: [market.requester.address] };
  const policy = { requesters, maxLiveOffers: 100, carrying: { mode: "rotate", patienceSeconds: 20 } };
  const logger = createLogger({ level: "info", stream: { write: (line: string) => log("peers", line) } });
  for (const peer of panel.slice(1)) stack.use(startLocalAgent(market, peer, { policy, logger }));
  const voted = new Set<Hex>();
  const agents = stack.use(
    await Machines.start({
      path: join(market.dir, "agent"),
      key,
      database: { url, failoverSeconds: 10 },
      config: { ...market.agentConfig(account.address, policy), workers: url },
      onLog(line) {
        log("agents", line);
        if (line.includes('"event":"vote_fixed"')) voted.add(JSON.parse(line).jobId);
      },
    }),
  );
  const workers: ChildProcess[] = [];
  let taskStarts: number[] = [];
  const restartWorker = async (index: number): Promise<void> => {
    await kill(workers[index]);
    const argv = [
      join(import.meta.dirname, "worker-process.ts"),
      url,
      join(market.dir, `worker-${index}`),
      `${RUN_MS}`,
    ];
    const { child } = await start(stack, argv, (line) => {
      log("workers", line);
      if (line.includes("task_started")) taskStarts.push(performance.now());
    });
    workers[index] = child;
  };
  const again = <T>(work: () => Promise<T>): Promise<T> =>
    until(work, { ...waitOptions, what: "the relay" }) as Promise<T>;
  const open = async (size: number): Promise<readonly TestJob[]> => {
    const jobs = await Promise.all(
      Array.from({ length: size }, () => again(() => market.request({ commitWindow: 600, revealWindow: 600 }))),
    );
    await market.openAll(jobs, panel);
    return jobs;
  };
  const settlements = async (jobs: readonly TestJob[]) => {
    const filter = {
      abi: jobMarketAbi,
      eventName: "JobSettled",
      args: { jobId: jobs.map(({ jobId }) => jobId) },
    } as const;
    return await market.anvil.public.getContractEvents({ ...filter, fromBlock: 0n, strict: true });
  };
  const untilSettled = (jobs: readonly TestJob[], but = 0) =>
    until(async () => (await settlements(jobs)).length >= jobs.length - but, {
      ...waitOptions,
      everyMs: 2_000,
      what: "settlements",
    });

  const seconds: number[] = [];
  for (const size of [1, workerCount]) {
    while (workers.length < size) await restartWorker(workers.length);
    taskStarts = [];
    const timed = await open(timedJobs);
    await until(() => timed.every(({ jobId }) => voted.has(jobId)), { ...waitOptions, everyMs: 50, what: "votes" });
    seconds.push((performance.now() - (taskStarts[0] ?? 0)) / 1_000);
    say(
      `${size} of ${workerCount} workers: ${timedJobs} jobs from the first run to the last vote in ${seconds.at(-1)?.toFixed(1)} s`,
    );
    await untilSettled(timed);
  }

  const random = seededRandom(seed).next;
  const killed = { workers: 0, leaders: 0, relays: 0 };
  const strikes = {
    workers: () => restartWorker(Math.floor(random() * workerCount)),
    leaders: () => agents.strike("kill", "random"),
    relays: () => restartRelay(Math.floor(random() * 3)),
  };
  let isOver = false;
  const strike = async (whom: keyof typeof strikes): Promise<void> => {
    await strikes[whom]();
    killed[whom] += 1;
  };
  const strikeAtRandom = async (): Promise<void> => {
    for (await pause(RUN_MS); !isOver; await pause(5_000 + random() * 20_000)) {
      const whom =
        (["workers", "workers", "workers", "leaders", "leaders", "relays"] as const)[Math.floor(random() * 6)] ??
        "workers";
      await strike(whom);
    }
  };
  const strikeOneOfEach = async (): Promise<void> => {
    taskStarts = [];
    await until(() => isOver || taskStarts.length >= workerCount, { ...waitOptions, what: "busy workers" });
    if (!isOver) await Promise.all([strike("workers"), strike("leaders"), strike("relays")]);
  };
  const striking = kills === "random" ? strikeAtRandom() : strikeOneOfEach();
  // It's awaited below. An unhandled rejection would end this process and leave its servers running.
  striking.catch(() => {});
  const jobs: TestJob[] = [];
  try {
    while (jobs.length < count) {
      jobs.push(...(await open(Math.min(workerCount, count - jobs.length))));
      await untilSettled(jobs, jobs.length < count ? 3 * workerCount : 0);
      say(`${jobs.length} jobs opened, killed so far: ${JSON.stringify(killed)}`);
    }
  } finally {
    isOver = true;
    await striking;
  }
  const verdicts = (await settlements(jobs)).map(({ args }) => args.results[0]?.verdict);
  let doubleVotes = 0;
  for (const { jobId } of jobs)
    if (new Set(await market.listVotes(jobId, account.address, agents.folders)).size > 1) doubleVotes += 1;
  return {
    jobs: count,
    settled: verdicts.length,
    paid: verdicts.filter((verdict) => verdict === Verdict.Aligned).length,
    bondsLost: verdicts.filter((verdict) => verdict === Verdict.Late || verdict === Verdict.Fault).length,
    doubleVotes,
    speedup8over1: Number(((seconds[0] as number) / (seconds[1] as number)).toFixed(2)),
    killed,
  };
}
