// Only the account that created a job market can sign its deployments, and their sequence orders them.
import { isDeepStrictEqual } from "node:util";
import type { Address } from "@quorate/core";
import { parseNetworkFile } from "@quorate/sdk";
import { getContractAddress, isAddressEqual, type LocalAccount, verifyTypedData } from "viem";
import { type Deployment, getNextSequence, toTypedData } from "./directory.ts";
import { formatLink } from "./link.ts";
import { fetchDirectory } from "./sync.ts";

/** The deployment that a server hands out, unverified. */
export type Served = { readonly server: string; readonly deployment: Deployment };

/** A server that hangs shouldn't hold up a command. */
const TIMEOUT_MS = 3_000;

/** Signs a deployment that replaces `previous`. An unchanged one stays, and so does its link. */
export async function signDeployment(
  body: Omit<Deployment, "sequence" | "signature">,
  getSigner: () => Promise<LocalAccount>,
  previous: Deployment | undefined,
): Promise<Deployment> {
  if (previous !== undefined && isDeepStrictEqual({ ...previous, ...body }, previous)) return previous;

  const unsigned = { ...body, sequence: getNextSequence(previous) };
  const signer = await getSigner();
  return { ...unsigned, signature: await signer.signTypedData(toTypedData(body, unsigned)) };
}

/** Whether an account's transaction with this nonce creates the contract. The address proves it, so no endpoint has to. */
export function isCreator(account: Address, nonce: number, contract: Address): boolean {
  return isAddressEqual(getContractAddress({ from: account, nonce: BigInt(nonce) }), contract);
}

/** Whether a deployment's launcher created its job market, and signed it. */
export async function isAuthentic(deployment: Deployment): Promise<boolean> {
  const { launcher: address, nonce, network, signature } = deployment;
  try {
    if (!isCreator(address, nonce, parseNetworkFile(network).market)) return false;
    return await verifyTypedData({ ...toTypedData(deployment, deployment), address, signature });
  } catch {
    return false;
  }
}

/** Asks servers for their deployments. Plain relays and servers that are down are left out. */
export async function fetchDeployments(servers: readonly string[], signal: AbortSignal): Promise<readonly Served[]> {
  const fetching = servers.map(async (server) => {
    const directory = await fetchDirectory(server, signal, TIMEOUT_MS).catch(() => undefined);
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
