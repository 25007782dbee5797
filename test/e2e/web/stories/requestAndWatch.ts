import assert from "node:assert/strict";
import type { Page } from "playwright-core";
import { type Hex, isHash } from "viem";
import type { Stage } from "../support/stage.ts";

/** The three cheapest organizations of the local market. */
export const TRUSTED = ["Dune Data", "Ember Grid", "Aurora Compute"] as const;
/** Yearly volatility in per cent, as the local market's own reference has it. */
const VOLATILITY: Readonly<Record<string, string>> = {
  AAPL: "50.6",
  AMZN: "59.5",
  GOOG: "41.5",
  IBM: "29.5",
  MSFT: "34.4",
};
const SETTLED_TIMEOUT_MS = 240_000;

/**
 * Fills in the form with the stock example and terms for three companies, up to the price.
 *
 * @param page the app
 * @param ceiling maximum price per company, whole test dollars
 */
export async function fillInRequest(page: Page, ceiling: string): Promise<void> {
  await takeExample(page, "Risk and return of five stocks");
  await goToPrice(page, ceiling);
}

/** Takes one of the examples with public data. */
export async function takeExample(page: Page, title: string): Promise<void> {
  await page.getByRole("button", { name: "Examples with public data" }).click();
  await page.getByRole("button", { name: title }).click();
  await page.getByRole("list", { name: "Data files" }).getByText(/csv$/).waitFor();
}

/**
 * Leads a form whose program runs to the price, without a spare company.
 *
 * @param page the app
 * @param ceiling maximum price per company, whole test dollars
 */
export async function goToPrice(page: Page, ceiling: string): Promise<void> {
  // Pressed before the trial run is over, it waits for it.
  await page.getByRole("button", { name: "Next: the price" }).click();
  await page.getByRole("button", { name: "Advanced" }).click();
  await page.getByLabel("Maximum price per company").fill(ceiling);
  await page.getByLabel("Spare companies", { exact: true }).fill("0");
}

/**
 * Sends the request without having chosen companies.
 *
 * @param page the app
 * @returns the job's id
 */
export async function publishRequest(page: Page): Promise<Hex> {
  await page.getByRole("button", { name: "Ask for offers" }).click();
  return await jobOfPage(page);
}

/** Id of the job whose page comes next. */
export async function jobOfPage(page: Page): Promise<Hex> {
  await page.waitForURL(/#\/jobs\/0x/);
  const jobId = page.url().split("/").at(-1);
  assert.ok(jobId !== undefined && isHash(jobId));
  return jobId;
}

/**
 * Chooses companies as their offers come.
 *
 * @param page a job that collects offers
 * @param names whom
 */
export async function chooseCompanies(page: Page, names: readonly string[] = TRUSTED): Promise<void> {
  for (const name of names) {
    await page.getByRole("button", { name: `Choose ${name}`, exact: true }).click();
    await page.getByRole("button", { name: `Take ${name} out` }).waitFor();
  }
}

/** What the page of a job says once three companies have agreed. */
export const AGREED = "3 of 3 companies agreed";
/** What it says when enough have been chosen. */
export const CHOSEN = "3 companies will see your data:";

/** Somebody tries a program, chooses three companies by their history, pays with two prompts, and reads the result. */
export async function requestAndWatch(stage: Stage): Promise<void> {
  const visitor = await stage.visitor({ wallet: "funded" });
  const { page } = visitor;
  await visitor.open("#/request");
  await visitor.connect();
  await fillInRequest(page, "150");
  // Back and forward work, and a finished step can be opened.
  await page.goBack();
  await page.getByRole("button", { name: "Next: the price" }).waitFor();
  await page.goForward();
  for (const name of TRUSTED) await page.getByText(name, { exact: true }).click();
  await page.getByText("Choose them for my next jobs too").click();

  // Whoever says no to the wallet is where they were.
  await page.evaluate(() => {
    window.testWallet.mode = "reject";
  });
  const start = page.getByRole("button", { name: /^Pay up to .* and start$/ });
  await start.click();
  await page.getByText("You declined in the wallet.").waitFor();
  await page.evaluate(() => {
    window.testWallet.mode = "accept";
  });
  const before = (await visitor.prompts()).length;
  // While a slow node keeps the job's events back, nobody is asked to pay again.
  const told = Promise.withResolvers<void>();
  await page.route(stage.market.network.rpc[0] as string, async (route) => {
    if (route.request().postData()?.includes("eth_getLogs")) await told.promise;
    await route.continue();
  });
  await start.click();
  const jobId = await jobOfPage(page);
  await page.getByText("Your payment went through").waitFor().finally(told.resolve);
  await page.unrouteAll({ behavior: "wait" });
  await page.getByText("They're working on it").waitFor();
  assert.deepEqual(
    (await visitor.prompts()).slice(before),
    ["eth_signTypedData_v4", "eth_signTypedData_v4", "eth_sendTransaction"],
    "request, permit and payment, nothing else",
  );

  const result = page.getByRole("region", { name: "Result: stocks" });
  await result.waitFor({ timeout: SETTLED_TIMEOUT_MS });
  await page.getByText(AGREED).waitFor();
  for (const [symbol, volatility] of Object.entries(VOLATILITY)) {
    const row = result.getByRole("row").filter({ hasText: symbol });
    const cells = await row.getByRole("cell").allInnerTexts();
    assert.equal(Number(cells[3]).toFixed(1), volatility, `${symbol}: ${cells.join(" ")}`);
  }
  await page.waitForFunction(() => document.title === "✓ Done: Risk and return of five stocks");
  await page.getByRole("button", { name: "Details" }).click();
  const money = page.getByRole("img", { name: /^Payment: / });
  await money.waitFor();
  assert.match((await money.getAttribute("aria-label")) ?? "", /80 tUSD paid to Dune Data/);
  await page.getByRole("img", { name: /^Bonds: 450 tUSD returned/ }).waitFor();
  // Somebody without keys sees the same job, and cannot open the result.
  const stranger = await stage.visitor();
  await stranger.open(`#/jobs/${jobId}`);
  await stranger.page.getByText(AGREED).waitFor();
  await stranger.page.getByText("Only whoever requested this job can read the result.").waitFor();
  await stranger.leave();

  // The next job: whom one chose is known already. Without having chosen, the offers are looked at first.
  await visitor.open("#/request");
  await takeExample(page, "A year of weather in Seattle");
  await goToPrice(page, "150");
  await page.getByText("Dune Data", { exact: true }).click();
  stage.kept.publishedJob = await publishRequest(page);
  await page.getByRole("button", { name: "Choose Dune Data" }).waitFor();
  await page.getByText("2 companies will see your data:").waitFor();

  assert.ok(visitor.privateKey !== undefined);
  stage.kept.settledJob = jobId;
  stage.kept.requester = { storage: await visitor.storage(), privateKey: visitor.privateKey };
}
