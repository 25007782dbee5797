import { inTransaction } from "@quorate/chain/internal/sqlite";
import type { Address } from "@quorate/core/internal";
import { encodeAnswer, encodeAnswerBatch, encodeExpire } from "@quorate/sdk/internal/actions";
import type { OutboxItem } from "@quorate/service/internal";
import { decideNextAction, getFailureCause } from "../chain/after-transaction.ts";
import type { StoredProof, StoredQuestion } from "../storage/questions.ts";
import { type AnswererPorts, getBudget, getRetryTime, isLate } from "./answer-context.ts";

/** Keeps a batch far below a transaction's gas cap. */
const MAX_BATCH_SIZE = 16;

/** Sends waiting answers in one transaction, which is cheaper if they share a verifier. */
export function sendAnswers(ports: AnswererPorts, waiting: readonly StoredQuestion[]): boolean {
  const byVerifier = new Map<Address, StoredQuestion[]>();
  for (const question of waiting) {
    const { verifier } = question.quote;
    byVerifier.set(verifier, [...(byVerifier.get(verifier) ?? []), question]);
  }

  for (const group of byVerifier.values()) {
    for (let start = 0; start < group.length; start += MAX_BATCH_SIZE)
      queueTogether(ports, group.slice(start, start + MAX_BATCH_SIZE));
  }
  return waiting.length > 0;
}

function queueTogether(ports: AnswererPorts, group: readonly StoredQuestion[]): void {
  const { identity, state, questions, outbox } = ports;
  const { market } = identity;
  const answers = group.flatMap((question) =>
    question.proof === undefined ? [] : [{ question, quote: question.quote, proof: question.proof }],
  );
  const [only] = answers;
  if (only === undefined) return;

  inTransaction(state.db, () => {
    // An answer that failed before is sent alone, so that it can't block the others.
    const together = answers.filter(({ question }) => question.failures === 0);
    for (const { question, proof } of answers)
      if (question.failures > 0 || together.length === 1) enqueueAnswer(ports, question, proof);

    if (together.length > 1) {
      const key = `answers/${together.map(({ question }) => question.id).join(",")}`;
      const deadlines = together.flatMap(({ question }) => question.deadline ?? []);
      outbox.enqueue({
        key,
        ...encodeAnswerBatch({ market, answers: together.map(({ quote, proof }) => ({ quote, ...proof })) }),
        simulate: true,
        validUntil: Math.max(...deadlines),
      });
      for (const { question } of together) questions.setAnswerTransaction(question, key);
    }
  });

  for (const { question } of answers) ports.onStep?.("answer-queued", question);
}

/** Queues one answer in a transaction of its own. */
export function enqueueAnswer(ports: AnswererPorts, question: StoredQuestion, proof: StoredProof): void {
  const { identity, questions, outbox } = ports;
  const { market } = identity;
  const key = `answer/${question.id}/${question.failures}`;
  outbox.enqueue({
    key,
    ...encodeAnswer({ market, quote: question.quote, ...proof }),
    simulate: true,
    ...(question.deadline === undefined ? {} : { validUntil: question.deadline }),
  });
  questions.setAnswerTransaction(question, key);
}

/** The only exit after `ask`: the price is refunded and the bond is burned, now rather than at the deadline. */
export function giveUp(ports: AnswererPorts, question: StoredQuestion, reason: string | undefined): void {
  const { identity, state, questions, outbox, logger } = ports;
  const { market } = identity;
  logger.error("question_given_up", { id: question.quoteId, reason });

  const key = `expire/${question.id}/${question.failures}`;
  inTransaction(state.db, () => {
    outbox.enqueue({ key, ...encodeExpire({ market, quote: question.quote }), simulate: true });
    questions.expiring(question, key, reason);
  });
  ports.onStep?.("expiry-queued", question);
}

/** Acts on the outcome of a question's transaction. Returns whether anything changed. */
export function followTransaction(ports: AnswererPorts, question: StoredQuestion, item: OutboxItem): boolean {
  const { state, questions, uses, chain, logger } = ports;
  const move = decideNextAction(question, item, { finalBlock: chain.finalBlock(), isLate: isLate(ports, question) });
  if (move === "wait") return false;

  if (move === "send-now") questions.failed(question, 0);
  else {
    const cause = getFailureCause(item);
    logger.warn("transaction_failed", { id: question.quoteId, cause, failures: question.failures + 1 });
    questions.failed(question, getRetryTime(ports, question));
  }

  switch (move) {
    case "send-now":
    case "send-later":
      questions.setAnswerTransaction(question, undefined);
      return true;
    case "give-up":
      giveUp(ports, { ...question, failures: question.failures + 1 }, getFailureCause(item));
      return true;
    case "turn-use": {
      const body = questions.open(question);
      inTransaction(state.db, () => {
        if (body !== undefined) uses.rotate(question.id, getBudget(body));
        questions.unproven(question);
      });
      return true;
    }
    case "prove":
      questions.unproven(question);
      return true;
    default:
      return move satisfies never;
  }
}
