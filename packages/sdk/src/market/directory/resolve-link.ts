import { FatalError, RetryableError } from "@quorate/core";
import type { PublicClient } from "viem";
import { type NetworkFile, parseNetworkFile } from "../../chain/clients/network.ts";
import { getListedSettings, hasUnsafeKeys } from "./amendments.ts";
import { readJsonDocument } from "./contract.ts";
import { isAuthentic } from "./deployment.ts";
import {
  addVerified,
  type Deployment,
  type Directory,
  directorySchema,
  getNetworkFile,
  listUrls,
} from "./directory.ts";
import { fetchDirectory, REFRESH_TIMEOUT_MS } from "./fetch-directory.ts";
import { getFingerprint, parseLink } from "./link.ts";
import { updateListing } from "./update-listing.ts";
import { replaceServers } from "./urls.ts";

type LinkOptions = {
  /** Connects to the member's own endpoints. It gets the network file once the chain is known. */
  connect(network?: NetworkFile): Promise<{ readonly public: PublicClient; readonly agreement?: number }>;
  warn(message: string): void;
  readonly signal?: AbortSignal | undefined;
};

/**
 * Finds the market that a link names, through its server or else through the chain. It doesn't check the contracts.
 *
 * @returns The directory, whose listing may be unconfirmed, and the relays to start with.
 * @throws FatalError `USAGE_NETWORK`; RetryableError `FILE_UNREACHABLE`; what `updateListing` throws.
 */
export async function resolveLink(
  link: string,
  options: LinkOptions,
): Promise<{ readonly directory: Directory; readonly relays: readonly string[] }> {
  const { server, fingerprint } = parseLink(link);
  const served = await fetchLinked(server, fingerprint, options.signal).catch((error: Error) => error);
  options.signal?.throwIfAborted();
  const isServed = !(served instanceof Error);
  const deployment = isServed ? served.deployment : await findOnChain(fingerprint, served, options);

  const network = parseNetworkFile(deployment.network);
  const client = { ...(await options.connect(network)), chainId: network.chainId, market: network.market };
  const listing = await updateListing(client, {
    ...options,
    known: undefined,
    witnesses: [server],
    isJoining: true,
    takesUnconfirmed: true,
    waits: true,
  });

  const found: Directory = { version: 1, deployment, listing, entries: [] };
  await requireCurrent(found, server);
  const directory = isServed ? await addVerified(found, served) : found;
  return { directory, relays: listRelays(directory, server, isServed) };
}

/** For a caller that can't ask anyone: of an unconfirmed listing, only the servers count. The link pins the rest. */
export function keepPinned(directory: Directory): Directory {
  const { listing, deployment } = directory;
  if (!listing?.isUnconfirmed) return directory;

  const network = { version: 1, ...getListedSettings(parseNetworkFile(deployment.network)) };
  const nobody = { founders: [], members: [], voters: [] };
  return { ...directory, listing: { ...listing, ...nobody, version: 0, rosterId: "0x00", network } };
}

/** Like {@link resolveLink}, for a market whose directory is saved. */
export async function restoreLink(link: string, directory: Directory): ReturnType<typeof resolveLink> {
  const { server, fingerprint } = parseLink(link);
  const isUnlisted = directory.listing?.servers.includes(server) === false;
  if (!isUnlisted) return { directory, relays: listRelays(directory, server, true) };

  const served = await fetchLinked(server, fingerprint, AbortSignal.timeout(REFRESH_TIMEOUT_MS)).catch(() => undefined);
  return { directory, relays: listRelays(directory, server, served !== undefined) };
}

/** A link's server that doesn't serve the market stays only while the market lists it. */
function listRelays(directory: Directory, server: string, isServed: boolean): readonly string[] {
  return replaceServers([server], isServed ? [] : [server], listUrls(directory, "server", [server]));
}

async function fetchLinked(server: string, fingerprint: string, signal: AbortSignal | undefined): Promise<Directory> {
  const directory = await fetchDirectory(server, signal);
  if (getFingerprint(directory.deployment) === fingerprint) return directory;
  throw refuse(`${server} serves another deployment than the link names.`);
}

/** @param failure Why the link's server is of no use. */
async function findOnChain(fingerprint: string, failure: Error, { connect }: LinkOptions): Promise<Deployment> {
  const client = await connect();
  try {
    const deployment = await readJsonDocument(client, `0x${fingerprint}`);
    return directorySchema.parse({ version: 1, deployment, entries: [] }).deployment;
  } catch (cause) {
    if (failure instanceof FatalError) throw failure;
    throw new RetryableError(
      "FILE_UNREACHABLE",
      `${failure.message} Your RPC endpoint doesn't show the link's market either. ` +
        "Check that it works and serves the market's chain, or ask a member for the link of another server.",
      { cause },
    );
  }
}

/** Anyone can write a deployment that names a real market. */
async function requireCurrent(directory: Directory, server: string): Promise<void> {
  const { deployment, listing } = directory;
  if (listing === undefined && !(await isAuthentic(deployment)))
    throw refuse(
      "The account that created this market didn't sign the link's deployment, so its keys could be anyone's.",
    );
  if (listing !== undefined && listing.fingerprint !== getFingerprint(deployment))
    throw refuse(
      "The chain lists another deployment of this market than the link names.",
      `Join with ${listing.servers[0] ?? server}/join/${listing.fingerprint}`,
    );

  const network = getNetworkFile(directory);
  if (hasUnsafeKeys(network))
    throw refuse(
      `This market accepts test keys, so anyone can forge its answers, and chain ${network.chainId} is no testnet.`,
    );
}

function refuse(problem: string, advice = "Ask a member you trust for the current link."): FatalError {
  return new FatalError("USAGE_NETWORK", `${problem} Nothing was changed. ${advice}`);
}
