// Turns a command's flags and state folder into the SDK's connection.

import type { Logger } from "@quorate/core";
import type { MarketClient, SendingStore } from "@quorate/sdk";
import { createConnection, type MarketConnection, withSigner } from "@quorate/sdk/internal";
import { openSendingStore } from "@quorate/sdk/internal/node";
import type { LocalAccount } from "viem";
import { readExternalAccount } from "../account/external-accounts.ts";
import type { Output } from "../output/output.ts";
import type { SendingWallet } from "../signer/sending-wallet.ts";
import type { Network } from "../state/config.ts";
import { connect, createWallet } from "./rpc-clients.ts";

/** Signs with a key file or an external signer, and records the account's pending transactions in the state folder. */
export type SigningClient = MarketClient & {
  readonly account: LocalAccount;
  readonly sending: SendingStore;
  /** Present if the signer broadcasts transactions itself. */
  readonly sendingWallet?: SendingWallet;
};

/** A connection with one of the state folder's accounts. */
export type SigningConnection = MarketConnection & { readonly jobs: SigningClient };

/** What connecting needs from a command's context. */
type Context = {
  readonly home: string;
  readonly output: Output;
  readonly logger: Logger;
  readonly signal: AbortSignal;
  network(): { readonly network: Network };
  connection(): Promise<MarketConnection>;
  messageSigner(name: string): Promise<LocalAccount>;
};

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
