import { getChainTimeouts } from "@quorate/chain/internal";
import { isQuorateError, type QuorateError, RetryableError } from "@quorate/core";
import type { TransactionReceipt } from "viem";
import { ContractRefused } from "../errors/errors.ts";
import { read } from "../reading/read.ts";
import { awaitReceipt, awaitWallet } from "../wallets/await-wallet.ts";
import { awaitBatch } from "../wallets/send-batch.ts";
import { awaitMined } from "./await-mined.ts";
import { awaitVisible } from "./await-visible.ts";
import { broadcast, isKnown } from "./broadcast.ts";
import { bumpFeeInWallet } from "./bump-fee.ts";
import { findReceipt } from "./find-receipt.ts";
import { isReplaced } from "./is-replaced.ts";
import { type NonceLock, withNonceLock } from "./nonce-lock.ts";
import { requireAccount } from "./send-call.ts";
import {
  type AskedBatch,
  appendTransaction,
  createNonceOptions,
  getWriteOptions,
  type JournaledSender,
  type SentTransaction,
} from "./send-journal.ts";
import type { WriteResult } from "./types.ts";

/** No RPC endpoint takes this long to index a receipt. */
const RECEIPT_LAG_MS = 600_000;

/**
 * Waits for earlier transactions that may still be mined.
 *
 * @param goal The purpose of the transaction that completes the operation. Without one, it waits for all.
 * @returns That transaction, if it was mined. Undefined if nothing is pending, so that a new attempt is safe.
 * @throws RetryableError `TRANSACTION_UNKNOWN` if no receipt arrives, or a wallet never reported whether it sent.
 */
export async function resolvePending<Purpose extends string>(
  sender: JournaledSender<Purpose>,
  goal: Purpose | undefined,
): Promise<SentTransaction<Purpose> | undefined> {
  const { client, logger, about } = sender;
  const { transactions, askedWalletAt, askedBatch } = await sender.load();

  for (const attempt of groupAttempts(transactions)) {
    const [sent] = attempt;
    const outcome = await findOutcome(sender, attempt);
    if (outcome === "dead") continue;

    if (outcome !== "possible") {
      const { status } = await awaitVisible(client, outcome, getWriteOptions(sender));
      if (sent.purpose !== goal || status !== "success") continue;

      // Mined after the caller looked at the chain.
      const { hash } = await awaitReceipt(client, outcome.transactionHash, getWriteOptions(sender));
      return { ...sent, hash };
    }

    logger.info("send.resume", { ...about, hash: sent.hash, purpose: sent.purpose });
    let result: WriteResult;
    try {
      result = await resume(sender, attempt);
    } catch (error) {
      // Only a revert or a replacement proves that it had no effect and that a new attempt is safe.
      if (!hadNoEffect(error)) throw error;
      logger.warn("send.earlier-failed", { ...about, code: error.code, message: error.message });
      continue;
    }
    if (sent.purpose === goal) return { ...sent, hash: result.hash };
  }

  if (askedBatch !== undefined) {
    const end = await resolveBatch(sender, askedBatch);
    if (end === "failed") return undefined;
    if (end !== "unknown") return askedBatch.purpose === goal ? end.sent : undefined;
  }

  if (askedWalletAt !== undefined && !isRepeatSafe(sender)) throw walletUnresponsive(about);
  return undefined;
}

/**
 * Resolves the versions of one transaction, and waits while it may still be mined.
 *
 * @returns Undefined if it had no effect and never will.
 * @throws RetryableError `TRANSACTION_UNKNOWN` if no receipt arrives.
 */
export async function resolveTransaction(sender: JournaledSender<string>): Promise<WriteResult | undefined> {
  const [attempt] = groupAttempts((await sender.load()).transactions);
  if (attempt === undefined || (await findOutcome(sender, attempt)) === "dead") return undefined;

  try {
    return await resume(sender, attempt);
  } catch (error) {
    if (hadNoEffect(error)) return undefined;
    throw error;
  }
}

