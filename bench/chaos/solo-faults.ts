// Faults that have the market to themselves, from before a job's request until its result. Some measure their cost.

import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { join } from "node:path";
import type { FaultProxy, RpcRequest } from "@quorate/testkit";
import { type Hex, keccak256 } from "viem";
import { siblingModule, startActor, waitForLine } from "../../packages/devnet/src/processes.ts";
import { behind, disturb, getLinks } from "./fault-kinds.ts";
import { type Requester, runInProcess, runKilled } from "./requesters.ts";
import { listParties, type Organization, type Site } from "./site.ts";
import type { JobOutcome, JobTerms } from "./work.ts";

/** Work that counts toward the run's result. */
export type CountedWork = {
  /** Undefined if it got stuck. */
  runJob(terms?: Partial<JobTerms>, requester?: Requester): Promise<JobOutcome | undefined>;
  runCheck(): Promise<void>;
};

export type SoloFault = {
  readonly name: string;
  readonly title: string;
  /** The second panels that it calls for. Any other counts as paid twice. */
  readonly secondPanels?: number;
  /** Returns members of the summary. */
  measure(site: Site, work: CountedWork): Promise<Readonly<Record<string, number>>>;
};

const JOB_BYTES = 5_000_000;

/** A figure above its limit fails the run. They leave room for a busy machine. */
export const LIMITS = { hungLaterJobRatio: 3, slowLinkBytesRatio: 2 } as const;

export const soloFaults: readonly SoloFault[] = [
  { name: "hung-endpoint", title: "the first of everybody's three endpoints never answers", measure: hangEndpoint },
  { name: "slow-link", title: "a 5 MB job needs a provider at 1 Mbit/s and 1.5 s round trips", measure: slowLink },
  { name: "spent-quota", title: "the first of everybody's three endpoints has used up its quota", measure: spendQuota },
  { name: "stale-endpoint", title: "the first of everybody's three endpoints stops syncing", measure: stopSyncing },
  {
    name: "killed-requester",
    title: "a requester dies after paying, and repeats its call without an ID",
    measure: killRequester,
  },
  { name: "lying-quorum", title: "a whole panel agrees on a wrong result", secondPanels: 1, measure: lieTogether },
];

function listFirstEndpoints(site: Site): readonly FaultProxy[] {
  return listParties(site).flatMap(({ links }) => links.chain.slice(0, 1));
}

async function hangEndpoint(site: Site, { runJob, runCheck }: CountedWork): Promise<Record<string, number>> {
  const timeJob = async (): Promise<number> => (await runJob())?.seconds ?? Number.NaN;

  // A market's first job also warms up its caches.
  await timeJob();
  const usual = ((await timeJob()) + (await timeJob())) / 2;

  const heal = disturb(listFirstEndpoints(site), { do: "hang" });
  const [first, later] = [await timeJob(), await timeJob()];
  await runCheck();
  heal();

  return { hungFirstJobRatio: round(first / usual), hungLaterJobRatio: round(later / usual) };
}

async function slowLink({ organizations, downlink }: Site, { runJob }: CountedWork): Promise<Record<string, number>> {
  const victim = organizations[0] as Organization;
  const heal = disturb(getLinks(victim), { do: "delay", ms: 1_500 });
  downlink.bitsPerSecond = 1_000_000;
  downlink.received.clear();

  const excluded = organizations.slice(3).map(({ provider }) => provider);
  await runJob({ files: { "data.bin": randomBytes(JOB_BYTES) }, seats: 3, quorum: 3, spares: 0, excluded });
  downlink.bitsPerSecond = undefined;
  heal();

  const bytes = victim.links.relays.reduce((sum, { url }) => sum + (downlink.received.get(url) ?? 0), 0);
  return { slowLinkBytes: bytes, slowLinkBytesRatio: round(bytes / JOB_BYTES) };
}

async function spendQuota(site: Site, work: CountedWork): Promise<Record<string, number>> {
  const refusal = { httpStatus: 429, code: -32_003, message: "daily request limit reached" };
  const heal = disturb(listFirstEndpoints(site), { do: "refuse", ...refusal });
  await runEachClient(work);
  heal();
  return {};
}

async function stopSyncing(site: Site, work: CountedWork): Promise<Record<string, number>> {
  const head = Number(await site.rpc("eth_blockNumber"));
  const endpoints = listFirstEndpoints(site);
  const asksNewerState = ({ params }: RpcRequest): boolean => Number(params[1]) > head;

  const heals = [
    // Without peers, it takes transactions and passes none on.
    disturb(endpoints, {
      do: "answer",
      method: "eth_sendRawTransaction",
      answer: async ({ id, params }) => ({ jsonrpc: "2.0", id, result: keccak256(params[0] as Hex) }),
    }),
    disturb(endpoints, {
      do: "refuse",
      method: /^eth_(call|estimateGas|getBalance|getCode|getTransactionCount)$/,
      when: asksNewerState,
      message: "header not found",
    }),
    disturb(
      endpoints,
      behind(() => head),
    ),
  ];
  await runEachClient(work);
  for (const heal of heals) heal();
  return {};
}

/** A connection from before the fault, a new one, and the data provider. */
async function runEachClient({ runJob, runCheck }: CountedWork): Promise<void> {
  await runJob();
  await runJob({}, runInProcess);
  await runCheck();
}

async function killRequester(_: Site, { runJob }: CountedWork): Promise<Record<string, number>> {
  await runJob({}, runKilled);
  return {};
}

/** All three lie, because an honest provider that is outvoted loses its bond. The other two are the second panel. */
async function lieTogether({ market, organizations }: Site, { runJob }: CountedWork): Promise<Record<string, number>> {
  const liars = organizations.slice(0, 3);
  await Promise.all(liars.map((liar) => liar.kill()));

  const actors = liars.map(({ slug, dataDir }) =>
    startActor({
      name: slug,
      main: siblingModule("agent-process"),
      args: [join(dataDir, "agent.json"), "1"],
      logFile: join(market.folder, "logs", `lying-${slug}.log`),
    }),
  );
  try {
    await Promise.all(actors.map((actor) => waitForLine(actor, "ready", 120_000)));
    const outcome = await runJob({ preferred: liars.map(({ provider }) => provider) });
    assert.ok(outcome === undefined || outcome.isWrong || outcome.secondPanels > 0, "The first panel didn't lie.");
  } finally {
    await Promise.all(actors.map((actor) => actor.stop()));
  }

  await Promise.all(liars.map((liar) => liar.restart()));
  return {};
}

function round(ratio: number): number {
  return Number(ratio.toFixed(2));
}
