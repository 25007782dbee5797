import { queryMarketAbi } from "@quorate/abi";
import type { Address } from "viem";
import type { MarketClient } from "../clients/market-client.ts";
import { read } from "../reading/read.ts";

/** Parameters of {@link readQueryRecord}. */
export type ReadQueryRecordParameters = {
  readonly provider: Address;
};

/** Return type of {@link readQueryRecord}. */
export type ReadQueryRecordReturnType = {
  /** Queries that were answered in time. */
  readonly answered: number;
  /** Queries that expired. */
  readonly expired: number;
};

/** Reads from the query market how many queries a data provider has answered, and how many it let expire. */
export async function readQueryRecord(
  client: MarketClient,
  parameters: ReadQueryRecordParameters,
): Promise<ReadQueryRecordReturnType> {
  const [answered, expired] = await read(
    client.public.readContract({
      address: client.market,
      abi: queryMarketAbi,
      functionName: "recordOf",
      args: [parameters.provider],
    }),
  );
  return { answered, expired };
}
