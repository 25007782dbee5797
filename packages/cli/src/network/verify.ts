import { jobMarketArtifact, jobOrdersArtifact, poseidon2Artifact, queryMarketArtifact } from "@quorate/abi/artifacts";
import { type Address, endpointName, type Hex, isQuorateError } from "@quorate/core/internal";
import { type Finding, MARKET_WINDOWS, verifyContracts } from "@quorate/sdk/internal/directory";
import { encodeDeployData, type PublicClient } from "viem";
import { describeEndpointFailure, openEndpointClients } from "../chain/rpc-clients.ts";
import type { Context } from "../framework/context.ts";
import type { Network } from "../state/config.ts";

export { describeUnconfirmed, type Finding } from "@quorate/sdk/internal/directory";

/** The creation code of each contract in this version. */
export const creationCodes = {
  market: (): Hex => encodeDeployData({ ...jobMarketArtifact, args: MARKET_WINDOWS }),
  jobOrders: (market: Address): Hex => encodeDeployData({ ...jobOrdersArtifact, args: [market] }),
  poseidon: (): Hex => poseidon2Artifact.bytecode,
  queryMarket: (poseidon: Address): Hex =>
    encodeDeployData({ ...queryMarketArtifact, args: [...MARKET_WINDOWS, poseidon] }),
};

/**
 * Verifies the network's contracts against each RPC endpoint that responds.
 *
 * @throws FatalError `BYTECODE_DIFFERS`, `CONTRACT_MISSING`, `CONFIG_WRONG_CHAIN`; RetryableError `NODE_UNREACHABLE`
 */
export async function verifyBytecode(
  context: Pick<Context, "output" | "signal">,
  network: Network,
): Promise<readonly Finding[]> {
  context.output.progress("checking the contracts");
  const nodes = await connectEndpoints(network, context);
  const named = [...nodes].map(([url, node]) => [endpointName(url), node] as const);
  return await verifyContracts(network, named, context.signal);
}

/** The endpoints that respond, by URL. */
async function connectEndpoints(
  network: Network,
  context: Pick<Context, "output" | "signal">,
): Promise<ReadonlyMap<string, PublicClient>> {
  const opening = [...openEndpointClients(network, context)];
  await Promise.allSettled(opening.map(([, client]) => client));

  const nodes = new Map<string, PublicClient>();
  for (const [index, [url, client]] of opening.entries()) {
    try {
      nodes.set(url, await client);
    } catch (error) {
      const isLastEndpoint = nodes.size === 0 && index === opening.length - 1;
      if (isLastEndpoint || !isQuorateError(error, "NODE_UNREACHABLE")) throw error;
      context.output.warn(`Skipping ${endpointName(url)}. ${describeEndpointFailure(error.cause)}`);
    }
  }
  return nodes;
}
