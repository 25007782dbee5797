// Only the account that created a job market can sign its deployments, and their sequence orders them.

import { isDeepStrictEqual } from "node:util";
import { TEST_CHAINS } from "@quorate/chain";
import { type Address, FatalError } from "@quorate/core";
import { getContractAddress, isAddressEqual, type LocalAccount, verifyTypedData } from "viem";
import { testVerifierHashes } from "../generated/builds.ts";
import { parseNetworkFile } from "../network.ts";
import { addVerified, type Deployment, type Directory, getNextSequence, toTypedData } from "./directory.ts";
import { fetchDirectory, REFRESH_TIMEOUT_MS } from "./fetch-directory.ts";
import { formatLink, getFingerprint, parseLink } from "./link.ts";

/** The deployment that a server hands out, unverified. */
export type Served = { readonly server: string; readonly deployment: Deployment };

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

/**
 * Downloads the directory that a link names, and keeps what is correctly signed. It doesn't check the contracts.
 *
 * @throws FatalError `USAGE_NETWORK`; RetryableError `FILE_UNREACHABLE`
 */
export async function resolveLink(link: string, signal?: AbortSignal): Promise<Directory> {
  const { server, fingerprint } = parseLink(link);
  const offered = await fetchDirectory(server, signal);
  const { deployment } = offered;

  if (getFingerprint(deployment) !== fingerprint)
    throw new FatalError(
      "USAGE_NETWORK",
      `${server} serves another deployment than the link names. Nothing was changed. ` +
        "Ask a member you trust for the current link.",
    );
  if (!(await isAuthentic(deployment)))
    throw new FatalError(
      "USAGE_NETWORK",
      "The account that created this market didn't sign the link's deployment, so its keys could be anyone's. " +
        "Nothing was changed. Ask a member you trust for the current link.",
    );
  if (hasUnsafeKeys(deployment))
    throw new FatalError(
      "USAGE_NETWORK",
      "This market accepts test keys, so anyone can forge its answers, " +
        `and chain ${deployment.network.chainId} is no testnet. Nothing was changed.`,
    );

  return await addVerified({ version: 1, deployment, entries: [] }, offered);
}

/** The test verifiers' constructor refuses other chains, but anyone can deploy their code with another constructor. */
export function hasUnsafeKeys({ network }: Deployment): boolean {
  const { chainId, verifiers = {} } = parseNetworkFile(network);
  const hashes = Object.values(verifiers).flat();
  return !TEST_CHAINS.includes(chainId) && hashes.some((hash) => testVerifierHashes.includes(hash));
}
