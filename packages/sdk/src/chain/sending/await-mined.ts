import { getChainTimeouts } from "@quorate/chain/internal";
import { pause, RetryableError } from "@quorate/core/internal";
import { type Address, type Hex, keccak256, type LocalAccount, type TransactionReceipt } from "viem";
import type { MarketClient } from "../clients/market-client.ts";
import { isConfirmed } from "./await-visible.ts";
import { broadcast } from "./broadcast.ts";
import { bumpFee } from "./bump-fee.ts";
import { RAISE_FEE_LIMIT } from "./fee-limit.ts";
import { findReceipt } from "./find-receipt.ts";
import { isReplaced } from "./is-replaced.ts";
import { findPending, type NonceLock, type PendingTransaction, removeMined, withNonceLock } from "./nonce-lock.ts";
import { findRevertReason } from "./revert-reason.ts";
import type { CallOrCreation, WriteOptions, WriteResult } from "./types.ts";

/** After this many consecutive polls with a used nonce but no receipt, search for the block that used it. */
const MAX_POLLS = 5;

/** A replacement is rare, so an unused nonce is only read on every so many polls. */
const POLLS_PER_NONCE_READ = 4;

/** Options of {@link awaitMined}. */
export type AwaitMinedOptions = WriteOptions & {
  /** Used to find the revert reason. */
  readonly call?: CallOrCreation | undefined;
  /** The account's nonce lock, if the caller holds it. */
  readonly lock?: NonceLock | undefined;
};

/**
 * Waits until a local account's transaction is mined. Meanwhile it rebroadcasts the transaction, and bumps its fee if
 * gas prices have risen. It does the same for the account's earlier transactions, which must be mined first.
 *
 * @returns The hash and receipt of the version that was mined.
 * @throws A contract revert; `TRANSACTION_UNKNOWN`; `TRANSACTION_REPLACED` if another transaction used its nonce.
 */
export async function awaitMined(
  client: MarketClient,
  account: LocalAccount,
  outgoing: PendingTransaction,
  options: AwaitMinedOptions,
): Promise<WriteResult> {
  const { signal, lock, confirmations = 1 } = options;
  const { receiptMs, stuckMs } = getChainTimeouts(client.chainId, confirmations);
  const { address } = account;
  const { nonce } = outgoing;
  const bumpAfterMs = client.outbidAfterMs ?? stuckMs;
  const until = performance.now() + (options.timeoutMs ?? receiptMs);

  const hashes = new Set(outgoing.versions.map((raw) => keccak256(raw)));

  // An old signature may be far too cheap, so don't wait before bumping it.
  let pushAt = performance.now() + (isOlderThan(outgoing, bumpAfterMs) ? 0 : bumpAfterMs / 2);
  let pushing: Promise<void> | undefined;
  let isTooExpensive = false;
  const done = new AbortController();

  /** Rebroadcasts every transaction up to this one, and bumps the fee of the first if it's stuck. */
  const push = async (held: NonceLock): Promise<void> => {
    // Don't use the lock's cached nonces: it may have been held for several blocks.
    const mined = await client.public.getTransactionCount({ address, blockTag: "latest" });
    const queue = held.pending.filter((other) => other.nonce >= mined && other.nonce <= nonce);

    for (const each of queue) {
      const isAwaited = isVersionOf(each, hashes);
      const isStuck = each.nonce === mined && isOlderThan(each, bumpAfterMs);
      const bump = isStuck ? await bumpFee(client, account, held, each, isAwaited ? options : {}) : "enough";
      if (isAwaited) isTooExpensive = bump === "too expensive";
      if (bump !== "sent") await rebroadcast(client, each);
    }
  };

  try {
    let pollsWithUsedNonce = 0;
    for (let polls = 1; ; polls++) {
      signal?.throwIfAborted();
      const readsNonce = pollsWithUsedNonce > 0 || polls % POLLS_PER_NONCE_READ === 0;
      const found = await poll(client, address, nonce, hashes, readsNonce);

      if (found?.receipt !== undefined && (await isConfirmed(client, found.receipt, confirmations))) {
        const { receipt } = found;
        // A full disk doesn't undo a mined transaction, and the chain will report it again next time.
        const settling = (lock?.settle(nonce) ?? removeMined(client, address, nonce)).catch(() => {});
        if (lock !== undefined) await settling;

        if (receipt.status === "reverted") throw await findRevertReason(client, receipt, options.call, address);
        return { hash: receipt.transactionHash, receipt };
      }

      pollsWithUsedNonce = found?.isUsed === true ? pollsWithUsedNonce + 1 : 0;
      const mayBeReplaced = pollsWithUsedNonce > 0 && pollsWithUsedNonce % MAX_POLLS === 0;
      if (mayBeReplaced && (await isReplaced(client, address, nonce, [...hashes])) === true) {
        throw replaced(hashes, address, nonce);
      }

      if (performance.now() > until) {
        const blocking = await findBlockingNonce(client, address, nonce).catch(() => undefined);
        throw blocking === undefined ? receiptTimeout(hashes, isTooExpensive) : blocked(hashes, address, blocking);
      }

      if (performance.now() >= pushAt && pushing === undefined) {
        pushAt = performance.now() + bumpAfterMs / 2;
        // In the background, because the lock's holder may be waiting for a block, and this receipt may arrive first.
        pushing = (lock === undefined ? withNonceLock(client, address, push, done.signal) : push(lock))
          .catch(() => {})
          .finally(() => {
            pushing = undefined;
          });
      }

      await pause(client.public.pollingInterval, signal);
    }
  } finally {
    done.abort();
    // Otherwise a new version could be stored in the caller's record after the caller has moved on.
    await pushing;
  }
}

