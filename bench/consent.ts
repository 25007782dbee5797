// `npm run bench -- consent`: how long an applicant waits at a large data provider, and how many it answers in an hour.
import assert from "node:assert/strict";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { connect } from "@quorate/sdk/node";
import { testWallet } from "@quorate/sdk/testing";
import { FormBrowser } from "../packages/domain/src/testing/form-browser.ts";
import { startWebMarket } from "../test/e2e/web/support/local-market.ts";
import { createJob, type Job } from "../test/e2e/web/support/payroll.ts";
import { getCpuSeconds } from "./lib/latency.ts";
import { pickSize, readBenchOptions } from "./lib/options.ts";
import { startPayroll } from "./lib/payroll.ts";

const USAGE = `usage: npm run bench -- consent [options]

Starts a local market, and a data provider with the shipped defaults. All applicants sign in for the first time.
Five agree in a row, each as soon as the last consent is sent. Then 100 agree at once, and one lender buys all answers.
Shows the seconds since "I agree", and processor time. Last, a monthly import changes every income while one more
applicant keeps reloading the consent page: importStallS is the slowest page. Needs Linux.

  --people N   other people on the payroll (default 50000)
  --json       one line of JSON last`;

type Applicant = { readonly id: string; readonly browser: FormBrowser };

/** The pause between reloads, which keeps one visitor within the page's rate limit. */
const RELOAD_MS = 250;
/** Those who wait for the others to sign in ask for more time, well within the page's idle limit. */
const RENEW_MS = 45_000;

const options = readBenchOptions(USAGE, { people: { type: "string" }, json: { type: "boolean" } });
const count = Number(options.people ?? pickSize(50_000, 1));
if (!Number.isInteger(count) || count < 1) {
  console.error(`--people takes a positive whole number.\n\n${USAGE}`);
  process.exit(64);
}

const createJobs = (length: number): readonly Job[] => Array.from({ length }, (_, index) => createJob(100_000 + index));
const [inRow, atOnce] = [createJobs(pickSize(5, 1)), createJobs(pickSize(100, 2))];
const others = createJobs(count);
const jobs = [...inRow, ...atOnce, ...others];

await using market = await startWebMarket();
await using payroll = await startPayroll(market, jobs);
const network = join(market.folder, "network.json");
const lender = await connect({ network, wallet: testWallet(), home: join(market.folder, "bench"), onWarning() {} });

console.log(`${jobs.length} people. ${inRow.length} applicants in a row:`);
const row = await measureRow(await signInAll(inRow));
console.table(row);

console.log(`${atOnce.length} applicants at once:`);
const rush = await measureRush(await signInAll(atOnce));
console.table(rush);
console.log("The lender had to come back for:", payroll.countRefusals());

console.log("A monthly import:");
const monthlyImport = await measureImport(await signInAll(others.slice(0, 1)));
console.table(monthlyImport);

if (options.json) console.log(JSON.stringify({ consent: { row, rush, monthlyImport } }));

async function signInAll(applicants: readonly Job[]): Promise<readonly Applicant[]> {
  const terms = { statement: { attribute: "annual income", atLeast: "100000 USD" }, maxPrice: "1" };
  const signedIn: Applicant[] = [];
  let renewedMs = performance.now();

  for (const job of applicants) {
    const { id, url } = await lender.startCheck({ ...terms, providerUrl: payroll.url, identityDocument: job.papers });
    const browser = new FormBrowser();
    browser.headers = { "x-forwarded-for": `198.51.100.${jobs.indexOf(job)}` };

    await browser.open(url);
    await browser.submit({ action: "login" });
    await browser.submit({ employee: job.reference });
    signedIn.push({ id, browser });

    if (performance.now() - renewedMs < RENEW_MS) continue;
    renewedMs = performance.now();
    for (const waiting of signedIn) await waiting.browser.open();
  }
  return signedIn;
}

async function measureRow(applicants: readonly Applicant[]): Promise<readonly object[]> {
  const rows: Promise<object>[] = [];
  for (const applicant of applicants) {
    const startMs = performance.now();
    const consentS = await agree(applicant, startMs);
    const downloadKiB = round(applicant.browser.downloaded / 1_024);
    rows.push(buyAnswer(applicant, startMs).then((answerS) => ({ consentS, answerS, downloadKiB })));
  }
  return await Promise.all(rows);
}

async function measureRush(applicants: readonly Applicant[]): Promise<object> {
  const startMs = performance.now();
  const [allCpuS, providerCpuS] = [getCpuSeconds(process.pid), getCpuSeconds(payroll.pid)];
  const [consents, answers] = await Promise.all([
    Promise.all(applicants.map((applicant) => agree(applicant, startMs))),
    Promise.all(applicants.map((applicant) => buyAnswer(applicant, startMs))),
  ]);

  const answered = answers.length;
  return {
    answered,
    lastConsentS: Math.max(...consents),
    lastAnswerS: Math.max(...answers),
    checksPerHour: Math.round((3_600 * answered) / Math.max(...answers)),
    cpuSPerCheck: round((getCpuSeconds(process.pid) - allCpuS) / answered),
    providerCpuSPerCheck: round((getCpuSeconds(payroll.pid) - providerCpuS) / answered),
  };
}

async function measureImport([applicant]: readonly Applicant[]): Promise<object> {
  const { browser } = applicant as Applicant;
  const { title } = browser;
  const pagesMs: number[] = [];
  let isImporting = true;

  const runImport = async (): Promise<number> => {
    const startMs = performance.now();
    await payroll.import(jobs.map((job) => ({ ...job, income: job.income + 1 }))).finally(() => {
      isImporting = false;
    });
    return round((performance.now() - startMs) / 1_000);
  };

  const reload = async (): Promise<void> => {
    while (isImporting) {
      const startMs = performance.now();
      await browser.open();
      pagesMs.push(performance.now() - startMs);

      assert.equal(browser.title, title);
      await setTimeout(RELOAD_MS);
    }
  };

  const [importS] = await Promise.all([runImport(), reload()]);
  return { importS, pages: pagesMs.length, importStallS: round(Math.max(...pagesMs) / 1_000) };
}

async function agree({ browser }: Applicant, startMs: number): Promise<number> {
  await browser.submit({ action: "agree" });
  await browser.followRefreshes();
  assert.equal(browser.title, "Your consent was sent");
  return round((performance.now() - startMs) / 1_000);
}

async function buyAnswer({ id }: Applicant, startMs: number): Promise<number> {
  assert.equal((await lender.finishCheck(id)).status, "yes");
  return round((performance.now() - startMs) / 1_000);
}

function round(value: number): number {
  return Number(value.toFixed(1));
}
