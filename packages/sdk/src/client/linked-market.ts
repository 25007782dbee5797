// Joins a market by its link, with the checks of `quorate join`.

import { rpcEndpoints } from "@quorate/chain/internal";
import { endpointName } from "@quorate/core/internal";
import type { PublicClient } from "viem";
import type { Network, NetworkFile } from "../chain/clients/network.ts";
import { createChainClient } from "../chain/clients/public-client.ts";
import { findAddedQueries } from "../market/directory/apply-news.ts";
import { type Directory, getNetworkFile, getRoster } from "../market/directory/directory.ts";
import { parseLink } from "../market/directory/link.ts";
import { keepPinned, resolveLink, restoreLink } from "../market/directory/resolve-link.ts";
import { loadDirectory } from "../market/directory/saved-directory.ts";
import { describeUnconfirmed, verifyContracts } from "../market/directory/verify-contracts.ts";
import type { RunStore } from "../store/run-store.ts";
import { completeNetwork } from "./find-network.ts";
import { connectDirectory, connectWallet, requireChain, type Wallet } from "./wallet.ts";

type LinkOptions = {
  readonly rpc: readonly string[];
  readonly wallet: Wallet;
  readonly store: RunStore;
  warn(message: string): void;
};

/**
 * Finds a link's market in the store, or else downloads and verifies it.
 *
 * @throws What `resolveLink`, `connectWallet` and `verifyContracts` throw.
 */
export async function joinByLink(
  link: string,
  { rpc, wallet, store, warn }: LinkOptions,
): Promise<{ readonly network: Network; readonly directory: Directory }> {
  const { fingerprint } = parseLink(link);
  const saved = await loadDirectory(store, fingerprint);
  const openReader = async (file?: NetworkFile) => {
    // An endpoint of another chain would say that the market isn't listed.
    if (file !== undefined) await listEndpoints({ ...completeNetwork(file), rpc }, wallet);
    return await connectDirectory({ rpc }, wallet);
  };
  const { directory: found, relays } =
    saved === undefined
      ? await resolveLink(link, { connect: openReader, warn })
      : await restoreLink(link, saved.joined);
  const directory = keepPinned(found);

  // The link stays the same when the founders add queries, so there's no other one to join with.
  const joined = getNetworkFile(directory);
  const queries = saved && findAddedQueries(joined, saved.latest);

  // Whatever a deployment claims, the endpoints are the member's choice.
  const network = {
    ...completeNetwork({ ...joined, ...queries }),
    rpc,
    relays,
    foundingProviders: getRoster(directory)?.founders,
  };
  if (saved !== undefined && queries === undefined) return { network, directory };

  const doubt = describeUnconfirmed(network, await verifyContracts(network, await listEndpoints(network, wallet)));
  if (doubt !== undefined) warn(doubt);
  return { network, directory };
}

/** Each endpoint that responds, so that none can vouch for code that another disputes. */
async function listEndpoints(network: Network, wallet: Wallet): Promise<readonly (readonly [string, PublicClient])[]> {
  const probing = rpcEndpoints(network.rpc, { limits: network.rpcLimits }).map(async (transport, index) => {
    const node = createChainClient(network, transport);
    const chainId = await node.getChainId().catch(() => undefined);
    if (chainId === undefined) return [];

    requireChain("RPC endpoint", chainId, network.chainId);
    return [[endpointName(network.rpc[index] as string), node] as const];
  });

  const nodes = (await Promise.all(probing)).flat();
  return nodes.length > 0 ? nodes : [["your RPC endpoint", (await connectWallet(network, wallet)).publicClient]];
}
