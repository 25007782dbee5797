// `npm run bench -- sustained`: whether a market with its defaults keeps running after a month of heavy use.

import { pickSize, readBenchOptions } from "./lib/options.ts";
import { measureSustained } from "./lib/sustained/measure.ts";

const USAGE = `usage: npm run bench -- sustained [options]

Launches a market, fills its relay with what a steady stream of jobs would have left, and runs real jobs on it.
Needs Linux, and 10 GB in the temporary folder.

  --jobs-per-day <count>  the simulated rate (default: 10000)
  --days <count>          how long it has lasted (default: 30)
  --jobs <count>          real jobs (default: 200)
  --parallel <count>      real jobs at a time (default: 60)
  --json                  one line of JSON last`;

const options = readBenchOptions(USAGE, {
  "jobs-per-day": { type: "string", default: pickSize("10000", "10") },
  days: { type: "string", default: "30" },
  jobs: { type: "string", default: pickSize("200", "1") },
  parallel: { type: "string", default: "60" },
  json: { type: "boolean" },
});
const traffic = { jobsPerDay: Number(options["jobs-per-day"]), days: Number(options.days) };
const work = { jobs: Number(options.jobs), parallel: Number(options.parallel) };
if (!Object.values({ ...traffic, ...work }).every((value) => Number.isSafeInteger(value) && value > 0)) {
  console.error(`Each count is a whole number above 0.\n\n${USAGE}`);
  process.exit(64);
}

const sustained = await measureSustained(traffic, work);
console.log(options.json ? JSON.stringify({ sustained }) : sustained);
if (sustained.refused > 0 || sustained.done < sustained.jobs) process.exitCode = 1;
