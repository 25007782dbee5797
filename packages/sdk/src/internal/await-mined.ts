import { pause, RetryableError } from "@quorate/core";
import { type Address, type Hex, keccak256, type LocalAccount, type TransactionReceipt } from "viem";
import type { CallOrCreation, WriteOptions, WriteResult } from "../actions/types.ts";
import type { MarketClient } from "../client.ts";
import { broadcast } from "./broadcast.ts";
import { findReceipt } from "./find-receipt.ts";
import { isReplaced } from "./is-replaced.ts";
import { outbid } from "./outbid.ts";
import { revertOf } from "./revert-of.ts";
import { findOutgoing, type Outgoing, settleOutgoing, type Turn, takeTurn } from "./turn.ts";

/** The default for `timeoutMs`. */
export const RECEIPT_TIMEOUT_MS = 180_000;

/** How old a signature has to be before its fees are compared with current ones. */
const OUTBID_AFTER_MS = 30_000;

/** After this many consecutive polls with a used nonce but no receipt, search for the block that used it. */
const LOOKS = 5;

/** Options of {@link awaitMined}. */
export type AwaitMinedOptions = WriteOptions & {
  /** Used to find the revert reason. */
  readonly call?: CallOrCreation | undefined;
  /** The account's nonce lock, if the caller holds it. */
  readonly turn?: Turn | undefined;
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
  outgoing: Outgoing,
  options: AwaitMinedOptions,
): Promise<WriteResult> {
  const { signal, turn, confirmations = 1, timeoutMs = RECEIPT_TIMEOUT_MS } = options;
  const { address } = account;
  const { nonce } = outgoing;
  const patienceMs = client.outbidAfterMs ?? OUTBID_AFTER_MS;
  const until = performance.now() + timeoutMs;
  const hashes = new Set(outgoing.versions.map((raw) => keccak256(raw)));
  // An old signature may be far too cheap, so don't wait before bumping it.
  let pushAt = performance.now() + (isOlderThan(outgoing, patienceMs) ? 0 : patienceMs / 2);
  let pushing: Promise<void> | undefined;
  let tooDear = false;
  let used = 0;
  const done = new AbortController();
  const push = async (own: Turn): Promise<void> => {
    // Don't use the lock's cached nonces: it may have been held for several blocks.
    const mined = await client.public.getTransactionCount({ address, blockTag: "latest" });
    for (const each of own.pending.filter((other) => other.nonce >= mined && other.nonce <= nonce)) {
      const isNext = each.nonce === mined && isOlderThan(each, patienceMs);
      const end = isNext ? await outbid(client, account, own, each, each.nonce === nonce ? options : {}) : "enough";
      if (each.nonce === nonce) tooDear = end === "too dear";
      if (end !== "sent") await sendAgain(client, each);
    }
  };
  try {
    for (;;) {
      signal?.throwIfAborted();
      const found = await look(client, address, nonce, hashes);
      if (found?.receipt !== undefined && (await isDeep(client, found.receipt, confirmations))) {
        const { receipt } = found;
        // A full disk doesn't undo a mined transaction, and the chain will report it again next time.
        const settling = (turn?.settle(nonce) ?? settleOutgoing(client, address, nonce)).catch(() => {});
        if (turn !== undefined) await settling;
        if (receipt.status === "reverted") throw await revertOf(client, receipt, options.call, address);
        return { hash: receipt.transactionHash, receipt };
      }
      used = found?.isUsed === true ? used + 1 : 0;
      if (used > 0 && used % LOOKS === 0 && (await isReplaced(client, address, nonce, [...hashes])) === true) {
        throw replaced(hashes, address, nonce);
      }
      if (performance.now() > until) throw unseen(hashes, tooDear);
      if (performance.now() >= pushAt && pushing === undefined) {
        pushAt = performance.now() + patienceMs / 2;
        // In the background, because the lock's holder may be waiting for a block, and this receipt may arrive first.
        pushing = (turn === undefined ? takeTurn(client, address, push, done.signal) : push(turn))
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

function isOlderThan({ signedAt }: Outgoing, ms: number): boolean {
  const age = Date.now() - signedAt;
  // If the clock was set back, don't stall until it catches up.
  return age >= ms || age < 0;
}

/**
 * Polls for any version's receipt, and for whether the nonce is used. Undefined if the RPC endpoint doesn't respond.
 */
async function look(
  client: MarketClient,
  address: Address,
  nonce: number,
  hashes: Set<Hex>,
): Promise<{ readonly receipt?: TransactionReceipt; readonly isUsed: boolean } | undefined> {
  try {
    // A caller that waited for a later transaction of the account may have bumped this one's fee.
    for (const raw of (await findOutgoing(client, address, nonce))?.versions ?? []) hashes.add(keccak256(raw));
    for (const hash of [...hashes].reverse()) {
      const receipt = await findReceipt(client, hash);
      if (receipt !== undefined) return { receipt, isUsed: true };
    }
    return { isUsed: (await client.public.getTransactionCount({ address, blockTag: "latest" })) > nonce };
  } catch {
    return undefined;
  }
}

async function isDeep(
  client: MarketClient,
  { blockNumber }: TransactionReceipt,
  confirmations: number,
): Promise<boolean> {
  if (confirmations <= 1) return true;
  try {
    return (await client.public.getBlockNumber({ cacheTime: 0 })) - blockNumber + 1n >= BigInt(confirmations);
  } catch {
    return false;
  }
}

async function sendAgain(client: MarketClient, { versions }: Outgoing): Promise<void> {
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
    `Another transaction of ${address} was faster, so transaction ${[...hashes].at(-1)} had no effect. Someone may use the same key on another computer. Try again.`,
    { details: { hash: [...hashes].at(-1) as Hex, nonce } },
  );
}

function unseen(hashes: ReadonlySet<Hex>, tooDear: boolean): RetryableError {
  const hash = [...hashes].at(-1) as Hex;
  const why = tooDear
    ? "Gas costs more than your limit now. Wait until it's cheaper, or raise the limit (`maxFeePerGas`, quorate network add NAME --max-fee GWEI)."
    : "It may still be mined.";
  return new RetryableError(
    "TRANSACTION_UNKNOWN",
    `Transaction ${hash} isn't in a block yet. ${why} Find out what happened to it before you pay again.`,
    { details: { hash } },
  );
}
