import { setTimeout as sleep } from "node:timers/promises";
import { connect } from "quorate/sdk/node";
import { testWallet } from "quorate/sdk/testing";
import { createWalletClient, type Hex, http, publicActions } from "viem";
import { privateKeyToAccount } from "viem/accounts";

const { NETWORK = "local", PRIVATE_KEY, MAX_PRICE } = process.env;
if (NETWORK !== "local" && !(PRIVATE_KEY && MAX_PRICE)) {
  throw new Error("Outside the local market, set PRIVATE_KEY and MAX_PRICE.");
}

const account = PRIVATE_KEY ? privateKeyToAccount(PRIVATE_KEY as Hex) : testWallet();

/** The most that one provider may charge, in whole tokens. */
export const maxPrice = MAX_PRICE ?? "150";
export const quorate = await connect({ network: NETWORK, wallet: account });

const transport = http(quorate.network.rpc[0]);
/** For calls to your own contract. */
export const wallet = createWalletClient({ account, transport, pollingInterval: 1_000 }).extend(publicActions);

export async function waitForSuccess(hash: Hex) {
  const receipt = await wallet.waitForTransactionReceipt({ hash });
  if (receipt.status !== "success") throw new Error(`Transaction ${hash} reverted.`);

  // Rollups give a receipt before its block, and reads show the old state until then.
  for (let seconds = 0; seconds < 180; seconds++) {
    if ((await wallet.getBlockNumber({ cacheTime: 0 })) >= receipt.blockNumber) return receipt;
    await sleep(1_000);
  }
  throw new Error(`Transaction ${hash} has a receipt, but your RPC endpoint doesn't show its block yet.`);
}
