import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import type { Page } from "@playwright/test";
import { fuelFor } from "@quorate/core/internal";
import { engines } from "@quorate/sandbox/internal";
import { getAccount } from "@quorate/sdk/actions";
import { makePackage, type PreparedPackage } from "@quorate/sdk/steps";
import { readTable } from "@quorate/tables";
import { type Address, erc20Abi, parseUnits } from "viem";
import { privateKeyToAddress } from "viem/accounts";
import { expect, test } from "./support/fixtures.ts";
import type { WebMarket } from "./support/local-market.ts";
import { checkPage } from "./support/looks.ts";
import { seedSampleQuestions } from "./support/samples.ts";
import { seedRequester } from "./support/seed.ts";

const MATCHES = "These entries add up to your market balance on the chain.";

test("the ledger adds up to the chain's balance after a job with a refund, a failed job and a question", async ({
  visit,
  market,
}) => {
  const requester = await seedRequester(market);
  const done = await requester.settleJob();
  const failed = await requester.settleJob(failingProgram());
  const { privateKey, stored } = await requester.user();
  const { asker, answered } = await seedSampleQuestions(market, privateKey);
  const account = privateKeyToAddress(privateKey);
  const { page, open } = await visit({ user: { privateKey, stored: { ...stored, ...asker.stored } } });
  await open("#/account");
  await expect(page.getByText(MATCHES)).toBeVisible();

  await expect
    .poll(async () => (await readLedger(page)).map(({ type, link }) => [type, link]))
    .toStrictEqual([
      ["Job", `#/jobs/${done}`],
      ["Job", `#/jobs/${failed}`],
      ["Question", `#/questions/${answered}`],
    ]);
  const rows = await readLedger(page);
  const balance = await readBalance(market, account);
  expect(balance, "the last refund").toBeGreaterThan(0n);
  expect(addUp(rows, 0n)).toBe(balance);

  const { client, token } = market;
  const wallet = await client.readContract({
    address: token,
    abi: erc20Abi,
    functionName: "balanceOf",
    args: [account],
  });
  const readFigure = async (label: string) =>
    parseAmount(await page.getByRole("main").locator(`span:text-is("${label}")`).locator("+ *").textContent());
  expect(await readFigure("In your wallet")).toBe(wallet);
  expect(await readFigure("Market balance")).toBe(balance);
  expect(await readFigure("Available to spend")).toBe(wallet + balance);
  expect(await readFigure("Spent so far"), "the wallet got 5,100").toBe(parseUnits("5100", 6) - wallet - balance);
  await checkPage(page, "ledger");

  const saving = page.waitForEvent("download");
  await page.getByRole("button", { name: "Export as CSV" }).click();
  const exported = await readTable(readFileSync(await (await saving).path()), { decimal: "." });
  expect(exported.rows.map(([, , , id, amount = ""]) => [id, parseUnits(amount, 6)])).toStrictEqual(
    [done, failed, answered].map((id, index) => [id, rows[index]?.amount]),
  );

  // The other side of the same payments: earnings, fees and bonds.
  for (const contract of [market.providers[0]?.provider, market.network.demo?.provider]) {
    assert.ok(contract);
    const provider = await visit({ wallet: { contract, isConnected: true }, dollars: 0 });
    await provider.open("#/account");
    await expect(provider.page.getByText(MATCHES)).toBeVisible();
    for (const name of ["Bond posted", "Bond returned", "Earnings"])
      await expect(provider.page.getByRole("cell", { name }).first()).toBeVisible();
    await provider.leave();
  }
});

