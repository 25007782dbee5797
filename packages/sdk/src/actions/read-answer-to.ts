import { queryMarketAbi } from "@quorate/abi";
import type { Quote } from "@quorate/core";
import type { MarketClient } from "../client.ts";
import { read } from "../internal/read.ts";
import type { ReadErrorType } from "./types.ts";

/** Parameters of {@link readAnswerTo}. */
export type ReadAnswerToParameters = {
  /** Quote that asked the question, from the event `QuestionAsked`. Compare its asker, verifier and dataset with what you expect. */
  readonly quote: Quote;
  /** Of the answer, from the event `QuestionAnswered`. */
  readonly nullifier: bigint;
  /** Answer key of the query: whoever learns it reads the answer, the node included. */
  readonly key: bigint;
};

/** What {@link readAnswerTo} returns. */
export type ReadAnswerToReturnType = boolean;

/** What {@link readAnswerTo} throws. */
export type ReadAnswerToErrorType = ReadErrorType;

/**
 * Opens the answer to a quote by the contract, which refuses the answer to any other one: another asker, verifier, dataset or root.
 * The key goes to the node: on a node of others, read the cipher by `readQuestion` and open it at home.
 *
 * @param client Client of the query market.
 * @param parameters What to read.
 * @throws A {@link ReadAnswerToErrorType}.
 */
export function readAnswerTo(
  client: MarketClient,
  parameters: ReadAnswerToParameters,
): Promise<ReadAnswerToReturnType> {
  const { quote, nullifier, key } = parameters;
  return read(
    client.public.readContract({
      address: client.market,
      abi: queryMarketAbi,
      functionName: "answerTo",
      args: [quote, nullifier, key],
    }),
  );
}
