// `npm run bench -- gas`: gas of whole jobs and of queries in steady state; snapshot in test/vectors/gas.json.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { renderGas, renderQueries } from "../scripts/check-figures.ts";
import { keepFiles, prettyJson, reportFindings } from "../scripts/lib/check.ts";
import { root } from "../scripts/lib/workspace.ts";
import { measureDefaultJob } from "./lib/gas-default.ts";
import { measureJobs, type VotingMode } from "./lib/gas-jobs.ts";
import { largestStep, measureQueries } from "./lib/gas-queries.ts";
import { measureWorst } from "./lib/gas-worst.ts";
import { isSmoke, readBenchOptions } from "./lib/options.ts";

const USAGE = `usage: npm run bench -- gas [options]

Runs jobs of 2 to 7 seats on Hardhat's in-process network: each provider commits for itself; one account carries all
commitments; one call brings a signed set of votes. Settles the worst panels of 16 places. Then each transaction of a query, with real
proofs. Steady state: deposits made, all accounts and standings used before, offers and quotes by agents.

  --json    also run \`runJob\` without options on a local market, and print one line of JSON last
  --write   write the snapshot test/vectors/gas.json
  --check   compare with the snapshot; exit with 1 if a figure differs
  --smoke   both --check and --json, but of the real job only the result is checked`;

const flag = { type: "boolean" } as const;
const { json, write, check } = readBenchOptions(USAGE, { json: flag, write: flag, check: flag });
const { codeBytes, jobs, defaultJob } = await measureJobs();
const [worst, queries] = [await measureWorst(), await measureQueries()];
const about = "Gas of whole jobs and of queries in steady state; node bench/gas.ts --write";
const measured = { about, codeBytes, jobs, defaultJob, worst, queries };
const { circuits } = JSON.parse(readFileSync(join(root, "test/vectors/circuits.json"), "utf8"));
console.log(`${renderGas(measured)}\n${renderQueries(circuits, queries)}`);

if (check || write || isSmoke)
  reportFindings(keepFiles({ "test/vectors/gas.json": prettyJson(measured) }, write === true));
if (json || isSmoke) {
  const ways = Map.groupBy(jobs, ({ way }) => way);
  /** Marginal gas per seat: the largest difference between n and n + 1 seats. */
  const marginal = (way: VotingMode): number => largestStep((ways.get(way) ?? []).map(({ gas }) => gas));
  const bySeats = [...ways].map(([way, same]) => {
    return [way, Object.fromEntries(same.map(({ seats, gas, transactions }) => [seats, { gas, transactions }]))];
  });
  // Real jobs have random keys and hashes, so their gas varies a little and can't be in the snapshot.
  const real = await measureDefaultJob();
  const differs = real.transactions !== defaultJob.transactions || Math.abs(real.gas / defaultJob.gas - 1) > 0.02;
  // This depends on time: on a busy machine, agents stop waiting for each other and send their own transactions.
  if (differs && !isSmoke)
    reportFindings([
      `runJob took ${real.gas} gas in ${real.transactions} transactions, which isn't the documented default job.`,
    ]);
  const figures = {
    default: real,
    ...Object.fromEntries(bySeats),
    marginalSeat: marginal("carried"),
    marginalSeatSelf: marginal("self"),
    marginalSeatSet: marginal("set"),
    worstSettlement: Math.max(...Object.values(worst)),
    query: queries,
  };
  console.log(JSON.stringify({ gas: figures }));
}
