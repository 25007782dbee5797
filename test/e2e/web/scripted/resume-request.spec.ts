import type { Page } from "@playwright/test";
import { parseAbiItem } from "viem";
import { reloadWhenSaved } from "../support/drafts.ts";
import { AGREED, CHOSEN, chooseOffers, setPriceLimit, takeExample } from "../support/request-form.ts";
import { setWalletMode } from "../support/wallet.ts";
import { expect, test } from "./fixtures.ts";

const deposited = parseAbiItem(
  "event Deposited(address indexed token, address indexed account, address payer, uint96 amount)",
);

test("a request that is interrupted at each step continues, and is paid once", async ({ visit, market, chain }) => {
  const visitor = await visit({ wallet: "funded" });
  const { page } = visitor;
  const reload = async (): Promise<void> => {
    await reloadWhenSaved(page);
    await expect(page.getByRole("heading", { level: 1 }).first()).toBeVisible();
  };
  await visitor.open("#/request");
  await visitor.connect();

  // The form: files, the run, typed terms and options survive.
  await takeExample(page, "A year of weather in Seattle");
  await reload();
  await expect(page.getByRole("list", { name: "Data files" }).getByText("seattle-weather.csv")).toBeVisible();
  await setPriceLimit(page, "145");
  await page.getByText("Show me the offers before I pay.").click();
  await expect(page.getByRole("button", { name: "Ask for offers" })).toBeEnabled();
  await reload();
  await expect(page.getByRole("button", { name: "Ask for offers" })).toBeVisible();
  await page.getByRole("button", { name: "Advanced" }).click();
  await expect(page.getByLabel("Maximum price per provider")).toHaveValue("145");

  // The wallet is asked to sign the request, and the page is gone: nothing is published, and the form is still there.
  await setWalletMode(page, "hold");
  await duringPrompt(page, "eth_signTypedData_v4", () => page.getByRole("button", { name: "Ask for offers" }).click());
  await reload();
  await visitor.open("#/jobs");
  await page.getByRole("list", { name: "Not paid yet" }).getByRole("link").click();
  await expect(page.getByText("This job didn't reach anybody")).toBeVisible();
  await page.getByRole("button", { name: "Discard it and go to the form" }).click();
  await page.getByRole("button", { name: "Ask for offers" }).click();

  // Offers come again from the relays, trust stays.
  await chooseOffers(page);
  await expect(page.getByText(CHOSEN)).toBeVisible();
  await reload();
  await expect(page.getByText(CHOSEN)).toBeVisible();

  // The permit is held: after a reload, the wallet is asked again without another press.
  await setWalletMode(page, "hold");
  await duringPrompt(page, "eth_signTypedData_v4", () => page.getByRole("button", { name: "Pay and start" }).click());
  await page.addInitScript(() => Object.assign(window.testWallet, { mode: "hold" }));
  await duringPrompt(page, "eth_signTypedData_v4", reload);

  // The transaction is held after the permit: whether the wallet sent is not known to the page.
  await duringPrompt(page, "eth_sendTransaction", () =>
    page.evaluate(() => {
      window.testWallet.release();
      window.testWallet.mode = "hold";
    }),
  );
  await reload();
  await expect(page.getByText("Your wallet was asked to pay, and its answer was lost.")).toBeVisible();
  await setWalletMode(page, "accept");
  await page.getByRole("button", { name: "Check again and continue" }).click();
  await chain.pauseAfterNextTransaction(page);
  await page.getByRole("button", { name: "My wallet shows nothing pending: send again" }).click();
  await expect(page.getByText("They're working on it")).toBeVisible();
  await chain.resume();
  await reload();
  await expect(page.getByText(AGREED)).toBeVisible();

  const deposits = await market.client.getLogs({
    address: market.network.market,
    event: deposited,
    args: { account: visitor.account ?? "0x" },
    fromBlock: 0n,
  });
  expect(deposits.length, "the escrow was paid in once").toBe(1);
});

/** Does something, and waits until the wallet was asked. */
async function duringPrompt(page: Page, method: string, act: () => Promise<void>): Promise<void> {
  const before = await page.evaluate(() => window.testWallet.prompts().length);
  await act();
  await page.waitForFunction(
    ([wanted, count]) => {
      const prompts = window.testWallet.prompts();
      return prompts.length > count && prompts.at(-1) === wanted;
    },
    [method, before] as const,
  );
}
