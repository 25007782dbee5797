import { inTransaction } from "@quorate/chain/internal/sqlite";
import type { OutboxContext } from "./context.ts";
import { isExpired, type Pass } from "./read-chain.ts";
import { send } from "./send.ts";
import { findGasLimit } from "./simulate.ts";
import type { OutboxItem } from "./types.ts";

/** RPC endpoints limit the pending transactions per account. */
const MAX_IN_FLIGHT = 16;

/** Sorts items with a nonce first, then by earliest expiry, then by submission order. */
export function byUrgency(a: OutboxItem, b: OutboxItem): number {
  const last = Number.MAX_SAFE_INTEGER;
  return (a.nonce ?? last) - (b.nonce ?? last) || (a.validUntil ?? last) - (b.validUntil ?? last) || a.id - b.id;
}

/** Assigns nonces to queued calls up to the in-flight limit, after simulating them if requested and estimating gas. */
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

    // Assign nonces by urgency, not response order. A call may have been dropped in the meantime.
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
 * Fills a gap below the open nonces. A reorg deeper than the confirmations can remove transactions that were final
 * here, which would block later nonces forever. Stored transactions are rebroadcast, and a nonce that this outbox never
 * signed is consumed with an empty transfer.
 */
export async function fillNonceGap(context: OutboxContext, pass: Pass): Promise<void> {
  const { address, logger, store } = context;
  const held = store.open().flatMap((item) => (item.nonce === undefined ? [] : [item.nonce]));
  const lowest = Math.min(...held);

  // Use the most advanced endpoint, since a lagging one shows a false gap.
  const reached = Math.max(...pass.views.map((view) => view.nonce));
  if (held.length === 0 || reached >= lowest) return;

  for (let nonce = reached; nonce < lowest; nonce += 1) {
    const known = store.byNonce(nonce);
    logger.warn("outbox.nonce-gap", { nonce, known: known.length });
    if (known.length > 0) {
      await send(context, known, pass);
      continue;
    }

    const { item, created } = store.add({ key: `quorate:fill-nonce:${nonce}`, to: address, data: "0x", gas: 21_000n });
    if (created) store.change(item.id, { nonce, status: "assigned" });
  }
}
