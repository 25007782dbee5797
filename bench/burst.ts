// `npm run bench -- burst`: what many simultaneous `runJob` calls on one connection cost.

import { measureBurst } from "./lib/burst.ts";
import { pickSize, readBenchOptions } from "./lib/options.ts";

const USAGE = `usage: npm run bench -- burst [options]

  --jobs <count>  simultaneous calls (default: 100)
  --block <ms>    time between blocks (default: 12000)
  --methods       also count the RPC calls by method
  --json          one line of JSON last`;

const options = readBenchOptions(USAGE, {
  jobs: { type: "string", default: pickSize("100", "2") },
  block: { type: "string", default: pickSize("12000", "1000") },
  methods: { type: "boolean" },
  json: { type: "boolean" },
});
const [jobs, blockTimeMs] = [Number(options.jobs), Number(options.block)];
if (![jobs, blockTimeMs].every((value) => Number.isSafeInteger(value) && value > 0)) {
  console.error(`--jobs and --block take a whole number above 0.\n\n${USAGE}`);
  process.exit(64);
}

const { callsByMethod, ...figures } = await measureBurst(jobs, blockTimeMs);
const burst = options.methods ? { ...figures, callsByMethod } : figures;
console.log(options.json ? JSON.stringify({ burst }) : burst);
if (burst.done < jobs || burst.paidTwice > 0) process.exitCode = 1;
