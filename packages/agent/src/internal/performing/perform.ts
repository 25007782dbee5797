import type { Hex } from "@quorate/core/internal";
import { RunQueue } from "../capacity/schedule.ts";
import { judge } from "../planning/accepting.ts";
import type { Effect } from "../planning/effect.ts";
import { type AnswerProgress, report, timeoutReport } from "./answer.ts";
import { OwnMessages } from "./own-messages.ts";
import type { PerformPorts } from "./perform-ports.ts";
import {
  deliver,
  followMessages,
  publishCommitment,
  publishOffer,
  publishOpening,
  publishSetCommitment,
  publishSetSignature,
} from "./publishing.ts";
import { transact, watchTransaction } from "./transacting.ts";
import { answer, fixSet, fixVote } from "./voting.ts";

/**
 * Creates the function that runs effects. Each is idempotent: repeating it after a crash produces the same message,
 * block or transaction.
 */
export function createPerformer(ports: PerformPorts): (effect: Effect, signal: AbortSignal) => Promise<void> {
  const { phases = new Map<Hex, AnswerProgress>() } = ports;
  const queue = new RunQueue();
  const published = new OwnMessages(ports);
  return async (effect, signal) => {
    const job = ports.state().jobs.get(effect.jobId);
    if (job === undefined) return;
    switch (effect.type) {
      case "publish-offer":
        published.markKnown(job.jobId);
        return publishOffer(ports, job, effect.validUntil, signal);
      case "judge-panel":
        return judge(ports, job, effect.place, signal);
      case "follow-messages":
        return followMessages(ports, job.jobId, signal);
      case "answer":
        return answer(ports, job, effect, { phases, published, queue }, signal);
      case "recall-vote": {
        const stored = ports.guard.get(job.jobId);
        const found = stored ?? effect.answers.find((known) => ports.guard.recognizes(job.jobId, known, effect.seen));
        return found === undefined ? undefined : fixVote(ports, job.jobId, found, effect.seen);
      }
      case "report": {
        const phase = phases.get(job.jobId) ?? "unwrapping";
        const { code, detail } = timeoutReport[phase === "missing" ? "fetching" : phase];
        const seen = await published.read(job.jobId, effect.place, "report", signal);
        return fixVote(ports, job.jobId, report(code, detail), seen);
      }
      case "publish-commitment":
        return publishCommitment(ports, job, effect.place, effect.validUntil, signal);
      case "publish-set-commitment":
        return publishSetCommitment(ports, job, effect.place, effect.validUntil, signal);
      case "fix-set":
        return fixSet(ports, job, effect.commitments);
      case "publish-set-signature":
        return publishSetSignature(ports, job, effect.place, effect.validUntil, signal);
      case "transact":
        if (effect.call.name === "decline") await published.read(job.jobId, effect.call.place, "decline", signal);
        return transact(ports, job, effect);
      case "watch-transaction":
        return watchTransaction(ports, effect, signal);
      case "drop-transaction":
        ports.outbox.drop(effect.transactionKey);
        return;
      case "publish-opening":
        return publishOpening(ports, job, effect.place, effect.validUntil, signal);
      case "deliver":
        return deliver(ports, job, effect, signal);
      case "delete-keys":
        return ports.record({ kind: "keys-deleted", jobId: job.jobId }, () => ports.store.deleteSeed(job.jobId));
      case "close": {
        const { why, pruned } = effect;
        phases.delete(job.jobId);
        published.forget(job.jobId);
        return ports.record({ kind: "job-closed", jobId: job.jobId, why, ...(pruned && { pruned }) }, () => {
          ports.store.deleteSeed(job.jobId);
          ports.store.deleteResult(job.jobId);
        });
      }
      default:
        return effect satisfies never;
    }
  };
}
