import { inTransaction } from "@quorate/chain/sqlite";
import { type Address, getBackoffMs, isQuorateError, type Logger } from "@quorate/core";
import { type BuiltInputs, buildInputs, type CircuitInputs, type ProofWords, topicOf } from "@quorate/proofs";
import { encodeAnswer, encodeAnswerBatch, encodeExpire } from "@quorate/sdk";
import type { Outbox, OutboxItem } from "@quorate/service";
import { decideNextAction, getFailureCause } from "../chain/after-transaction.ts";
import type { ChainReader } from "../chain/chain-reader.ts";
import type { ChainState } from "../chain/chain-state.ts";
import type { DomainConfig } from "../config.ts";
import type { Identity } from "../context.ts";
import type { QuestionBody, Questions, StoredProof, StoredQuestion } from "../storage/questions.ts";
import type { State } from "../storage/state.ts";
import type { Budget, Uses } from "../storage/uses.ts";
import { refusal } from "./refusal.ts";

/** Generates zero-knowledge proofs. */
export type ProverPort = {
  prove(
    circuit: "sealed-answer" | "scorecard",
    inputs: CircuitInputs,
    options: { readonly signal: AbortSignal },
  ): Promise<{ readonly proof: readonly bigint[]; readonly signals: readonly bigint[] }>;
  /** Maximum number of concurrent proofs. One by default. */
  slots?(): number;
  /** Stops the prover's processes. */
  close?(): Promise<void> | void;
};

/** A step that was just persisted or is about to run. */
export type AnswerStep = "proof-made" | "proof-stored" | "answer-queued" | "expiry-queued";

/** Dependencies of {@link createAnswerer}. */
export type AnswererPorts = {
  readonly identity: Identity;
  readonly state: State;
  readonly policy: DomainConfig["answer"];
  readonly questions: Questions;
  readonly uses: Uses;
  readonly chain: Pick<ChainState, "finalBlock">;
  readonly reader: Pick<ChainReader, "nullifier">;
  readonly outbox: Pick<Outbox, "enqueue" | "status">;
  readonly prover: ProverPort;
  /** Chain time in Unix seconds. Deadlines use it, so that a fast local clock can't cause a forfeit. */
  readonly chainNow: () => number;
  /** Local time in milliseconds since the epoch, for backoff. */
  readonly nowMs: () => number;
  readonly logger: Logger;
  /** Observes every step; for tests and metrics. */
  readonly onStep?: ((step: AnswerStep, question: StoredQuestion) => void) | undefined;
  /** Receives each proof's duration in milliseconds. */
  readonly onProved?: ((durationMs: number) => void) | undefined;
};

/** Answers questions one at a time, and forfeits those that can't be answered. */
export type Answerer = {
  /**
   * One pass over all open questions.
   *
   * @returns Whether anything changed.
   */
  step(signal: AbortSignal): Promise<boolean>;
};

/** Keeps a batch far below a transaction's gas cap. */
const MAX_BATCH_SIZE = 16;
const MIN_BACKOFF_MS = 1_000;
const MAX_BACKOFF_MS = 60_000;

