import type { Page } from "@playwright/test";
import { jobMarketAbi } from "@quorate/abi";
import type { Hex } from "viem";
import { restoreBackup, saveBackup } from "../support/backup.ts";
import { fillBatch } from "../support/batch-form.ts";
import { checkPage, savePicture } from "../support/looks.ts";
import { AGREED, getPayButton, jobOfPage } from "../support/request-form.ts";
import type { Visitor } from "../support/visitor.ts";
import { setWalletMode } from "../support/wallet.ts";
import { expect, test } from "./fixtures.ts";

const FINISHED = "What was left is back in your wallet.";

const connectTestWallet = (page: Page): Promise<void> => page.getByRole("button", { name: /test wallet/ }).click();

async function connectFromHeader(page: Page): Promise<void> {
  await page.getByRole("button", { name: "Connect a wallet" }).first().click();
  await connectTestWallet(page);
  await expect(page.getByRole("heading", { name: "Test wallet" })).toBeVisible();
}

async function transfer(page: Page, action: "Deposit" | "Withdraw"): Promise<void> {
  await page.getByRole("button", { name: action, exact: true }).click();
  const dialog = page.getByRole("dialog");
  await dialog.getByLabel("Amount").fill("7");
  await dialog.getByRole("button", { name: `${action} 7` }).click();
  await expect(dialog.getByText(/went (into your balance|to your wallet)/)).toBeVisible();
  await page.keyboard.press("Escape");
}

test("a backup brings back the test wallet, a batch's table, a result's headings and a block", async ({
  visit,
  market,
}) => {
  const { page, open, context } = await visit({ expectsConsole: /status of 404/ });
  const blocked = `#/providers/${market.providers.find(({ organization }) => organization === "Dune Data")?.provider}`;
  await open(blocked);
  await page.getByRole("button", { name: "Block Dune Data" }).click();
  await expect(page.getByText("Blocked by you")).toBeVisible();

  await open("#/request");
  await fillBatch(page, "analysis.js");
  await page.getByRole("button", { name: "Trust the founding providers" }).click();
  await connectTestWallet(page);
  await getPayButton(page).click();
  await expect(page.getByText(/This browser checked \d of 2 jobs/)).toBeVisible();
  const batch = new URL(page.url()).hash;
  const table = page.getByRole("region", { name: "Results" }).getByRole("table");
  const rows = await table.getByRole("row").allTextContents();
  expect(rows).toHaveLength(5);

  await open("#/request?program=totals&example=yes");
  await getPayButton(page).click();
  const job = `#/jobs/${await jobOfPage(page)}`;
  await expect(page.getByText(AGREED).first()).toBeVisible();
  const headings = page.getByRole("region", { name: "Result", exact: true }).getByRole("columnheader");
  await expect(headings.first()).toBeVisible();
  const titles = await headings.allTextContents();

  await open("#/account");
  await transfer(page, "Deposit");
  await open(job);
  await page.getByRole("link", { name: "Back up all keys" }).click();
  await expect(page.getByLabel("Passphrase for the file")).toBeInViewport();
  const backup = await saveBackup(page);
  await checkPage(page, "account-backup");

  await page.goto("about:blank");
  const browser = await context.newCDPSession(page);
  await browser.send("Storage.clearDataForOrigin", { origin: new URL(market.url).origin, storageTypes: "all" });
  await open(batch);
  await expect(page.getByRole("heading", { name: "This run isn't in this browser" })).toBeVisible();

  await open("#/account?keys=restore");
  await restoreBackup(page, backup);
  await connectFromHeader(page);
  await transfer(page, "Withdraw");
  const events = { address: market.network.market, abi: jobMarketAbi, fromBlock: 0n } as const;
  const [opened] = await market.client.getContractEvents({ ...events, eventName: "JobOpened" });
  const [withdrawn] = await market.client.getContractEvents({ ...events, eventName: "Withdrawn" });
  expect(withdrawn?.args).toMatchObject({ account: opened?.args.requester, amount: 7_000_000n });

  await open(batch);
  await expect(table.getByRole("row")).toHaveText(rows);
  await open(job);
  await expect(headings).toHaveText(titles);
  await open(blocked);
  await expect(page.getByText("Blocked by you")).toBeVisible();

  // A browser that already has a test wallet keeps it, and offers the file's.
  const other = await visit();
  await other.open("#/account?keys=restore");
  await connectFromHeader(other.page);
  await restoreBackup(other.page, backup);
  await savePicture(other.page, "account-restored");
  await other.page.getByRole("button", { name: "Switch to this wallet" }).click();
  await expect(other.page.getByText("Withdrawal").first()).toBeVisible();
  await expect(other.page.getByRole("button", { name: "Switch to this wallet" })).toBeVisible();
});

