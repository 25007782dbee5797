import { isQuorateError, type QuorateError, RetryableError } from "@quorate/core";
import type { TransactionReceipt } from "viem";
import type { WriteResult } from "../actions/types.ts";
import { ContractRefused } from "../errors.ts";
import { awaitMined, RECEIPT_TIMEOUT_MS } from "./await-mined.ts";
import { awaitReceipt, awaitWallet } from "./await-wallet.ts";
import { broadcast, isKnown } from "./broadcast.ts";
import { findReceipt } from "./find-receipt.ts";
import { isReplaced } from "./is-replaced.ts";
import { outbidInWallet } from "./outbid.ts";
import { read } from "./read.ts";
import { awaitBatch } from "./send-batch.ts";
import { accountOf } from "./send-call.ts";
import {
  type AskedBatch,
  append,
  type JournaledSender,
  numbers,
  type SentTransaction,
  writeOptions,
} from "./send-journal.ts";
import { type Turn, takeTurn } from "./turn.ts";

/** No node of a chain is this late with a receipt, milliseconds. */
const RECEIPT_LAG_MS = 600_000;

/**
 * Waits for what was sent before and may still be mined.
 *
 * @param sender Client, progress.
 * @param goal Purpose that ends the matter once it is mined.
 * @returns The transaction of this purpose, if it was mined; undefined when nothing is pending and a new attempt is safe.
 * @throws RetryableError `TRANSACTION_UNKNOWN` when a receipt does not come, or a wallet never said whether it sent.
 */
export async function finishSent<Purpose extends string>(
  sender: JournaledSender<Purpose>,
  goal: Purpose,
): Promise<SentTransaction<Purpose> | undefined> {
  const { client, logger, about } = sender;
  const { transactions, askedWalletAt, askedBatch } = await sender.load();
  for (const attempt of attemptsOf(transactions)) {
    const [sent] = attempt;
    const fate = await fateOf(sender, attempt);
    if (fate === "dead") continue;
    if (fate !== "possible") {
      if (sent.purpose !== goal || fate.status !== "success") continue;
      // Mined after the caller looked at the chain.
      return { ...sent, hash: (await awaitReceipt(client, fate.transactionHash, writeOptions(sender))).hash };
    }
    logger.info("send.resume", { ...about, hash: sent.hash, purpose: sent.purpose });
    let result: WriteResult;
    try {
      result = await resume(sender, attempt);
    } catch (error) {
      // Reverted or replaced: it has no effect, and a new attempt is safe. Nothing else says so.
      if (hadNoEffect(error)) {
        logger.warn("send.earlier-failed", { ...about, code: error.code, message: error.message });
        continue;
      }
      throw error;
    }
    if (sent.purpose === goal) return { ...sent, hash: result.hash };
  }
  if (askedBatch !== undefined) {
    const end = await finishBatch(sender, askedBatch);
    if (end === "failed") return undefined;
    if (end !== "unknown") return askedBatch.purpose === goal ? end.sent : undefined;
  }
  if (askedWalletAt !== undefined && sender.nothingIsPending !== true) {
    throw walletSilent(about);
  }
  return undefined;
}

/**
 * Finds out what became of one call, and waits while it may still be mined.
 *
 * @param sender Client, progress that holds versions of one transaction.
 * @returns Undefined when it has no effect and never will have one.
 * @throws RetryableError `TRANSACTION_UNKNOWN` when a receipt does not come.
 */
export async function finishOne(sender: JournaledSender<string>): Promise<WriteResult | undefined> {
  const [attempt] = attemptsOf((await sender.load()).transactions);
  if (attempt === undefined || (await fateOf(sender, attempt)) === "dead") return undefined;
  try {
    return await resume(sender, attempt);
  } catch (error) {
    if (hadNoEffect(error)) return undefined;
    throw error;
  }
}

function hadNoEffect(error: unknown): error is QuorateError {
  return (
    error instanceof ContractRefused ||
    isQuorateError(error, "TRANSACTION_REPLACED") ||
    isQuorateError(error, "TRANSACTION_REVERTED")
  );
}

/** A wallet that was asked and never said whether it sent. */
export function walletSilent(details: Readonly<Record<string, string>>): RetryableError {
  return new RetryableError(
    "TRANSACTION_UNKNOWN",
    "Your wallet didn't say if it sent the transaction. Check its history, and wait for anything pending. If nothing is, pass `nothingIsPending`.",
    { details },
  );
}

/** Waits for calls that the wallet was asked to send as one; from then on they are a transaction like others. */
export async function finishBatch<Purpose extends string>(
  sender: JournaledSender<Purpose>,
  { purpose, id }: AskedBatch<Purpose>,
): Promise<{ readonly sent: SentTransaction<Purpose>; readonly result: WriteResult } | "failed" | "unknown"> {
  const { client, clock, signal, timeoutMs = RECEIPT_TIMEOUT_MS } = sender;
  const end = await awaitBatch(client, id, { signal, timeoutMs });
  if (end === "unknown") return end;
  const { transactions } = await sender.load();
  if (end === "failed") {
    await sender.save({ transactions });
    return end;
  }
  const sent = { purpose, hash: end.hash, from: accountOf(client).address, sentAt: clock.now() };
  await sender.save({ transactions: [...transactions, sent] });
  return { sent, result: await awaitReceipt(client, end.hash, writeOptions(sender)) };
}

