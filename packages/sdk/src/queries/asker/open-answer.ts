import { isQuorateError } from "@quorate/core";
import { describeKeyRisk, findKeyRisk, isNonMalleable, type KeyRisk, openCipher } from "@quorate/proofs/internal";
import type { Hex } from "viem";
import { type AskerContext, requireQuery } from "../context.ts";
import type { QueryRecord } from "../storage/record.ts";
import { requireQuote } from "./ask-query.ts";
import { findAnswer, findVerificationKey } from "./find-answer.ts";
import { requireAnswered } from "./follow-query.ts";

/** Options of {@link openAnswer}. */
export type OpenAnswerOptions = {
  /**
   * Decrypts the answer even if no RPC endpoint has its proof, because it's old or was submitted through a contract
   * that hides it. An endpoint alone can't alter the answer, but it could by colluding with the data provider. Default
   * false.
   */
  readonly withoutProof?: boolean;
};

/** A decrypted answer. */
export type OpenedAnswer = {
  readonly queryId: Hex;
  /** Whether the statement holds for the record. */
  readonly answer: boolean;
  readonly cipher: bigint;
  /**
   * Whether its proof was verified locally. False if no key is configured for the verifier, or if `withoutProof`
   * skipped it.
   */
  readonly isProven: boolean;
  /** Set if the proof might be forged, as with test keys. */
  readonly keyRisk?: KeyRisk | undefined;
  /** The same as a sentence, to show with the answer. */
  readonly keyWarning?: string | undefined;
};

/**
 * Verifies the proof of a query's answer, then decrypts it. The RPC endpoint isn't trusted.
 *
 * @throws FatalError `ANSWER_NOT_FOUND` if the endpoint has no valid proof, `ANSWER_UNREADABLE` if it returns another
 *   cipher, `QUERY_NOT_ASKED`, `QUERY_EXPIRED`; RetryableError `QUERY_PENDING`.
 */
export async function openAnswer(
  context: AskerContext,
  queryId: Hex,
  options: OpenAnswerOptions = {},
): Promise<OpenedAnswer> {
  const record = await requireQuery(context, queryId);
  const { cipher, isProven } = await findProof(context, record, options);
  if (!isProven) context.logger.warn("query.unproven", { queryId });
  const opened = { queryId, answer: openCipher(cipher, record.k, BigInt(queryId), { isProven }), cipher, isProven };

  const { circuit } = findVerificationKey(context, record);
  const { verifierCodeHash } = requireQuote(record).quote;
  const keyRisk = findKeyRisk({ chainId: context.client.chainId, circuit, verifierCodeHash }, context.verificationKeys);
  if (keyRisk === undefined) return opened;

  return { ...opened, keyRisk, keyWarning: describeKeyRisk(keyRisk) };
}

async function findProof(
  context: AskerContext,
  record: QueryRecord,
  { withoutProof = false }: OpenAnswerOptions,
): Promise<{ readonly cipher: bigint; readonly isProven: boolean }> {
  const { circuit, key } = findVerificationKey(context, record);
  const unproven = async () => ({ cipher: await requireAnswered(context, record), isProven: false });
  if (key === undefined) return unproven();

  try {
    return await findAnswer(context, record);
  } catch (error) {
    // A malleable verifier's ciphertexts can be altered, so they mean nothing without their proof.
    const canSkipProof = withoutProof && isNonMalleable(circuit, requireQuote(record).quote.verifierCodeHash);
    if (!canSkipProof || !isQuorateError(error, "ANSWER_NOT_FOUND")) throw error;
    return unproven();
  }
}
