// Real jobs on a market whose relay has a simulated past.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { until } from "@quorate/testkit";
import type { Actor } from "../../../packages/devnet/src/processes.ts";
import { type Usage, watchProcess } from "../process-tree.ts";
import { type Entries, findFootprint, trackEntries } from "./footprint.ts";
import { type LaunchedMarket, withLaunchedMarket } from "./market.ts";
import { fillRelay, type Traffic } from "./past.ts";
import type { Round, RoundResult } from "./requester-process.ts";

/** The agent's is the mean of all three. Each includes the sandbox's processes. */
type ByParty = { readonly agent: number; readonly relay: number; readonly requester: number };

export type SustainedFigures = Traffic & {
  /** Messages and blocks of the past that the relay's quotas refused. */
  readonly refused: number;
  readonly jobs: number;
  /** Jobs with the right result. */
  readonly done: number;
  /** From the first call to the last result. */
  readonly jobsPerMinute: number;
  /** What the real job left on the relay. */
  readonly perJob: Entries;
  /** What the relay held before the jobs. */
  readonly stored: Entries;
  /** How many of those it removed during the jobs. */
  readonly expired: number;
  readonly diskMB: number;
  readonly relayStartS: number;
  readonly cpuSPerJob: ByParty;
  readonly peakMB: ByParty;
};

const WAIT = { timeoutMs: 300_000, everyMs: 1_000 } as const;

const round = (value: number, digits: number): number => Number(value.toFixed(digits));
const sumEntries = ({ messages, blocks }: Entries): number => messages + blocks;

/** Launches a market, fills its relay with the like of one real job, and runs more. Its data is deleted on exit. */
export async function measureSustained(traffic: Traffic, work: Round): Promise<SustainedFigures> {
  const folder = mkdtempSync(join(tmpdir(), "quorate-bench-"));
  // The folder gets too large to leave behind after Ctrl-C.
  process.once("exit", () => rmSync(folder, { recursive: true, force: true, maxRetries: 5 }));
  process.once("SIGINT", () => process.exit(130));

  console.error("launching a market");
  return await withLaunchedMarket(folder, (market) => measure(market, traffic, work));
}

async function measure(market: LaunchedMarket, traffic: Traffic, work: Round): Promise<SustainedFigures> {
  const { agents, requester } = market;
  const relayFolder = join(market.relayHome, "relay");
  const file = join(relayFolder, "relay.sqlite");

  console.error("running one job, to see what it leaves on the relay");
  assert.equal(await runJobs(requester, { jobs: 1, parallel: 1 }), 1);
  const sample = await until(() => findFootprint(file, agents.length), { ...WAIT, what: "each provider's delivery" });

  console.error(`filling the relay with ${traffic.days} days of ${traffic.jobsPerDay} jobs`);
  await market.relay.stop();
  const refusals = await fillRelay(market, sample, traffic);
  for (const [code, { length }] of Map.groupBy(refusals, (code) => code)) console.error(`${code}: ${length} refused`);

  const countLeft = trackEntries(file);
  const stored = countLeft();
  const stoppedAt = performance.now();
  const relay = await market.startRelay();
  const relayStartS = (performance.now() - stoppedAt) / 1_000;
  assert.equal(countLeft().blocks, stored.blocks, "The relay didn't find the files of its past.");

  console.error(`running ${work.jobs} jobs, ${work.parallel} at a time`);
  const watches = [relay, requester, ...agents].map(({ pid }) => watchProcess(pid));
  const startedAt = performance.now();
  const done = await runJobs(requester, work);
  const minutes = (performance.now() - startedAt) / 60_000;
  const usages = watches.map((stop) => stop());

  // The relay collects once a minute, which a few jobs may not last.
  const expired = await until(() => sumEntries(stored) - sumEntries(countLeft()) || false, { ...WAIT, what: "expiry" });

  return {
    ...traffic,
    refused: refusals.length,
    jobs: work.jobs,
    done,
    jobsPerMinute: round(done / minutes, 1),
    perJob: { messages: sample.messages.length, blocks: sample.blocks.length },
    stored,
    expired,
    diskMB: Math.round(
      (Number.parseInt(execFileSync("du", ["-sk", relayFolder], { encoding: "utf8" }), 10) * 1_024) / 1e6,
    ),
    relayStartS: round(relayStartS, 1),
    cpuSPerJob: groupByParty(usages, ({ cpuS }) => cpuS / work.jobs, 2),
    peakMB: groupByParty(usages, ({ peakMB }) => peakMB, 0),
  };
}

/** Returns how many had the right result. */
async function runJobs(requester: Actor, work: Round): Promise<number> {
  const answer = new Promise((resolve) => requester.onMessage(resolve));
  requester.send(work);

  const crash = requester.exited.then(() => assert.fail("The requester has crashed."));
  const { done, errors } = (await Promise.race([answer, crash])) as RoundResult;
  for (const error of errors) console.error(error);
  return done;
}

function groupByParty(usages: readonly Usage[], getValue: (usage: Usage) => number, digits: number): ByParty {
  const [relay = 0, requester = 0, ...agents] = usages.map(getValue);
  const agent = agents.reduce((sum, value) => sum + value) / agents.length;
  return { agent: round(agent, digits), relay: round(relay, digits), requester: round(requester, digits) };
}
