// `npm run chaos`: runs one of the fault-injection suites in this folder and prints the outcome.

import { readOptions } from "../../scripts/lib/check.ts";
import { requirePrograms } from "../../scripts/test/requirements.ts";
import { faults } from "./fault-kinds.ts";

const USAGE = `usage: npm run chaos [-- options]
       npm run chaos -- nodes [--only <chain,…>] [--json]   endpoints with limits, on each chain that is known
       npm run chaos -- presets [--only <chain,…>] [--json] the installed package with each chain's defaults, in real time
       npm run chaos -- idle [--only <chain>] [--json]      RPC calls of agents on free plans, idle and with ten jobs a day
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

const flag = { type: "boolean" } as const;
const text = { type: "string" } as const;
const options = readOptions(USAGE, {
  seed: text,
  jobs: text,
  only: text,
  from: text,
  port: { ...text, default: "38545" },
  full: flag,
  list: flag,
  json: flag,
});
const say = (line: string): void => void (options.json ? process.stderr : process.stdout).write(`${line}\n`);
const first = Number(options.seed ?? Math.floor(Math.random() * 2 ** 31));
const jobs = options.jobs === undefined ? undefined : Number(options.jobs);
const [scenario] = options.positionals;

function refuse(message: string): never {
  console.error(`${message}\n\n${USAGE}`);
  process.exit(64);
}

if (!Number.isSafeInteger(first)) refuse("--seed takes a whole number.");
if (jobs !== undefined && !(Number.isSafeInteger(jobs) && jobs > 0)) refuse("--jobs takes a whole number above 0.");

if (scenario === "nodes") {
  const { runEndpointTrials } = await import("./nodes/nodes.ts");
  const nodes = await runEndpointTrials(options.only?.split(","), options.full === true, Number(options.port), say);
  console.log(
    options.json ? JSON.stringify({ nodes }) : `${nodes.held} held, ${nodes.failed} failed, ${nodes.tooSlow} too slow`,
  );
  // The app's pages would keep the process alive.
  process.exit(nodes.failed === 0 ? 0 : 1);
} else if (scenario === "presets") {
  const presets = await (await import("./presets.ts")).runPresetTrials(options.only?.split(","), say);
  const failed = presets.filter(({ passed }) => !passed).length;
  console.log(options.json ? JSON.stringify({ presets }) : `${presets.length - failed} passed, ${failed} failed`);
  process.exitCode = failed === 0 ? 0 : 1;
} else if (scenario === "idle") {
  const { reportUsage } = await import("./nodes/nodes.ts");
  const usage = await reportUsage(options.only ?? "polygon", Number(options.port), say);
  const idle = Object.fromEntries(usage.map(({ plan, share }) => [plan, share.idleDay]));
  if (options.json) console.log(JSON.stringify({ idle, usage }));
  process.exit(usage.every(({ share }) => share.idleDay > 0 && share.idleDay < 0.5 && share.tenJobDay < 1) ? 0 : 1);
} else if (scenario === "cluster") {
  requirePrograms("postgresql", "seaweedfs");
  const { runClusterTrial } = await import("./cluster/cluster.ts");
  const cluster = await runClusterTrial(jobs ?? 200, first, say);
  console.log(JSON.stringify({ cluster }));
  process.exitCode = cluster.paid === cluster.jobs && cluster.doubleVotes === 0 && cluster.speedup8over1 >= 6 ? 0 : 1;
} else if (scenario === "standby") {
  requirePrograms("postgresql");
  const standby = await (await import("./cluster/standby.ts")).runStandbyTrial(options.only?.split(","));
  console.log(JSON.stringify({ standby }));
  process.exitCode = Object.values(standby).includes(false) ? 1 : 0;
} else if (scenario === "upgrade")
  console.log(JSON.stringify({ upgrade: await (await import("./upgrade.ts")).runUpgradeTrial(options.from) }));
else if (scenario !== undefined) refuse(`There is no scenario "${scenario}".`);
else if (options.list) for (const { name, title } of faults) console.log(`${name.padEnd(18)}${title}`);
else {
  const { chaos, hasHeld } = await (await import("./faults.ts")).runFaultTrials({
    seeds: Array.from({ length: options.full ? 5 : 1 }, (_, n) => first + n),
    jobs,
    only: options.only?.split(","),
    port: Number(options.port),
    say,
  });
  const words = Object.entries(chaos).map(([name, count]) => `${name} ${count}`);
  console.log(options.json ? JSON.stringify({ chaos }) : words.join(", "));
  process.exitCode = hasHeld ? 0 : 1;
}
