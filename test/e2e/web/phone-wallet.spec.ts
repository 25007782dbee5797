import assert from "node:assert/strict";
import type { BrowserContext, Page } from "@playwright/test";
import { jobMarketAbi } from "@quorate/abi";
import { generateRecoveryKey } from "@quorate/proofs/internal";
import { parseEther } from "viem";
import { generatePrivateKey, privateKeyToAddress } from "viem/accounts";
import { restoreBackup, saveBackup } from "./support/backup.ts";
import { fillBatch } from "./support/batch-form.ts";
import { expect, test } from "./support/fixtures.ts";
import { assertAccessible, assertFits, savePicture } from "./support/looks.ts";
import { startSite } from "./support/own-site.ts";
import { fillIdentity, hrefOf, PAY } from "./support/question-form.ts";
import { readCode } from "./support/read-code.ts";
import { getPayButton } from "./support/request-form.ts";
import { type Employee, seedEmployee, seedRequester, seedSubject } from "./support/seed.ts";
import { startWalletApp, type WalletApp } from "./support/wallet-app.ts";

/** With a predicate instead of a pattern, Playwright would hand every request to the test, uploads included. */
const REMOTE_URL = /^(?!\w+:\/\/(127\.0\.0\.1|localhost)(:\d+)?\/)/;

/** Stops and lists the requests of a browser that would leave this machine. */
async function stopOutgoing(context: BrowserContext): Promise<readonly string[]> {
  const stopped: string[] = [];
  await context.route(REMOTE_URL, (route) => {
    stopped.push(route.request().url());
    return route.abort();
  });
  return stopped;
}

/** Connects a phone's browser to the wallet app. */
async function pair(page: Page, wallet: WalletApp): Promise<void> {
  await page.getByRole("button", { name: "Connect a wallet app" }).click();
  const href = await page.getByRole("link", { name: "Open Rainbow" }).getAttribute("href");
  await savePicture(page, "wallet-pairing-phone");
  await wallet.pair(new URL(href ?? "").searchParams.get("uri") ?? "");
}

/** Saves the new recovery key that the page shows, and enrolls with it. */
async function enrollNewKey(page: Page, { code, papers }: Employee): Promise<string> {
  const key = await page.getByText(/^\w{4}(-\w{4}){7}$/).textContent();
  await expect(page.getByRole("button", { name: "Use this key" })).toBeDisabled();
  await page.getByText("I've saved it outside this device.").click();
  await page.getByRole("button", { name: "Use this key" }).click();

  await page.getByRole("textbox", { name: "Your code" }).fill(code);
  await page.getByRole("textbox", { name: "Name", exact: true }).fill(papers.name);
  await page.getByLabel("Birth date").last().fill(papers.birthDate);
  await page.getByRole("textbox", { name: "Document number" }).fill(papers.documentNumber);
  await page.getByRole("button", { name: "Link my records" }).click();
  return key ?? "";
}

const PHONE = { size: "phone", hasTouch: true } as const;

