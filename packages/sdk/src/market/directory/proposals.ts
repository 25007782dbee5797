// Reads the founders' open votes, and encodes the calls that change a listing.
import { marketDirectoryAbi as abi } from "@quorate/abi";
import type { Address, Hex } from "@quorate/core/internal";
import { decodeFunctionData, encodeFunctionData } from "viem";
import type { MarketClient } from "../../chain/clients/market-client.ts";
import type { NetworkFile } from "../../chain/clients/network.ts";
import { read } from "../../chain/reading/read.ts";
import type { EncodedCall } from "../../chain/sending/types.ts";
import { applyAmendments } from "./amendments.ts";
import { directoryContract, MARKET_DIRECTORY, readRoster, toDocument, type VotedRoster } from "./contract.ts";
import type { Deployment } from "./directory.ts";
import type { Listing } from "./listing.ts";
import { readFirstNetwork } from "./read-listing.ts";

/** A roster that has votes, but no majority yet. */
export type Proposal = {
  readonly id: Hex;
  readonly roster: VotedRoster;
  /** The network file that it would lead to. */
  readonly network: NetworkFile;
  readonly votes: readonly Address[];
};

/** Who has voted for which roster, by its ID. */
export async function readVotes(client: MarketClient): Promise<ReadonlyMap<Hex, readonly Address[]>> {
  const [voters, ids] = await read(
    client.public.readContract({ ...directoryContract, functionName: "getVotes", args: [client.market] }),
  );
  const cast = ids.filter((id) => BigInt(id) !== 0n);
  return new Map(cast.map((id) => [id, voters.filter((_, index) => ids[index] === id)]));
}

/** Reads what the votes that count now are for. */
export async function readProposals(client: MarketClient, { fingerprint }: Listing): Promise<readonly Proposal[]> {
  const first = await readFirstNetwork(client, `0x${fingerprint}`);

  const proposals: Proposal[] = [];
  for (const [id, votes] of await readVotes(client)) {
    const roster = await readRoster(client, id);
    proposals.push({ id, roster, votes, network: await applyAmendments(client, first, roster.amendments) });
  }
  return proposals;
}

/** The arguments of a call of `vote`. Undefined unless encoding them again gives the same bytes. */
export function decodeVote(
  data: Hex,
): { readonly market: Address; readonly base: Hex; readonly roster: VotedRoster } | undefined {
  try {
    const { functionName, args } = decodeFunctionData({ abi, data });
    if (functionName !== "vote") return undefined;

    const [market, base, roster] = args;
    return directoryCalls.vote(market, base, roster).data === data ? { market, base, roster } : undefined;
  } catch {
    return undefined;
  }
}

/** The network file that a roster would lead to. */
export async function readProposedNetwork(
  client: MarketClient,
  { fingerprint }: Listing,
  { amendments }: VotedRoster,
): Promise<NetworkFile> {
  return await applyAmendments(client, await readFirstNetwork(client, `0x${fingerprint}`), amendments);
}

/** Whether the founders vote, and no longer the launcher. */
export async function readIsHandedOver({ public: node, market }: MarketClient): Promise<boolean> {
  const listing = await read(node.readContract({ ...directoryContract, functionName: "listings", args: [market] }));
  const [_deployment, _revision, _version, _roster, launcher] = listing;
  return BigInt(launcher) === 0n;
}

/** The URL that an account has named as its server, or an empty string. */
export function readServer({ public: node, market }: MarketClient, account: Address): Promise<string> {
  return read(node.readContract({ ...directoryContract, functionName: "servers", args: [market, account] }));
}

const toCall = (data: Hex): EncodedCall => ({ to: MARKET_DIRECTORY, data, value: 0n });

/** Encodes the contract's transactions, for a key or a Safe to send. */
export const directoryCalls = {
  register(deployment: Deployment, roster: VotedRoster, urls: readonly string[]): EncodedCall {
    const args = [BigInt(deployment.nonce), toDocument({ ...deployment, signature: undefined }), roster, urls] as const;
    return toCall(encodeFunctionData({ abi, functionName: "register", args }));
  },
  publish: (document: Hex): EncodedCall =>
    toCall(encodeFunctionData({ abi, functionName: "publish", args: [document] })),
  vote: (market: Address, base: Hex, roster: VotedRoster): EncodedCall =>
    toCall(encodeFunctionData({ abi, functionName: "vote", args: [market, base, roster] })),
  withdrawVote: (market: Address): EncodedCall =>
    toCall(encodeFunctionData({ abi, functionName: "withdrawVote", args: [market] })),
  setServer: (market: Address, url: string): EncodedCall =>
    toCall(encodeFunctionData({ abi, functionName: "setServer", args: [market, url] })),
};
