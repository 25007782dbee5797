// Sends a member's transactions to the directory contract.
import { getChainTimeouts, getPollIntervalMs } from "@quorate/chain";
import { isQuorateError, pause, RetryableError } from "@quorate/core";
import type { EncodedCall } from "@quorate/sdk/actions";
import { directoryCalls, readServer, sendCall } from "@quorate/sdk/internal/directory";
import { showSending } from "../chain/show-waits.ts";
import type { Context } from "../framework/context.ts";
import { readDirectory } from "./store.ts";
import { syncListing } from "./sync.ts";

const MAX_POLLS = 20;

/** Each of the contract's calls can be repeated, so none needs a journal. */
export async function sendToDirectory(context: Context, activity: string, call: EncodedCall): Promise<void> {
  const { confirmations } = context.network().network;
  const client = await context.signer();

  showSending(context, activity);
  await context.sending(() => sendCall(client, call, { signal: context.signal, confirmations }));
}

/**
 * Reads until there's a result, since other endpoints may be behind the one that gave the receipt.
 *
 * @throws RetryableError `NODES_DISAGREE`
 */
export async function waitUntilVisible<T>(context: Context, read: () => Promise<T | undefined>): Promise<T> {
  const intervalMs = getPollIntervalMs(getChainTimeouts(context.network().network.chainId));
  for (let poll = 0; poll < MAX_POLLS; poll++) {
    const result = await read();
    if (result !== undefined) return result;
    await pause(intervalMs, context.signal);
  }

  throw new RetryableError(
    "NODES_DISAGREE",
    "Your transaction was mined, but your RPC endpoints don't show its effect yet. Run this command again.",
  );
}

/** Puts a server's URL on the chain. If that fails, the server still works for those who join through it. */
export async function announceServer(context: Context, url: string): Promise<void> {
  if (readDirectory(context).listing === undefined) return;

  try {
    const client = await context.reader();
    if ((await readServer(client, context.address())) === url) return;
    await sendToDirectory(context, "listing your server on the chain", directoryCalls.setServer(client.market, url));
    await syncListing(context);
  } catch (error) {
    if (context.signal.aborted || !isQuorateError(error)) throw error;
    context.output.warn(`Your server may not be listed on the chain. ${error.message}`);
  }
}
