// The `MarketDirectory` contract, and the documents in it. Their IDs are hashes, so any endpoint may supply them.
import { MARKET_DIRECTORY, marketDirectoryAbi } from "@quorate/abi";
import { type Address, canonicalJson, type Hex, RetryableError } from "@quorate/core/internal";
import { decodeAbiParameters, encodeAbiParameters, getAbiItem, hexToString, sha256, slice, stringToHex } from "viem";
import type { MarketClient } from "../../chain/clients/market-client.ts";
import type { FoundingProvider } from "../../chain/clients/network.ts";
import { read } from "../../chain/reading/read.ts";

export { MARKET_DIRECTORY };

export const directoryContract: { readonly address: Address; readonly abi: typeof marketDirectoryAbi } = {
  address: MARKET_DIRECTORY,
  abi: marketDirectoryAbi,
};

/** What the founders vote on, as the contract has it. Its names are unchecked. */
export type VotedRoster = {
  readonly founders: readonly FoundingProvider[];
  /** Accounts whose servers every member uses. */
  readonly members: readonly Address[];
  /** The IDs of the network files that followed the deployment, oldest first. */
  readonly amendments: readonly Hex[];
};

type Reader = Pick<MarketClient, "public">;

export function toDocument(json: object): Hex {
  return stringToHex(canonicalJson(JSON.parse(JSON.stringify(json))));
}

/** The first 160 bits of its SHA-256. */
export function getDocumentId(document: Hex): Hex {
  return slice(sha256(document), 0, 20);
}

/** The ID that the contract gives a roster, which also names a proposal. */
export function getRosterId(roster: VotedRoster): Hex {
  return getDocumentId(encodeAbiParameters(getRosterType(), [roster]));
}

/** Undefined if the document isn't JSON. */
export async function readJsonDocument(client: Reader, id: Hex): Promise<unknown> {
  const text = hexToString(await readDocument(client, id));
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** Reads an adopted or proposed roster, and checks it against its ID. */
export async function readRoster(client: Reader, id: Hex): Promise<VotedRoster> {
  const [roster] = decodeAbiParameters(getRosterType(), await readDocument(client, id));
  return roster;
}

async function readDocument(client: Reader, id: Hex): Promise<Hex> {
  const document = await read(
    client.public.readContract({ ...directoryContract, functionName: "getDocument", args: [id] }),
  );
  if (getDocumentId(document) === id) return document;
  throw new RetryableError(
    "NODES_DISAGREE",
    `Your RPC endpoint returned other content than the directory's document ${id}. Use another endpoint.`,
  );
}

function getRosterType() {
  return [getAbiItem({ abi: marketDirectoryAbi, name: "vote" }).inputs[2]] as const;
}
