import type { Hex } from "@quorate/core/internal";
import type { RequesterContext } from "../context.ts";
import { assertNotCanceled } from "../storage/update-record.ts";
import { requireRecord } from "../tracking/recover-job.ts";
import { estimateChainTime, getSharedHead } from "../tracking/shared-reads.ts";
import { judgeReceived, type OpenedOffer, type ReceivedOffer, readOffer } from "./examine-offer.ts";
import { isRenewed } from "./newest-offers.ts";
import { OfferInbox } from "./offer-inbox.ts";

/** Options of {@link collectOffers}. */
export type CollectOffersOptions = {
  /** Ends the iteration. */
  readonly signal?: AbortSignal;
  /** Ends the iteration after this many milliseconds. Default: when the request expires. */
  readonly timeoutMs?: number;
};

/**
 * Yields a job's offers as they arrive on any relay, decrypted, verified and judged. It ends when the request expires,
 * the timeout passes, or the signal aborts. Expired offers, and those that their sender has already renewed, are left
 * out. Known providers come first.
 *
 * @throws FatalError `JOB_UNKNOWN`, `JOB_CANCELED`; RetryableError `NODE_UNREACHABLE`.
 */
export async function* collectOffers(
  context: RequesterContext,
  jobId: Hex,
  options: CollectOffersOptions = {},
): AsyncGenerator<ReceivedOffer, void, undefined> {
  const record = await requireRecord(context, jobId);
  assertNotCanceled(record);

  const controller = new AbortController();
  const stop = (): void => controller.abort();
  options.signal?.addEventListener("abort", stop, { once: true });
  if (options.signal?.aborted) stop();

  const head = await getSharedHead(context);
  const leftMs = Math.max(0, (record.request.expiry - head.timestamp) * 1000);
  // setTimeout takes at most 2^31 - 1 milliseconds.
  const timer = setTimeout(stop, Math.min(leftMs, options.timeoutMs ?? Number.POSITIVE_INFINITY, 2 ** 31 - 1));

  const inbox = new OfferInbox(context, jobId);
  const valid: Omit<OpenedOffer, "kind">[] = [];
  const isOutdated = (opened: OpenedOffer): boolean =>
    opened.offer.expiry <= estimateChainTime(context) || isRenewed(opened, valid);

  try {
    for await (const envelope of inbox.read(controller.signal)) {
      const opened = await readOffer(context, record, envelope);
      if (opened.kind === "opened" && isOutdated(opened)) continue;

      const received = opened.kind === "unusable" ? opened : await judgeReceived(context, record, opened);
      inbox.record(received);
      if (received.kind === "offer" && received.faults.length === 0) valid.push(received);

      context.logger.info("offers.received", {
        jobId,
        sender: envelope.sender,
        accepted: received.kind === "offer" && received.judgement.accepted,
      });
      yield received;
    }
  } finally {
    clearTimeout(timer);
    options.signal?.removeEventListener("abort", stop);
    controller.abort();
  }
}
