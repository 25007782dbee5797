// Fault injection on a whole local market: links, nodes, relays, machines and the chain itself fail, two kinds at a time, while jobs
// run. Whatever happens, every job has to settle, nobody honest may lose a bond, every accepted result has to be right and no unit of
// money may appear or vanish. The seed of a run is printed; the same seed plans the same faults.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { isQuorateError, QuorateError } from "@quorate/core";
import { unaccountedMoney } from "@quorate/devnet";
import { seededRandom } from "@quorate/testkit";
import { type Fault, faults } from "../packages/devnet/src/testing/faults.ts";
import { runJob, type Wishes } from "../packages/devnet/src/testing/job.ts";
import { type Organization, type Site, startSite } from "../packages/devnet/src/testing/site.ts";
import { readOptions } from "./lib/check.ts";

const USAGE = `usage: npm run chaos [-- options]
       npm run chaos -- nodes [--only <chain,…>] [--json]   endpoints with limits, on each chain that is known
       npm run chaos -- idle [--json]                       what agents without work take of free plans, in ten minutes
       npm run chaos -- cluster [--jobs <number>] [--json]  workers, agents and relays on PostgreSQL, killed at random
       npm run chaos -- standby [--only kill,freeze,cut]    the leader fails at every step of its journal
       npm run chaos -- upgrade --from <quorate>            an earlier version is replaced while jobs are under way

  --seed <number>   plans the faults; random when absent, printed in any case
  --jobs <number>   jobs of a run (default: enough for every kind of fault)
  --full            five seeds one after the other; for nodes, jobs with every endpoint on every chain
  --only <name,…>   these kinds of fault alone; --list shows them
  --list            shows the kinds of fault
  --port <number>   port of the chain; the relays take the next two (default 38545)
  --json            one JSON line on standard output, the narrative on standard error`;

const dollars = (amount: number): bigint => BigInt(amount) * 1_000_000n;
/** Jobs that run at the same time, under the same faults: with commitments of their own, and with votes by a set. */
const kinds: readonly Wishes[] = [false, true].map((setVotes) => ({
  ...{ seats: 3, quorum: 2, spares: 0, setVotes },
  ...{ priceCeiling: dollars(150), bond: dollars(100), carrierFee: dollars(5), calloutBps: 1_000, standbyBps: 500 },
  ...{ commitWindow: 120, revealWindow: 120, offerWindow: 600 },
}));

const flag = { type: "boolean" } as const;
const text = { type: "string" } as const;
const options = readOptions(USAGE, {
  ...{ seed: text, jobs: text, only: text, from: text, port: { ...text, default: "38545" } },
  ...{ full: flag, list: flag, json: flag },
});
const say = (line: string): void => void (options.json ? process.stderr : process.stdout).write(`${line}\n`);
const first = Number(options.seed ?? Math.floor(Math.random() * 2 ** 31));
/** What runs came to. */
const tally = { faults: new Set<string>(), jobs: 0, settled: 0, wrongAccepted: 0, honestBondsLost: 0, stuck: 0 };
const harm = (): number => tally.wrongAccepted + tally.honestBondsLost + tally.stuck;

if (options.positionals[0] === "nodes") {
  const { tryNodes } = await import("../test/chaos/nodes/nodes.ts");
  const nodes = await tryNodes(options.only?.split(","), options.full === true, Number(options.port), say);
  console.log(
    options.json ? JSON.stringify({ nodes }) : `${nodes.held} held, ${nodes.failed} failed, ${nodes.tooSlow} too slow`,
  );
  // Pages of the app keep the process.
  process.exit(nodes.failed === 0 ? 0 : 1);
} else if (options.positionals[0] === "idle") {
  const idle = await (await import("../test/chaos/nodes/nodes.ts")).tellIdle(Number(options.port), say);
  if (options.json) console.log(JSON.stringify({ idle }));
  process.exit(Object.values(idle).every((share) => share > 0 && share < 0.5) ? 0 : 1);
} else if (options.positionals[0] === "cluster") {
  const { tryCluster } = await import("../test/chaos/cluster/cluster.ts");
  const cluster = await tryCluster(Number(options.jobs ?? 200), first, say);
  console.log(JSON.stringify({ cluster }));
  process.exitCode = cluster.paid === cluster.jobs && cluster.doubleVotes === 0 && cluster.speedup8over1 >= 6 ? 0 : 1;
} else if (options.positionals[0] === "standby") {
  const standby = await (await import("../test/chaos/cluster/standby.ts")).tryStandby(options.only?.split(","));
  console.log(JSON.stringify({ standby }));
  process.exitCode = Object.values(standby).includes(false) ? 1 : 0;
} else if (options.positionals[0] === "upgrade")
  console.log(JSON.stringify({ upgrade: await (await import("../test/chaos/upgrade.ts")).tryUpgrade(options.from) }));
