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
  return receipt;
}
