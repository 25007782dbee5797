import type { StoredQuestion } from "../storage/questions.ts";
import { type AnswererPorts, isRetryDue } from "./answer-context.ts";
import { proveAnswer } from "./prove-answer.ts";
import { followTransaction, giveUp, sendAnswers } from "./send-answers.ts";

/** Answers questions one at a time, and forfeits those that can't be answered. */
export type Answerer = {
  /**
   * One pass over all open questions.
   *
   * @returns Whether anything changed.
   */
  step(signal: AbortSignal): Promise<boolean>;
};

/** Creates an {@link Answerer}. */
export function createAnswerer(ports: AnswererPorts): Answerer {
  return { step: (signal) => runPass(ports, signal) };
}

async function runPass(ports: AnswererPorts, signal: AbortSignal): Promise<boolean> {
  const { questions, outbox, prover } = ports;
  let changed = false;

  const asked = questions.inPhase("asked").values();
  const proveNext = async (): Promise<void> => {
    for (const question of asked) {
      signal.throwIfAborted();
      if (isRetryDue(ports, question) && (await proveAnswer(ports, question, signal))) changed = true;
    }
  };
  for (const ended of await Promise.allSettled(Array.from({ length: prover.slots?.() ?? 1 }, proveNext)))
    if (ended.status === "rejected") throw ended.reason;

  const proven = questions.inPhase("proven");
  for (const question of [...proven, ...questions.inPhase("expiring")]) {
    const item = question.outboxKey === undefined ? undefined : outbox.status(question.outboxKey);
    if (item !== undefined) changed = followTransaction(ports, question, item) || changed;
  }

  const isDue = (question: StoredQuestion): boolean => question.outboxKey === undefined && isRetryDue(ports, question);
  for (const question of questions.inPhase("proven").filter(isDue)) {
    if (question.deadline === undefined || ports.chainNow() <= question.deadline) continue;
    giveUp(ports, question, "TOO_LATE");
    changed = true;
  }
  changed = sendAnswers(ports, questions.inPhase("proven").filter(isDue)) || changed;

  for (const question of questions.inPhase("expiring").filter(isDue)) {
    giveUp(ports, question, undefined);
    changed = true;
  }

  return changed;
}
