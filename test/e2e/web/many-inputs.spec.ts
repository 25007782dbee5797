import { readFileSync } from "node:fs";
import type { Page } from "@playwright/test";
import { jobMarketAbi } from "@quorate/abi";
import { type Address, erc20Abi, type Hex, parseEther, parseUnits } from "viem";
import { saveBackup } from "./support/backup.ts";
import { file, fillBatch } from "./support/batch-form.ts";
import { expect, test, type Visit } from "./support/fixtures.ts";
import type { WebMarket } from "./support/local-market.ts";
import { checkPage, sizes } from "./support/looks.ts";
import { getPayButton, openDetails, TRUSTED } from "./support/request-form.ts";
import { seedRequester } from "./support/seed.ts";
import { readStored } from "./support/stored.ts";
import { setWalletMode } from "./support/wallet.ts";

test("a Python program runs for each line of a table, is paid for once, and survives a reload", async ({
  visit,
  market,
}) => {
  const requester = await (await seedRequester(market)).user();
  // Relays are asked whether they have the interpreter, and the browser notes each no.
  const visitor = await visit({ user: requester, expectsConsole: /status of 404/ });
  const { page } = visitor;
  const account = visitor.account as Address;
  const before = await balanceOf(market, account);
  await visitor.open("#/request");
  await fillIn(page);
  await setWalletMode(page, "hold");
  const asked = (await visitor.prompts()).length;
  await getPayButton(page).click();
  // Both signatures are given, the payment isn't.
  for (const [index, nextMode] of (["hold", "reject"] as const).entries()) {
    await page.waitForFunction((next) => window.testWallet.prompts()[next] === "eth_signTypedData_v4", asked + index);
    await page.evaluate(async (mode) => {
      window.testWallet.release();
      // One turn for the prompt that was held, and none for the next.
      await Promise.resolve();
      window.testWallet.mode = mode;
    }, nextMode);
  }
  await page.waitForURL(/#\/tasks\//);
  await expect(page.getByText("You declined in the wallet.")).toBeVisible();
  await setWalletMode(page, "accept");
  await page.getByRole("button", { name: "Try again" }).click();
  await expect(page.getByText("Looking for providers and paying them")).toBeVisible();
  const prompts = await visitor.prompts();
  expect(prompts.slice(-3), "gas money, permit and payment, however many jobs there are").toStrictEqual([
    "eth_sendTransaction",
    "eth_signTypedData_v4",
    "eth_sendTransaction",
  ]);

  // Interrupted under an earlier release, continued, and then closed again while jobs are under way.
  await expect(page.getByText("Its 2 jobs")).toBeVisible();
  await expect(page.getByText("If you started this over WalletConnect")).toHaveCount(0);
  await storeAsReleased(page);
  await expect(page.getByText("If you started this over WalletConnect")).toBeVisible();
  // Opening the page pays for nothing, so unpaid jobs need a press.
  if (await page.getByText(/of 2 jobs (is|are) open/).isVisible()) {
    await page.getByRole("button", { name: "Continue" }).click();
    await saveBackup(page);
    await page.getByRole("button", { name: "Try again" }).click();
  }
  await expect(page.getByText(/Looking for providers and paying them|Providers are working on it/)).toBeVisible();
  await page.reload();
  await expect(page.getByText("4 of 4")).toBeVisible();
  await expect(page.getByText(/This browser checked [12] of 2 jobs/)).toBeVisible();
  const agreement = page.getByRole("region", { name: "Agreement" });
  await expect(agreement).toContainText(/^Providers agreed on each of 2 jobs.*Dune Data/);
  await agreement.getByRole("button", { name: "Share the results" }).click();
  await agreement.getByRole("button", { name: "Share", exact: true }).first().click();
  await expect(page.getByRole("link", { name: "Open the certificate" })).toBeVisible();
  await page.getByRole("button", { name: "Close" }).click();
  const results = page.getByRole("region", { name: "Results" });
  await expect(results.getByText("could not convert string to float: 'much'").first()).toBeVisible();
  const [download] = await Promise.all([
    page.waitForEvent("download"),
    page.getByRole("button", { name: "CSV", exact: true }).click(),
  ]);
  expect(readFileSync(await download.path(), "utf8")).toBe(
    "\ufeffrate,name,result,problem\r\n0.5,half,3.25,\r\nmuch,typo,,ValueError: could not convert string to float: 'much'\r\n2,double,13.0,\r\n10,ten,65.0,\r\n",
  );
  const words = await page.getByText("What was left is back in your wallet.").textContent();
  const [, paid = ""] = /You paid ([\d.]+)\stUSD/.exec(words ?? "") ?? [];
  expect(before - (await balanceOf(market, account)), "two jobs, each paid once").toBe(parseUnits(paid, 6));
  await expect(page.getByText("Its 2 jobs")).toBeVisible();
  expect((await visitor.prompts()).length, "nothing more was asked").toBe(prompts.length);
  const runPage = new URL(page.url()).hash;
  await checkPage(page, "tasks");
  await page.setViewportSize(sizes.desktop);
  await visitor.open("#/account");
  await expect(page.getByText(`${paid} tUSD`).first(), "the wallet's spending includes the batch").toBeVisible();
  await visitor.open(runPage);

  // The program waits for other inputs, with the data that all of them share.
  await page.getByRole("button", { name: "Run it again with other data" }).click();
  await expect(page.getByRole("list", { name: "Data files" }).getByText("readings.csv")).toBeVisible();
  await expect(page.getByRole("button", { name: "Choose the table" })).toBeVisible();
  await page.locator("input[type=file]").last().setInputFiles(file("june.csv", "rate,name\n3,triple\n"));
  await expect(page.getByText("analysis.py rate=3 name=triple")).toBeVisible();
  await visitor.open(runPage);

  // What failed is in the form again, to be mended.
  await page.getByRole("button", { name: "Run these again" }).click();
  await expect(page.getByText("failed.csv")).toBeVisible();
  await expect(page.getByText("analysis.py rate=much name=typo")).toBeVisible();
  await visitor.leave();
  await findMoney(visit, market, requester.privateKey);
});

/** Leaves the batch as release 01d8f3d9 stored it, without a run store, and opens its page again. */
async function storeAsReleased(page: Page): Promise<void> {
  const app = page.url();
  await page.goto(new URL("favicon.svg", app).href);
  const { name = "", value } =
    Object.values(await readStored(page)).find(({ value }) => Array.isArray(value) && value[0]?.purse) ?? {};
  const [batch] = value as [Record<string, unknown>];
  for (const field of ["secondPanel", "progress", "requested", "isPursePrivate", "isPurseDerivable"])
    delete batch[field];

  await page.evaluate(
    async ([key, list]) => {
      const change = async (database: string, store: string, edit: (store: IDBObjectStore) => void): Promise<void> => {
        const opening = indexedDB.open(database);
        await new Promise((resolve) => opening.addEventListener("success", resolve));
        const transaction = opening.result.transaction(store, "readwrite");
        edit(transaction.objectStore(store));
        await new Promise((resolve) => transaction.addEventListener("complete", resolve));
        opening.result.close();
      };
      await change("quorate/store", "records", (records) => records.delete(IDBKeyRange.bound("runs/", "runs/~")));
      await change("quorate", "settings", (settings) => [settings.put(list, key), settings.delete("local/moved")]);
    },
    [name, [batch]] as const,
  );
  await page.goto(app);
}

/** What still reaches the account that paid is found in a browser that knows of no run, with the wallet alone. */
async function findMoney(visit: Visit, market: WebMarket, privateKey: Hex): Promise<void> {
  const { client } = market;
  const at = { address: market.network.market, abi: jobMarketAbi, fromBlock: 0n } as const;
  const payer = (await client.getContractEvents({ ...at, eventName: "JobOpened" })).at(-1)?.args.requester as Address;
  await market.fund(payer, 0);
  const { page, open, connect } = await visit({ wallet: { privateKey }, dollars: 0 });
  await open("#/account");
  await connect();
  await page.getByRole("button", { name: "Look for it" }).click();
  await page.getByRole("button", { name: "Take it back" }).click();
  await expect(page.getByText("No forgotten money found.")).toBeVisible();
  expect(await client.getBalance({ address: payer })).toBeLessThan(parseEther("0.01"));
}

async function balanceOf({ client, token: address }: WebMarket, account: Address): Promise<bigint> {
  return await client.readContract({ address, abi: erc20Abi, functionName: "balanceOf", args: [account] });
}

async function fillIn(page: Page): Promise<void> {
  await fillBatch(page, "analysis.py");
  // The requester trusts them already.
  await openDetails(page);
  const selected = page.getByRole("list", { name: "Selected providers" }).getByRole("listitem");
  await expect(selected).toContainText([...TRUSTED]);
}
