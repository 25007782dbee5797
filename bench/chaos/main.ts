// `npm run chaos`: runs one of the files in scenarios/.

import { freePorts } from "@quorate/testkit";
import { readOptions } from "../../scripts/lib/check.ts";
import type { Scenario } from "./scenario.ts";

const SCENARIOS = new Map<string, () => Promise<Scenario>>([
  ["faults", () => import("./scenarios/faults.ts")],
  ["nodes", () => import("./scenarios/nodes.ts")],
  ["presets", () => import("./scenarios/presets.ts")],
  ["production", () => import("./scenarios/production.ts")],
  ["idle", () => import("./scenarios/idle.ts")],
  ["cluster", () => import("./scenarios/cluster.ts")],
  ["standby", () => import("./scenarios/standby.ts")],
  ["succession", () => import("./scenarios/succession.ts")],
  ["upgrade", () => import("./scenarios/upgrade.ts")],
  ["years", () => import("./scenarios/years.ts")],
]);
const DEFAULT_PORT = 38_545;
const SMOKE_SEED = 4;

const USAGE = `usage: npm run chaos [-- [faults] options]
       npm run chaos -- nodes [--only <chain,…>] [--json]   endpoints with limits, on each chain that is known
       npm run chaos -- presets [--only <chain,…>] [--json] the installed package with each chain's defaults, in real time
       npm run chaos -- production [--json]                 the guides on Geth, Caddy, a login, PgBouncer and a ceremony
       npm run chaos -- idle [--only <chain>] [--json]      RPC calls of agents on free plans, idle and with ten jobs a day
       npm run chaos -- cluster [--jobs <number>] [--json]  workers, agents and relays on PostgreSQL, killed at random
       npm run chaos -- standby [--only kill,freeze,cut]    the leader fails at every step of its journal
       npm run chaos -- succession [--json]                 newcomers take over a market from all its founders
       npm run chaos -- upgrade                             the last release is replaced while jobs are under way
       npm run chaos -- years [--json]                      a market ages by two years behind pruning endpoints

  --seed <number>   plans the faults; random when absent, printed in any case
  --jobs <number>   jobs of a run (default: enough for every kind of fault)
  --full            five seeds one after the other; for nodes, jobs with every endpoint on every chain
  --smoke           the smallest size, with a fixed seed and free ports; checks results, but no time or rate
  --only <name,…>   these kinds of fault alone; --list shows them
  --chain <name>    runs the faults with this chain's ID, block time and presets, and without checks
  --list            shows the kinds of fault
  --port <number>   port of the chain; the relays take the next two (default ${DEFAULT_PORT})
  --json            one JSON line on standard output, the narrative on standard error`;

const flag = { type: "boolean" } as const;
const text = { type: "string" } as const;
const options = readOptions(USAGE, {
  seed: text,
  jobs: text,
  only: text,
  chain: text,
  port: text,
  smoke: flag,
  full: flag,
  list: flag,
  json: flag,
});
const say = (line: string): void => void (options.json ? process.stderr : process.stdout).write(`${line}\n`);
const isSmoke = options.smoke === true;
const seed = isSmoke ? SMOKE_SEED : Number(options.seed ?? Math.floor(Math.random() * 2 ** 31));
const jobs = options.jobs === undefined ? undefined : Number(options.jobs);
const [scenario = "faults"] = options.positionals;

function refuse(message: string): never {
  console.error(`${message}\n\n${USAGE}`);
  process.exit(64);
}

if (!Number.isSafeInteger(seed)) refuse("--seed takes a whole number.");
if (jobs !== undefined && !(Number.isSafeInteger(jobs) && jobs > 0)) refuse("--jobs takes a whole number above 0.");

const conflict = (["seed", "jobs", "only", "chain", "full", "list"] as const).find(
  (name) => options[name] !== undefined,
);
if (isSmoke && conflict !== undefined) refuse(`--smoke always runs the same plan, so leave out --${conflict}.`);

const { chain } = options;
const profile = chain === undefined ? undefined : (await import("@quorate/chain/internal")).chainOf(chain);
if (chain !== undefined && profile === undefined) refuse(`There is no chain "${chain}".`);
if (chain !== undefined && scenario !== "faults") refuse("--chain is for the faults scenario. Try --only.");

const load = SCENARIOS.get(scenario) ?? refuse(`There is no scenario "${scenario}".`);

if (scenario === "faults" && options.list) {
  const { faults } = await import("./fault-kinds.ts");
  const { soloFaults } = await import("./solo-faults.ts");
  for (const { name, title } of [...faults, ...soloFaults]) console.log(`${name.padEnd(22)}${title}`);
} else {
  const { run } = await load();
  await run({
    isSmoke,
    isFull: options.full === true,
    isJson: options.json === true,
    seed,
    jobs,
    only: options.only?.split(","),
    profile,
    port: Number(options.port ?? (isSmoke ? await freePorts(3) : DEFAULT_PORT)),
    say,
  });
}
