import { holdCalls } from "../support/network.ts";
import {
  AGREED,
  CHOSEN,
  fillInRequest,
  jobOfPage,
  openDetails,
  publishRequest,
  selectProviders,
  setPriceLimit,
  takeExample,
} from "../support/request-form.ts";
import { seedRequester } from "../support/seed.ts";
import { setWalletMode } from "../support/wallet.ts";
import { expect, test } from "./fixtures.ts";

/** Yearly volatility in per cent, as the local market's own reference has it. */
const VOLATILITY: Readonly<Record<string, string>> = {
  AAPL: "50.6",
  AMZN: "59.5",
  GOOG: "41.5",
  IBM: "29.5",
  MSFT: "34.4",
};

test("a job is tried in the browser, paid for with two prompts and watched until its result opens", async ({
  visit,
  chain,
}) => {
  const visitor = await visit({ wallet: "funded" });
  const { page } = visitor;
  await visitor.open("#/request");
  await visitor.connect();
  await fillInRequest(page, "150");
  await selectProviders(page);
  await page.getByText("Trust them with my next jobs too").click();

  // Whoever says no to the wallet is where they were.
  await setWalletMode(page, "reject");
  const start = page.getByRole("button", { name: /^Pay .+ and start$/ });
  await start.click();
  await expect(page.getByText("You declined in the wallet.")).toBeVisible();
  await setWalletMode(page, "accept");
  const before = (await visitor.prompts()).length;
  // While a slow node keeps the job's events back, nobody is asked to pay again.
  const release = await holdCalls(page, "eth_getLogs");
  await chain.pauseAfterNextTransaction(page);
  await start.click();
  const jobId = await jobOfPage(page);
  await expect(page.getByText("Your payment went through")).toBeVisible();
  release();
  await expect(page.getByText("They're working on it")).toBeVisible();
  await chain.resume();
  expect((await visitor.prompts()).slice(before), "request, permit and payment, nothing else").toStrictEqual([
    "eth_signTypedData_v4",
    "eth_signTypedData_v4",
    "eth_sendTransaction",
  ]);

  const result = page.getByRole("region", { name: "Result: stocks" });
  await expect(result).toBeVisible();
  await expect(page.getByText(AGREED)).toBeVisible();
  for (const [symbol, volatility] of Object.entries(VOLATILITY)) {
    const row = result.getByRole("row").filter({ hasText: symbol });
    const cells = await row.getByRole("cell").allInnerTexts();
    expect(Number(cells[3]).toFixed(1), `${symbol}: ${cells.join(" ")}`).toBe(volatility);
  }
  await page.waitForFunction(() => document.title === "✓ Done: Risk and return of five stocks");
  await page.getByRole("button", { name: "Details" }).click();
  const payments = page.getByRole("region", { name: "Payments to providers" }).getByRole("row");
  await expect(payments.filter({ hasText: "Dune Data" }).getByRole("cell").last()).toHaveText("0.08 tUSD");
  await expect(payments.filter({ hasText: "Returned" })).toHaveCount(3);
  // Somebody without keys sees the same job, and cannot open the result.
  const stranger = await visit();
  await stranger.open(`#/jobs/${jobId}`);
  await expect(stranger.page.getByText(AGREED)).toBeVisible();
  await expect(stranger.page.getByText("Only whoever requested this job can read the result.")).toBeVisible();
  await stranger.leave();

  // The next job: whom one chose is known already. Without having chosen, the offers are looked at first.
  await visitor.open("#/request");
  await takeExample(page, "A year of weather in Seattle");
  await setPriceLimit(page, "150");
  await openDetails(page);
  await expect(page.getByRole("list", { name: "Selected providers" })).toContainText("Dune Data");
  await selectProviders(page, ["Ember Grid", "Aurora Compute"]);
  await publishRequest(page);
  await expect(
    page.getByRole("list", { name: "Offers" }).getByRole("checkbox", { name: "Dune Data" }),
  ).not.toBeChecked();
  await expect(page.getByText("2 providers will see your data:")).toBeVisible();
});

test("a page that sees the paid job before the job's events says that the payment went through", async ({
  visit,
  market,
  chain,
}) => {
  const requester = await seedRequester(market);
  const jobId = await requester.publishJob();
  const { page, open } = await visit({ user: await requester.user() });
  await open(`#/jobs/${jobId}`);
  await expect(page.getByText(CHOSEN)).toBeVisible();
  const release = await holdCalls(page, "eth_getLogs");
  await chain.pauseAfterNextTransaction(page);
  await page.getByRole("button", { name: "Pay and start" }).click();
  await expect.poll(async () => (await requester.sdk.resume(jobId)).stage).toBe("open");

  // The page reads the job's status after each block it hears of, so a late block can bring the status ahead of the events. A
  // reload always does.
  await page.reload();
  await expect(page.getByText("Running", { exact: true })).toBeVisible();
  await expect(page.getByText("Your payment went through")).toBeVisible();
  await expect(page.getByRole("button", { name: /^(Pay|Check again)/ })).toHaveCount(0);
  release();
  await expect(page.getByText("They're working on it")).toBeVisible();
});
