import { findWaitedBlock } from "@quorate/chain/internal";
import { type Hex, numberToHex } from "viem";
import type { OutboxContext } from "./context.ts";
import { askAll, type EndpointView, type ReceiptView } from "./endpoints.ts";
import { isExpired, type Pass } from "./read-chain.ts";
import { send, sendIfDue } from "./send.ts";
import { sign } from "./sign.ts";
import { findRevertReason } from "./simulate.ts";
import type { StoredItem, StoredTransaction } from "./store.ts";

/** Passes in which a nonce must appear used by another transaction before the call gets a new one. */
const FOREIGN_NONCE_ROUNDS = 3;

/** Endpoints keep a transaction's receipt for at least this long: Reth's `--full` for 34 minutes of 0.2 s blocks. */
const RECEIPTS_KEPT_MS = 1_800_000;

/** A receipt and the endpoint that returned it. */
type FoundReceipt = {
  readonly view: EndpointView;
  readonly receipt: ReceiptView;
  readonly kind: StoredTransaction["kind"];
};

/** Advances an item that has a nonce: signs it, checks for receipts and rebroadcasts it. */
export async function track(context: OutboxContext, item: StoredItem, pass: Pass): Promise<void> {
  const nonce = item.nonce as number;

  const kind = isExpired(item, pass) ? "cancel" : "call";
  const signed = item.status === "assigned" ? await sign(context, item, pass, kind) : item;
  if (signed === undefined) return;

  const transactions = context.store.transactions(item.id, nonce);
  if (pass.nonce <= nonce && signed.minedHash === undefined) return sendIfDue(context, signed, transactions, pass);

  const { found, isComplete } = await findReceipts(context, transactions, pass);
  if (found.length > 0) await settle(context, signed, found, pass);
  else if (signed.minedHash === undefined) await checkForeignNonce(context, signed, transactions, isComplete, pass);
  else if (isComplete) await handleReorg(context, signed, transactions, pass);
}

/** Receipts of the newest transaction that has any, and whether every endpoint answered. */
async function findReceipts(
  { logger }: OutboxContext,
  transactions: readonly StoredTransaction[],
  { signal, views }: Pass,
): Promise<{ readonly found: readonly FoundReceipt[]; readonly isComplete: boolean }> {
  const endpoints = views.map((view) => view.endpoint);
  let isComplete = true;
  for (const { hash, kind } of transactions.toReversed()) {
    const answers = await askAll(endpoints, signal, logger, (endpoint) => endpoint.receipt(hash, signal));

    const found = answers.flatMap((answer, index) =>
      "value" in answer && answer.value !== undefined
        ? [{ view: views[index] as EndpointView, receipt: answer.value, kind }]
        : [],
    );
    isComplete &&= answers.every((answer) => "value" in answer);
    if (found.length > 0) return { found, isComplete };
  }
  return { found: [], isComplete };
}

/** Stores the receipt, and the outcome once enough blocks and time have passed. */
async function settle(
  context: OutboxContext,
  item: StoredItem,
  found: readonly FoundReceipt[],
  pass: Pass,
): Promise<void> {
  const { doubts, policy, store } = context;
  doubts.delete(item.id);

  // Use the block that most endpoints report, so that one liar can't stall the item. Ties go to the newer one.
  const support = (each: FoundReceipt): number =>
    found.filter((other) => other.receipt.blockHash === each.receipt.blockHash).length;
  const ranked = found.toSorted((a, b) => support(b) - support(a) || b.receipt.blockNumber - a.receipt.blockNumber);
  const { receipt, kind } = ranked[0] as FoundReceipt;

  let current = item;
  const isNewReceipt = item.minedHash !== receipt.hash || item.blockHash !== receipt.blockHash;
  if (isNewReceipt) {
    const { hash: minedHash, blockNumber, blockHash, gasUsed, fee = null } = receipt;
    const seen = { minedHash, blockNumber, blockHash, gasUsed, fee };
    current = store.change(item.id, { status: "included", ...seen, problem: null });
    context.step("receipt-stored", current);
  }

  // Enough endpoints must see it confirmed, both in blocks and in time.
  const confirmed = found.filter(
    (each) =>
      each.receipt.blockHash === receipt.blockHash &&
      each.view.head.number - each.receipt.blockNumber >= policy.confirmations,
  );
  if (confirmed.length < policy.agreement) return;
  const agedCount = await countAged(context, confirmed, pass);
  if (agedCount < policy.agreement) return;

  if (kind === "cancel") {
    const message = `Chain time passed ${item.validUntil}, so a canceling transfer used up the nonce.`;
    return context.finish(current, "abandoned", { code: "EXPIRED", message });
  }
  if (receipt.succeeded) return context.finish(current, "mined");

  const reason = await findRevertReason(context, current, receipt, pass);
  context.finish(current, "reverted", reason);
}

