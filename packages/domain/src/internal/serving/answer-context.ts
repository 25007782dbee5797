import { getBackoffMs, type Logger } from "@quorate/core/internal";
import { type CircuitInputs, topicOf } from "@quorate/proofs/internal";
import type { Outbox } from "@quorate/service/internal";
import type { ChainReader } from "../chain/chain-reader.ts";
import type { ChainState } from "../chain/chain-state.ts";
import type { DomainConfig } from "../config.ts";
import type { Identity } from "../context.ts";
import type { QuestionBody, Questions, StoredQuestion } from "../storage/questions.ts";
import type { State } from "../storage/state.ts";
import type { Budget, Uses } from "../storage/uses.ts";

/** Generates zero-knowledge proofs. */
export type ProverPort = {
  prove(
    circuit: "sealed-answer" | "scorecard",
    inputs: CircuitInputs,
    options: { readonly signal: AbortSignal },
  ): Promise<{ readonly proof: readonly bigint[]; readonly signals: readonly bigint[] }>;
  /** The hash of a circuit's proving key. A worker's proof is used only if it was made with the same key. */
  getKeyHash?(circuit: "sealed-answer" | "scorecard"): string;
  /** Maximum number of concurrent proofs. One by default. */
  slots?(): number;
  /** Stops the prover's processes. */
  close?(): Promise<void> | void;
};

/** A step that was just persisted or is about to run. */
export type AnswerStep = "proof-made" | "proof-stored" | "answer-queued" | "expiry-queued";

/** What answering depends on. */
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

const MIN_BACKOFF_MS = 1_000;
const MAX_BACKOFF_MS = 60_000;

/** When to try a question again after a failure, in milliseconds since the epoch. */
export function getRetryTime(ports: AnswererPorts, { failures }: StoredQuestion): number {
  return ports.nowMs() + getBackoffMs(failures + 1, MIN_BACKOFF_MS, MAX_BACKOFF_MS);
}

/** A retry time beyond the maximum backoff means that the clock was set back. */
export function isRetryDue(ports: AnswererPorts, { retryAt }: StoredQuestion): boolean {
  const leftMs = retryAt - ports.nowMs();
  return leftMs <= 0 || leftMs > MAX_BACKOFF_MS;
}

/** Whether too little time is left for another attempt. */
export function isLate(ports: AnswererPorts, { deadline }: StoredQuestion): boolean {
  const { policy } = ports;
  return deadline !== undefined && ports.chainNow() > deadline - policy.reserveS;
}

/** The budget of the record that a question is about. */
export function getBudget({ lane, record, nk }: QuestionBody): Budget {
  const { budget, validFrom } = record;
  return { lane, budget, nk, topic: topicOf(record), validFrom };
}
