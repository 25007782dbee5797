// One press on Pay leads to one payment, wherever the user goes next. Opening a page leads to none.
import type { Locator, Page } from "@playwright/test";
import { jobMarketAbi } from "@quorate/abi";
import type { Hex } from "viem";
import type { JobMarket } from "../support/local-market.ts";
import { checkPage, savePicture } from "../support/looks.ts";
import { AGREED, getPayButton, jobOfPage, waitForAllOffers } from "../support/request-form.ts";
import type { Visitor } from "../support/visitor.ts";
import { setWalletMode } from "../support/wallet.ts";
import { expect, test, type Visit } from "./fixtures.ts";

const EXAMPLE = "#/request?program=totals&example=yes";

const getPurchases = (page: Page): Locator => page.getByRole("banner").getByRole("list", { name: "Your purchases" });

/** Opens the example's checkout, and has the wallet hold its next prompt. */
async function openCheckout(visit: Visit): Promise<Visitor> {
  const visitor = await visit({ isIdle: true, wallet: { isConnected: true } });
  const { page } = visitor;
  await visitor.open("#/help");
  await visitor.open(EXAMPLE);
  await page.getByRole("button", { name: "Trust the founding providers" }).click();
  await expect(getPayButton(page)).toBeEnabled();
  await setWalletMode(page, "hold");
  return visitor;
}

/** Presses Pay and signs the request. The wallet then holds the permit. */
async function payUntilPermit({ page, prompts }: Visitor): Promise<Hex> {
  await getPayButton(page).click();
  await expect.poll(prompts).toHaveLength(1);
  await page.evaluate(() => {
    window.testWallet.release();
    window.testWallet.mode = "hold";
  });
  await expect.poll(prompts, { message: "the request, then the permit" }).toHaveLength(2);
  return await jobOfPage(page);
}

async function countPayments({ client, network }: JobMarket, jobId: Hex): Promise<number> {
  const filter = { address: network.market, abi: jobMarketAbi, args: { jobId }, fromBlock: 0n };
  return (await client.getContractEvents({ ...filter, eventName: "JobOpened" })).length;
}

test("a job goes on after Back and a reload, and the header shows it on every page", async ({ visit, market }) => {
  const visitor = await openCheckout(visit);
  const { page, open, prompts } = visitor;
  const jobId = await payUntilPermit(visitor);
  await checkPage(page, "job-starting");

  await page.goBack();
  await expect(getPurchases(page)).toContainText("Starting");
  await open("#/providers");
  await page.addInitScript(() => Object.assign(window.testWallet, { mode: "hold" }));
  await page.reload();
  await expect(getPurchases(page)).toContainText("Starting");
  await expect.poll(prompts, { message: "the permit, once more" }).toHaveLength(3);
  expect(await countPayments(market, jobId)).toBe(0);

  await page.evaluate(() => window.testWallet.release());
  await expect(getPurchases(page)).toContainText("Finished");
  await expect(page).toHaveURL(/#\/providers$/);
  await savePicture(page, "header-finished");

  await getPurchases(page).getByRole("link").click();
  await expect(page.getByText("It matches your own run in this browser.")).toBeVisible();
  await expect(getPurchases(page)).toBeHidden();
  expect(await countPayments(market, jobId)).toBe(1);
});

test("leaving the form right after Pay neither stops the job nor pulls the user back", async ({ visit }) => {
  const { page, open } = await openCheckout(visit);
  await getPayButton(page).click();
  await expect(getPurchases(page)).toContainText("Sending");

  await page.goBack();
  await open("#/request");
  await expect(getPayButton(page)).toBeDisabled();
  await open("#/jobs");

  await page.evaluate(() => window.testWallet.release());
  await expect(getPurchases(page)).toContainText("Finished");
  await expect(page).toHaveURL(/#\/jobs$/);
});

test("a reload before the request is signed says that nothing was sent, and keeps the form", async ({ visit }) => {
  const { page, prompts } = await openCheckout(visit);
  await getPayButton(page).click();
  await expect.poll(prompts).toHaveLength(1);

  await page.goBack();
  await page.reload();
  await getPurchases(page).getByRole("link", { name: "Not sent" }).click();
  await expect(page.getByText("The page was reloaded before your job was sent.")).toBeVisible();
  await expect(getPayButton(page)).toBeEnabled();
  expect(await prompts()).toHaveLength(1);
});

test("a second tab shows the purchase, and pays only after a press of its own", async ({ visit, market }) => {
  const visitor = await openCheckout(visit);
  const { page, tab } = visitor;
  const jobId = await payUntilPermit(visitor);

  const second = await tab(`#/jobs/${jobId}`);
  await expect(second.getByText("Another tab is paying for this job")).toBeVisible();
  await page.close();
  await expect(getPurchases(second)).toContainText("Not paid yet");

  await second.reload();
  await waitForAllOffers(second);
  await expect(second.getByText("4 providers will see your data:")).toBeVisible();
  await expect(second.getByRole("button", { name: "Pay and start" })).toBeEnabled();
  await savePicture(second, "job-unpaid");
  expect(await second.evaluate(() => window.testWallet.prompts())).toStrictEqual([]);
  expect(await countPayments(market, jobId)).toBe(0);

  await second.getByRole("button", { name: "Pay and start" }).click();
  await expect(second.getByText(AGREED).first()).toBeVisible();
  expect(await countPayments(market, jobId)).toBe(1);
});

test("a payment that fails while the user is on another page says why when they come back", async ({ visit }) => {
  const visitor = await openCheckout(visit);
  const { page, open } = visitor;
  await payUntilPermit(visitor);

  await open("#/help");
  await page.evaluate(() => {
    window.testWallet.release();
    window.testWallet.mode = "reject";
  });
  await getPurchases(page).getByRole("link", { name: "Not paid yet" }).click();

  await expect(page.getByText("You declined in the wallet.")).toBeVisible();
});

test("a canceled job isn't paid for, even if the wallet signs afterwards", async ({ visit, market }) => {
  const visitor = await openCheckout(visit);
  const { page, tab, prompts } = visitor;
  const jobId = await payUntilPermit(visitor);

  await page.getByRole("button", { name: "Cancel the job" }).click();
  await expect(page.getByText("If your wallet is still asking you, decline there")).toBeVisible();
  await page.evaluate(() => window.testWallet.release());
  await expect(page.getByRole("heading", { name: "You canceled this job" })).toBeVisible();
  await expect(getPurchases(page)).toBeHidden();
  await savePicture(page, "job-canceled");
  expect(await prompts()).not.toContain("eth_sendTransaction");
  expect(await countPayments(market, jobId)).toBe(0);

  const second = await tab(`#/jobs/${jobId}`);
  await second.getByRole("button", { name: "Back to the form" }).click();
  await expect(getPayButton(second)).toBeEnabled();
});
