import { inTransaction } from "@quorate/chain/sqlite";
import type { OutboxContext } from "./context.ts";
import { isExpired, type Pass } from "./look.ts";
import { send } from "./send.ts";
import { findGasLimit } from "./simulate.ts";
import type { OutboxItem } from "./types.ts";

/** Most transactions in flight; nodes keep a limited number for each account. */
const MAX_IN_FLIGHT = 16;

/**
 * Order in which items go on: what has a number first; of the rest, what is of no use soonest, then what came first.
 *
 * @param a One item.
 * @param b Another one.
 */
export function byUrgency(a: OutboxItem, b: OutboxItem): number {
  const last = Number.MAX_SAFE_INTEGER;
  return (a.nonce ?? last) - (b.nonce ?? last) || (a.validUntil ?? last) - (b.validUntil ?? last) || a.id - b.id;
}

/**
 * Gives numbers to calls that wait: simulates where asked, finds gas limits, for as many at once as may be in flight.
 *
 * @param context Of the outbox.
 * @param pass What the chain says.
 */
export async function assignNonces(context: OutboxContext, pass: Pass): Promise<void> {
  const { options, store } = context;
  const waiting = store.open().filter(({ status }) => status === "queued");
  const expired = waiting.filter((item) => isExpired(item, pass));
  for (const item of expired) {
    const message = `Chain time reached ${item.validUntil} before the call was signed.`;
    context.finish(item, "abandoned", { code: "EXPIRED", message });
  }
  const planned = waiting.filter((item) => !expired.includes(item)).sort(byUrgency);
  while (planned.length > 0) {
    const inFlight = store.open().filter(({ nonce }) => nonce !== undefined).length;
    if (inFlight >= MAX_IN_FLIGHT) return;
    const group = planned.splice(0, MAX_IN_FLIGHT - inFlight);
    const limits = await Promise.all(group.map((item) => findGasLimit(context, item, pass)));
    // Numbers follow urgency, not the order of answers. Somebody may have dropped a call meanwhile.
    for (const [index, { id }] of group.entries()) {
      const gasLimit = limits[index];
      if (gasLimit === undefined || store.byId(id).status !== "queued") continue;
      const assigned = inTransaction(options.db, () => {
        store.change(id, { gasLimit });
        return store.assignNonce(id, pass.nonce);
      });
      context.step("nonce-stored", assigned);
    }
  }
}

/**
 * Closes a gap below the open numbers. A reorganisation deeper than the confirmations can take back transactions that
 * were final here; later nonces would wait for ever. The stored ones are sent again; a nonce that nobody here ever
 * signed is used up by a transfer of nothing.
 *
 * @param context Of the outbox.
 * @param pass What the chain says.
 */
export async function fillNonceGap(context: OutboxContext, pass: Pass): Promise<void> {
  const { address, logger, store } = context;
  const held = store.open().flatMap((item) => (item.nonce === undefined ? [] : [item.nonce]));
  const lowest = Math.min(...held);
  // By the most advanced endpoint: one that lags shows a gap where there is none.
  const reached = Math.max(...pass.views.map((view) => view.nonce));
  if (held.length === 0 || reached >= lowest) return;
  for (let nonce = reached; nonce < lowest; nonce += 1) {
    const known = store.byNonce(nonce);
    logger.warn("outbox.nonce-gap", { nonce, known: known.length });
    if (known.length > 0) await send(context, known, pass);
    else {
      const { item, created } = store.add({
        key: `quorate:fill-nonce:${nonce}`,
        to: address,
        data: "0x",
        gas: 21_000n,
      });
      if (created) store.change(item.id, { nonce, status: "assigned" });
    }
  }
}
