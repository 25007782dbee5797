// Three backends get the same calls, on the local market. One that's killed comes back with an empty disk.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { jobMarketAbi, queryMarketAbi } from "@quorate/abi";
import { seededRandom, startPostgres } from "@quorate/testkit";
import type { Address } from "viem";
import { generatePrivateKey, privateKeyToAddress } from "viem/accounts";
import { startWebMarket, type WebMarket } from "../../test/e2e/web/support/local-market.ts";
import type { ReplicaInput, ReplicaReport } from "./replica-process.ts";

type Plan = Readonly<Record<"jobs" | "checks" | "kills" | "seed", number>>;

export type ReplicaFigures = {
  readonly calls: number;
  /** Calls for which every replica returned the right result, from the same payment. */
  readonly done: number;
  readonly kills: number;
  /** Payments on chain beyond one per call. */
  readonly paidTwice: number;
  /** Payments on chain whose result no replica returned. */
  readonly lost: number;
};

const REPLICAS = 3;
const TIMEOUT_MS = 20 * 60_000;
/** Each call reports at least this often: its payment or its request, and each replica's result. */
const MIN_REPORTS_PER_CALL = 1 + REPLICAS;

export async function measureReplicas(plan: Plan): Promise<ReplicaFigures> {
  await using postgres = await startPostgres();
  await using market = await startWebMarket();
  const privateKey = generatePrivateKey();
  const account = privateKeyToAddress(privateKey);
  await market.fund(account, 100 * (plan.jobs + plan.checks));

  const listIds = (kind: string, length: number) => Array.from({ length }, (_, index) => `${kind}-${index}`);
  const ids = [...listIds("job", plan.jobs), ...listIds("check", plan.checks)];
  const shared = { network: join(market.folder, "network.json"), databaseUrl: postgres.url, privateKey };
  const isKillDue = planKills(plan);
  const signal = AbortSignal.timeout(TIMEOUT_MS);
  let kills = 0;

  const keepRunning = async (): Promise<ReadonlyMap<string, string>> => {
    const results = new Map<string, string>();
    const onReport = ({ id, step, payment }: ReplicaReport): boolean => {
      if (payment !== undefined) results.set(id, payment);
      if (!isKillDue()) return false;

      console.error(`kill ${++kills}, at "${step}" of ${id}`);
      return true;
    };

    for (let isKilled = true; isKilled && results.size < ids.length; ) {
      const home = mkdtempSync(join(market.folder, "disk-"));
      isKilled = await runReplica({ ...shared, home, ids: ids.filter((id) => !results.has(id)) }, onReport, signal);
    }
    return results;
  };
  const replicas = await Promise.all(Array.from({ length: REPLICAS }, keepRunning));

  const { jobs, queries } = await listPayments(market, account);
  const paid = [...jobs, ...queries];
  const returned = new Set(replicas.flatMap((results) => [...results.values()]));
  const isDone = (id: string): boolean =>
    paid.some((payment) => replicas.every((results) => results.get(id) === payment));
  assert.ok(kills > 0 || plan.kills === 0, "no replica was killed");

  return {
    calls: ids.length,
    done: ids.filter(isDone).length,
    kills,
    paidTwice: Math.max(0, jobs.length - plan.jobs) + Math.max(0, queries.length - plan.checks),
    lost: paid.filter((payment) => !returned.has(payment)).length,
  };
}

/** Kills follow random reports, and not the clock, so they hit a replica at work on any machine. */
function planKills({ jobs, checks, kills, seed }: Plan): () => boolean {
  const random = seededRandom(seed);
  const gap = Math.ceil(((jobs + checks) * MIN_REPORTS_PER_CALL) / kills);
  const moments = new Set(Array.from({ length: kills }, (_, index) => index * gap + random.integer(1, gap)));
  let reports = 0;
  return () => moments.has(++reports);
}

/** Runs a replica until it ends, or until `onReport` returns true. Returns whether that killed it. */
async function runReplica(
  input: ReplicaInput,
  onReport: (report: ReplicaReport) => boolean,
  signal: AbortSignal,
): Promise<boolean> {
  const program = join(import.meta.dirname, "replica-process.ts");
  const child = spawn(process.execPath, [program], { stdio: ["pipe", "pipe", "inherit"], signal });
  child.stdin.end(JSON.stringify(input));
  createInterface(child.stdout).on("line", (line) => {
    if (!child.killed && onReport(JSON.parse(line))) child.kill("SIGKILL");
  });

  await once(child, "close");
  return child.killed;
}

async function listPayments({ client }: WebMarket, account: Address) {
  const all = { fromBlock: 0n, strict: true } as const;
  const jobs = await client.getContractEvents({
    ...all,
    abi: jobMarketAbi,
    eventName: "JobOpened",
    args: { requester: account },
  });
  const queries = await client.getContractEvents({
    ...all,
    abi: queryMarketAbi,
    eventName: "QuestionAsked",
    args: { asker: account },
  });
  return { jobs: jobs.map(({ args }) => args.jobId), queries: queries.map(({ args }) => `${args.quote.query}`) };
}
