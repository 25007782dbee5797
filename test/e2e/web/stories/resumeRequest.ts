import assert from "node:assert/strict";
import type { Page } from "playwright-core";
import { parseAbiItem } from "viem";
import type { Stage } from "../support/stage.ts";
import { AGREED, CHOSEN, chooseCompanies, goToPrice, takeExample } from "./requestAndWatch.ts";

const deposited = parseAbiItem(
  "event Deposited(address indexed token, address indexed account, address payer, uint96 amount)",
);
const SETTLED_TIMEOUT_MS = 240_000;

/** A page is loaded anew at each step of a request, also while the wallet is being asked: nothing is lost, nothing is paid twice. */
export async function resumeRequest(stage: Stage): Promise<void> {
  const visitor = await stage.visitor({ wallet: "funded" });
  const { page } = visitor;
  const reload = async (): Promise<void> => {
    await page.reload();
    await page.getByRole("heading", { level: 1 }).first().waitFor();
  };
  await visitor.open("#/request");
  await visitor.connect();

  // The form: files, the run, typed terms and the step itself survive.
  await takeExample(page, "A year of weather in Seattle");
  await reload();
  await page.getByRole("list", { name: "Data files" }).getByText("seattle-weather.csv").waitFor();
  await goToPrice(page, "145");
  await reload();
  await page.getByRole("button", { name: "Ask for offers" }).waitFor();
  await page.getByRole("button", { name: "Advanced" }).click();
  assert.equal(await page.getByLabel("Maximum price per company").inputValue(), "145");

  // The wallet is asked to sign the request, and the page is gone: keys are stored, nothing is published.
  await hold(page);
  await duringPrompt(page, "eth_signTypedData_v4", () => page.getByRole("button", { name: "Ask for offers" }).click());
  await reload();
  await page.getByText("Your last job didn't reach anybody").waitFor();
  await page.getByRole("link", { name: "Continue with it" }).click();
  await page.getByText("This job didn't reach anybody").waitFor();
  await page.getByRole("button", { name: "Send it again" }).click();

  // Offers come again from the relays, trust stays.
  await chooseCompanies(page);
  await page.getByText(CHOSEN).waitFor();
  await reload();
  await page.getByText(CHOSEN).waitFor();

  // The permit is held: a reload leads back to the offers.
  await hold(page);
  const open = (): Promise<void> => page.getByRole("button", { name: "Pay and start" }).click();
  await duringPrompt(page, "eth_signTypedData_v4", open);
  await reload();
  await page.getByText(CHOSEN).waitFor();

  // The transaction is held after the permit: whether the wallet sent is not known to the page.
  await hold(page);
  await duringPrompt(page, "eth_signTypedData_v4", open);
  await duringPrompt(page, "eth_sendTransaction", () =>
    page.evaluate(() => {
      window.testWallet.release();
      window.testWallet.mode = "hold";
    }),
  );
  await reload();
  await page.getByText("Your wallet was asked to pay, and its answer was lost.").waitFor();
  await page.getByRole("button", { name: "Check again and continue" }).click();
  await page.getByRole("button", { name: "My wallet shows nothing pending: send again" }).click();
  await page.getByText("They're working on it").waitFor();
  await reload();
  await page.getByText(AGREED).waitFor({ timeout: SETTLED_TIMEOUT_MS });

  const deposits = await stage.client.getLogs({
    address: stage.market.network.market,
    event: deposited,
    args: { account: visitor.account ?? "0x" },
    fromBlock: 0n,
  });
  assert.equal(deposits.length, 1, "the escrow was paid in once");
}

async function hold(page: Page): Promise<void> {
  await page.evaluate(() => {
    window.testWallet.mode = "hold";
  });
}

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
