// `npm run bench -- sources`: time and memory at a payroll service with many employers.
import assert from "node:assert/strict";
import { readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { importRecords, type StateAccess } from "@quorate/domain/internal";
import { connect } from "@quorate/sdk/node";
import { testWallet } from "@quorate/sdk/testing";
import { FormBrowser } from "../packages/domain/src/testing/form-browser.ts";
import { startWebMarket } from "../test/e2e/web/support/local-market.ts";
import type { Job } from "../test/e2e/web/support/payroll.ts";
import { getCpuSeconds } from "./lib/latency.ts";
import { pickSize, readBenchOptions } from "./lib/options.ts";
import { MAPPING, startPayroll, writeExport } from "./lib/payroll.ts";

const USAGE = `usage: npm run bench -- sources [options]

Imports last month's file of each employer, and starts a data provider with the shipped defaults on a local market.
One in 50 people has a second job. Then one employer imports this month's file, and a lender checks someone with two
jobs. Shows the seconds of each step, and the server's processor time and peak memory, without its prover. Needs Linux.

  --people N    (default 500000)
  --sources N   (default 500)
  --json        one line of JSON last`;

const SECOND_JOB_EVERY = 50;

const options = readBenchOptions(USAGE, {
  people: { type: "string" },
  sources: { type: "string" },
  json: { type: "boolean" },
});
const sources = Number(options.sources ?? pickSize(500, 2));
const staff = Number(options.people ?? pickSize(500_000, 4)) / sources;
if (!Number.isInteger(sources) || sources < 2 || !Number.isInteger(staff) || staff < 1) {
  console.error(`--sources takes a whole number from 2, and --people a multiple of it.\n\n${USAGE}`);
  process.exit(64);
}

const formatDay = (daysAgo: number): string => new Date(Date.now() - daysAgo * 86_400_000).toISOString().slice(0, 10);
let dataDir = "";

await using market = await startWebMarket();
await using payroll = await startPayroll(market, importLastMonth);
const network = join(market.folder, "network.json");
const lender = await connect({ network, wallet: testWallet(), home: join(market.folder, "bench"), onWarning() {} });

console.log(`${sources * staff} people in ${sources} sources, ${toMb(statSync(join(dataDir, "domain.db")).size)} MB`);
const start = { seconds: round(payroll.startS), cpuS: round(getCpuSeconds(payroll.pid)), peakMb: readPeakMb() };
const employerImport = await measure(() => payroll.import(listJobs(0, 1), { name: "employer-0", asOf: formatDay(0) }));
await payroll.import(listJobs(1, 1), { name: "employer-1", asOf: formatDay(0) });
const status = await measure(() => payroll.run("data-provider status"));
const steps = { start, employerImport, status, check: await measure(check) };

console.table(steps);
if (options.json) console.log(JSON.stringify({ sources: steps }));

async function importLastMonth(access: StateAccess): Promise<void> {
  dataDir = access.dataDir;
  const startMs = performance.now();
  for (let source = 0; source < sources; source += 1) {
    const path = writeExport(market.folder, listJobs(source, 0));
    const origin = { sourceName: `employer-${source}`, asOf: formatDay(30) };
    await importRecords({ ...access, ...origin, source: { format: "csv", path }, mapping: MAPPING });
  }
  console.log(`The first imports took ${round((performance.now() - startMs) / 1_000)} s.`);
}

/** An employer's own people, numbered from 0, and a few of the previous employer's. */
function listJobs(source: number, month: number): readonly Job[] {
  const toJob = (number: number, person: number): Job => ({
    reference: `${number}`,
    papers: { name: "Robin Example", birthDate: "1988-04-12", documentNumber: `T${1e9 + person}` },
    income: 60_000 + month,
  });
  const own = Array.from({ length: staff }, (_, n) => toJob(n, source * staff + n));
  const second = Array.from({ length: source === 0 ? 0 : Math.ceil(staff / SECOND_JOB_EVERY) }, (_, n) =>
    toJob(staff + n, (source - 1) * staff + n),
  );
  return [...own, ...second];
}

/** From the lender's link to its answer, which only the sum of both jobs makes a yes. */
async function check(): Promise<void> {
  const { id, url } = await lender.startCheck({
    statement: { attribute: "annual income", atLeast: "100000 USD" },
    maxPrice: "1",
    providerUrl: payroll.url,
    identityDocument: (listJobs(0, 1)[0] as Job).papers,
  });

  const browser = new FormBrowser();
  await browser.open(url);
  await browser.submit({ action: "login" });
  await browser.submit({ employee: "employer-0/0" });
  await browser.submit({ action: "agree" });
  assert.equal((await lender.finishCheck(id)).status, "yes");
}

async function measure(work: () => Promise<unknown>): Promise<object> {
  // This resets the kernel's record of the peak.
  writeFileSync(`/proc/${payroll.pid}/clear_refs`, "5");
  const [startMs, cpuS] = [performance.now(), getCpuSeconds(payroll.pid)];
  await work();
  const seconds = round((performance.now() - startMs) / 1_000);
  return { seconds, cpuS: round(getCpuSeconds(payroll.pid) - cpuS), peakMb: readPeakMb() };
}

function readPeakMb(): number {
  const [, kilobytes] = /VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${payroll.pid}/status`, "utf8")) ?? [];
  return toMb(Number(kilobytes) * 1_024);
}

function toMb(bytes: number): number {
  return Math.round(bytes / 1e6);
}

function round(value: number): number {
  return Number(value.toFixed(1));
}
