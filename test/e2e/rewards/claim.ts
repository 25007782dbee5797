import type { Hex } from "viem";
import { privateKeyToAddress } from "viem/accounts";
import { press, withPage } from "../launch/browser.ts";
import { walletScripts } from "../web/support/wallet.ts";
import type { Treasury } from "./treasury.ts";

/** A member opens the link for the first time, connects their wallet, and presses Claim. */
export async function claimInBrowser({ chain }: Treasury, link: string, privateKey: Hex, name: string): Promise<void> {
  const owner = privateKeyToAddress(privateKey);
  const wallet = { privateKey, owner, chainId: await chain.getChainId(), rpc: chain.transport.url as string };

  await withPage(name, async (page) => {
    for (const script of await walletScripts(wallet)) await page.addInitScript(script);
    await page.goto(link);
    await press(page, "Connect Test Wallet");
    await press(page, "Claim");
    await page.getByText(/^The contract paid /).waitFor();
  });
}
