// `npm run bench -- consent`: the time from an applicant's sign-in to the lender's answer, at a large data provider.
import assert from "node:assert/strict";
import { join } from "node:path";
import { domainStatus } from "@quorate/domain";
import { connect } from "@quorate/sdk/node";
import { testWallet } from "@quorate/sdk/testing";
import { FormBrowser } from "../packages/domain/src/testing/form-browser.ts";
import { startWebMarket } from "../test/e2e/web/support/local-market.ts";
import { createJob, importJobs, type Job, openPayroll } from "../test/e2e/web/support/payroll.ts";
import { getCpuSeconds } from "./lib/latency.ts";
import { pickSize, readBenchOptions } from "./lib/options.ts";

const USAGE = `usage: npm run bench -- consent [options]

Starts a local market and adds people to its payroll. Five of them then sign in for the first time and agree at once.
Shows the seconds since "Sign in", the processor time of all processes together, and the download. Needs Linux.

  --people N   people to add (default 50000)`;

const options = readBenchOptions(USAGE, { people: { type: "string" } });
const count = Number(options.people ?? pickSize(50_000, 1));
if (!Number.isInteger(count) || count < 1) {
  console.error(`--people takes a positive whole number.\n\n${USAGE}`);
  process.exit(64);
}

await using market = await startWebMarket();
const payroll = await openPayroll(market);
const jobs = Array.from({ length: count }, (_, index) => createJob(100_000 + index));
await importJobs(payroll, jobs);

const network = join(market.folder, "network.json");
const lender = await connect({ network, wallet: testWallet(), home: join(market.folder, "bench"), onWarning() {} });
const runs = [];
for (const job of jobs.slice(-5)) runs.push(await measureCheck(job));

const { subjects, enrolled } = await domainStatus(payroll);
console.log(`${subjects} people, of whom ${enrolled} are enrolled`);
console.table(runs);

async function measureCheck({ reference, papers }: Job): Promise<Record<string, number>> {
  const statement = { attribute: "annual income", atLeast: "100000 USD" };
  const { id, url } = await lender.startCheck({ statement, identityDocument: papers, maxPrice: "1" });
  const browser = new FormBrowser();
  await browser.open(url);

  const [startMs, startCpuS] = [performance.now(), getCpuSeconds(process.pid)];
  const round = (value: number): number => Number(value.toFixed(1));
  const getSeconds = (): number => round((performance.now() - startMs) / 1_000);

  await browser.submit({ action: "login" });
  await browser.submit({ employee: reference });
  const review = getSeconds();

  await browser.submit({ action: "agree" });
  await browser.followRefreshes();
  assert.equal(browser.title, "Your consent was sent");
  const consent = getSeconds();

  assert.equal((await lender.finishCheck(id)).status, "yes");
  const cpuS = round(getCpuSeconds(process.pid) - startCpuS);
  return { review, consent, answer: getSeconds(), cpuS, downloadKiB: round(browser.downloaded / 1_024) };
}
