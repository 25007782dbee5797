// `npm run bench -- history`: the overhead of finished jobs for an agent.

import { measureHistory } from "./lib/history.ts";
import { pickSize, readBenchOptions } from "./lib/options.ts";

const USAGE = `usage: npm run bench -- history [--json]

Starts an agent that has settled 10, 1,000 and 10,000 jobs and still keeps their results, and lets it read blocks. All figures are processor time.`;

const { json } = readBenchOptions(USAGE, { json: { type: "boolean" } });
const jobs = pickSize([10, 1_000, 10_000], [10]);
const startSeconds: number[] = [];
const cpuMsPerBlock: number[] = [];
for (const count of jobs) {
  const measured = await measureHistory(count);
  startSeconds.push(Number(measured.startSeconds.toFixed(2)));
  cpuMsPerBlock.push(Number(measured.cpuMsPerBlock.toFixed(1)));
}
const history = { jobs, startSeconds, cpuMsPerBlock };
console.log(json ? JSON.stringify({ history }) : history);
