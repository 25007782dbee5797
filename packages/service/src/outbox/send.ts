import { classifyBroadcastError, errorText, parseMinPriorityFee } from "@quorate/chain/internal";
import type { OutboxContext } from "./context.ts";
import { type Endpoint, hasElapsed } from "./endpoints.ts";
import { isExpired, type Pass } from "./read-chain.ts";
import { sign } from "./sign.ts";
import { isFinal, type StoredItem, type StoredTransaction } from "./store.ts";

/**
 * Broadcasts the item when it's due, with a fee bump or as a cancellation if needed.
 *
 * @param known Its transactions, oldest first.
 */
export async function sendIfDue(
  context: OutboxContext,
  item: StoredItem,
  known: readonly StoredTransaction[],
  pass: Pass,
): Promise<void> {
  const { policy, store } = context;
  const now = context.clock.now();
  const nonce = item.nonce as number;
  const newest = known.at(-1) as StoredTransaction;

  // Fee bumps are timed from when the nonce became next in line.
  const isFront = pass.nonce === nonce;
  if (isFront && context.front?.nonce !== nonce) context.front = { nonce, since: now };
  // The clock was set back.
  if (context.front !== undefined && context.front.since > now) context.front = { ...context.front, since: now };
  const waitingSince = Math.max(newest.signedAt, context.front?.since ?? now);

  const isDue = newest.sentAt === undefined || hasElapsed(newest.sentAt, policy.rebroadcastMs, now);
  const needsCancel = newest.kind === "call" && isExpired(item, pass);
  const needsBump = isFront && newest.sentAt !== undefined && hasElapsed(waitingSince, policy.bumpAfterMs, now);
  const needsReplacement = needsCancel || needsBump;

  const kind = needsCancel ? "cancel" : newest.kind;
  const replaced = needsReplacement ? await sign(context, item, pass, kind) : undefined;
  if (replaced === undefined && !isDue) return;

  const transactions = replaced === undefined ? known : store.transactions(item.id, nonce);
  const verdict = await send(context, transactions, pass);
  if (verdict !== "underpriced" || !isFront || needsReplacement) return;

  // The fee is below the mempool's minimum, or an unknown transaction holds the nonce, so bump it now.
  const bumped = await sign(context, store.byId(item.id), pass, newest.kind);
  if (bumped !== undefined) await send(context, store.transactions(item.id, nonce), pass);
}

/**
 * Broadcasts to every endpoint.
 *
 * @param transactions For one item and nonce, oldest first.
 */
export async function send(
  context: OutboxContext,
  transactions: readonly StoredTransaction[],
  pass: Pass,
): Promise<"sent" | "underpriced" | "refused"> {
  const { address, store } = context;
  const newest = transactions.at(-1) as StoredTransaction;
  const verdicts = await Promise.all(
    pass.views.map(({ endpoint }) => sendToEndpoint(context, endpoint, transactions, pass)),
  );

  const item = store.byId(newest.itemId);
  if (isFinal(item.status)) return "sent";

  context.step("broadcast-sent", item);
  // If it arrived too early, the next pass resends it immediately.
  if (!verdicts.every((verdict) => verdict === "early")) store.markSent(newest.hash);
  const stored = store.change(item.id, item.status === "signed" ? { status: "broadcast" } : {});
  context.step("broadcast-stored", stored);

  const hasVerdict = (verdict: Verdict): boolean => verdicts.includes(verdict);
  const isTaken = hasVerdict("accepted") || hasVerdict("known") || hasVerdict("nonce-too-low");
  if (!isTaken && hasVerdict("underpriced")) context.underpriced.add(item.id);
  else context.underpriced.delete(item.id);

  if (isTaken) {
    context.waitFor(stored);
    return "sent";
  }
  if (hasVerdict("insufficient-funds")) {
    context.waitFor(stored, {
      code: "INSUFFICIENT_FUNDS",
      message: `${address} cannot pay for gas. Send it some of the chain's own currency. The transaction is waiting.`,
    });
    return "refused";
  }

  if (hasVerdict("underpriced")) return "underpriced";
  if (hasVerdict("invalid"))
    context.waitFor(stored, {
      code: "REFUSED_BY_NODE",
      message:
        "The endpoints refuse the transaction as invalid. Check the gas limit and the chain. It will be sent again.",
    });
  return "refused";
}

type Verdict = ReturnType<typeof classifyBroadcastError> | "accepted" | "early";

/** Sends the newest transaction to one endpoint, and falls back to older ones if it's rejected. */
async function sendToEndpoint(
  context: OutboxContext,
  endpoint: Endpoint,
  transactions: readonly StoredTransaction[],
  { signal }: Pass,
): Promise<Verdict> {
  const { logger } = context;
  let first: Verdict = "unknown";
  for (const { raw, hash } of transactions.toReversed()) {
    try {
      await endpoint.request("eth_sendRawTransaction", [raw], signal);
      return "accepted";
    } catch (error) {
      signal.throwIfAborted();
      const verdict = classifyBroadcastError(error);
      logger.debug("outbox.broadcast-answer", { endpoint: endpoint.name, hash, verdict, error });

      const minTip = parseMinPriorityFee(error) ?? 0n;
      // Trust one endpoint's minimum only up to the most that is ever offered for a call.
      if (minTip > context.minTip && minTip <= context.policy.maxFeeCap / 2n) context.minTip = minTip;

      // Some endpoints drop a transaction that arrives before its predecessor.
      if (/nonce too high/i.test(errorText(error))) return "early";
      if (verdict !== "insufficient-funds" && verdict !== "underpriced") return verdict;
      if (first === "unknown") first = verdict;
    }
  }
  return first;
}
