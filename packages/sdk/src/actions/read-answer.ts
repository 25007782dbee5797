import { queryMarketAbi } from "@quorate/abi";
import type { Address } from "viem";
import type { MarketClient } from "../client/market-client.ts";
import { read } from "../internal/reading/read.ts";
import type { ReadErrorType } from "../internal/sending/types.ts";

/** Parameters of {@link readAnswer}. */
export type ReadAnswerParameters = {
  readonly provider: Address;
  readonly query: bigint;
  /** The query's decryption key. Anyone who sees it can read the answer, including the RPC endpoint. */
  readonly key: bigint;
};

/** Return type of {@link readAnswer}. */
export type ReadAnswerReturnType = boolean;

/** Errors that {@link readAnswer} can throw. */
export type ReadAnswerErrorType = ReadErrorType;

/**
 * Fails with `ANSWER_WITHOUT_QUOTE` once the query is answered, because its parameters don't identify the asker or
 * the verifier.
 *
 * @deprecated Use `readAnswerTo`, which takes the quote.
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
