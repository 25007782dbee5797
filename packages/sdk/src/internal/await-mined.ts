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

/** How long a receipt is waited for unless told, milliseconds. */
export const RECEIPT_TIMEOUT_MS = 180_000;

/** Age of a signature after which today's fees are looked at, milliseconds. */
const OUTBID_AFTER_MS = 30_000;

/** After so many looks in a row at which the number is used and no receipt is there, its block is looked for. */
const LOOKS = 5;

/** What {@link awaitMined} needs beside the transaction. */
export type AwaitMinedOptions = WriteOptions & {
  /** Names the cause when it reverted. */
  readonly call?: CallOrCreation | undefined;
  /** The account's turn, when the caller has it. */
  readonly turn?: Turn | undefined;
};

/**
 * Waits until a transaction of a local account is mined. Meanwhile it is sent again, and signed again with a higher fee when gas
 * costs more than it offers; so is whatever the account sent before and the chain has to take first.
 *
 * @param client - market client with the account
 * @param account - sender
 * @param outgoing - the transaction
 * @param options - signal, time limit, confirmations, hook before a new version is sent
 * @returns hash and receipt of the version that was mined
 * @throws the contract's refusal; TRANSACTION_UNKNOWN; TRANSACTION_REPLACED when another transaction took its number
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
  // One that was signed long ago may be far too cheap: no need to wait for it first.
  let pushAt = performance.now() + (isOlderThan(outgoing, patienceMs) ? 0 : patienceMs / 2);
  let pushing: Promise<void> | undefined;
  let tooDear = false;
  let used = 0;
  const done = new AbortController();
  const push = async (own: Turn): Promise<void> => {
    // Not the turn's own count: it may last for blocks.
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
        // A disk that is full by now doesn't undo what was mined, and the chain says the same next time.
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
        // In the background: whoever has the turn may wait for a block, and this one's receipt may come first.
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
    // What it signs would be stored in the caller's record after the caller went on.
    await pushing;
  }
}

function isOlderThan({ signedAt }: Outgoing, ms: number): boolean {
  const age = Date.now() - signedAt;
  // A clock that was set back must not stop everything until the old time returns.
  return age >= ms || age < 0;
}

/** Receipt of any version; whether the number is used without one. Undefined when the node is silent: that says nothing. */
async function look(
  client: MarketClient,
  address: Address,
  nonce: number,
  hashes: Set<Hex>,
): Promise<{ readonly receipt?: TransactionReceipt; readonly isUsed: boolean } | undefined> {
  try {
    // Somebody who waited for a later transaction of the account may have raised the fee of this one.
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
    // It was out before: only the receipt decides.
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
