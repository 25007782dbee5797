// Turns a command's flags and state folder into the SDK's connection.
import { createConnection, type MarketConnection, withSigner } from "@quorate/sdk/internal";
import { openSendingStore } from "@quorate/sdk/internal/node";
import { readExternalAccount } from "../account/external-accounts.ts";
import type { Context, SigningConnection } from "../framework/context.ts";
import type { SendingWallet } from "../signer/sending-wallet.ts";
import { connect, createWallet } from "./rpc-clients.ts";

/** Connects to the selected network, and verifies its chain ID. */
export async function openConnection(context: Context): Promise<MarketConnection> {
  const { network } = context.network();
  return createConnection(network, await connect(network, context), context.logger);
}

/** Unlocks an account, and adds it to the command's connection. */
export async function openSigningConnection(context: Context, name: string): Promise<SigningConnection> {
  const { network } = context.network();
  const { chainId } = network;
  const account = await context.messageSigner(name);
  const reader = await context.connection();

  const external = readExternalAccount(context.home, name);
  let sendingWallet: SendingWallet | undefined;
  if (external?.type === "wallet") {
    const { createSendingWallet } = await import("../signer/sending-wallet.ts");
    sendingWallet = createSendingWallet(external, account, reader.jobs.public, chainId, context);
  }

  const wallet = sendingWallet?.client ?? createWallet(account, network, context);
  const sending = openSendingStore(context.home, { chainId, account: account.address });
  const connection = withSigner(reader, { wallet, sending, hasExplicitNonces: sendingWallet !== undefined });
  return { ...connection, jobs: { ...connection.jobs, account, sending, ...(sendingWallet && { sendingWallet }) } };
}