/** Versions of one transaction, newest first: all have the same number. */
type Attempt<Purpose extends string> = readonly [SentTransaction<Purpose>, ...SentTransaction<Purpose>[]];

/** Newest first: an earlier one can no longer be mined once a later one is. */
function attemptsOf<Purpose extends string>(transactions: readonly SentTransaction<Purpose>[]): Attempt<Purpose>[] {
  const attempts: [SentTransaction<Purpose>, ...SentTransaction<Purpose>[]][] = [];
  for (const transaction of [...transactions].reverse()) {
    const { from, nonce } = transaction;
    const known = attempts.find(([newest]) => nonce !== undefined && newest.nonce === nonce && newest.from === from);
    if (known === undefined) attempts.push([transaction]);
    else known.push(transaction);
  }
  return attempts;
}

/** What became of a transaction: its receipt, or `dead` when it can never be mined, because another one took its number. */
async function fateOf(
  { client, clock, nothingIsPending }: JournaledSender<string>,
  attempt: Attempt<string>,
): Promise<TransactionReceipt | "dead" | "possible"> {
  const receiptOf = async (): Promise<TransactionReceipt | undefined> => {
    for (const { hash } of attempt) {
      const receipt = await findReceipt(client, hash);
      if (receipt !== undefined) return receipt;
    }
    return undefined;
  };
  const receipt = await receiptOf();
  if (receipt !== undefined) return receipt;
  const [{ nonce, from, hash, raw, sentAt }] = attempt;
  // Only its wallet could send it again, and the owner says that nothing waits there.
  if (raw === undefined && nothingIsPending === true && !(await isKnown(client, hash))) return "dead";
  if (nonce === undefined) return "possible";
  const mined = await read(client.public.getTransactionCount({ address: from, blockTag: "latest" }));
  if (mined <= nonce) return "possible";
  const hashes = attempt.map((version) => version.hash);
  // Nodes forget what an account had sent before some old block; by then the receipt would be there.
  const isGone = (await isReplaced(client, from, nonce, hashes)) ?? Math.abs(clock.now() - sentAt) > RECEIPT_LAG_MS;
  // Mined between the questions?
  return (await receiptOf()) ?? (isGone ? "dead" : "possible");
}

/** Waits for a transaction of an earlier call. An own key sends it again and raises its fee; a wallet does so for itself. */
async function resume<Purpose extends string>(
  sender: JournaledSender<Purpose>,
  attempt: Attempt<Purpose>,
): Promise<WriteResult> {
  const { client } = sender;
  const [sent] = attempt;
  const { purpose, hash, raw, nonce, from } = sent;
  const account = accountOf(client);
  if (raw === undefined || nonce === undefined) {
    const newest = sender.raiseFee === true ? await raiseInWallet(sender, sent) : sent;
    return await awaitWallet(client, newest, { ...writeOptions(sender), onNumbered: numbers(sender, newest.hash) });
  }
  if (account.type !== "local" || account.address.toLowerCase() !== from.toLowerCase()) {
    // It was out before, so a refusal says nothing: only the receipt decides.
    await broadcast(client, raw, hash).catch(() => {});
    return await awaitWallet(client, sent, writeOptions(sender));
  }
  const versions = attempt.flatMap((version) => version.raw ?? []).reverse();
  const outgoing = { nonce, versions, signedAt: sent.sentAt };
  const take = async (turn: Turn): Promise<void> => {
    const other = turn.pending.find((each) => each.nonce === nonce);
    // Sent again it would push out another payment that has its number now.
    if (other !== undefined && !other.versions.some((version) => versions.includes(version))) return;
    try {
      await broadcast(client, raw, hash);
      if (other === undefined) await turn.keep(outgoing);
    } catch (error) {
      // Too cheap by now is no reason to give up: its fee is raised at once.
      if (!isQuorateError(error, "TRANSACTION_REJECTED")) throw error;
      await turn.keep({ ...(other ?? outgoing), signedAt: 0 });
    }
  };
  await takeTurn(client, account.address, take, sender.signal);
  return await awaitMined(client, account, outgoing, {
    ...writeOptions(sender),
    onSigned: (version) => append(sender, { ...version, purpose, sentAt: sender.clock.now() }),
  });
}

/** Asks the wallet for the same transaction with the same number and a higher fee. */
async function raiseInWallet<Purpose extends string>(
  sender: JournaledSender<Purpose>,
  sent: SentTransaction<Purpose>,
): Promise<SentTransaction<Purpose>> {
  const { client, clock } = sender;
  // A wallet may choose the number itself. Then both are mined, and only a deposit would count twice.
  if (sent.purpose === "deposit") return sent;
  const raised = await outbidInWallet(client, sent.hash);
  if (raised === undefined) return sent;
  const newest = { ...sent, hash: raised, nonce: undefined, sentAt: clock.now() };
  await append(sender, newest);
  return newest;
}
