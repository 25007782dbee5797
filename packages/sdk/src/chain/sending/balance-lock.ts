import { isQuorateError, pause, QuorateError, RetryableError } from "@quorate/core/internal";
import type { MarketClient } from "../clients/market-client.ts";
import { ContractRefused } from "../errors/errors.ts";
import { read } from "../reading/read.ts";
import { awaitMined } from "./await-mined.ts";
import { type NonceLock, withNonceLock } from "./nonce-lock.ts";
import { requireAccount } from "./send-call.ts";
import type { WriteOptions } from "./types.ts";

/** How often to try a payment whose balances changed before it was sent. */
const MAX_ATTEMPTS = 4;

/** How often to poll a wallet's account for pending transactions. */
const MAX_POLLS = 10;

/** Errors that mean a payment was based on stale balances. */
const STALE_BALANCE_CODES: ReadonlySet<string> = new Set(["INSUFFICIENT_FREE_BALANCE", "TOKEN_ALLOWANCE_TOO_LOW"]);

/**
 * Runs a payment under the account's nonce lock, so that no other payment spends the same balance. It retries with
 * fresh balances if another user of the key was faster, or an RPC endpoint returned stale state.
 *
 * @param pay Reads balances, signs and sends. The function that it returns is awaited after the lock is released.
 * @throws Errors of `pay`; RetryableError `ACCOUNT_BUSY` if the balances keep changing.
 */
export async function withBalanceLock<T>(
  client: MarketClient,
  options: Pick<WriteOptions, "signal">,
  pay: (lock: NonceLock) => Promise<{ mined(): Promise<T> }>,
): Promise<T> {
  const { address, type } = requireAccount(client);

  for (let attempt = 1; ; attempt++) {
    try {
      const sent = await withNonceLock(client, address, pay, options.signal);
      return await sent.mined();
    } catch (error) {
      const isStaleBalance = error instanceof ContractRefused && STALE_BALANCE_CODES.has(error.code);
      if (!isStaleBalance) throw error;

      // A retry would prompt the wallet again, and a mined transaction has cost gas, so leave that decision to the
      // user.
      const isRetryFree = type === "local" && error.details?.hash === undefined;
      if (!isRetryFree || attempt === MAX_ATTEMPTS) throw busy(address, error);
      await pause(client.public.pollingInterval, options.signal);
    }
  }
}

function busy(address: string, cause: QuorateError): RetryableError {
  return new RetryableError(
    "ACCOUNT_BUSY",
    `Another payment of ${address} changed its balance at the same moment, perhaps from another computer. ` +
      "This one had no effect. Try again.",
    { cause, details: { code: cause.code } },
  );
}

/**
 * Waits until the account has no pending transactions, so that balances and permit nonces are current.
 *
 * @throws RetryableError `TRANSACTION_UNKNOWN` if an earlier transaction stays pending.
 */
export async function drain(
  client: MarketClient,
  lock: NonceLock,
  options: Pick<WriteOptions, "signal" | "timeoutMs">,
): Promise<void> {
  const account = requireAccount(client);
  if (account.type !== "local") {
    // A wallet's pending transactions are its owner's business. After a few polls, go ahead and let the chain decide.
    for (let poll = 1; poll < MAX_POLLS && (await hasPendingTransaction(client)); poll++) {
      await pause(client.public.pollingInterval, options.signal);
    }
    return;
  }

  const { signal, timeoutMs } = options;
  for (const outgoing of lock.pending) {
    try {
      await awaitMined(client, account, outgoing, { lock, signal, timeoutMs });
    } catch (error) {
      // It reverted or was replaced, so it's no longer pending. Its sender gets the error.
      if (!(error instanceof QuorateError) || isQuorateError(error, "TRANSACTION_UNKNOWN")) throw error;
    }
  }
}

/** Whether the account has a pending transaction. */
export async function hasPendingTransaction(client: MarketClient): Promise<boolean> {
  const { address } = requireAccount(client);
  const [mined, known] = await read(
    Promise.all([
      client.public.getTransactionCount({ address, blockTag: "latest" }),
      client.public.getTransactionCount({ address, blockTag: "pending" }),
    ]),
  );
  return known > mined;
}