/** Counts the endpoints at which a receipt's block is old enough. */
async function countAged(
  { logger, policy }: OutboxContext,
  found: readonly FoundReceipt[],
  { signal }: Pass,
): Promise<number> {
  if (policy.confirmationSeconds === 0) return found.length;
  const endpoints = found.map(({ view }) => view.endpoint);
  const ages = await askAll(endpoints, signal, logger, async (endpoint, index) => {
    const { view, receipt } = found[index] as FoundReceipt;
    return view.head.timestamp - (await endpoint.readTimestamp(receipt.blockNumber, signal));
  });
  return ages.filter((age) => "value" in age && age.value >= policy.confirmationSeconds).length;
}

/** The transaction was reorged out, so rebroadcast it to every endpoint now. */
async function handleReorg(
  context: OutboxContext,
  item: StoredItem,
  transactions: readonly StoredTransaction[],
  pass: Pass,
): Promise<void> {
  const { key, minedHash: hash, blockNumber } = item;
  context.logger.warn("outbox.taken-back", { key, hash, blockNumber });
  const unseen = { minedHash: null, blockNumber: null, blockHash: null, gasUsed: null, fee: null };
  context.store.change(item.id, { status: "broadcast", ...unseen });
  if (pass.nonce <= (item.nonce as number)) await send(context, transactions, pass);
}

/**
 * Handles a used nonce without any receipt of ours: either someone else signs with this key, or receipts lag. The call
 * only gets a new nonce once every endpoint confirms this at finality depth, and never after a long absence.
 */
async function checkForeignNonce(
  context: OutboxContext,
  item: StoredItem,
  transactions: readonly StoredTransaction[],
  isComplete: boolean,
  pass: Pass,
): Promise<void> {
  const { address, doubts, endpoints, logger, store } = context;
  const isSure =
    isComplete && pass.views.length === endpoints.length && (await isForeignNonce(context, item, transactions, pass));
  const rounds = isSure ? (doubts.get(item.id) ?? 0) + 1 : 0;

  doubts.set(item.id, rounds);
  if (rounds < FOREIGN_NONCE_ROUNDS)
    return context.waitFor(item, {
      code: "NONCE_USED",
      message:
        `Nonce ${item.nonce} is used, but no endpoint shows yet which of our transactions used it. ` +
        "It may be another program with this key.",
    });

  doubts.delete(item.id);
  const lastSentAt = Math.max(...transactions.map(({ signedAt, sentAt }) => sentAt ?? signedAt));
  if (context.clock.now() - lastSentAt > RECEIPTS_KEPT_MS) {
    return context.finish(item, "abandoned", {
      code: "OUTCOME_UNKNOWN",
      message:
        `Nonce ${item.nonce} is used, and the endpoints may have pruned its receipt by now. The call may have ` +
        "been mined, so it isn't sent again. Contract state shows whether it took effect.",
    });
  }

  logger.error("outbox.nonce-taken", { key: item.key, nonce: item.nonce });
  store.change(item.id, {
    status: "queued",
    nonce: null,
    problem: {
      code: "NONCE_TAKEN",
      message:
        `Another program used nonce ${item.nonce} of ${address}. The call gets a new nonce. ` +
        "Let only one program send with this key.",
    },
  });
}

/** Whether every endpoint says that the nonce was used long ago, and by none of these transactions. */
async function isForeignNonce(
  { address, logger, policy }: OutboxContext,
  item: StoredItem,
  transactions: readonly StoredTransaction[],
  { signal, views }: Pass,
): Promise<boolean> {
  const wait = { blocks: Math.max(1, policy.confirmations), seconds: policy.confirmationSeconds };
  const endpoints = views.map((view) => view.endpoint);
  const answers = await askAll(endpoints, signal, logger, async (endpoint, index) => {
    const { head } = views[index] as EndpointView;
    const then = await findWaitedBlock(head, wait, (number) => endpoint.readTimestamp(number, signal));
    if (then < 0) return false;

    const used = await endpoint.request<Hex>("eth_getTransactionCount", [address, numberToHex(then)], signal);
    if (Number(used) <= (item.nonce as number)) return false;
    for (const { hash } of transactions)
      if ((await endpoint.request("eth_getTransactionByHash", [hash], signal)) !== null) return false;
    return true;
  });
  return answers.every((answer) => "value" in answer && answer.value);
}
