// Times whole commands of the installed package, on a market with a public chain's defaults and free RPC plans.
import assert from "node:assert/strict";
import type { ChainProfile } from "@quorate/chain/internal";
import { FormBrowser } from "../../packages/domain/src/testing/form-browser.ts";
import { importPayroll, startDataProvider } from "../../test/e2e/presets/data-provider.ts";
import { launchMarket } from "../../test/e2e/presets/market.ts";
import { type Member, runJson } from "../../test/e2e/presets/member.ts";
import { packOnce } from "../../test/integration/pack/packed.ts";

/** Seconds. The first job also loads the engine, and the first check waits for its data provider to warm up. */
export type PresetLatency = { readonly jobs: readonly number[]; readonly checks: readonly number[] };

const getSecondsSince = (startMs: number): number => Number(((performance.now() - startMs) / 1_000).toFixed(1));

/** Runs so many jobs, one at a time, and then as many checks. */
export async function measurePresetLatency(preset: ChainProfile, count: number): Promise<PresetLatency> {
  await packOnce();
  await using cleanups = new AsyncDisposableStack();
  const market = await launchMarket(
    { after: (cleanup) => cleanups.defer(async () => void (await cleanup())) },
    preset,
    ["lender", "employer"],
  );
  const { lender, employer } = market.requesters;

  // A requester that trusts anyone waits for a spare, which three providers don't have.
  await lender.run("trust accept allow-list");
  await lender.run("trust founders");
  const jobs: number[] = [];
  for (let index = 0; index < count; index++) jobs.push(await timeJob(lender, index));

  const url = await startDataProvider(market.chain, employer, [lender]);
  const rows = Array.from({ length: count }, (_, index) => `applicant-${index},950`);
  employer.write("payroll.csv", ["employee,income", "E-1,950", ...rows].join("\n"));
  await importPayroll(employer);

  const checks: number[] = [];
  for (let index = 0; index < count; index++) checks.push(await timeCheck(lender, employer, url, index));
  return { jobs, checks };
}

/** From the command's start to its exit. */
async function timeJob(requester: Member, index: number): Promise<number> {
  requester.write("double.js", `print(${index} * 2);`);

  const startMs = performance.now();
  const { stdout } = await requester.run("job run double.js --yes");
  assert.equal(stdout.trim(), String(index * 2));
  return getSecondsSince(startMs);
}

/** From "I agree" on the consent page to the lender's answer. A first-time applicant also waits for a root. */
async function timeCheck(lender: Member, employer: Member, url: string, index: number): Promise<number> {
  const person = `--name Ada --birth-date ${1970 + index}-05-17 --document X12345${index}`;
  const { code } = await runJson(employer, `data-provider register applicant-${index} ${person}`);
  const check = lender.start(
    `query check loan-${index} --url ${url} --attribute income --at-least 900 ${person} --yes`,
  );
  const [link] = await check.waitFor(/http:\S+\/consent\/\S{22}/);

  const browser = new FormBrowser();
  await browser.open(link);
  await browser.submit({ action: "code", code });

  const startMs = performance.now();
  await browser.submit({ action: "agree" });
  await browser.followRefreshes();
  assert.equal(browser.title, "Your consent was sent");
  await check.waitFor(/^True: /m);
  return getSecondsSince(startMs);
}
