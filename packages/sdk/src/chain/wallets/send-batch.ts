import { FatalError, pause, type QuorateError, RetryableError } from "@quorate/core/internal";
import {
  type Chain,
  type GetCallsStatusReturnType,
  type Hex,
  toHex,
  UnknownBundleIdError,
  type WalletClient,
} from "viem";
import type { MarketClient } from "../clients/market-client.ts";
import type { EncodedCall } from "../sending/types.ts";
import { classifyWalletError } from "./classify-wallet-error.ts";
import { getWalletCapabilities } from "./wallet-capabilities.ts";
import { requireWalletChain, toWalletError } from "./wallet-errors.ts";

/**
 * A new call batch ID. It's stored before the wallet is asked, so that the batch can be found if the response is lost.
 */
export function newBatchId(): Hex {
  return toHex(crypto.getRandomValues(new Uint8Array(32)));
}

/**
 * Asks the wallet to send calls atomically, with the client's paymaster if the wallet takes one. Check its capabilities
 * first.
 *
 * @returns The wallet's ID for the batch. Undefined if it says that it can't, in which case nothing was sent.
 * @throws `WRONG_CHAIN`, and the errors of {@link toWalletError}.
 */
export async function sendBatch(
  client: MarketClient,
  calls: readonly EncodedCall[],
  id: Hex,
  signal: AbortSignal | undefined,
): Promise<string | undefined> {
  await requireWalletChain(client);

  const { paymaster } = client;
  const wallet = client.wallet as WalletClient;
  const isSponsored = paymaster !== undefined && (await getWalletCapabilities(client)).takesPaymaster;
  signal?.throwIfAborted();

  try {
    const sent = await wallet.sendCalls({
      account: wallet.account,
      chain: wallet.chain ?? ({ id: client.chainId } as Chain),
      calls: calls.map(({ to, data, value }) => (value === 0n ? { to, data } : { to, data, value })),
      forceAtomic: calls.length > 1,
      id,
      ...(isSponsored && { capabilities: { paymasterService: paymaster } }),
    });
    return sent.id;
  } catch (cause) {
    if (classifyWalletError(cause) === "unsupported") return undefined;
    throw toWalletError("calls", cause);
  }
}

/** The outcome of a call batch. */
export type BatchOutcome = { readonly hash: Hex } | "failed" | "unknown";

/**
 * Waits until the wallet reports the outcome of a call batch.
 *
 * @returns Its transaction, `failed` if it had no effect, or `unknown` if the wallet doesn't know it or doesn't
 *   respond.
 * @throws RetryableError `TRANSACTION_UNKNOWN` if it stays pending.
 */
export async function awaitBatch(
  client: MarketClient,
  id: string,
  options: { readonly signal?: AbortSignal | undefined; readonly timeoutMs: number },
): Promise<BatchOutcome> {
  const { signal, timeoutMs } = options;
  const until = performance.now() + timeoutMs;

  for (let failures = 0; ; ) {
    signal?.throwIfAborted();
    let found: GetCallsStatusReturnType;
    try {
      found = await (client.wallet as WalletClient).getCallsStatus({ id });
    } catch (cause) {
      failures += 1;
      if (failures === MAX_ATTEMPTS || cause instanceof UnknownBundleIdError) return "unknown";
      await pause(POLL_MS, signal);
      continue;
    }
    failures = 0;

    const receipt = found.receipts?.at(-1);
    if (found.status === "failure") return "failed";
    // Wallets that follow the first draft of EIP-5792 call a mined batch confirmed, even if it reverted.
    if (found.status === "success" && receipt !== undefined) {
      return receipt.status === "reverted" ? "failed" : { hash: receipt.transactionHash };
    }

    if (performance.now() > until) {
      throw new RetryableError(
        "TRANSACTION_UNKNOWN",
        "The wallet has the calls, but they aren't mined yet. A shared account may be waiting for its other owners. " +
          "Finish or cancel them in the wallet before you try again.",
      );
    }
    await pause(POLL_MS, signal);
  }
}

const POLL_MS = 1_000;
/** After this many consecutive failures, the wallet counts as unresponsive. */
const MAX_ATTEMPTS = 5;

/** The error for a call batch that reverted or was dropped. */
export function batchFailed(): QuorateError {
  return new FatalError(
    "TRANSACTION_REVERTED",
    "The wallet says that the calls had no effect: they were canceled or undone. " +
      "Read the job's or query's state and try again.",
  );
}
