import { type Hex, pause } from "@quorate/core/internal";
import type { JobState } from "../journal/state.ts";
import { UNKNOWN_OFFER } from "../planning/accepting.ts";
import type { PerformPorts } from "./perform-ports.ts";

const RETRY_MS = 30_000;

const UNCLEAR =
  "The job's key wrap doesn't open. Either its requester spoiled it, or another computer runs this provider.";

/**
 * Whether a job whose key wrap doesn't open was opened with this key, so that no other machine can answer either.
 *
 * @throws The signal's reason.
 */
export async function isOwnOffer(
  { reader, provider, logger }: PerformPorts,
  { jobId, chain }: JobState,
  ownKey: Hex | undefined,
  signal: AbortSignal,
): Promise<boolean> {
  const opening = chain.find(({ event }) => event.eventName === "JobOpened");
  for (;;) {
    try {
      const key = opening && (await reader.offerKey?.(opening.transactionHash, jobId, provider));
      if (key === undefined) logger.error("offer_unknown", { jobId, reason: UNCLEAR });
      else if (key !== ownKey) logger.error("offer_unknown", { jobId, reason: UNKNOWN_OFFER });
      return key !== undefined && key === ownKey;
    } catch (error) {
      logger.warn("opening_not_read", { jobId, error });
      await pause(RETRY_MS, signal);
    }
  }
}
