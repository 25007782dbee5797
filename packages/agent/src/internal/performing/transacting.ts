import {
  type Address,
  type Hex,
  isQuorateError,
  type Opening,
  openingOf,
  packSetSignature,
  ZERO_HASH,
} from "@quorate/core/internal";
import {
  encodeCommitJob,
  encodeCommitJobBySig,
  encodeDeclineSeat,
  encodePromoteSpares,
  encodeRevealJob,
  encodeRevealSet,
  encodeSettleJob,
} from "@quorate/sdk/internal/actions";
import type { Outbox } from "@quorate/service/internal";
import type { JobState } from "../journal/state.ts";
import type { Effect, MarketCall } from "../planning/effect.ts";
import type { PerformPorts } from "./perform-ports.ts";
import { fixedVote, signCommitment, signSet } from "./voting.ts";

/** Queues a call in the outbox. */
export async function transact(
  ports: PerformPorts,
  job: JobState,
  effect: Extract<Effect, { type: "transact" }>,
): Promise<void> {
  const { jobId } = job;
  const { to, data, value } = await encodeCall(ports, job, effect.call);
  const { duty, attempt, key, validUntil } = effect;
  // The intent and the entry are written atomically.
  ports.record({ kind: "transaction-handed-over", jobId, duty, attempt, key }, () => {
    ports.outbox.enqueue({ key, to, data, value, validUntil, simulate: true, context: { jobId, duty, attempt } });
  });
  ports.logger.info("transaction_handed_over", { jobId, duty, attempt });
}

async function encodeCall(
  ports: PerformPorts,
  job: JobState,
  call: MarketCall,
): Promise<{ to: Address; data: Hex; value: bigint }> {
  const { market } = ports.domain;
  const { jobId } = job;
  const { terms } = call;
  switch (call.name) {
    case "decline":
      return encodeDeclineSeat({ market, jobId, terms, place: call.place });
    case "commit": {
      const known = ports.guard.get(jobId)?.commitment ?? call.published;
      const commitment = known ?? fixedVote(ports, jobId).commitment;
      return encodeCommitJob({ market, jobId, terms, place: call.place, commitment });
    }
    case "commitBySig": {
      const own = call.ownPlace === undefined ? [] : [await signCommitment(ports, jobId, terms, call.ownPlace)];
      return encodeCommitJobBySig({ market, jobId, terms, commitments: [...call.others, ...own] });
    }
    case "promote":
      return encodePromoteSpares({ market, jobId, terms });
    case "reveal": {
      const own: Opening[] = call.ownPlace === undefined ? [] : [openingOf(call.ownPlace, fixedVote(ports, jobId))];
      return encodeRevealJob({
        market,
        jobId,
        terms,
        commitments: call.commitments,
        openings: [...call.others, ...own],
      });
    }
    case "revealSet": {
      const { ownPlace, opensOwn, landed, commitments } = call;
      const own = await signSet(ports, job, terms, ownPlace);

      const openings = [...call.openings, ...(opensOwn ? [openingOf(ownPlace, fixedVote(ports, jobId))] : [])];
      const closed = commitments.map((commitment, place) =>
        openings.some((opening) => opening.place === place) ? ZERO_HASH : commitment,
      );

      const signatures = [...call.signatures, own]
        .sort((a, b) => a.place - b.place)
        .map(({ signature }) => packSetSignature(signature));

      const isAllOpen = closed.every((commitment) => commitment === ZERO_HASH);
      return encodeRevealSet({ market, jobId, terms, landed, closed: isAllOpen ? [] : closed, openings, signatures });
    }
    case "settle":
      return encodeSettleJob({ market, jobId, terms });
    default:
      return call satisfies never;
  }
}

/** Waits for a call to end, and journals the outcome. */
export async function watchTransaction(
  ports: PerformPorts,
  effect: Extract<Effect, { type: "watch-transaction" }>,
  signal: AbortSignal,
): Promise<void> {
  const { jobId, duty, attempt, transactionKey } = effect;
  let result: Awaited<ReturnType<Outbox["wait"]>>;
  try {
    result = await ports.outbox.wait(transactionKey, signal);
  } catch (error) {
    if (!isQuorateError(error, "OUTBOX_UNKNOWN_KEY")) throw error;
    ports.record({
      kind: "transaction-ended",
      jobId,
      duty,
      attempt,
      result: "abandoned",
      reason: "the outbox does not have it",
    });
    return;
  }

  const { status, item, reason } = result;
  ports.logger.info("transaction_ended", { jobId, duty, attempt, status, reason: reason?.code, gasUsed: item.gasUsed });
  ports.record({
    kind: "transaction-ended",
    jobId,
    duty,
    attempt,
    result: status,
    ...(item.gasUsed === undefined ? {} : { gasUsed: item.gasUsed }),
    ...(reason === undefined ? {} : { reason: reason.errorName ?? reason.message }),
  });
}
