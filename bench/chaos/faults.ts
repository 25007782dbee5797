// Fault injection on a whole local market: links, RPC endpoints, relays, machines and the chain fail, two kinds at a
// time, while jobs and income checks run. Each must end with the correct result and be paid for once, no honest provider
// may lose a bond, and no money may appear or vanish. Each run prints its seed; the same seed plans the same faults.

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { ChainProfile } from "@quorate/chain/internal";
import { isQuorateError, QuorateError } from "@quorate/core";
import { seededRandom } from "@quorate/testkit";
import { reconcileMarket } from "../../packages/devnet/src/reconcile.ts";
import { type Fault, faults } from "./fault-kinds.ts";
import type { Requester } from "./requesters.ts";
import { type Organization, type Site, startSite } from "./site.ts";
import { type CountedWork, LIMITS, soloFaults } from "./solo-faults.ts";
import { countPayments, type JobOutcome, type JobTerms, type RunningJob, runCheck, startJob } from "./work.ts";

/**
 * Jobs that run concurrently under the same faults. One has individual commitments, and depends on the providers for its
 * result. The other has set votes and a local run.
 */
const kinds: readonly Partial<JobTerms>[] = [false, true].map((isUsual) => ({
  setVotes: isUsual,
  localRun: isUsual,
  spares: 0,
  limits: { wallTimeMs: 20_000 },
}));
/** Other chains allow none that short, so jobs there have the defaults. */
const LOCAL_WINDOWS = { commitWindow: 120, revealWindow: 120 };

export type Plan = {
  readonly seeds: readonly number[];
  /** Fault names. Defaults to all. */
  readonly only: readonly string[] | undefined;
  /** Jobs per seed, besides those of the solo faults. Defaults to enough to cover every fault. */
  readonly jobs: number | undefined;
  /** A chain to imitate, with its presets. Test people only exist on a local one, so there are no checks then. */
  readonly profile: ChainProfile | undefined;
  readonly port: number;
  readonly say: (line: string) => void;
};

type Tally = { readonly faults: Set<string> } & Record<
  "jobs" | "settled" | "noResult" | "wrongAccepted" | "honestBondsLost" | "stuck" | "checks" | "answered" | "paidTwice",
  number
>;
type Run = Plan & { readonly tally: Tally; readonly figures: Record<string, number> };

const countViolations = (tally: Tally): number =>
  tally.noResult +
  tally.wrongAccepted +
  tally.honestBondsLost +
  tally.stuck +
  tally.paidTwice +
  tally.checks -
  tally.answered;

/** Runs one market per seed and reports the outcome. */
export async function runFaultTrials(plan: Plan): Promise<{ readonly chaos: object; readonly hasHeld: boolean }> {
  const unknown = plan.only?.find((name) => ![...faults, ...soloFaults].some((fault) => fault.name === name));
  if (unknown !== undefined)
    throw new QuorateError("CHAOS_FAULT", `There is no fault "${unknown}": --list shows them.`);

  const figures: Record<string, number> = {};
  const tally: Tally = {
    faults: new Set(),
    jobs: 0,
    settled: 0,
    noResult: 0,
    wrongAccepted: 0,
    honestBondsLost: 0,
    stuck: 0,
    checks: 0,
    answered: 0,
    paidTwice: 0,
  };

  let failedSeeds = 0;
  for (const seed of plan.seeds) {
    try {
      await runSeed(seed, { ...plan, tally, figures });
    } catch (error) {
      failedSeeds += 1;
      plan.say(`seed ${seed} failed: ${describeError(error)}`);
    }
  }

  const exceeded = Object.entries(LIMITS).filter(([name, limit]) => (figures[name] ?? 0) > limit);
  for (const [name, limit] of exceeded) plan.say(`${name} is above its limit of ${limit}`);

  const chaos = { ...tally, faults: tally.faults.size, failedSeeds, ...figures };
  return { chaos, hasHeld: failedSeeds + exceeded.length + countViolations(tally) === 0 };
}