/** If a process dies right after signing, another payment gets the same nonce. Its receipt isn't this one's. */
function isVersionOf({ versions }: PendingTransaction, hashes: ReadonlySet<Hex>): boolean {
  return versions.some((raw) => hashes.has(keccak256(raw)));
}

function isOlderThan({ signedAt }: PendingTransaction, ms: number): boolean {
  const age = Date.now() - signedAt;
  // If the clock was set back, don't stall until it catches up.
  return age >= ms || age < 0;
}

/**
 * Polls for any version's receipt, and for whether the nonce is used. Undefined if the RPC endpoint doesn't respond.
 */
async function poll(
  client: MarketClient,
  address: Address,
  nonce: number,
  hashes: Set<Hex>,
  readsNonce: boolean,
): Promise<{ readonly receipt?: TransactionReceipt; readonly isUsed: boolean } | undefined> {
  try {
    // A caller that waited for a later transaction of the account may have bumped this one's fee.
    const pending = await findPending(client, address, nonce).catch(() => undefined);
    const versions = pending !== undefined && isVersionOf(pending, hashes) ? pending.versions : [];
    for (const raw of versions) hashes.add(keccak256(raw));

    for (const hash of [...hashes].reverse()) {
      const receipt = await findReceipt(client, hash);
      if (receipt !== undefined) return { receipt, isUsed: true };
    }

    if (!readsNonce) return { isUsed: false };
    return { isUsed: (await client.public.getTransactionCount({ address, blockTag: "latest" })) > nonce };
  } catch {
    return undefined;
  }
}

/** An earlier nonce that someone else used. Replacing it could cancel their payment, so it's only reported. */
async function findBlockingNonce(client: MarketClient, address: Address, nonce: number): Promise<number | undefined> {
  const next = await client.public.getTransactionCount({ address, blockTag: "latest" });
  const isForeign = next < nonce && (await findPending(client, address, next)) === undefined;
  return isForeign ? next : undefined;
}

async function rebroadcast(client: MarketClient, { versions }: PendingTransaction): Promise<void> {
  const raw = versions.at(-1) as Hex;
  try {
    await broadcast(client, raw, keccak256(raw));
  } catch {
    // It was already broadcast, so only the receipt matters.
  }
}

function replaced(hashes: ReadonlySet<Hex>, address: Address, nonce: number): RetryableError {
  return new RetryableError(
    "TRANSACTION_REPLACED",
    `Another transaction of ${address} was faster, so transaction ${[...hashes].at(-1)} had no effect. ` +
      "Someone may use the same key on another computer. Try again.",
    { details: { hash: [...hashes].at(-1) as Hex, nonce } },
  );
}

function blocked(hashes: ReadonlySet<Hex>, address: Address, blockingNonce: number): RetryableError {
  const hash = [...hashes].at(-1) as Hex;
  return new RetryableError(
    "TRANSACTION_UNKNOWN",
    `Transaction ${hash} waits behind nonce ${blockingNonce} of ${address}, which seems to be from elsewhere. ` +
      "If a block explorer shows that it's stuck or lost, speed it up, or cancel it: send 0 to yourself with its nonce and a higher fee. " +
      "Yours can then be mined, so don't pay again.",
    { details: { hash, blockingNonce } },
  );
}

function receiptTimeout(hashes: ReadonlySet<Hex>, isTooExpensive: boolean): RetryableError {
  const hash = [...hashes].at(-1) as Hex;
  const why = isTooExpensive
    ? `Gas costs more than your limit now, so wait until it's cheaper. ${RAISE_FEE_LIMIT}`
    : "It may still be mined.";
  return new RetryableError(
    "TRANSACTION_UNKNOWN",
    `Transaction ${hash} isn't in a block yet. ${why} Find out what happened to it before you pay again.`,
    { details: { hash } },
  );
}
