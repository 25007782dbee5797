import { queryMarketAbi } from "@quorate/abi";
import type { Hex } from "viem";
import type { MarketClient } from "../clients/market-client.ts";
import { read } from "../reading/read.ts";

/** Parameters of {@link readRoot}. */
export type ReadRootParameters = {
  readonly dataset: Hex;
  readonly root: bigint;
};

/** Return type of {@link readRoot}. */
export type ReadRootReturnType = {
  /** Unix seconds, or zero if it was never published. */
  readonly publishedAt: number;
  /** Unix seconds, or zero while it's the current root. */
  readonly supersededAt: number;
  readonly revoked: boolean;
  /** Whether new queries can use it. */
  readonly askable: boolean;
};

/** Reads from the query market when a dataset's root was published, and whether it can be queried. */
export async function readRoot(client: MarketClient, parameters: ReadRootParameters): Promise<ReadRootReturnType> {
  const [publishedAt, supersededAt, revoked, askable] = await read(
    client.public.readContract({
      address: client.market,
      abi: queryMarketAbi,
      functionName: "rootOf",
      args: [parameters.dataset, parameters.root],
    }),
  );
  return { publishedAt, supersededAt, revoked, askable };
}
