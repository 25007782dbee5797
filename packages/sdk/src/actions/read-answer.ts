import { queryMarketAbi } from "@quorate/abi";
import type { Address } from "viem";
import type { MarketClient } from "../client.ts";
import { read } from "../internal/read.ts";
import type { ReadErrorType } from "./types.ts";

/** Parameters of {@link readAnswer}. */
export type ReadAnswerParameters = {
  readonly provider: Address;
  readonly query: bigint;
  /** Answer key of the query: whoever learns it reads the answer, the node included. */
  readonly key: bigint;
};

/** What {@link readAnswer} returns. */
export type ReadAnswerReturnType = boolean;

/** What {@link readAnswer} throws. */
export type ReadAnswerErrorType = ReadErrorType;

/**
 * Fails with `ANSWER_WITHOUT_QUOTE` once there is an answer: nothing here says whose it is, and which verifier took its proof.
 *
 * @deprecated Use `readAnswerTo`, which takes the quote.
 * @param client Client of the query market.
 * @param parameters What to read.
 * @throws A {@link ReadAnswerErrorType}.
 */
export async function readAnswer(
  client: MarketClient,
  parameters: ReadAnswerParameters,
): Promise<ReadAnswerReturnType> {
  const answer = await read(
    client.public.readContract({
      address: client.market,
      abi: queryMarketAbi,
      functionName: "answerOf",
      args: [parameters.provider, parameters.query, parameters.key],
    }),
  );
  return answer;
}