test("a person with a wallet app enrolls on one phone and consents on a new one, and the relay learns no secret", async ({
  visit,
  market,
}) => {
  const employee = await seedEmployee(market);
  const { papers } = employee;
  await using wallet = await startWalletApp(generatePrivateKey(), market.network.chainId);
  await using site = await startSite(market, { walletConnect: wallet.settings });

  const old = await visit(PHONE);
  await stopOutgoing(old.context);
  await old.open(`${site.url}#/records`);
  await pair(old.page, wallet);
  await expect(old.page.getByText("Others may see what your wallet signs")).toBeVisible();
  await savePicture(old.page, "recovery-key-choice");
  await old.page.getByRole("button", { name: "Make a recovery key" }).click();
  await assertAccessible(old.page, "a new recovery key");
  await assertFits(old.page, "a new recovery key");
  await savePicture(old.page, "recovery-key-new");
  const recoveryKey = await enrollNewKey(old.page, employee);
  await expect(old.page.getByText("Ready", { exact: true })).toBeVisible();
  const cardLink = await hrefOf(old.page, "Link for asking about you");
  await old.page.getByRole("button", { name: "See my recovery key" }).click();
  await old.page.getByRole("button", { name: "Remove it from this browser" }).click();
  await expect(old.page.getByRole("textbox", { name: "Your recovery key" })).toBeEmpty();
  await old.leave();

  const asker = await visit({ wallet: { isConnected: true } });
  await asker.open(`${site.url}${new URL(cardLink, site.url).hash}`);
  await asker.page.getByRole("textbox", { name: "Value" }).fill("90000");
  await fillIdentity(asker.page, papers);
  await asker.page.getByRole("button", { name: "Ask for consent" }).click();
  const link = await readCode(asker.page.getByRole("img", { name: "QR code of the link for them" }));

  // This browser has no wallet, and has never seen the app. So it asks the data provider about one key too many.
  const { page, context, open, leave } = await visit({
    size: "phone",
    hasTouch: true,
    expectsConsole: /status of 403/,
  });
  const outgoing = await stopOutgoing(context);
  await open(link);
  await expect(page.getByRole("link", { name: "Open Coinbase Wallet" })).toBeVisible();
  await assertFits(page, "the choice of wallets");
  await savePicture(page, "wallet-choice-phone");
  wallet.isRejecting = true;
  await pair(page, wallet);
  await expect(page.getByText("You declined in the wallet.")).toBeVisible();
  wallet.isRejecting = false;
  await pair(page, wallet);
  await page.getByRole("textbox", { name: "Your recovery key" }).fill(recoveryKey.slice(1));
  expect(wallet.peers.at(-1), "the link's secret stays in the browser").toMatchObject({ url: new URL(link).origin });
  await page.getByRole("button", { name: "Show me" }).click();
  await expect(page.getByText("This isn't a recovery key, or it has a typo.")).toBeVisible();
  await assertAccessible(page, "entering a recovery key");
  await savePicture(page, "recovery-key-enter");
  await page.getByRole("textbox", { name: "Your recovery key" }).fill(recoveryKey.toLowerCase());
  await page.getByRole("button", { name: "Show me" }).click();
  await expect(page.getByRole("button", { name: "I agree" })).toBeVisible();

  // Phones drop a page while another app is in front.
  await page.reload();
  await expect(page.getByRole("banner").getByRole("button", { name: /^0x/ })).toBeVisible();
  await page.getByRole("button", { name: "Show me" }).click();
  await page.getByRole("button", { name: "I agree" }).click();
  await expect(page.getByText("They have your consent.")).toBeVisible();
  expect(outgoing).toStrictEqual([]);
  await leave();

  await asker.page.getByRole("button", { name: PAY }).click();
  await expect(asker.page.getByText(/^Yes: annual income is at least 90,000 USD/)).toBeVisible();
  await asker.leave();
  expect(wallet.frames.join().toUpperCase()).not.toContain(recoveryKey);
});

test("a key from a wallet's signature opens its records in the wallet's browser, until it's replaced", async ({
  visit,
  market,
}) => {
  const { sdk, user, issueCode, papers } = await seedSubject(market);
  const { page, open } = await visit({ ...PHONE, user: await user(), expectsConsole: /status of 403/ });
  await open("#/records");
  await page.getByRole("button", { name: "Unlock my records" }).click();
  await expect(page.getByText("Ready", { exact: true })).toBeVisible();
  const oldLink = await hrefOf(page, "Link for asking about you");

  await page.getByRole("button", { name: "Replace my key" }).click();
  await savePicture(page, "recovery-key-replace");
  await enrollNewKey(page, { code: await issueCode(), papers });
  await expect(page.getByText("Your old key no longer opens")).toBeVisible();
  await expect(page.getByText("Ready", { exact: true })).toBeVisible();
  await assert.rejects(sdk.records(), { code: "CANNOT_ANSWER" });
  expect(await hrefOf(page, "Link for asking about you")).not.toBe(oldLink);

  // A key that the data provider doesn't know leaves the stored one in use.
  await page.reload();
  await page.getByRole("button", { name: "Use another recovery key" }).click();
  await page.getByRole("textbox", { name: "Your recovery key" }).fill(generateRecoveryKey());
  await page.getByRole("button", { name: "Unlock my records" }).click();
  await expect(page.getByText("use your newest recovery key").first()).toBeVisible();

  await page.reload();
  await expect(page.getByText("This browser has your recovery key.")).toBeVisible();
  await page.getByRole("button", { name: "Unlock my records" }).click();
  await expect(page.getByText("Ready", { exact: true })).toBeVisible();
});