/** Whether an earlier transaction with this purpose has succeeded, or still could. It neither waits nor sends. */
export async function mayTakeEffect<Purpose extends string>(
  sender: JournaledSender<Purpose>,
  goal: Purpose,
): Promise<boolean> {
  const { transactions, askedWalletAt } = await sender.load();
  if (askedWalletAt !== undefined) return true;

  const attempts = groupAttempts(transactions.filter(({ purpose }) => purpose === goal));
  const outcomes = await Promise.all(attempts.map((attempt) => findOutcome(sender, attempt)));
  return outcomes.some((outcome) => outcome === "possible" || (outcome !== "dead" && outcome.status === "success"));
}

/** Whether a request that left no trace on chain may be repeated. */
function isRepeatSafe({ client, nothingIsPending }: JournaledSender<string>): boolean {
  return nothingIsPending === true || client.hasExplicitNonces === true;
}

function hadNoEffect(error: unknown): error is QuorateError {
  return (
    error instanceof ContractRefused ||
    isQuorateError(error, "TRANSACTION_REPLACED") ||
    isQuorateError(error, "TRANSACTION_REVERTED")
  );
}

/** The error for a wallet that never reported whether it sent a transaction. */
export function walletUnresponsive(details: Readonly<Record<string, string>>): RetryableError {
  return new RetryableError(
    "TRANSACTION_UNKNOWN",
    "Your wallet didn't say if it sent the transaction. Check its history, and wait for anything pending. " +
      "If nothing is, pass `nothingIsPending`.",
    { details },
  );
}

/** Waits for a wallet's call batch, then records it like any other transaction. */
export async function resolveBatch<Purpose extends string>(
  sender: JournaledSender<Purpose>,
  { purpose, id }: AskedBatch<Purpose>,
): Promise<{ readonly sent: SentTransaction<Purpose>; readonly result: WriteResult } | "failed" | "unknown"> {
  const { client, clock, signal, timeoutMs = getChainTimeouts(client.chainId).receiptMs } = sender;
  const end = await awaitBatch(client, id, { signal, timeoutMs });
  if (end === "unknown") return end;

  const { transactions } = await sender.load();
  if (end === "failed") {
    await sender.save({ transactions });
    return end;
  }

  const sent = { purpose, hash: end.hash, from: requireAccount(client).address, sentAt: clock.now() };
  await sender.save({ transactions: [...transactions, sent] });
  return { sent, result: await awaitReceipt(client, end.hash, getWriteOptions(sender)) };
}

/** The versions of one transaction, newest first. They share a nonce. */
type Attempt<Purpose extends string> = readonly [SentTransaction<Purpose>, ...SentTransaction<Purpose>[]];

/** Newest first: an earlier one can no longer be mined once a later one is. */
function groupAttempts<Purpose extends string>(transactions: readonly SentTransaction<Purpose>[]): Attempt<Purpose>[] {
  const attempts: [SentTransaction<Purpose>, ...SentTransaction<Purpose>[]][] = [];
  for (const transaction of [...transactions].reverse()) {
    const { from, nonce } = transaction;
    const known = attempts.find(([newest]) => nonce !== undefined && newest.nonce === nonce && newest.from === from);
    if (known === undefined) attempts.push([transaction]);
    else known.push(transaction);
  }
  return attempts;
}

