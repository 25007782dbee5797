import { queryMarketAbi } from "@quorate/abi";
import type { QuestionStatus } from "@quorate/core/internal";
import type { Address } from "viem";
import type { MarketClient } from "../clients/market-client.ts";
import { read } from "../reading/read.ts";

/** Parameters of {@link readQuestion}. */
export type ReadQuestionParameters = {
  readonly provider: Address;
  readonly query: bigint;
  /** The block to read at. Default: the latest. */
  readonly blockNumber?: bigint | undefined;
};

/** Return type of {@link readQuestion}. */
export type ReadQuestionReturnType = {
  readonly status: QuestionStatus;
  /** Unix seconds while the query is pending, and zero otherwise. */
  readonly deadline: number;
  /** The encrypted answer, or zero if there's none yet. */
  readonly cipher: bigint;
};

/** Reads a query's status from the query market. */
export async function readQuestion(
  client: MarketClient,
  parameters: ReadQuestionParameters,
): Promise<ReadQuestionReturnType> {
  const [status, deadline, cipher] = await read(
    client.public.readContract({
      address: client.market,
      abi: queryMarketAbi,
      functionName: "questionOf",
      args: [parameters.provider, parameters.query],
      blockNumber: parameters.blockNumber,
    }),
  );
  return { status: status as QuestionStatus, deadline, cipher };
}
