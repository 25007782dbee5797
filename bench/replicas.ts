// `npm run bench -- replicas`: whether replicas that share a wallet and a PostgreSQL pay once, although they're killed.
import { randomInt } from "node:crypto";
import { requirePrograms } from "../scripts/test/requirements.ts";
import { pickSize, readBenchOptions } from "./lib/options.ts";
import { measureReplicas } from "./lib/replicas.ts";

const USAGE = `usage: npm run bench -- replicas [options]

  --jobs <count>    jobs that each of the three replicas gets (default: 30)
  --checks <count>  checks that each gets (default: 10)
  --kills <count>   how often to kill one (default: 12)
  --seed <number>   picks the moments of the kills (default: random)
  --json            one line of JSON last`;

const options = readBenchOptions(USAGE, {
  jobs: { type: "string", default: pickSize("30", "2") },
  checks: { type: "string", default: pickSize("10", "1") },
  kills: { type: "string", default: pickSize("12", "1") },
  seed: { type: "string", default: String(randomInt(2 ** 31)) },
  json: { type: "boolean" },
});
const plan = {
  jobs: Number(options.jobs),
  checks: Number(options.checks),
  kills: Number(options.kills),
  seed: Number(options.seed),
};
if (!Object.values(plan).every((value) => Number.isSafeInteger(value) && value >= 0)) {
  console.error(`These options take whole numbers.\n\n${USAGE}`);
  process.exit(64);
}

requirePrograms("postgresql");
console.error(`seed ${plan.seed}`);
const replicas = await measureReplicas(plan);
console.log(options.json ? JSON.stringify({ replicas }) : replicas);
if (replicas.done < replicas.calls || replicas.paidTwice > 0 || replicas.lost > 0) process.exitCode = 1;
