import { isQuorateError } from "@quorate/core";
import { isCipherFirm, openCipher } from "@quorate/proofs";
import type { Hex } from "viem";
import { quoteOf } from "./ask-query.ts";
import { type AskerContext, requireQuery } from "./context.ts";
import { findAnswer, keyOf } from "./find-answer.ts";
import { requireAnswered } from "./follow-query.ts";
import type { QueryRecord } from "./record.ts";

/** Options of {@link openAnswer}. */
export type OpenAnswerOptions = {
  /**
   * Also opens an answer whose proof no node shows, because it is old or was carried by a contract that hides it. No node can have
   * changed it, but the data provider and a node together can. Default false.
   */
  readonly withoutProof?: boolean;
};

/** An answer that was opened. */
export type OpenedAnswer = {
  readonly queryId: Hex;
  /** Whether the statement holds for the record. */
  readonly answer: boolean;
  readonly cipher: bigint;
  /** Whether its proof was verified here. False for a verifier whose key nobody named, and by `withoutProof`. */
  readonly isProven: boolean;
};

/**
 * Opens the answer of a query once its proof is verified: what a node says of it is not taken on trust.
 *
 * @param context The asker's context.
 * @param queryId Query.
 * @param options Whether a missing proof is put up with.
 * @throws FatalError `ANSWER_NOT_FOUND` when the node shows no proof that holds; `ANSWER_UNREADABLE` when it shows another cipher;
 * `QUERY_NOT_ASKED`, `QUERY_EXPIRED`; RetryableError `QUERY_PENDING`
 */
export async function openAnswer(
  context: AskerContext,
  queryId: Hex,
  options: OpenAnswerOptions = {},
): Promise<OpenedAnswer> {
  const record = await requireQuery(context, queryId);
  const { cipher, isProven } = await proofOf(context, record, options);
  if (!isProven) context.logger.warn("query.unproven", { queryId });
  return { queryId, answer: openCipher(cipher, record.k, BigInt(queryId), { isProven }), cipher, isProven };
}

async function proofOf(
  context: AskerContext,
  record: QueryRecord,
  { withoutProof = false }: OpenAnswerOptions,
): Promise<{ readonly cipher: bigint; readonly isProven: boolean }> {
  const { circuit, key } = keyOf(context, record);
  const unproven = async () => ({ cipher: await requireAnswered(context, record), isProven: false });
  if (key === undefined) return unproven();
  try {
    return await findAnswer(context, record);
  } catch (error) {
    const isFirm = isCipherFirm(circuit, quoteOf(record).quote.verifierCodeHash);
    if (!withoutProof || !isFirm || !isQuorateError(error, "ANSWER_NOT_FOUND")) throw error;
    return unproven();
  }
}
