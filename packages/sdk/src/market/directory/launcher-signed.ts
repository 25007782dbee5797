// Until a market is listed on its chain, its launcher signs the news and servers pass it on.

import { parseNetworkFile } from "../../chain/clients/network.ts";
import { hasUnsafeKeys } from "./amendments.ts";
import { isAuthentic } from "./deployment.ts";
import { addVerified, type Deployment, type Directory, listMembers } from "./directory.ts";
import { fetchDirectory, REFRESH_TIMEOUT_MS } from "./fetch-directory.ts";
import { formatLink } from "./link.ts";

/** The deployment that a server hands out, unverified. */
export type Served = { readonly server: string; readonly deployment: Deployment };

/** Asks servers for their deployments. Plain relays and servers that are down are left out. */
export async function fetchDeployments(servers: readonly string[], signal: AbortSignal): Promise<readonly Served[]> {
  const fetching = servers.map(async (server) => {
    const directory = await fetchDirectory(server, signal, REFRESH_TIMEOUT_MS).catch(() => undefined);
    return directory === undefined ? [] : [{ server, deployment: directory.deployment }];
  });
  const served = (await Promise.all(fetching)).flat();
  signal.throwIfAborted();
  return served;
}

/** The newest deployment that the launcher signed to replace a known one, with its link. */
export async function findReplacement(
  known: Deployment,
  served: readonly Served[],
): Promise<{ readonly deployment: Deployment; readonly link: string } | undefined> {
  const getMarket = ({ network }: Deployment): string => `${network.chainId} ${network.market}`.toLowerCase();
  const newer = served
    .filter(({ deployment }) => deployment.sequence > known.sequence && getMarket(deployment) === getMarket(known))
    .sort((a, b) => b.deployment.sequence - a.deployment.sequence);

  for (const { server, deployment } of newer)
    if (await isAuthentic(deployment)) return { deployment, link: formatLink(server, deployment) };
  return undefined;
}

/** Adds what is newer and correctly signed in an untrusted copy. Strangers' entries aren't worth verifying. */
export async function mergeCopy(known: Directory, copy: Directory): Promise<Directory> {
  if (known.listing !== undefined) return known;

  const newer = await findReplacement(known.deployment, [{ server: "", deployment: copy.deployment }]);
  const isUsable = newer !== undefined && !hasUnsafeKeys(parseNetworkFile(newer.deployment.network));
  const deployment = isUsable ? newer.deployment : known.deployment;

  const withRoster = await addVerified({ ...known, deployment }, { roster: copy.roster, entries: [] });
  return await addVerified(withRoster, { entries: listMembers({ ...withRoster, entries: copy.entries }) });
}