/** Creates an {@link Answerer}. */
export function createAnswerer(ports: AnswererPorts): Answerer {
  const { identity, state, policy, questions, uses, chain, reader, outbox, prover, logger } = ports;
  const { chainId, market, provider } = identity;

  const pauseOf = ({ failures }: StoredQuestion): number =>
    ports.nowMs() + getBackoffMs(failures + 1, MIN_BACKOFF_MS, MAX_BACKOFF_MS);

  /** A retry time beyond the maximum backoff means that the clock was set back. */
  const isRetryDue = ({ retryAt }: StoredQuestion): boolean => {
    const leftMs = retryAt - ports.nowMs();
    return leftMs <= 0 || leftMs > MAX_BACKOFF_MS;
  };

  /** The only exit after `ask`: the price is refunded and the bond is burned, now rather than at the deadline. */
  const giveUp = (question: StoredQuestion, reason: string | undefined): void => {
    logger.error("question_given_up", { id: question.quoteId, reason });
    const key = `expire/${question.id}/${question.failures}`;
    inTransaction(state.db, () => {
      outbox.enqueue({ key, ...encodeExpire({ market, quote: question.quote }), simulate: true });
      questions.expiring(question, key, reason);
    });
    ports.onStep?.("expiry-queued", question);
  };

  const build = (question: StoredQuestion, body: QuestionBody, i: number): BuiltInputs =>
    buildInputs({
      question: {
        chainId,
        market,
        provider,
        asker: question.quote.asker,
        verifier: question.quote.verifier,
        nonce: body.nonce,
        subjectKey: body.subjectKey,
        subjectNonce: body.subjectNonce,
        person: body.person,
        statement: body.statement,
        k: body.k,
      },
      record: body.record,
      subjectKey: body.subjectKey,
      person: body.person,
      nk: body.nk,
      consent: body.consent,
      path: body.path,
      root: question.quote.root,
      i,
      // The consent only has to be valid at the time of the quote.
      now: Math.min(ports.chainNow(), body.consent.notAfter),
    });

  const budgetOf = ({ lane, record, nk }: QuestionBody): Budget => {
    const { budget, validFrom } = record;
    return { lane, budget, nk, topic: topicOf(record), validFrom };
  };

  /** The budget index reserved for a question, or another one if its nullifier was used. */
  const indexFor = (question: StoredQuestion, body: QuestionBody): number => {
    const reserved = uses.of(question.id);
    if (reserved !== undefined) return reserved;
    const next = uses.free(budgetOf(body)).next();
    if (next.done === true)
      throw refusal("BUDGET_SPENT", "All of this record's answers are used on chain or promised.");
    uses.reserve(question.id, body.lane, next.value);
    return next.value.i;
  };

  /** Builds inputs with a nullifier that isn't on chain yet. */
  const buildUnused = async (question: StoredQuestion): Promise<BuiltInputs> => {
    const body = questions.open(question);
    if (body === undefined) throw refusal("QUESTION_ERASED", "The question is not stored any more.");
    for (;;) {
      const built = build(question, body, indexFor(question, body));
      // A lying or silent endpoint must not cost the bond. Unless a majority reports it used, let the transaction
      // decide.
      const found = await reader.nullifier(provider, built.signals[1]).catch(() => "unsure" as const);
      if (found !== "used") return built;
      logger.warn("nullifier_used", { id: question.quoteId });
      uses.spendReserved(question.id);
    }
  };

  const enqueueAnswer = (question: StoredQuestion, proof: StoredProof): void => {
    const key = `answer/${question.id}/${question.failures}`;
    outbox.enqueue({
      key,
      ...encodeAnswer({ market, quote: question.quote, ...proof }),
      simulate: true,
      ...(question.deadline === undefined ? {} : { validUntil: question.deadline }),
    });
    questions.setAnswerTransaction(question, key);
  };

  const isLate = ({ deadline }: StoredQuestion): boolean =>
    deadline !== undefined && ports.chainNow() > deadline - policy.reserveS;

  const prove = async (question: StoredQuestion, signal: AbortSignal): Promise<boolean> => {
    if (question.deadline !== undefined && ports.chainNow() > question.deadline) {
      giveUp(question, "TOO_LATE");
      return true;
    }
    let built: BuiltInputs;
    try {
      built = await buildUnused(question);
    } catch (error) {
      if (!isQuorateError(error)) return retryLater(question, error, signal);
      giveUp(question, error.code);
      return true;
    }
    let proof: StoredProof;
    try {
      const startedAt = ports.nowMs();
      const { proof: words, signals } = await prover.prove(built.circuit, built.inputs, { signal });
      ports.onStep?.("proof-made", question);
      if (signals.length !== built.signals.length || signals.some((value, n) => value !== built.signals[n]))
        throw refusal("PROOF_OTHER_SIGNALS", "The prover's proof doesn't match the question.");
      const [cipher, nullifier] = built.signals;
      proof = { cipher, nullifier, proof: words as ProofWords };
      ports.onProved?.(ports.nowMs() - startedAt);
    } catch (error) {
      if (isLate(question) && !signal.aborted) {
        giveUp(question, isQuorateError(error) ? error.code : "PROVER_FAILED");
        return true;
      }
      return retryLater(question, error, signal);
    }
    // Persist the proof before anyone can see it, so that a second one with another nullifier is never sent.
    inTransaction(state.db, () => {
      questions.proven(question, proof);
      if (!policy.batch) enqueueAnswer(question, proof);
    });
    ports.onStep?.("proof-stored", question);
    return true;
  };

  const retryLater = (question: StoredQuestion, error: unknown, signal: AbortSignal): boolean => {
    if (signal.aborted) return false;
    logger.error("proof_failed", { id: question.quoteId, failures: question.failures + 1, error });
    questions.failed(question, pauseOf(question));
    return false;
  };

  /** Sends waiting answers in one transaction, which is cheaper if they share a verifier. */
  const flush = (waiting: readonly StoredQuestion[]): boolean => {
    const byVerifier = new Map<Address, StoredQuestion[]>();
    for (const question of waiting) {
      const { verifier } = question.quote;
      byVerifier.set(verifier, [...(byVerifier.get(verifier) ?? []), question]);
    }
    for (const group of byVerifier.values()) {
      for (let start = 0; start < group.length; start += MAX_BATCH_SIZE)
        queueTogether(group.slice(start, start + MAX_BATCH_SIZE));
    }
    return waiting.length > 0;
  };

  const queueTogether = (group: readonly StoredQuestion[]): void => {
    const answers = group.flatMap((question) =>
      question.proof === undefined ? [] : [{ question, quote: question.quote, proof: question.proof }],
    );
    const [only] = answers;
    if (only === undefined) return;
    inTransaction(state.db, () => {
      // An answer that failed before is sent alone, so that it can't block the others.
      const together = answers.filter(({ question }) => question.failures === 0);
      for (const { question, proof } of answers)
        if (question.failures > 0 || together.length === 1) enqueueAnswer(question, proof);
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
  };

  const follow = (question: StoredQuestion, item: OutboxItem): boolean => {
    const move = decideNextAction(question, item, { finalBlock: chain.finalBlock(), isLate: isLate(question) });
    if (move === "wait") return false;
    if (move === "send-now") questions.failed(question, 0);
    else {
      const cause = getFailureCause(item);
      logger.warn("transaction_failed", { id: question.quoteId, cause, failures: question.failures + 1 });
      questions.failed(question, pauseOf(question));
    }
    switch (move) {
      case "send-now":
      case "send-later":
        questions.setAnswerTransaction(question, undefined);
        return true;
      case "give-up":
        giveUp({ ...question, failures: question.failures + 1 }, getFailureCause(item));
        return true;
      case "turn-use": {
        const body = questions.open(question);
        inTransaction(state.db, () => {
          if (body !== undefined) uses.rotate(question.id, budgetOf(body));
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
  };

  return {
    async step(signal) {
      let changed = false;
      const asked = questions.inPhase("asked").values();
      const proveNext = async (): Promise<void> => {
        for (const question of asked) {
          signal.throwIfAborted();
          if (isRetryDue(question) && (await prove(question, signal))) changed = true;
        }
      };
      for (const ended of await Promise.allSettled(Array.from({ length: prover.slots?.() ?? 1 }, proveNext)))
        if (ended.status === "rejected") throw ended.reason;
      const proven = questions.inPhase("proven");
      for (const question of [...proven, ...questions.inPhase("expiring")]) {
        const item = question.outboxKey === undefined ? undefined : outbox.status(question.outboxKey);
        if (item !== undefined) changed = follow(question, item) || changed;
      }
      const isDue = (question: StoredQuestion): boolean => question.outboxKey === undefined && isRetryDue(question);
      for (const question of questions.inPhase("proven").filter(isDue)) {
        if (question.deadline === undefined || ports.chainNow() <= question.deadline) continue;
        giveUp(question, "TOO_LATE");
        changed = true;
      }
      changed = flush(questions.inPhase("proven").filter(isDue)) || changed;
      for (const question of questions.inPhase("expiring").filter(isDue)) {
        giveUp(question, undefined);
        changed = true;
      }
      return changed;
    },
  };
}
