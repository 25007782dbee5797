// `npm run bench -- history`: the overhead of finished jobs for an agent.

import { measureHistory, measurePastJobs } from "./lib/history.ts";
import { pickSize, readBenchOptions } from "./lib/options.ts";

const USAGE = `usage: npm run bench -- history [--json]

Starts an agent that has settled 10, 1,000 and 10,000 jobs and still keeps their results, and lets it read blocks. Then compacts journals of 100 and 100,000 closed jobs, and reads them as status and earnings do. That takes 1 GB of disk. All times are processor time.`;

const { json } = readBenchOptions(USAGE, { json: { type: "boolean" } });
const jobs = pickSize([10, 1_000, 10_000], [10]);
const startSeconds: number[] = [];
const cpuMsPerBlock: number[] = [];
for (const count of jobs) {
  const measured = await measureHistory(count);
  startSeconds.push(Number(measured.startSeconds.toFixed(2)));
  cpuMsPerBlock.push(Number(measured.cpuMsPerBlock.toFixed(1)));
}

const past = [];
for (const count of pickSize([100, 100_000], [100])) past.push({ jobs: count, ...(await measurePastJobs(count)) });

const history = { jobs, startSeconds, cpuMsPerBlock, past };
console.log(json ? JSON.stringify({ history }) : history);
