import { queryMarketAbi } from "@quorate/abi";
import type { Address, Hex } from "viem";
import type { MarketClient } from "../clients/market-client.ts";
import { read } from "../reading/read.ts";

/** Parameters of {@link readDataset}. */
export type ReadDatasetParameters = {
  readonly dataset: Hex;
};

/** Return type of {@link readDataset}. */
export type ReadDatasetReturnType = {
  /** The zero address if the dataset isn't registered. */
  readonly provider: Address;
  /** How long a superseded root can still be queried, in seconds. */
  readonly grace: number;
  /** The zero address if only the provider can publish. */
  readonly publisher: Address;
  /** The current root, or zero if none was published. */
  readonly root: bigint;
};

/** Reads a dataset's provider and current root from the query market. */
export async function readDataset(
  client: MarketClient,
  parameters: ReadDatasetParameters,
): Promise<ReadDatasetReturnType> {
  const [provider, grace, publisher, root] = await read(
    client.public.readContract({
      address: client.market,
      abi: queryMarketAbi,
      functionName: "datasetOf",
      args: [parameters.dataset],
    }),
  );
  return { provider, grace, publisher, root };
}
