// Sends a member's transactions to the directory contract.
import { getChainTimeouts, getPollIntervalMs } from "@quorate/chain/internal";
import { isQuorateError, pause, RetryableError } from "@quorate/core/internal";
import type { EncodedCall } from "@quorate/sdk/actions";
import { directoryCalls, readServer, sendCall } from "@quorate/sdk/internal/directory";
import { isSafe } from "../account/external-accounts.ts";
import { getSafeFile, writeSafeFile } from "../account/safe-file.ts";
import { showSending } from "../chain/show-waits.ts";
import type { Context } from "../framework/context.ts";
import { withoutResult } from "../framework/subcommand.ts";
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

/**
 * Puts a server's URL on the chain. If that fails, the server still works for those who join through it.
 *
 * @returns For a Safe, the batch file that does so.
 */
export async function announceServer(context: Context, url: string): Promise<string | undefined> {
  if (readDirectory(context).listing === undefined) return undefined;

  try {
    const client = await context.reader();
    const account = context.address();
    if ((await readServer(client, account)) === url) return undefined;

    const call = directoryCalls.setServer(client.market, url);
    if (isSafe(context.home, account)) {
      const step = { description: `list ${url} as its server`, calls: [call] };
      await writeSafeFile(withoutResult(context, "as steps"), account, "serve", [step]);
      return getSafeFile(context, "serve");
    }
    await sendToDirectory(context, "listing your server on the chain", call);
    await syncListing(context);
  } catch (error) {
    if (context.signal.aborted || !isQuorateError(error)) throw error;
    context.output.warn(`Your server may not be listed on the chain. ${error.message}`);
  }
  return undefined;
}
