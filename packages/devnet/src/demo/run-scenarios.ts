import { FatalError, type Hex, isQuorateError, nameOf, pause, Verdict } from "@quorate/core/internal";
import { getQuarantine, getStanding } from "@quorate/sdk/internal/actions";
import { createRelayClient } from "@quorate/wire";
import { listenToRequester, type RequesterEventQueue } from "../event-queue.ts";
import type { LocalMarket, Provider } from "../market.ts";
import { getMoneyFlow, type JobSummary, type ObservedJob, observeJobs, summarizeJob } from "../observer.ts";
import { BOND, dollars } from "../organizations.ts";
import { reconcileMarket } from "../reconcile.ts";
import type { RequesterEvent } from "../requester-events.ts";
import { closeAuction, followAuction, type OrderSummary, startAuction } from "./auction-scenario.ts";
import type { DemoClock } from "./demo-clock.ts";
import { expect } from "./expect.ts";
import type { Narrator } from "./narrator.ts";
import { formatMoney } from "./narrator.ts";
import { type Scenario, scenarios } from "./scenarios.ts";

/** The outcome of the job scenarios. */
export type ScenariosSummary = {
  readonly jobs: readonly JobSummary[];
  /** The jobs that contracts ordered. There are none without the Python interpreter. */
  readonly orders?: readonly OrderSummary[];
  /** The job market's token balance minus what its ledger accounts for, in base units. It's "0" unless something is wrong. */
  readonly conservation: string;
};

const SCENARIO_TIMEOUT_MS = 240_000;
const CLAIM_TIMEOUT_MS = 180_000;
const POLL_MS = 500;

/**
 * Runs every job scenario on a market, and checks the chain against the expected outcome.
 *
 * @returns A summary that an independent observer read from the chain.
 * @throws FatalError `EXPECTATION_FAILED`, naming the scenario and the difference; `STORY_TIMEOUT`; `ACTOR_ENDED`
 */
export async function runJobScenarios(
  market: LocalMarket,
  clock: DemoClock,
  narrator: Narrator,
  signal: AbortSignal,
  onFirstEnded?: () => void,
): Promise<ScenariosSummary> {
  const { client, deployment } = market;
  const requester = listenToRequester(market);
  await requester.until("ready", 60_000, signal);

  // Publishing the auction's interpreter would slow down the first job.
  const firstEnded = Promise.withResolvers<void>();
  const bidding = firstEnded.promise.then(() => clock.track(startAuction(market, signal)));
  // A provider that is down might be the auction's keeper, so it closes once all are back.
  const allRunning = Promise.withResolvers<void>();
  const lastOutage = scenarios.findLast(({ mishap }) => mishap?.kind === "goes-silent");
  const closing = Promise.all([bidding, allRunning.promise])
    .then(([auction]) => closeAuction(market, auction, signal))
    .catch((error: unknown) => {
      if (!isQuorateError(error, "RUNTIMES_NOT_INSTALLED")) throw error;
    });
  // It's awaited after the jobs.
  closing.catch(() => {});

  const summaries: JobSummary[] = [];
  for (const [index, scenario] of scenarios.entries()) {
    narrator.begin(scenario, index + 1, scenarios.length);
    const result = await runScenario(market, clock, requester, scenario, narrator, signal);
    if (scenario === lastOutage) allRunning.resolve();

    const job = await observe(market, result.jobId);
    narrator.end(job, scenario.name);
    narrator.tell(result);
    checkScenario(market, scenario, job);
    summaries.push(summarizeJob(scenario.name, job));
    await clock.allowSkip();

    if (index === 0) {
      onFirstEnded?.();
      firstEnded.resolve();
    }
  }

  await expectReinstated(market, narrator, signal);

  const auction = await closing;
  if (auction === undefined) narrator.step("skipping the auction: the package @quorate/runtimes isn't installed");
  const orders = auction === undefined ? [] : [await followAuction(market, auction, narrator, signal)];

  const unaccounted = await reconcileMarket(client, deployment);
  expect(unaccounted === 0n, "conservation", `the market's token balance differs from its ledger by ${unaccounted}`);
  return { jobs: summaries, orders, conservation: unaccounted.toString() };
}

async function runScenario(
  market: LocalMarket,
  clock: DemoClock,
  requester: RequesterEventQueue,
  scenario: Scenario,
  narrator: Narrator,
  signal: AbortSignal,
): Promise<Extract<RequesterEvent, { type: "result" }>> {
  const silent =
    scenario.mishap?.kind === "goes-silent" ? getProvider(market, scenario.mishap.organization) : undefined;
  let mishap: Promise<void> | undefined;
  const stopListening = requester.listen((event) => {
    // The result is printed after the settlement that it's checked against.
    if (event.type !== "result") narrator.tell(event);
    if (event.type === "opened" && silent !== undefined) {
      narrator.mishap(`${silent.name} is killed before it commits`);
      mishap = silent.kill();
    }
  });

  if (scenario.mishap?.kind === "garbage-key") {
    narrator.mishap(`the requester sends ${getProvider(market, scenario.mishap.organization).name} a broken key`);
  }

  try {
    requester.send({ type: "run", story: scenario });
    const { jobId } = await requester.until("opened", SCENARIO_TIMEOUT_MS, signal);
    if (silent !== undefined) await passCommitDeadline(market, clock, jobId, narrator, signal);

    await requester.until("settled", SCENARIO_TIMEOUT_MS, signal);
    const result = await requester.until("result", SCENARIO_TIMEOUT_MS, signal);
    expect(result.ok, scenario.name, `the result is wrong: ${result.summary}`);
    return result;
  } finally {
    stopListening();
    await mishap;
    if (silent !== undefined && !signal.aborted) {
      await silent.restart();
      narrator.item("restarted", `${silent.name} is back, with the data it had`);
    }
  }
}