else if (options.list) for (const { name, title } of faults) console.log(`${name.padEnd(18)}${title}`);
else {
  const chosen = options.only?.split(",").map((name) => {
    const found = faults.find((fault) => fault.name === name);
    if (found === undefined) throw new QuorateError("CHAOS_FAULT", `There is no fault "${name}": --list shows them.`);
    return found;
  });
  let failed = 0;
  for (let seed = first; seed < first + (options.full ? 5 : 1); seed += 1) {
    try {
      await runSeed(seed, chosen ?? faults);
    } catch (error) {
      failed += 1;
      say(`seed ${seed} failed: ${isQuorateError(error) ? `${error.code}: ` : ""}${(error as Error).message}`);
    }
  }
  const chaos = { ...tally, faults: tally.faults.size };
  const words = Object.entries(chaos).map(([name, count]) => `${name} ${count}`);
  console.log(options.json ? JSON.stringify({ chaos }) : words.join(", "));
  process.exitCode = failed + harm() === 0 ? 0 : 1;
}

async function runSeed(seed: number, chosen: readonly Fault[]): Promise<void> {
  const jobs = Number(options.jobs ?? Math.max(kinds.length, chosen.length));
  const only = options.only === undefined ? "" : ` --only ${options.only}`;
  say(`seed ${seed}: ${jobs} jobs; again with: npm run chaos -- --seed ${seed} --jobs ${jobs}${only}`);
  const random = seededRandom(seed).next;
  const folder = join(mkdtempSync(join(tmpdir(), "quorate-chaos-")), "market");
  const site = await startSite({
    folder,
    port: Number(options.port),
    random: seededRandom(seed + 1).next,
    onStep: (step) => say(`  ${step}`),
  });
  let isClean = false;
  try {
    const { client, deployment } = site.market;
    const deck: Fault[] = [];
    for (let done = 0; done < jobs; done += kinds.length) {
      if (deck.length < 2) deck.push(...shuffled(chosen, random));
      await runRound(site, deck.splice(0, 2), kinds.slice(0, jobs - done), random);
    }
    const unaccounted = await unaccountedMoney(client, deployment.token, deployment.fromBlock);
    if (unaccounted !== 0n)
      throw new QuorateError("CHAOS_MONEY", `All balances together are ${unaccounted} more than was minted.`);
    isClean = harm() === 0;
  } finally {
    await site.stop();
    if (isClean) rmSync(join(folder, ".."), { recursive: true, force: true });
    else say(`  the logs are in ${join(folder, "logs")}`);
  }
}

/** Jobs at the same time, and two kinds of fault on them. */
async function runRound(
  site: Site,
  pair: readonly Fault[],
  wishes: readonly Wishes[],
  random: () => number,
): Promise<void> {
  // Each kind strikes another organization: what one machine alone cannot bear is no fault of the market.
  const start = Math.floor(random() * 3);
  const scenes = pair.map((fault, index) => {
    const victim = site.organizations[(start + index) % 3] as Organization;
    tally.faults.add(fault.name);
    say(`  ${fault.name}: ${fault.title} (${victim.name})`);
    return { fault, victim, random: seededRandom(Math.floor(random() * 2 ** 31)).next };
  });
  const begun = performance.now();
  const running = wishes.map((each) =>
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
    tally.wrongAccepted += isWrong ? 1 : 0;
    tally.honestBondsLost += bondsLost;
    say(`    ${isWrong ? "WRONG" : isAccepted ? "accepted" : "no majority"} after ${seconds} s: ${summary}`);
  }
  await Promise.all(strikes);
  // An agent that a fault brought to its end is started again, as a service unit does.
  for (const each of site.organizations) if (!each.process().alive()) await each.restart();
}

function shuffled<T>(list: readonly T[], random: () => number): T[] {
  const places = new Map(list.map((value) => [value, random()]));
  return list.toSorted((a, b) => (places.get(a) ?? 0) - (places.get(b) ?? 0));
}
