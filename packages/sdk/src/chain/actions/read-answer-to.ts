import { queryMarketAbi } from "@quorate/abi";
import type { Quote } from "@quorate/core/internal";
import { checkOptions } from "@quorate/core/internal";
import type { MarketClient } from "../clients/market-client.ts";
import { read } from "../reading/read.ts";

/** Parameters of {@link readAnswerTo}. */
export type ReadAnswerToParameters = {
  /** From the `QuestionAsked` event. Check that its asker, verifier and dataset are the ones you expect. */
  readonly quote: Quote;
  /** From the `QuestionAnswered` event. */
  readonly nullifier: bigint;
  /** The query's decryption key. Anyone who sees it can read the answer, including the RPC endpoint. */
  readonly key: bigint;
};

/** Return type of {@link readAnswerTo}. */
export type ReadAnswerToReturnType = boolean;

/**
 * Has the contract decrypt the answer to a quote. It reverts if the answer is for another asker, verifier, dataset or
 * root. This sends the key to the RPC endpoint, so unless the endpoint is yours, get the ciphertext with `readQuestion`
 * and decrypt it locally.
 *
 * @param client A query market client.
 */
export async function readAnswerTo(
  client: MarketClient,
  parameters: ReadAnswerToParameters,
): Promise<ReadAnswerToReturnType> {
  checkOptions("readAnswerTo", parameters, { quote: true, nullifier: true, key: true });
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