/** Lets every seat but the silent one commit, and then passes the deadline. */
async function passCommitDeadline(
  market: LocalMarket,
  clock: DemoClock,
  jobId: Hex,
  narrator: Narrator,
  signal: AbortSignal,
): Promise<void> {
  const { openedAt, terms } = (await observe(market, jobId)).facts;
  const deadline = openedAt + terms.commitWindow;
  const getTime = async (): Promise<number> => Number((await market.client.getBlock()).timestamp);
  const waitForSeats = async (count: () => Promise<number>): Promise<void> => {
    while ((await count()) < terms.seats - 1 && (await getTime()) <= deadline) await pause(POLL_MS, signal);
  };

  // An agent publishes its commitment on the relays, and gives the others half the remaining time before it commits.
  const { chainId, market: address } = market.deployment;
  const relays = createRelayClient({ urls: market.relays.map(({ url }) => url), domain: { chainId, market: address } });
  await waitForSeats(async () => {
    const messages = await relays.list(jobId, { signal });
    const places = messages.flatMap((message) => (message.kind === "commitment" ? message.body.place : []));
    return new Set(places).size;
  });
  narrator.item("waiting", "the others give it until the commit deadline");
  await clock.passDeadline(Math.floor(((await getTime()) + deadline) / 2), signal);

  await waitForSeats(async () => (await observe(market, jobId)).facts.committed.length);
  await clock.passDeadline(deadline, signal);
}

async function observe({ client, deployment }: LocalMarket, jobId: Hex): Promise<ObservedJob> {
  const jobs = await observeJobs(client, deployment.market, deployment.fromBlock);
  const job = jobs.find(({ facts }) => facts.jobId === jobId);
  if (job === undefined) throw new FatalError("EXPECTATION_FAILED", `The chain shows no job ${jobId}.`);
  return job;
}

function checkScenario(market: LocalMarket, scenario: Scenario, { facts, transactions }: ObservedJob): void {
  const { settled } = facts;
  expect(settled !== undefined, scenario.name, "the job is not settled");
  if (settled === undefined) return;

  const found = Object.fromEntries(
    facts.terms.places.map(({ provider }, place) => [
      market.providers.find((candidate) => candidate.provider.toLowerCase() === provider.toLowerCase())?.slug ??
        provider,
      nameOf(Verdict, settled.results[place]?.verdict ?? Verdict.None),
    ]),
  );
  const sorted = (record: Readonly<Record<string, string>>): string => JSON.stringify(Object.entries(record).sort());
  expect(
    sorted(found) === sorted(scenario.verdicts),
    scenario.name,
    `verdicts are ${JSON.stringify(found)}, expected ${JSON.stringify(scenario.verdicts)}`,
  );

  const { length: count } = transactions;
  expect(
    scenario.transactions === undefined || scenario.transactions === count,
    scenario.name,
    `it took ${count} transactions, expected ${scenario.transactions}: ` +
      `${transactions.map(({ events }) => events.join("+")).join(", ")}`,
  );

  const { escrow, lateBonds, paid, carrierFee, refunded, burnt: burned } = getMoneyFlow({ ...facts, settled });
  expect(
    escrow + lateBonds === paid + carrierFee + refunded + burned,
    scenario.name,
    "the money of the job does not add up",
  );
}

/** After three aligned results, the corrupt provider is off probation and its agent has reclaimed the bond. */
async function expectReinstated(market: LocalMarket, narrator: Narrator, signal: AbortSignal): Promise<void> {
  const provider = market.providers.find(({ corruptRuns }) => corruptRuns > 0) as Provider;
  const { client, deployment } = market;
  const reader = { public: client, chainId: deployment.chainId, market: deployment.market };
  const standing = await getStanding(reader, { provider: provider.provider });
  expect(!standing.onProbation, "reinstatement", `${provider.name} is still on probation`);

  const deadline = performance.now() + CLAIM_TIMEOUT_MS;
  for (;;) {
    signal.throwIfAborted();
    const { amount } = await getQuarantine(reader, {
      provider: provider.provider,
      token: deployment.token,
      number: standing.probation,
    });
    if (amount === 0n) break;
    expect(performance.now() < deadline, "reinstatement", `${provider.name} has not claimed its bond of ${amount}`);
    await pause(POLL_MS, signal);
  }
  narrator.item(
    "reinstated",
    `${provider.name} is off probation and has its bond of ${formatMoney(dollars(BOND))} back`,
  );
}

function getProvider(market: LocalMarket, slug: string): Provider {
  const provider = market.providers.find((candidate) => candidate.slug === slug);
  if (provider === undefined) throw new FatalError("EXPECTATION_FAILED", `No organization is called ${slug}.`);
  return provider;
}
