// `npm run bench -- repair`: whether jobs end with the right result when providers or the requester fail.

import { readBenchOptions } from "./lib/options.ts";
import { measureRepair } from "./lib/repair.ts";

const USAGE = `usage: npm run bench -- repair [--json]

Runs jobs through runJob on a local market whose real agents split, collude, withhold results or report that they can't run them.
Some requesters are killed at a given step and started again. Money and payments are read from the chain.`;

const { json } = readBenchOptions(USAGE, { json: { type: "boolean" } });
const repair = await measureRepair();
console.log(json ? JSON.stringify({ repair }) : repair);
if (repair.right < repair.jobs || repair.wrongBelieved + repair.overBudget + repair.paidTwice > 0) process.exitCode = 1;
