// `npm run bench -- together`: how much longer fifteen jobs at once take than one.

import { readBenchOptions } from "./lib/options.ts";
import { measureTogether } from "./lib/together.ts";

const usage = "usage: npm run bench -- together [--block <milliseconds between blocks>] [--json]";
const { json, block } = readBenchOptions(usage, {
  json: { type: "boolean" },
  block: { type: "string", default: "1000" },
});
const together = await measureTogether(Number(block));
console.log(json ? JSON.stringify({ together }) : together);
