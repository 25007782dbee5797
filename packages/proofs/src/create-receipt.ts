import { FatalError, type Hex, type Quote } from "@quorate/core/internal";
import {
  encodeStatement,
  openCipher,
  type ProofWords,
  type Receipt,
  subjectRefOf,
} from "@quorate/receipt-check/internal/questions";
import { isAddressEqual } from "viem";
import { type Question, queryOfQuestion } from "./query.ts";
import { subjectIdOf } from "./subject.ts";

/** Parameters of {@link createReceipt}. */
export type CreateReceiptParameters = {
  readonly question: Question;
  /** The quote that was paid for. */
  readonly quote: Quote;
  /** From the chain. */
  readonly cipher: bigint;
  /** From the chain. */
  readonly nullifier: bigint;
  /** From the calldata of the answer. */
  readonly proof: ProofWords;
  readonly transaction?: Hex | undefined;
};

/**
 * Creates the receipt for an answered question. Anyone who has it can read the answer.
 *
 * @throws FatalError `RECEIPT_QUERY` if the parameters don't belong together; `ANSWER_UNREADABLE`.
 */
export function createReceipt({ question, quote, ...answered }: CreateReceiptParameters): Receipt {
  const { chainId, market, provider, asker, verifier, nonce, person, statement, k } = question;
  const query = queryOfQuestion(question);
  if (query !== quote.query || !isAddressEqual(verifier, quote.verifier) || !isAddressEqual(provider, quote.provider)) {
    throw new FatalError("RECEIPT_QUERY", "The receipt is refused: the quote doesn't match the question.", {
      docsPath: "protocol/queries.md#receipt",
    });
  }

  // The receipt's reader verifies its proof.
  openCipher(answered.cipher, k, query, { isProven: true });

  return {
    version: 1,
    chainId,
    market,
    provider,
    dataset: quote.dataset,
    asker,
    verifier,
    verifierCodeHash: quote.verifierCodeHash,
    circuit: encodeStatement(statement).circuit,
    nonce,
    subjectRef: subjectRefOf(subjectIdOf(question.subjectKey, person), question.subjectNonce),
    person,
    statement,
    k,
    root: quote.root,
    ...answered,
  };
}
