import type { Page } from "@playwright/test";
import { createWalletClient, type Hex, http } from "viem";
import { privateKeyToAccount } from "viem/accounts";
import { expect, test } from "./support/fixtures.ts";
import { savePicture } from "./support/looks.ts";
import { CHOSEN, chooseOffers, fillInRequest, publishRequest } from "./support/request-form.ts";
import { connectWallet } from "./support/visitor.ts";
import { setWalletMode } from "./support/wallet.ts";

test.use({ hasDelays: true });

const GWEI = 10n ** 9n;

test("a payment that no block takes is canceled in the wallet, sent again with a higher fee, and paid once", async ({
  visit,
  market,
  chain,
}) => {
  const visitor = await visit({ wallet: "funded" });
  const { page, context, privateKey } = visitor;
  await context.clock.install();
  await visitor.open("#/request");
  await visitor.connect();
  await fillInRequest(page, "150");
  await publishRequest(page);
  await chooseOffers(page);
  await expect(page.getByText(CHOSEN)).toBeVisible();

  await chain.holdBaseFee(20n * GWEI);
  const payTooLittle = async (tab: Page, button: string): Promise<void> => {
    await setWalletMode(tab, "cheap");
    await tab.getByRole("button", { name: button }).click();
    await expect(tab.getByText("Waiting for the chain")).toBeVisible();
    // The app calls a transaction slow after 30 seconds.
    await context.clock.fastForward(30_000);
    await expect(tab.getByText("No block has taken your transaction yet.")).toBeVisible();
  };
  await payTooLittle(page, "Pay and start");
  await savePicture(page, "payment-too-cheap");
  const { url, spent } = { url: page.url(), spent: await visitor.prompts() };
  await page.close();

  const account = privateKeyToAccount(privateKey as Hex);
  const wallet = createWalletClient({ account, transport: http(market.rpc) });
  const nonce = await market.client.getTransactionCount({ address: account.address });
  const fees = { maxFeePerGas: 60n * GWEI, maxPriorityFeePerGas: 2n * GWEI };
  const hash = await wallet.sendTransaction({ chain: null, to: account.address, nonce, ...fees });
  expect((await market.client.waitForTransactionReceipt({ hash })).status).toBe("success");

  const back = await context.newPage();
  await back.goto(url);
  await connectWallet(back);
  await expect(back.getByText("This transaction was canceled or replaced in your wallet.")).toBeVisible();
  await savePicture(back, "payment-canceled");
  expect(spent.filter((method) => method === "eth_sendTransaction").length).toBe(1);
  const asked = (): Promise<number> =>
    back.evaluate(() => window.testWallet.prompts().filter((method) => method === "eth_sendTransaction").length);
  expect(await asked(), "a look asks the wallet for nothing").toBe(0);

  await payTooLittle(back, "Send it again");
  await setWalletMode(back, "accept");
  await chain.pauseAfterNextTransaction(back);
  await back.getByRole("button", { name: "Ask my wallet for a higher fee" }).click();
  await expect(back.getByText("They're working on it")).toBeVisible();
  expect(await asked()).toBe(2);
});
