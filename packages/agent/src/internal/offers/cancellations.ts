import type { Hex, MarketDomain } from "@quorate/core/internal";
import { deriveJobKeys, publicSecret } from "@quorate/sdk/internal/steps";
import { type Cancellation, type Envelope, readCancellation } from "@quorate/wire/internal";
import type { AgentState } from "../journal/state.ts";

/** Requesting and canceling are free, so canceled offers beyond this many still count against the limits. */
const MAX_RELEASED_OFFERS = 128;

/** Returns the cancellation in a message, unless someone other than the requester could have made it. */
export async function authenticateCancellation(
  envelope: Envelope,
  domain: MarketDomain,
): Promise<Cancellation | undefined> {
  const cancellation = readCancellation(envelope, domain);
  if (cancellation === undefined || cancellation.isFromRequester) return cancellation;

  const { nonce, encryptionKey } = cancellation.request;
  const { encryption } = await deriveJobKeys(publicSecret, nonce, domain);
  const isKeyPublic = encryption.publicKey === encryptionKey.toLowerCase();
  return isKeyPublic ? undefined : cancellation;
}

/**
 * The state as it counts against a new request. A signed offer stays valid on chain until it expires, so the agent
 * itself keeps the job and its key, and serves the job if it's opened after all.
 */
export function releaseCanceledOffers(state: AgentState, isCanceled: (jobId: Hex) => boolean): AgentState {
  const now = state.horizons?.head.timestamp ?? 0;
  const live = [...state.jobs.values()].filter(({ offer, chain }) => chain.length === 0 && now < (offer?.expiry ?? 0));
  const released = live.filter(({ jobId }) => isCanceled(jobId)).slice(0, MAX_RELEASED_OFFERS);

  const jobs = new Map(state.jobs);
  for (const { jobId } of released) jobs.delete(jobId);
  return { ...state, jobs };
}