async function runSeed(seed: number, run: Run): Promise<void> {
  const { tally, say, only, profile } = run;
  const chosen = faults.filter(({ name }) => only?.includes(name) ?? true);
  const solo = soloFaults.filter(({ name }) => only?.includes(name) ?? run.jobs === undefined);
  const jobs = chosen.length === 0 ? 0 : (run.jobs ?? Math.max(kinds.length, chosen.length));

  const options = Object.entries({ seed, jobs: run.jobs, only, chain: profile?.name });
  const flags = options.flatMap(([name, value]) => (value === undefined ? [] : `--${name} ${value}`));
  say(`seed ${seed}; again with: npm run chaos -- ${flags.join(" ")}`);

  const random = seededRandom(seed).next;
  const folder = join(mkdtempSync(join(tmpdir(), "quorate-chaos-")), "market");
  const site = await startSite({
    folder,
    port: run.port,
    random: seededRandom(seed + 1).next,
    profile,
    hasDataProvider: profile === undefined,
    policy: profile ? { confirmations: profile.confirmations, finality: { depth: profile.depth } } : {},
    onStep: (step) => say(`  ${step}`),
  });
  let isClean = false;
  try {
    const { client, deployment } = site.market;
    const before = { ...tally };

    const deck: Fault[] = [];
    for (let done = 0; done < jobs; done += kinds.length) {
      if (deck.length < 2) deck.push(...shuffled(chosen, random));
      await runRound(site, deck.splice(0, 2), kinds.slice(0, jobs - done), random, run);
    }

    const allowedExtra = { jobs: 0, checks: 0 };
    for (const { name, title, secondPanels = 0, measure } of solo) {
      tally.faults.add(name);
      say(`  ${name}: ${title}`);
      const work: CountedWork = {
        async runJob(terms = {}, requester) {
          const outcome = await countJob(launchJob(site, terms, random, run, requester), run);
          allowedExtra.jobs += Math.min(secondPanels, outcome?.secondPanels ?? 0);
          return outcome;
        },
        runCheck: () => countCheck(site, run),
      };
      // Of several seeds, the worst counts.
      for (const [figure, value] of Object.entries(await measure(site, work)))
        run.figures[figure] = Math.max(value, run.figures[figure] ?? 0);
    }

    const paid = await countPayments(site);
    for (const kind of ["jobs", "checks"] as const)
      tally.paidTwice += Math.max(0, paid[kind] - allowedExtra[kind] - (tally[kind] - before[kind]));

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

/** Runs concurrent jobs and a check under two kinds of fault. */
async function runRound(
  site: Site,
  pair: readonly Fault[],
  jobOptions: readonly Partial<JobTerms>[],
  random: () => number,
  run: Run,
): Promise<void> {
  const { tally, say } = run;

  // Each fault targets a different organization: a single machine isn't expected to survive both.
  const start = Math.floor(random() * 3);
  const scenes = pair.map((fault, index) => {
    const victim = site.organizations[(start + index) % 3] as Organization;
    tally.faults.add(fault.name);
    say(`  ${fault.name}: ${fault.title} (${victim.name})`);
    return { fault, victim, random: seededRandom(Math.floor(random() * 2 ** 31)).next };
  });

  const windows = run.profile === undefined ? LOCAL_WINDOWS : {};
  const running = jobOptions.map((terms) => launchJob(site, { ...terms, ...windows }, random, run));
  const [first] = running;
  const strikes = scenes.map(({ fault, ...scene }) =>
    fault.strike({ ...scene, site, reaches: async (phase) => first?.reaches(phase) }),
  );
  // A check is quicker than a job, and would often be over before a fault begins.
  const checking = first?.reaches("opened").then(() => countCheck(site, run));
  await Promise.all([...running.map((job) => countJob(job, run)), checking, ...strikes]);

  // Restart any agent that a fault brought down, as a service manager would.
  for (const each of site.organizations) if (!each.process().alive()) await each.restart();
}

function launchJob(
  site: Site,
  terms: Partial<JobTerms>,
  random: () => number,
  { say }: Run,
  requester?: Requester,
): RunningJob {
  const steps = 1_000 + Math.floor(random() * 10_000);
  const onRetry = (text: string): void => say(`    a job's call is repeated after ${text}`);
  return startJob(site, { maxPrice: "1", ...terms }, steps, onRetry, requester);
}

async function countJob({ ending }: RunningJob, { tally, say }: Run): Promise<JobOutcome | undefined> {
  tally.jobs += 1;
  try {
    const outcome = await ending;
    const { isAccepted, isWrong, bondsLost, seconds, summary } = outcome;
    tally.settled += 1;
    tally.noResult += isAccepted ? 0 : 1;
    tally.wrongAccepted += isWrong ? 1 : 0;
    tally.honestBondsLost += bondsLost;

    const verdict = isAccepted ? "accepted" : "NO RESULT";
    say(`    ${isWrong ? "WRONG" : verdict} after ${seconds.toFixed(1)} s: ${summary}`);
    return outcome;
  } catch (error) {
    tally.stuck += 1;
    say(`    STUCK: ${describeError(error)}`);
    return undefined;
  }
}

async function countCheck(site: Site, { tally, say }: Run): Promise<void> {
  if (site.dataProvider === undefined) return;

  tally.checks += 1;
  const begun = performance.now();
  try {
    await runCheck(site, tally.checks % 3 === 2 ? "below" : "above", (text) =>
      say(`    a check's call is repeated after ${text}`),
    );
    tally.answered += 1;
    say(`    answered after ${((performance.now() - begun) / 1_000).toFixed(1)} s`);
  } catch (error) {
    say(`    NOT ANSWERED: ${describeError(error)}`);
  }
}

function describeError(error: unknown): string {
  return isQuorateError(error) ? `${error.code}: ${error.message}` : String(error);
}

function shuffled<T>(list: readonly T[], random: () => number): T[] {
  const places = new Map(list.map((value) => [value, random()]));
  return list.toSorted((a, b) => (places.get(a) ?? 0) - (places.get(b) ?? 0));
}