test("a batch that went on after its backup asks before it funds or pays for anything again", async ({
  visit,
  market,
}) => {
  const events = { address: market.network.market, abi: jobMarketAbi, fromBlock: 0n } as const;
  const listPayments = () => market.client.getContractEvents({ ...events, eventName: "JobOpened" });
  const home = await visit({ wallet: { isConnected: true }, expectsConsole: /status of 404/ });
  await home.open("#/request");
  await fillBatch(home.page, "analysis.js");
  await home.page.getByRole("button", { name: "Trust the founding providers" }).click();

  // The wallet signs twice for the paying account, and declines to fund it.
  await setWalletMode(home.page, "hold");
  await getPayButton(home.page).click();
  for (const [index, nextMode] of (["hold", "reject"] as const).entries()) {
    await expect.poll(home.prompts).toHaveLength(index + 1);
    await home.page.evaluate(async (mode) => {
      window.testWallet.release();
      // One turn for the prompt that was held, and none for the next.
      await Promise.resolve();
      window.testWallet.mode = mode;
    }, nextMode);
  }
  await expect(home.page.getByText("You declined in the wallet.")).toBeVisible();
  await setWalletMode(home.page, "accept");
  const batch = new URL(home.page.url()).hash;
  await home.open("#/account?keys=backup");
  const older = await saveBackup(home.page, "older.json");

  await home.open(batch);
  await home.page.getByRole("button", { name: "Continue" }).click();
  await expect(home.page.getByText(FINISHED)).toBeVisible();
  await home.open("#/account?keys=backup");
  const newer = await saveBackup(home.page, "newer.json");
  await home.leave();

  const continueRestored = async (): Promise<Visitor> => {
    const wallet = { privateKey: home.privateKey as Hex, isConnected: true };
    const visitor = await visit({ wallet, expectsConsole: /status of 404/ });
    await visitor.open("#/account?keys=restore");
    await restoreBackup(visitor.page, older);
    await visitor.open(batch);
    await visitor.page.getByRole("button", { name: "Continue" }).click();
    await expect(visitor.page.getByRole("alert")).toContainText("has paid for 2 jobs that this run doesn't list");
    expect(await visitor.prompts()).toStrictEqual([]);
    return visitor;
  };

  const careful = await continueRestored();
  await expect(careful.page.getByText("Paid so far:")).toBeVisible();
  await expect(careful.page.getByText("jobs that gave no results")).toHaveCount(0);
  await checkPage(careful.page, "batch-paid-elsewhere");
  await careful.open("#/account?keys=restore");
  await restoreBackup(careful.page, newer);
  await careful.page.getByRole("button", { name: "Replace them with the file's" }).click();
  await expect(careful.page.getByText("These differ from what's here.")).toBeHidden();
  await careful.open(batch);
  await expect(careful.page.getByText("4 of 4")).toBeVisible();
  expect(await listPayments()).toHaveLength(2);
  await careful.leave();

  const { page } = await continueRestored();
  await page.getByRole("button", { name: "Pay anyway" }).click();
  await expect(page.getByText(FINISHED)).toBeVisible();
  expect(await listPayments()).toHaveLength(4);
});