test("the ledger has an opening balance if old blocks weren't read, and says when it doesn't add up", async ({
  visit,
  market,
  chain,
}) => {
  const requester = await seedRequester(market);
  await requester.settleJob();
  const user = await requester.user();
  const account = privateKeyToAddress(user.privateKey);
  const opening = await readBalance(market, account);
  expect(opening, "the refund").toBeGreaterThan(0n);
  await chain.mine(10);
  const openAccount = async (changes: object): Promise<Page> => {
    const { context, page, open } = await visit({ user });
    const networks = [{ ...market.network, ...changes }];
    await context.route("**/config.json", (route) => route.fulfill({ json: { version: 1, networks } }));
    await open("#/account");
    return page;
  };

  const misconfigured = await openAccount({ fromBlock: Number(await market.client.getBlockNumber()) - 3 });
  const warning = misconfigured.getByText(/^These entries add up to 0\.00\stUSD, but your balance on the chain is/);
  expect(parseAmount(await warning.locator("span").last().textContent())).toBe(opening);
  await misconfigured.close();

  const recent = await openAccount({ firstVisitBlocks: 5 });
  expect(
    parseAmount(
      await recent
        .getByText(/^Opening balance/)
        .locator("span")
        .textContent(),
    ),
  ).toBe(opening);
  await requester.settleJob();
  await expect(recent.getByRole("cell", { name: "Job", exact: true })).toBeVisible();
  const balance = await readBalance(market, account);
  expect(addUp(await readLedger(recent), opening)).toBe(balance);

  await recent.getByRole("button", { name: "Read the whole history" }).click();
  await expect(recent.getByText(MATCHES)).toBeVisible();
  await expect(recent.getByRole("cell", { name: "Job", exact: true })).toHaveCount(2);
  expect(addUp(await readLedger(recent), 0n)).toBe(balance);
});

type Row = {
  readonly type: string;
  readonly link: string;
  readonly amount: bigint;
  readonly fromWallet: bigint;
  readonly balance: bigint;
};

/** The rows on screen, oldest first. */
async function readLedger(page: Page): Promise<readonly Row[]> {
  const rows = await page
    .getByRole("region", { name: "Ledger" })
    .locator("tbody tr")
    .evaluateAll((all) =>
      all.map((row) => ({
        cells: [...row.children].map((cell) => cell.textContent),
        note: row.querySelector("p")?.textContent ?? "",
        link: row.querySelector("a")?.getAttribute("href") ?? "",
      })),
    );
  return rows.reverse().map(({ cells, link, note }) => ({
    type: cells[0] ?? "",
    link,
    amount: parseAmount(cells.at(-2)),
    fromWallet: parseAmount(/([\d,.]+\stUSD) from your wallet/.exec(note)?.[1] ?? "0.00 tUSD"),
    balance: parseAmount(cells.at(-1)),
  }));
}

/** Adds up the rows, and checks each running balance on the way. */
function addUp(rows: readonly Row[], opening: bigint): bigint {
  return rows.reduce((before, { type, amount, fromWallet, balance }) => {
    expect(balance, `the balance after "${type}"`).toBe(before + fromWallet + amount);
    return balance;
  }, opening);
}

function parseAmount(text: string | null | undefined): bigint {
  assert.ok(text);
  expect(text).toMatch(/^[+−]?[\d,]+\.\d{2,}\stUSD$/);
  return parseUnits(text.replace("−", "-").replaceAll(/[^\d.-]/g, ""), 6);
}

/** An account's available balance in both markets. */
async function readBalance({ client, network, token }: WebMarket, account: Address): Promise<bigint> {
  assert.ok(network.queryMarket);
  const read = (market: Address) =>
    getAccount({ public: client, chainId: network.chainId, market }, { token, account });
  const [jobs, questions] = await Promise.all([read(network.market), read(network.queryMarket)]);
  return jobs.free + questions.free;
}

function failingProgram(): PreparedPackage {
  const engine = engines.find(({ name }) => name === "quickjs");
  assert.ok(engine);
  const limits = { fuel: fuelFor(20_000), memoryBytes: 64 * 1024 ** 2, outputBytes: 65_536, wallTimeMs: 20_000 };
  return makePackage({
    manifest: { version: 1, engine, program: "fail.js", args: [], env: {}, limits },
    files: { "fail.js": Buffer.from('export default () => { throw new Error("No rate was given."); };') },
  });
}