test("a batch that's paid over WalletConnect shows the relay only a permit, and a backup finds its money", async ({
  visit,
  market,
}) => {
  const user = await (await seedRequester(market)).user();
  await using wallet = await startWalletApp(user.privateKey, market.network.chainId, market.rpc);
  await using site = await startSite(market, { walletConnect: wallet.settings });
  const openAccount = async () => {
    const visitor = await visit({ ...PHONE, expectsConsole: /status of 404/ });
    await stopOutgoing(visitor.context);
    await visitor.open(`${site.url}#/records`);
    await pair(visitor.page, wallet);
    await expect(visitor.page.getByRole("button", { name: "Make a recovery key" })).toBeVisible();
    await visitor.open(`${site.url}#/account`);
    await expect(visitor.page.getByRole("button", { name: "Look for it" })).toBeEnabled();
    await expect(visitor.page.getByRole("button", { name: "Derive keys from my wallet" })).toHaveCount(0);
    return visitor;
  };

  const { page, open, leave } = await openAccount();
  await open(`${site.url}#/request`);
  await fillBatch(page, "analysis.js");
  await page.getByRole("button", { name: "Trust the founding providers" }).click();
  await getPayButton(page).click();
  await expect(page.getByText("Save a backup first")).toBeVisible();
  await savePicture(page, "backup-before-batch");
  // It's from before the batch, so only its seed can find the money.
  const backup = await saveBackup(page);

  wallet.isRejecting = true;
  await getPayButton(page).click();
  await expect(page.getByText("You declined in the wallet.")).toBeVisible();
  wallet.isRejecting = false;
  await page.getByRole("button", { name: "Try again" }).click();
  await expect(page.getByText(/Everything is paid for|What was left/).first()).toBeVisible();
  await expect(page.getByText("What was left is back in your wallet.")).toBeVisible();
  expect(wallet.listExposed(), "the relay does get signatures").toStrictEqual(["Permit"]);

  await leave();

  const opened = await market.client.getContractEvents({
    address: market.network.market,
    abi: jobMarketAbi,
    fromBlock: 0n,
    eventName: "JobOpened",
  });
  const payer = opened.at(-1)?.args.requester;
  assert.ok(payer && payer !== privateKeyToAddress(user.privateKey));
  await market.fund(payer, 0);

  const next = await openAccount();
  await next.page.getByRole("button", { name: "Restore them from a file" }).click();
  await restoreBackup(next.page, backup);
  await next.page.getByRole("button", { name: "Look for it" }).click();
  await next.page.getByRole("button", { name: "Take it back" }).click();
  await expect(next.page.getByText("No forgotten money found")).toBeVisible();
  await savePicture(next.page, "account-over-walletconnect");
  expect(await market.client.getBalance({ address: payer })).toBeLessThan(parseEther("0.01"));
  await next.leave();
});

test("a desktop shows a wallet app a QR code, and loads WalletConnect only for that", async ({ visit, market }) => {
  await using wallet = await startWalletApp(generatePrivateKey(), market.network.chainId);
  await using site = await startSite(market, { walletConnect: wallet.settings });
  const { page, context, open, leave } = await visit();
  const outgoing = await stopOutgoing(context);
  const isLoaded = (): Promise<boolean> =>
    page.evaluate(() => performance.getEntriesByType("resource").some(({ name }) => name.includes("wallet-connect")));
  await open(`${site.url}#/account`);
  await page.getByRole("button", { name: "Connect a wallet" }).first().click();
  const dialog = page.getByRole("dialog");
  await expect(dialog.getByRole("button", { name: "Connect a wallet app" })).toBeVisible();
  assert.equal(await isLoaded(), false);
  await dialog.getByRole("button", { name: "Connect a wallet app" }).click();
  const uri = await readCode(dialog.getByRole("img", { name: "QR code for your wallet app" }));
  assert.equal(await isLoaded(), true);
  await assertAccessible(page, "the pairing dialog");
  await savePicture(page, "wallet-pairing-desktop");
  await wallet.pair(uri);
  await expect(dialog).toHaveCount(0);

  await page.getByRole("banner").getByRole("button", { name: /^0x/ }).click();
  await expect(dialog.getByText("Pocket Wallet")).toBeVisible();
  await dialog.getByRole("button", { name: "Disconnect" }).click();
  await expect(page.getByRole("button", { name: "Connect a wallet" }).first()).toBeVisible();
  await page.reload();
  await expect(page.getByRole("button", { name: "Connect a wallet" }).first()).toBeVisible();
  assert.equal(await isLoaded(), false);
  expect(outgoing).toStrictEqual([]);
  await leave();
});

test("without WalletConnect, a phone takes the page to a wallet's browser, which sets window.ethereum", async ({
  visit,
}) => {
  const phone = await visit({ size: "phone", hasTouch: true });
  await phone.open("#/records");
  const address = phone.page.url();
  const href = await phone.page.getByRole("link", { name: "Open Trust Wallet" }).getAttribute("href");
  await expect(phone.page.getByRole("button", { name: "Connect a wallet app" })).toHaveCount(0);
  expect(new URL(href ?? "").searchParams.get("url")).toBe(address);
  await phone.page.getByRole("button", { name: "Copy this page's link" }).click();
  await expect.poll(() => phone.page.evaluate(() => navigator.clipboard.readText())).toBe(address);
  await assertAccessible(phone.page, "the links to wallet apps");

  const { page, open } = await visit({ size: "phone", hasTouch: true, wallet: { isUnannounced: true }, dollars: 0 });
  await open(address);
  await page.getByRole("button", { name: "Connect this browser's wallet" }).click();
  await expect(page.getByRole("button", { name: "Unlock my records" })).toBeEnabled();
  await page.reload();
  await expect(page.getByRole("button", { name: "Unlock my records" })).toBeEnabled();
});
