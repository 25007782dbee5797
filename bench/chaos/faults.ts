// Fault injection on a whole local market: links, RPC endpoints, relays, machines and the chain fail, two kinds at a
// time, while jobs run. Every job must settle with the correct result, no honest provider may lose a bond, and no money
// may appear or vanish. Each run prints its seed; the same seed plans the same faults.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { isQuorateError, QuorateError } from "@quorate/core";
import { seededRandom } from "@quorate/testkit";
import { reconcileMarket } from "../../packages/devnet/src/reconcile.ts";
import { type BenchJobOptions, runJob } from "../lib/job.ts";
import { type Fault, faults } from "./fault-kinds.ts";
import { type Organization, type Site, startSite } from "./site.ts";

const dollars = (amount: number): bigint => BigInt(amount) * 1_000_000n;
/** Jobs that run concurrently under the same faults: one with individual commitments, one with set votes. */
const kinds: readonly BenchJobOptions[] = [false, true].map((setVotes) => ({
  seats: 3,
  quorum: 2,
  spares: 0,
  setVotes,
  priceCeiling: dollars(150),
  bond: dollars(100),
  carrierFee: dollars(5),
  calloutBps: 1_000,
  standbyBps: 500,
  commitWindow: 120,
  revealWindow: 120,
  offerWindow: 600,
}));

export type Plan = {
  readonly seeds: readonly number[];
  /** Fault names. Defaults to all. */
  readonly only: readonly string[] | undefined;
  /** Jobs per seed. Defaults to enough to cover every fault. */
  readonly jobs: number | undefined;
  readonly port: number;
  readonly say: (line: string) => void;
};

type Tally = { readonly faults: Set<string> } & Record<
  "jobs" | "settled" | "noResult" | "wrongAccepted" | "honestBondsLost" | "stuck",
  number
>;
type Run = Plan & { readonly tally: Tally };

const countViolations = (tally: Tally): number =>
  tally.noResult + tally.wrongAccepted + tally.honestBondsLost + tally.stuck;

/** Runs one market per seed and reports the outcome. */
export async function runFaultTrials(plan: Plan): Promise<{ readonly chaos: object; readonly hasHeld: boolean }> {
  const chosen = plan.only?.map((name) => {
    const found = faults.find((fault) => fault.name === name);
    if (found === undefined) throw new QuorateError("CHAOS_FAULT", `There is no fault "${name}": --list shows them.`);
    return found;
  });
  const tally: Tally = {
    faults: new Set(),
    jobs: 0,
    settled: 0,
    noResult: 0,
    wrongAccepted: 0,
    honestBondsLost: 0,
    stuck: 0,
  };

  let failedSeeds = 0;
  for (const seed of plan.seeds) {
    try {
      await runSeed(seed, chosen ?? faults, { ...plan, tally });
    } catch (error) {
      failedSeeds += 1;
      plan.say(`seed ${seed} failed: ${isQuorateError(error) ? `${error.code}: ` : ""}${(error as Error).message}`);
    }
  }

  const chaos = { ...tally, faults: tally.faults.size, failedSeeds };
  return { chaos, hasHeld: failedSeeds + countViolations(tally) === 0 };
}

async function runSeed(seed: number, chosen: readonly Fault[], run: Run): Promise<void> {
  const { tally, say } = run;
  const jobs = run.jobs ?? Math.max(kinds.length, chosen.length);
  const only = run.only === undefined ? "" : ` --only ${run.only.join(",")}`;
  say(`seed ${seed}: ${jobs} jobs; again with: npm run chaos -- --seed ${seed} --jobs ${jobs}${only}`);
  const random = seededRandom(seed).next;
  const folder = join(mkdtempSync(join(tmpdir(), "quorate-chaos-")), "market");
  const site = await startSite({
    folder,
    port: run.port,
    random: seededRandom(seed + 1).next,
    onStep: (step) => say(`  ${step}`),
  });
  let isClean = false;
  try {
    const { client, deployment } = site.market;
    const deck: Fault[] = [];
    for (let done = 0; done < jobs; done += kinds.length) {
      if (deck.length < 2) deck.push(...shuffled(chosen, random));
      await runRound(site, deck.splice(0, 2), kinds.slice(0, jobs - done), random, run);
    }
    const unaccounted = await reconcileMarket(client, deployment);
    if (unaccounted !== 0n)
      throw new QuorateError("CHAOS_MONEY", `The market's token balance differs from its ledger by ${unaccounted}.`);
    isClean = countViolations(tally) === 0;
  } finally {
    await site.stop();
    if (isClean) rmSync(join(folder, ".."), { recursive: true, force: true });
    else say(`  the logs are in ${join(folder, "logs")}`);
  }
}

/** Runs concurrent jobs under two kinds of fault. */
async function runRound(
  site: Site,
  pair: readonly Fault[],
  jobOptions: readonly BenchJobOptions[],
  random: () => number,
  { tally, say }: Run,
): Promise<void> {
  // Each fault targets a different organization: a single machine isn't expected to survive both.
  const start = Math.floor(random() * 3);
  const scenes = pair.map((fault, index) => {
    const victim = site.organizations[(start + index) % 3] as Organization;
    tally.faults.add(fault.name);
    say(`  ${fault.name}: ${fault.title} (${victim.name})`);
    return { fault, victim, random: seededRandom(Math.floor(random() * 2 ** 31)).next };
  });
  const begun = performance.now();
  const running = jobOptions.map((each) =>
    runJob(site, each, 1_000 + Math.floor(random() * 10_000), (trouble) => say(`    the requester reads: ${trouble}`)),
  );
  const [first] = running;
  const strikes = scenes.map(({ fault, ...scene }) =>
    fault.strike({ ...scene, site, reaches: async (phase) => first?.reaches(phase) }),
  );
  for (const ending of await Promise.allSettled(running.map(({ ending }) => ending))) {
    const seconds = Math.round((performance.now() - begun) / 1_000);
    tally.jobs += 1;
    if (ending.status === "rejected") {
      tally.stuck += 1;
      say(`    stuck after ${seconds} s: ${String(ending.reason)}`);
      continue;
    }
    const { isAccepted, isWrong, bondsLost, summary } = ending.value;
    tally.settled += 1;
    tally.noResult += isAccepted ? 0 : 1;
    tally.wrongAccepted += isWrong ? 1 : 0;
    tally.honestBondsLost += bondsLost;
    const verdict = isAccepted ? "accepted" : "NO RESULT";
    say(`    ${isWrong ? "WRONG" : verdict} after ${seconds} s: ${summary}`);
  }
  await Promise.all(strikes);
  // Restart any agent that a fault brought down, as a service manager would.
  for (const each of site.organizations) if (!each.process().alive()) await each.restart();
}

function shuffled<T>(list: readonly T[], random: () => number): T[] {
  const places = new Map(list.map((value) => [value, random()]));
  return list.toSorted((a, b) => (places.get(a) ?? 0) - (places.get(b) ?? 0));
}
