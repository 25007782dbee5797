// `npm run bench -- latency`: where the time goes between `quorate job run` and its result.
import assert from "node:assert/strict";
import { resolve } from "node:path";
import { chainOf } from "@quorate/chain/internal";
import { root } from "../scripts/lib/workspace.ts";
import { measureLatency } from "./lib/latency.ts";
import { isSmoke, pickSize, readBenchOptions } from "./lib/options.ts";
import { measurePresetLatency } from "./lib/preset-latency.ts";

const USAGE = `usage: npm run bench -- latency [options] [-- options of job run]

Starts a local market with its default settings and runs a small JavaScript job with \`quorate job run --yes\`, once to
warm up and then several times. Shows the run with the median time by phase: seconds, blocks, and the processor time
of the command and of the market's processes. Needs Linux.

  --runs N         measured runs (default 5)
  --chain NAME     time whole jobs and checks instead, with the installed package and that chain's defaults
  --checkout DIR   measure the command line and the market of another installed checkout
  --trace          list every event of every run
  --json           print one line of JSON last`;

const [flag, text] = [{ type: "boolean" }, { type: "string" }] as const;
const options = readBenchOptions(USAGE, { runs: text, chain: text, checkout: text, trace: flag, json: flag });
const count = Number(options.runs ?? pickSize(5, 1));
if (!Number.isInteger(count) || count < 1) {
  console.error(`--runs takes a positive whole number.\n\n${USAGE}`);
  process.exit(64);
}

if (options.chain !== undefined) {
  const preset = chainOf(options.chain) ?? assert.fail(`There's no preset "${options.chain}".`);
  const latency = await measurePresetLatency(preset, 1 + count);
  console.log(options.json ? JSON.stringify({ latency }) : latency);
  process.exit();
}

const runs = await measureLatency({
  checkout: resolve(String(options.checkout ?? root)),
  count,
  jobOptions: options.positionals,
});
for (const { events } of options.trace ? runs : []) {
  for (const { name, seconds, block } of events)
    console.log(`${seconds.toFixed(2).padStart(6)} s  block ${block}  ${name}`);
  console.log();
}
const median = runs.toSorted((a, b) => a.total.seconds - b.total.seconds)[Math.floor(count / 2)];
if (median === undefined) throw new Error("No run was measured.");
// The later events race with the command's exit.
for (const name of isSmoke ? ["request", "offer", "JobOpened"] : [])
  assert.ok(
    median.events.some((event) => event.name === name),
    `no ${name} was observed`,
  );
const seconds = runs.map(({ total }) => total.seconds);
console.table({ ...median.phases, total: median.total });
console.log(`All runs: ${seconds.join(", ")} s`);
if (options.json) console.log(JSON.stringify({ latency: { ...median.total, phases: median.phases, runs: seconds } }));
