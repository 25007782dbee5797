// Times whole commands of the installed package, on a market with a public chain's defaults and free RPC plans.
import assert from "node:assert/strict";
import type { ChainProfile } from "@quorate/chain";
import { FormBrowser } from "../../packages/domain/src/testing/form-browser.ts";
import { startDataProvider } from "../../test/e2e/presets/data-provider.ts";
import { launchMarket } from "../../test/e2e/presets/market.ts";
import { type Member, runJson } from "../../test/e2e/presets/member.ts";
import { packOnce } from "../../test/integration/pack/packed.ts";

/** Seconds. The first of each also pays for a deposit, and for loading the engine or the proving key. */
export type PresetLatency = { readonly jobs: readonly number[]; readonly checks: readonly number[] };

const ID_DOCUMENT = "--name Ada --birth-date 1990-05-17 --document X123456";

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

/** From "I agree" on the consent page to the lender's answer. */
async function timeCheck(lender: Member, employer: Member, url: string, index: number): Promise<number> {
  const { code } = await runJson(employer, `data-provider register E-1 ${ID_DOCUMENT}`);
  const check = lender.start(
    `query check loan-${index} --url ${url} --attribute income --at-least 900 ${ID_DOCUMENT} --yes`,
  );
  const [link] = await check.waitFor(/http:\S+\/consent\/\S{22}/);

  const browser = new FormBrowser();
  await browser.open(link);
  await browser.submit({ action: "code", code });

  const startMs = performance.now();
  await browser.submit({ action: "agree" });
  await browser.followRefreshes();
  await check.waitFor(/^True: /m);
  return getSecondsSince(startMs);
}
