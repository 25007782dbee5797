import { inTransaction } from "@quorate/chain/internal/sqlite";
import { isQuorateError } from "@quorate/core";
import { type BuiltInputs, buildInputs, type ProofWords } from "@quorate/proofs/internal";
import type { QuestionBody, StoredProof, StoredQuestion } from "../storage/questions.ts";
import { type AnswererPorts, getBudget, getRetryTime, isLate } from "./answer-context.ts";
import { refusal } from "./refusal.ts";
import { enqueueAnswer, giveUp } from "./send-answers.ts";

/** Proves and stores a question's answer, or gives up on it. Returns whether its phase changed. */
export async function proveAnswer(
  ports: AnswererPorts,
  question: StoredQuestion,
  signal: AbortSignal,
): Promise<boolean> {
  const { state, policy, questions, prover } = ports;
  if (question.deadline !== undefined && ports.chainNow() > question.deadline) {
    giveUp(ports, question, "TOO_LATE");
    return true;
  }

  let built: BuiltInputs;
  try {
    built = await buildUnusedInputs(ports, question);
  } catch (error) {
    if (!isQuorateError(error)) return retryLater(ports, question, error, signal);
    giveUp(ports, question, error.code);
    return true;
  }

  let proof: StoredProof;
  try {
    const startedAt = ports.nowMs();
    const { proof: words, signals } = await prover.prove(built.circuit, built.inputs, { signal });
    ports.onStep?.("proof-made", question);

    if (signals.length !== built.signals.length || signals.some((value, n) => value !== built.signals[n]))
      throw refusal("PROOF_OTHER_SIGNALS", "The prover's proof doesn't match the query.");

    const [cipher, nullifier] = built.signals;
    proof = { cipher, nullifier, proof: words as ProofWords };
    ports.onProved?.(ports.nowMs() - startedAt);
  } catch (error) {
    if (isLate(ports, question) && !signal.aborted) {
      giveUp(ports, question, isQuorateError(error) ? error.code : "PROVER_FAILED");
      return true;
    }
    return retryLater(ports, question, error, signal);
  }

  // Persist the proof before anyone can see it, so that a second one with another nullifier is never sent.
  inTransaction(state.db, () => {
    questions.proven(question, proof);
    if (!policy.batch) enqueueAnswer(ports, question, proof);
  });
  ports.onStep?.("proof-stored", question);
  return true;
}

function retryLater(ports: AnswererPorts, question: StoredQuestion, error: unknown, signal: AbortSignal): boolean {
  const { questions, logger } = ports;
  if (signal.aborted) return false;
  logger.error("proof_failed", { id: question.quoteId, failures: question.failures + 1, error });
  questions.failed(question, getRetryTime(ports, question));
  return false;
}

/** Builds inputs with a nullifier that isn't on chain yet. */
async function buildUnusedInputs(ports: AnswererPorts, question: StoredQuestion): Promise<BuiltInputs> {
  const { identity, questions, uses, reader, logger } = ports;
  const { provider } = identity;
  const body = questions.open(question);
  if (body === undefined) throw refusal("QUESTION_ERASED", "The query isn't stored any more.");

  for (;;) {
    const built = buildQuestionInputs(ports, question, body, reserveIndex(ports, question, body));
    // A lying or silent endpoint must not cost the bond. Unless a majority reports it used, let the transaction
    // decide.
    const found = await reader.nullifier(provider, built.signals[1]).catch(() => "unsure" as const);
    if (found !== "used") return built;

    logger.warn("nullifier_used", { id: question.quoteId });
    uses.spendReserved(question.id);
  }
}

/** The budget index reserved for a question, or another one if its nullifier was used. */
function reserveIndex(ports: AnswererPorts, question: StoredQuestion, body: QuestionBody): number {
  const { uses } = ports;
  const reserved = uses.of(question.id);
  if (reserved !== undefined) return reserved;

  const next = uses.free(getBudget(body)).next();
  if (next.done === true) throw refusal("BUDGET_SPENT", "All of this record's answers are used on chain or promised.");
  uses.reserve(question.id, body.lane, next.value);
  return next.value.i;
}

function buildQuestionInputs(
  ports: AnswererPorts,
  question: StoredQuestion,
  body: QuestionBody,
  i: number,
): BuiltInputs {
  const { identity } = ports;
  const { chainId, market, provider } = identity;
  return buildInputs({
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
}
