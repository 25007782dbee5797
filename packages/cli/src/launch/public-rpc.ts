import { getChainFacts } from "@quorate/chain/internal";
import { FatalError, isLoopbackUrl } from "@quorate/core/internal";
import { isLocal, type Network } from "../state/config.ts";

/**
 * The endpoints that the web app's visitors use. The operator's own stay private, since they often contain an API key.
 *
 * @throws FatalError `USAGE_NETWORK`
 */
export function choosePublicRpc(network: Network, given: readonly string[] | undefined): readonly string[] {
  if (given !== undefined) return given;
  if (isLocal(network) && network.rpc.every(isLoopbackUrl)) return network.rpc;

  const { publicRpc } = getChainFacts(network.chainId);
  // A node on this machine may be a rehearsal, whose contracts the public chain doesn't have.
  if (publicRpc !== undefined && !network.rpc.every(isLoopbackUrl)) return [publicRpc];
  throw new FatalError(
    "USAGE_NETWORK",
    "The web app needs an RPC endpoint that every visitor may use and see. Name it with --public-rpc URL.",
  );
}