/** Returns a transaction's receipt, or `dead` if it can never be mined because another one used its nonce. */
async function findOutcome(
  sender: JournaledSender<string>,
  attempt: Attempt<string>,
): Promise<TransactionReceipt | "dead" | "possible"> {
  const { client, clock } = sender;
  const findAnyReceipt = async (): Promise<TransactionReceipt | undefined> => {
    for (const { hash } of attempt) {
      const receipt = await findReceipt(client, hash);
      if (receipt !== undefined) return receipt;
    }
    return undefined;
  };

  const receipt = await findAnyReceipt();
  if (receipt !== undefined) return receipt;

  const [{ nonce, from, hash, raw, sentAt }] = attempt;
  // Only the wallet could resend it.
  if (raw === undefined && isRepeatSafe(sender) && !(await isKnown(client, hash))) return "dead";

  if (nonce === undefined) return "possible";
  const mined = await read(client.public.getTransactionCount({ address: from, blockTag: "latest" }));
  if (mined <= nonce) return "possible";

  const hashes = attempt.map((version) => version.hash);
  // Endpoints prune old account state, but by then the receipt would be available.
  const isGone = (await isReplaced(client, from, nonce, hashes)) ?? Math.abs(clock.now() - sentAt) > RECEIPT_LAG_MS;
  // It may have been mined between the two reads.
  return (await findAnyReceipt()) ?? (isGone ? "dead" : "possible");
}

/**
 * Waits for an earlier call's transaction. For a local account it rebroadcasts and bumps the fee. Wallets do that
 * themselves.
 */
async function resume<Purpose extends string>(
  sender: JournaledSender<Purpose>,
  attempt: Attempt<Purpose>,
): Promise<WriteResult> {
  const { client } = sender;
  const [sent] = attempt;
  const { purpose, hash, raw, nonce, from } = sent;
  const account = requireAccount(client);

  if (raw === undefined || nonce === undefined) {
    const newest = sender.raiseFee === true ? await speedUpInWallet(sender, sent) : sent;
    return await awaitWallet(client, newest, {
      ...getWriteOptions(sender),
      onNonce: createNonceOptions(sender, newest.hash),
    });
  }

  const canSignAgain = account.type === "local" && account.address.toLowerCase() === from.toLowerCase();
  if (!canSignAgain) {
    // It was already broadcast, so a rejection means nothing. Only the receipt matters.
    await broadcast(client, raw, hash).catch(() => {});
    return await awaitWallet(client, sent, getWriteOptions(sender));
  }

  const versions = attempt.flatMap((version) => version.raw ?? []).reverse();
  const outgoing = { nonce, versions, signedAt: sent.sentAt };
  const rebroadcast = async (lock: NonceLock): Promise<void> => {
    const other = lock.pending.find((each) => each.nonce === nonce);
    // Rebroadcasting could replace another payment that now has its nonce.
    const isNonceTaken = other !== undefined && !other.versions.some((version) => versions.includes(version));
    if (isNonceTaken) return;
    sender.signal?.throwIfAborted();

    try {
      await broadcast(client, raw, hash);
      if (other === undefined) await lock.keep(outgoing);
    } catch (error) {
      // An underpriced transaction isn't lost: its fee is bumped right away.
      if (!isQuorateError(error, "TRANSACTION_REJECTED")) throw error;
      await lock.keep({ ...(other ?? outgoing), signedAt: 0 });
    }
  };
  await withNonceLock(client, account.address, rebroadcast, sender.signal);

  return await awaitMined(client, account, outgoing, {
    ...getWriteOptions(sender),
    onSigned: (version) => appendTransaction(sender, { ...version, purpose, sentAt: sender.clock.now() }),
  });
}

/** Asks the wallet to resend the transaction with the same nonce and a higher fee. */
async function speedUpInWallet<Purpose extends string>(
  sender: JournaledSender<Purpose>,
  sent: SentTransaction<Purpose>,
): Promise<SentTransaction<Purpose>> {
  const { client, clock } = sender;
  // A wallet may pick its own nonce. Then both are mined, but only a deposit would take effect twice.
  if (sent.purpose === "deposit") return sent;

  const raised = await bumpFeeInWallet(client, sent.hash);
  if (raised === undefined) return sent;

  const newest = { ...sent, hash: raised, nonce: undefined, sentAt: clock.now() };
  await appendTransaction(sender, newest);
  return newest;
}
