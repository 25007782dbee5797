import type { Hex } from "@quorate/core/internal";
import { CANCELLATIONS_TOPIC } from "./cancellation.ts";
import type { Envelope, EnvelopeDraft } from "./envelope.ts";

const LIFETIME_S = 600;

/**
 * Drafts a notice that a job's topic holds a redelivery request, so that agents needn't poll their old jobs. It goes to
 * the topic of cancellations, which they follow anyway. It proves nothing, so any key can sign it.
 */
export function draftRedeliveryNotice(jobId: Hex, nowS: number): EnvelopeDraft<"redelivery"> {
  const body = { reason: jobId.toLowerCase() };
  return { kind: "redelivery", topic: CANCELLATIONS_TOPIC, body, createdAt: nowS, expiry: nowS + LIFETIME_S };
}

/** Returns the job that a notice names, or undefined for any other message. */
export function readRedeliveryNotice({ kind, body }: Envelope): Hex | undefined {
  return kind === "redelivery" && /^0x[0-9a-f]{64}$/.test(body.reason) ? (body.reason as Hex) : undefined;
}
