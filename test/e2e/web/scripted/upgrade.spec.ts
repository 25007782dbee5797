// What the last release's own app left in a browser is finished by today's, on the same chain, and paid for once.
import type { Page } from "@playwright/test";
import { jobMarketAbi } from "@quorate/abi";
import type { Hex } from "viem";
import { saveBackup } from "../support/backup.ts";
import { fillBatch } from "../support/batch-form.ts";
import type { JobMarket } from "../support/local-market.ts";
import { savePicture } from "../support/looks.ts";
import { type ReleasedSite, startReleasedSite } from "../support/released-site.ts";
import { AGREED, getPayButton, jobOfPage, waitForAllOffers } from "../support/request-form.ts";
import type { Visitor } from "../support/visitor.ts";
import { setWalletMode } from "../support/wallet.ts";
import { test as base, expect, type Visit } from "./fixtures.ts";

const test = base.extend<object, { site: ReleasedSite }>({
  site: [
    async ({ market }, use) => {
      await using site = await startReleasedSite(market);
      await use(site);
    },
    { scope: "worker", timeout: 600_000 },
  ],
});

// Two workers would build the release in the same folder.
test.describe.configure({ mode: "default" });

async function listPayments({ client, network }: JobMarket): Promise<(Hex | undefined)[]> {
  const filter = { address: network.market, abi: jobMarketAbi, fromBlock: 0n };
  return (await client.getContractEvents({ ...filter, eventName: "JobOpened" })).map(({ args }) => args.jobId);
}

async function openReleasedCheckout(visit: Visit, site: ReleasedSite, isBatch = false): Promise<Visitor> {
  const visitor = await visit({ wallet: { isConnected: true }, expectsConsole: /status of 404/ });
  const { page, open } = visitor;
  await open(`${site.released}#/request${isBatch ? "" : "?program=totals&example=yes"}`);
  if (isBatch) await fillBatch(page, "analysis.js");
  await page.getByRole("button", { name: "Trust the founding providers" }).click();
  await expect(getPayButton(page)).toBeEnabled();
  return visitor;
}

async function upgrade(page: Page, site: ReleasedSite): Promise<void> {
  await page.goto(site.current + new URL(page.url()).hash);
}

test("an unpaid job is paid for by the new app alone, although the release's tab is still open", async ({
  visit,
  market,
  site,
}) => {
  const { page, context, prompts } = await openReleasedCheckout(visit, site);
  await setWalletMode(page, "hold");
  await getPayButton(page).click();
  await expect.poll(prompts).toHaveLength(1);
  await page.evaluate(() => {
    window.testWallet.release();
    window.testWallet.mode = "hold";
  });
  await expect.poll(prompts, { message: "the request, then the permit" }).toHaveLength(2);
  const jobId = await jobOfPage(page);

  const next = await context.newPage();
  await next.goto(`${site.current}#/jobs/${jobId}`);
  await expect(next.getByText("If this site is open in other tabs, close or reload them")).toBeVisible();
  await savePicture(next, "upgrade-waits");

  await page.bringToFront();
  await page.evaluate(() => window.testWallet.release());
  await expect(page.getByText("This browser couldn't save your keys").first()).toBeVisible();
  expect(await prompts()).not.toContain("eth_sendTransaction");
  await page.close();

  await waitForAllOffers(next);
  await next.getByRole("button", { name: "Pay and start" }).click();
  await expect(next.getByText(AGREED).first()).toBeVisible();
  expect(await listPayments(market)).toStrictEqual([jobId]);
});

for (const [state, minedBlocks] of [
  ["is mined", 1],
  ["is still pending", 0],
] as const) {
  test(`a job whose payment ${state} gets its result without another prompt`, async ({
    visit,
    market,
    site,
    chain,
  }) => {
    const { page, prompts, account } = await openReleasedCheckout(visit, site);
    await chain.pause();
    await getPayButton(page).click();
    const jobId = await jobOfPage(page);
    await expect
      .poll(() => market.client.getTransactionCount({ address: account as Hex, blockTag: "pending" }))
      .toBe(1);
    await chain.mine(minedBlocks);
    expect(await listPayments(market)).toHaveLength(minedBlocks);
    const asked = await prompts();

    await upgrade(page, site);
    await expect(page.getByRole("banner").getByRole("list", { name: "Your purchases" })).toContainText(/\w/);
    await chain.resume();
    await expect(page.getByText("It matches your own run in this browser.")).toBeVisible();
    expect([await listPayments(market), await prompts()]).toStrictEqual([[jobId], asked]);
  });
}

test("a batch that has funded its account and requested its jobs pays for each once, after a backup", async ({
  visit,
  market,
  site,
}) => {
  const { page, account } = await openReleasedCheckout(visit, site, true);

  // The wallet's two transactions get through. The paying account's payment is saved, but never arrives.
  const held = Promise.withResolvers<void>();
  await page.route(market.rpc, async (route) => {
    const isPayment = route.request().postData()?.includes("eth_sendRawTransaction");
    if (!isPayment || (await market.client.getTransactionCount({ address: account as Hex })) < 2)
      return await route.fallback();
    held.resolve();
  });
  await getPayButton(page).click();
  await held.promise;
  expect(await listPayments(market)).toStrictEqual([]);

  const batch = new URL(page.url()).hash;
  await page.goto("about:blank");
  await page.unrouteAll({ behavior: "ignoreErrors" });
  await page.goto(site.current + batch);
  await page.getByRole("button", { name: "Continue" }).click();
  await saveBackup(page);
  await page.getByRole("button", { name: "Try again" }).click();

  await expect(page.getByText("What was left is back in your wallet.")).toBeVisible();
  await expect(page.getByText("4 of 4")).toBeVisible();
  expect(await listPayments(market)).toHaveLength(2);
});
