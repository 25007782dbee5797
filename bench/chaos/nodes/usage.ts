// Counts the RPC calls of real agents on free plans, and extrapolates them to a day.

import assert from "node:assert/strict";
import { setTimeout as wait } from "node:timers/promises";
import type { ChainProfile } from "@quorate/chain/internal";
import { makePackage } from "@quorate/sdk/steps";
import { type LimitedNode, until } from "@quorate/testkit";
import { repeatIfRetryable } from "../../lib/connect.ts";
import { computeExpected, sumPackage, sumProgram } from "../../lib/job.ts";
import type { Site } from "../site.ts";
import { jobOptions, type Options, startMarket } from "./jobs.ts";
import { type Plan, plans } from "./plans.ts";

/** What one agent uses. */
export type Usage = {
  readonly plan: string;
  /** Summed over its endpoints. */
  readonly calls: Readonly<Record<"idleDay" | "tenJobDay" | "waitingMinute", number>>;
  /** Of the daily allowance, at its busiest endpoint. 0.5 is half the plan. */
  readonly share: Readonly<Record<"idleDay" | "tenJobDay", number>>;
};

type Unit = "calls" | "credits";
type Period = { readonly ms: number; used(node: LimitedNode, unit: Unit): number };

const MINUTE_MS = 60_000;
const DAY_MS = 86_400_000;
/** Not counted after a start or a new request. */
const WARM_UP_MS = 90_000;
/** Some of an idle agent's calls come only every half hour. */
const IDLE_MS = 30 * MINUTE_MS;
/** Counted as part of a job, after its result has arrived. */
const AFTER_JOB_MS = MINUTE_MS;
/** Offers are renewed this often. */
const WAITING_MS = 4 * MINUTE_MS;
const JOB_TIMEOUT_MS = 15 * MINUTE_MS;
/** More than the requester has, so agents refuse the request for now. */
const UNFUNDED_PRICE = 10n ** 13n;
const SUM_STEPS = 1_000;

/**
 * Measures a job, the idle time after it, and requests that wait. Each agent has three endpoints on one plan. Without
 * `isTimed` nothing warms up, and a period ends once every agent has been charged for a call.
 */
export async function measureUsage(
  profile: ChainProfile,
  options: Options & { readonly isTimed: boolean },
): Promise<readonly Usage[]> {
  const { onStep, isTimed } = options;
  const { confirmations, depth } = profile;
  const presets = { confirmations, finality: { depth }, carrying: undefined };
  const { site, nodes, stop } = await startMarket(profile, options, presets);
  try {
    await Promise.all(site.organizations.slice(plans.length).map(({ process }) => process().stop()));
    const agents = plans.map((plan, index) => ({ plan, own: nodes.get(site.organizations[index]?.slug ?? "") ?? [] }));
    for (const { plan, own } of agents) for (const node of own) node.change(plan.rules);

    const measure = async (title: string, work: () => Promise<void>): Promise<Period> => {
      const period = await count(
        agents.flatMap(({ own }) => own),
        work,
      );
      const calls = agents.map(({ own }) => sum(own.map((node) => period.used(node, "calls"))));
      onStep(`${title}: ${calls.join(", ")} calls in ${Math.round(period.ms / 1_000)} s`);
      return period;
    };

    const observe = async (ms: number): Promise<void> => {
      if (isTimed) await wait(ms);
      else await Promise.all(agents.map(({ own }) => waitForCall(own)));
    };

    if (isTimed) await wait(WARM_UP_MS);
    const job = await measure("a job", async () => {
      await runJob(site, onStep);
      if (isTimed) await wait(AFTER_JOB_MS);
    });
    const idle = await measure("idle", () => observe(IDLE_MS));

    const [offered, agreed] = [Promise.withResolvers<void>(), Promise.withResolvers<boolean>()];
    const unopened = runJob(site, onStep, () => {
      offered.resolve();
      return agreed.promise;
    });
    await Promise.race([offered.promise, unopened]);
    await requestUnfundedJob(site);
    if (isTimed) await wait(WARM_UP_MS);
    const waiting = await measure("an unopened and a refused request", () => observe(WAITING_MS));

    agreed.resolve(true);
    await measure("a job that is opened late", () => unopened);

    return agents.map(({ plan, own }) => extrapolate(plan, own, { idle, job, waiting }));
  } finally {
    await stop();
  }
}

async function waitForCall(nodes: readonly LimitedNode[]): Promise<void> {
  const getCredits = (): number => sum(nodes.map(({ counts }) => counts.credits));
  const before = getCredits();
  await until(() => getCredits() > before, { timeoutMs: IDLE_MS, what: "an agent's next RPC call" });
}

async function count(nodes: readonly LimitedNode[], work: () => Promise<void>): Promise<Period> {
  const read = () => new Map(nodes.map((node) => [node, { ...node.counts }]));
  const before = read();
  const begun = performance.now();

  await work();

  const after = read();
  return {
    ms: performance.now() - begun,
    used: (node, unit) => (after.get(node)?.[unit] ?? 0) - (before.get(node)?.[unit] ?? 0),
  };
}

function extrapolate(
  { name, creditsOfDay }: Plan,
  nodes: readonly LimitedNode[],
  { idle, job, waiting }: Readonly<Record<"idle" | "job" | "waiting", Period>>,
): Usage {
  const getDay = (jobs: number, unit: Unit): readonly number[] =>
    nodes.map((node) => jobs * job.used(node, unit) + (idle.used(node, unit) * (DAY_MS - jobs * job.ms)) / idle.ms);
  const getCalls = (jobs: number): number => Math.round(sum(getDay(jobs, "calls")));
  const getShare = (jobs: number): number => Number((Math.max(...getDay(jobs, "credits")) / creditsOfDay).toFixed(3));
  const waitingMinute = Math.round((sum(nodes.map((node) => waiting.used(node, "calls"))) * MINUTE_MS) / waiting.ms);

  return {
    plan: name,
    calls: { idleDay: getCalls(0), tenJobDay: getCalls(10), waitingMinute },
    share: { idleDay: getShare(0), tenJobDay: getShare(10) },
  };
}

/** Runs a job with the default windows. It needs every agent's vote. */
async function runJob(
  { requester }: Site,
  onRetry: Options["onStep"],
  confirm?: () => Promise<boolean>,
): Promise<void> {
  const { commitWindow: _commit, revealWindow: _reveal, ...terms } = jobOptions;
  const request = { ...sumProgram, ...terms, quorum: terms.seats, args: [`${SUM_STEPS}`], id: crypto.randomUUID() };
  const signal = AbortSignal.timeout(JOB_TIMEOUT_MS);

  const call = () => requester.connection.runJob(request, { signal, confirm });
  const { text } = await repeatIfRetryable(call, signal, onRetry);
  assert.equal(text.trim(), computeExpected(SUM_STEPS));
}

/** A single step, because nobody is to wait for this request's offers. */
async function requestUnfundedJob({ requester, market }: Site): Promise<void> {
  const wishes = { token: market.deployment.token, priceCeiling: UNFUNDED_PRICE, bond: 100_000_000n };
  await requester.connection.client.requester.requestJob({ prepared: makePackage(sumPackage), wishes });
}

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}
