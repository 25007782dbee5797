// `npm run bench -- map`: time and cost of a thousand tasks.

import { measureMap } from "./lib/map.ts";
import { readBenchOptions } from "./lib/options.ts";

const USAGE = `usage: npm run bench -- map [--kill] [--json]

Runs a program for 1,000 tasks on a local market of five organizations; with --kill one of them dies half-way.`;

const { kill, json } = readBenchOptions(USAGE, { kill: { type: "boolean" }, json: { type: "boolean" } });
const map = await measureMap(kill === true);
console.log(json ? JSON.stringify({ map }) : map);
if (map.done < map.tasks) process.exitCode = 1;
