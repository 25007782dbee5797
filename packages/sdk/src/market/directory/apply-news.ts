// What a newer directory changes for a member: its servers, verifiers and founders, and never its contracts.

import { isDeepStrictEqual } from "node:util";
import type { Network, NetworkFile } from "../../chain/clients/network.ts";
import { addNewerKeys } from "../../queries/replaced-verifier.ts";
import type { TrustPolicy } from "../trust/policy.ts";
import { type Directory, followServers, getNetworkFile, getRoster, listAdmitted } from "./directory.ts";
import { formatLink } from "./link.ts";
import { type Listed, listMissing } from "./list-missing.ts";

/** What a member has chosen and confirmed. */
export type Membership = {
  readonly network: Network;
  /** The directory that `network` reflects. */
  readonly directory: Directory;
  readonly trustPolicy: TrustPolicy;
  /**
   * What the market's list of founders does to `trustPolicy`.
   *
   * - `follow`: it's the list of trusted providers.
   * - `narrow`: a removed founder is no longer trusted, and a new one waits for confirmation.
   * - `ignore`: nothing.
   */
  readonly founders: "follow" | "narrow" | "ignore";
  /** The sequence of a roster that the member declined, which changes nobody's trust. */
  readonly declined?: number | undefined;
};

/** The warning after a vote on a ceremony. */
export const NEW_KEYS = "The founders have replaced the market's query keys, and new queries use the new ones.";

const NEW_QUERIES = "The founders have added queries to the market. To use them, join or connect with its link again.";

/** The settings of a query market that the founders have added since a member joined. It isn't verified yet. */
export function findAddedQueries(
  joined: NetworkFile,
  latest: Directory,
): Pick<NetworkFile, "queryMarket" | "deployments" | "deploymentBlocks"> | undefined {
  if (latest.listing === undefined || joined.queryMarket !== undefined) return undefined;

  const { queryMarket, deployments, deploymentBlocks } = getNetworkFile(latest);
  return queryMarket && { queryMarket, deployments, ...(deploymentBlocks && { deploymentBlocks }) };
}

/** Whether a market's verifiers differ between two copies. */
export function hasNewKeys(before: Directory, after: Directory): boolean {
  const getKeys = (directory: Directory): unknown => {
    const { verifiers, verifierAddresses, verificationKeys = {} } = getNetworkFile(directory);
    return { verifiers, verifierAddresses, verificationKeys };
  };
  return !isDeepStrictEqual(getKeys(before), getKeys(after));
}

/** Adds a later copy's keys. Those of a listing that it undoes are forgotten, and all others stay for old receipts. */
export function followKeys<T extends NetworkFile>(network: T, before: Directory, after: Directory): T {
  const isUndone = before.listing?.isUnconfirmed || (before.listing?.version ?? 0) > (after.listing?.version ?? 0);
  return addNewerKeys(isUndone ? removeKeys(network, getNetworkFile(before)) : network, getNetworkFile(after));
}

function removeKeys<T extends NetworkFile>(network: T, undone: NetworkFile): T {
  const hashes = Object.values(undone.verifiers ?? {}).flat();
  const verifiers = Object.entries(network.verifiers ?? {}).map(([circuit, own]) => [
    circuit,
    own.filter((hash) => !hashes.includes(hash)),
  ]);
  const omit = (own: object = {}, others: object = {}) =>
    Object.fromEntries(Object.entries(own).filter(([name]) => !Object.hasOwn(others, name)));

  return {
    ...network,
    verifiers: Object.fromEntries(verifiers),
    verifierAddresses: omit(network.verifierAddresses, undone.verifierAddresses),
    verificationKeys: omit(network.verificationKeys, undone.verificationKeys),
  };
}

export function updateNetwork({ network, directory }: Membership, latest: Directory): Network {
  return {
    ...(hasNewKeys(directory, latest) ? followKeys(network, directory, latest) : network),
    relays: followServers(network.relays, directory, latest),
    foundingProviders: getRoster(latest)?.founders ?? network.foundingProviders,
    members: listAdmitted(latest),
  };
}

export function updateTrust({ network, trustPolicy, founders, declined }: Membership, latest: Directory): TrustPolicy {
  const roster = getRoster(latest);
  if (founders === "ignore" || roster === undefined || roster.sequence === declined) return trustPolicy;
  if (founders === "follow")
    return { ...trustPolicy, allow: roster.founders.map(({ provider, name }) => ({ provider, organization: name })) };

  const removed = listMissing(network.foundingProviders ?? [], roster.founders);
  return { ...trustPolicy, allow: listMissing(trustPolicy.allow, removed) };
}

/** What a member should know about the changes since it joined, in sentences. */
export function describeNews(member: Membership, latest: Directory): readonly string[] {
  const [before, after] = [member.trustPolicy.allow, updateTrust(member, latest).allow];
  const news = [
    ...listMissing(before, after).map(
      ({ provider }) => `The market has removed the founding provider ${provider}, so it's no longer trusted.`,
    ),
    ...listMissing(after, before).map(
      ({ provider }) => `The market has added the founding provider ${provider}, which may now run and read your jobs.`,
    ),
    ...listUnconfirmed(member, latest).map(
      ({ provider }) =>
        `The market has the new founding provider ${provider}. To review it, run: quorate trust founders`,
    ),
  ];
  if (findAddedQueries(member.network, latest) !== undefined) return [...news, NEW_QUERIES];
  if (latest.listing !== undefined) return hasNewKeys(member.directory, latest) ? [...news, NEW_KEYS] : news;
  if (latest.deployment.sequence <= member.directory.deployment.sequence) return news;

  const link = formatLink(updateNetwork(member, latest).relays[0] as string, latest.deployment);
  return [
    ...news,
    `The launcher has replaced the market's deployment, and new queries use its verifiers. Join or connect with ${link}`,
  ];
}

function listUnconfirmed(
  { network, trustPolicy, founders, declined }: Membership,
  latest: Directory,
): readonly Listed[] {
  const roster = getRoster(latest);
  if (founders !== "narrow" || roster === undefined || roster.sequence === declined) return [];
  return listMissing(roster.founders, [
    ...(network.foundingProviders ?? []),
    ...trustPolicy.allow,
    ...trustPolicy.deny,
  ]);
}
