// Turns a command's flags and state folder into a network's clients.

import type { Logger } from "@quorate/core";
import type { MarketClient, SendingStore } from "@quorate/sdk/internal";
import { createNetworkClients, type NetworkClients, withSigner } from "@quorate/sdk/internal";
import { openSendingStore } from "@quorate/sdk/internal/node";
import type { LocalAccount } from "viem";
import { readExternalAccount } from "../account/external-accounts.ts";
import type { Output } from "../output/output.ts";
import type { SendingWallet } from "../signer/sending-wallet.ts";
import type { Network } from "../state/config.ts";
import { createWallet, openPublicClient } from "./rpc-clients.ts";

/** Signs with a key file or an external signer, and records the account's pending transactions in the state folder. */
export type SigningClient = MarketClient & {
  readonly account: LocalAccount;
  readonly sending: SendingStore;
  /** Present if the signer broadcasts transactions itself. */
  readonly sendingWallet?: SendingWallet;
};

/** A network's clients, with one of the state folder's accounts. */
export type SigningClients = NetworkClients & { readonly jobs: SigningClient };

/** What connecting needs from a command's context. */
type ClientSource = {
  readonly home: string;
  readonly output: Output;
  readonly logger: Logger;
  readonly signal: AbortSignal;
  network(): { readonly network: Network };
  clients(): Promise<NetworkClients>;
  messageSigner(name: string): Promise<LocalAccount>;
};

/** Connects to the selected network, and verifies its chain ID. */
export async function openClients(context: ClientSource): Promise<NetworkClients> {
  const { network } = context.network();
  return createNetworkClients(network, await openPublicClient(network, context), context.logger);
}

/** Unlocks an account, and adds it to the command's clients. */
export async function openSigningClients(context: ClientSource, name: string): Promise<SigningClients> {
  const { network } = context.network();
  const { chainId } = network;
  const account = await context.messageSigner(name);
  const reader = await context.clients();

  const external = readExternalAccount(context.home, name);
  let sendingWallet: SendingWallet | undefined;
  if (external?.type === "wallet") {
    const { createSendingWallet } = await import("../signer/sending-wallet.ts");
    sendingWallet = createSendingWallet(external, account, reader.jobs.public, chainId, context);
  }

  const wallet = sendingWallet?.client ?? createWallet(account, network, context);
  const sending = openSendingStore(context.home, { chainId, account: account.address });
  const clients = withSigner(reader, { wallet, sending, hasExplicitNonces: sendingWallet !== undefined });
  return { ...clients, jobs: { ...clients.jobs, account, sending, ...(sendingWallet && { sendingWallet }) } };
}
