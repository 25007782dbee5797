import { classOfOpening, Outcome } from "@quorate/core/internal";
import type { JobState } from "../journal/state.ts";
import type { Effect } from "./effect.ts";
import type { JobView } from "./job-view.ts";

/** Plans the last steps of a job: deliver the result, delete the keys, close it. */
export function planDelivery(view: JobView): Effect[] {
  const { job, final, own, now, settings } = view;
  const { jobId } = job;
  if (final === undefined) return [];
  const effects: Effect[] = [];
  const delivers = mayDeliver(view);
  if (delivers && job.deliveredAt === undefined)
    effects.push({ type: "deliver", jobId, key: `${jobId}/deliver`, place: own });
  const settled = final.facts.settled;
  if (settled === undefined) return effects;

  if (job.keysDeletedAt === undefined) effects.push({ type: "delete-keys", jobId, key: `${jobId}/delete-keys` });
  const isRetained = delivers && now < settled.settledAt + settings.retentionSeconds;
  if (isRetained) {
    const asked = job.redeliveryAskedAt;
    if (
      asked !== undefined &&
      job.deliveredAt !== undefined &&
      now >= (job.lastUploadAt ?? 0) + REDELIVERY_PAUSE_SECONDS
    )
      effects.push({
        type: "deliver",
        jobId,
        key: `${jobId}/redeliver/${job.redeliveries}`,
        place: own,
        askedAt: asked,
      });
  } else if (job.keysDeletedAt !== undefined && (job.deliveredAt !== undefined || !delivers) && !isSending(job)) {
    effects.push({ type: "close", jobId, key: `${jobId}/close`, why: "settled" });
  }
  return effects;
}

/** Minimum time between two uploads of a result, however often the requester asks. */
export const REDELIVERY_PAUSE_SECONDS = 10;

/** A result is only delivered once a quorum of matching computed reveals, including this provider's, is final. */
function mayDeliver({ job, final, own }: JobView): boolean {
  if (final === undefined || job.vote === undefined || job.vote.outcome === Outcome.Report) return false;
  const { facts, status } = final;
  const isAcceptedUnseen = facts.settled?.results.length === 0 && job.checked?.phase === "accepted";
  if (isAcceptedUnseen)
    return job.vote.outcome === job.checked.outcome && job.vote.resultHash.startsWith(job.checked.resultHashPrefix);

  const mine = facts.openings.find(({ place }) => place === own);
  if (mine === undefined || mine.resultHash !== job.vote.resultHash || mine.outcome !== job.vote.outcome) return false;
  const openingClass = classOfOpening(mine);
  if (openingClass !== "ok" && openingClass !== "failed") return false;
  const equal = facts.openings.filter(
    ({ place, outcome, resultHash }) =>
      status.occupants.includes(place) && outcome === mine.outcome && resultHash === mine.resultHash,
  );
  return equal.length >= facts.terms.quorum;
}

/** A job stays open until its last transaction ends, so that the journal records every cost. */
function isSending({ transactions }: JobState): boolean {
  return Object.values(transactions).some(({ state }) => state === "pending");
}
