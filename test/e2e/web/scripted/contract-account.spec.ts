import type { Locator, Page } from "@playwright/test";
import { generatePrivateKey, privateKeyToAccount } from "viem/accounts";
import { deployAccount } from "../support/contract-account.ts";
import type { JobMarket } from "../support/local-market.ts";
import { startSite } from "../support/own-site.ts";
import { AGREED, CHOSEN, chooseOffers, fillInRequest, getPayButton, publishRequest } from "../support/request-form.ts";
import type { Visitor } from "../support/visitor.ts";
import { setWalletMode } from "../support/wallet.ts";
import { expect, test, type Visit } from "./fixtures.ts";

/** Publishes a request of a contract account and leads it to the button that opens the job. */
async function collectOffers(visit: Visit, market: JobMarket, batches: boolean): Promise<Visitor> {
  const privateKey = generatePrivateKey();
  const contract = await deployAccount(market, privateKeyToAccount(privateKey).address);
  const visitor = await visit({ wallet: { privateKey, contract, batches } });
  await visitor.open("#/request");
  await visitor.connect();
  await fillInRequest(visitor.page, "150");
  const before = (await visitor.prompts()).length;
  await publishRequest(visitor.page);
  expect((await visitor.prompts()).slice(before), "an announcement on chain").toStrictEqual([
    batches ? "wallet_sendCalls" : "eth_sendTransaction",
  ]);
  await chooseOffers(visitor.page);
  await expect(visitor.page.getByText(CHOSEN)).toBeVisible();
  return visitor;
}

/** What the page shows once the chain has the job. */
const startedOf = (page: Page): Locator => page.getByText("They're working on it").or(page.getByText(AGREED));

test("a contract account announces its request on chain, and opens the job with three transactions", async ({
  visit,
  market,
}) => {
  const visitor = await collectOffers(visit, market, false);
  const { page } = visitor;
  await expect(page.getByText("Your wallet will ask three times:")).toBeVisible();
  const paid = (await visitor.prompts()).length;
  await page.getByRole("button", { name: "Pay and start" }).click();
  await expect(startedOf(page)).toBeVisible();
  expect((await visitor.prompts()).slice(paid)).toStrictEqual(Array(3).fill("eth_sendTransaction"));
});

test("a wallet that batches calls pays with one prompt, and only once if its answer is lost", async ({
  visit,
  market,
}) => {
  const visitor = await collectOffers(visit, market, true);
  const { page } = visitor;
  await expect(page.getByText("Your wallet will ask once:")).toBeVisible();
  const paid = (await visitor.prompts()).length;
  await setWalletMode(page, "lose");
  await page.getByRole("button", { name: "Pay and start" }).click();
  await expect(
    page.getByRole("button", { name: "Check again and continue" }).or(startedOf(page)).first(),
  ).toBeVisible();
  await page.reload();
  await expect(startedOf(page)).toBeVisible();
  expect((await visitor.prompts()).slice(paid)).toStrictEqual(["wallet_sendCalls"]);
});

test("a sponsored account without a gas coin runs a program for each line of a table", async ({ visit, market }) => {
  const paymaster = "http://paymaster.localhost/";
  await using site = await startSite(market, { networks: [{ ...market.network, paymaster: { url: paymaster } }] });
  const privateKey = generatePrivateKey();
  const contract = await deployAccount(market, privateKeyToAccount(privateKey).address);
  const { page, open, prompts, leave } = await visit({
    wallet: { privateKey, contract, batches: true, paymaster, isConnected: true },
  });
  await open(`${site.url}#/request`);
  const files = { "rates.csv": "rate\n2\n3\n", "main.js": "print(process.argv.at(-1));" };
  await page
    .locator("input[type=file]")
    .first()
    .setInputFiles(Object.entries(files).map(([name, text]) => ({ name, mimeType: "", buffer: Buffer.from(text) })));
  await page.getByRole("button", { name: "Run it for each line or file" }).click();
  await page.getByText("For each line of a table").click();
  await page.getByRole("button", { name: "rates.csv", exact: true }).click();
  await page.getByRole("button", { name: "Trust the founding providers" }).click();
  await page.getByRole("button", { name: "Run the free preview first" }).click();
  await getPayButton(page).click();
  await expect(page.getByText(/(?<!Agreed in )2 of 2/)).toBeVisible();
  expect(await prompts(), "the request and the payment").toStrictEqual(["wallet_sendCalls", "wallet_sendCalls"]);
  expect(await market.client.getBalance({ address: contract })).toBe(0n);
  await leave();
});
