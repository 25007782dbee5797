import { marketDirectoryAbi } from "@quorate/abi";
import { isLocalChain, type QuorumReadResult } from "@quorate/chain/internal";
import { FatalError, type Hex } from "@quorate/core/internal";
import { decodeFunctionResult, encodeFunctionData } from "viem";
import type { MarketClient } from "../../chain/clients/market-client.ts";
import { type NetworkFile, parseNetworkFile } from "../../chain/clients/network.ts";
import { quorumRead } from "../../chain/reading/quorum-read.ts";
import { read } from "../../chain/reading/read.ts";
import { applyAmendments, getListedSettings, isSameMarket } from "./amendments.ts";
import { directoryContract, MARKET_DIRECTORY, readJsonDocument, readRoster } from "./contract.ts";
import { cleanFounders, type Listing } from "./listing.ts";
import { isOrigin } from "./urls.ts";

/**
 * Reads a market's listing, which is undefined if it has none. While `known` is current, that takes one small call, and
 * returns `known` itself.
 *
 * @throws RetryableError `NODE_UNREACHABLE`, `NODES_DISAGREE`; FatalError `WRONG_CHAIN`
 */
export async function readListing(
  client: MarketClient,
  known?: Listing,
): Promise<QuorumReadResult<Listing | undefined>> {
  const { value, sure } = await read(quorumRead(client, (agreed) => readIfChanged(agreed, known)));
  return { value, sure: sure || isLocalChain(client.chainId) };
}

async function readIfChanged(client: MarketClient, known: Listing | undefined): Promise<Listing | undefined> {
  const call = { abi: marketDirectoryAbi, functionName: "listings", args: [client.market] } as const;
  const { data } = await client.public.call({ to: MARKET_DIRECTORY, data: encodeFunctionData(call) });
  if (data === undefined) return undefined;

  const [, , version, rosterId] = decodeFunctionResult({ ...call, data });
  if (version === 0) return undefined;

  const isCurrent = version === known?.version && rosterId === known.rosterId;
  return isCurrent && known.unconfirmedServers === undefined ? known : await readWhole(client, known);
}

async function readWhole(client: MarketClient, known: Listing | undefined): Promise<Listing> {
  const readAt = Math.max(Date.now(), (known?.readAt ?? 0) + 1);
  const [{ version, deployment, roster: rosterId }, , voters, urls] = await client.public.readContract({
    ...directoryContract,
    functionName: "getListing",
    args: [client.market],
  });

  // Read by its ID, which is all that a witness or a vote is compared with.
  const { founders, members, amendments } = await readRoster(client, rosterId);
  const network = await applyAmendments(client, await readFirstNetwork(client, deployment), amendments);
  const servers = [...voters, ...members].map((account) => urls[members.indexOf(account)] ?? "").filter(isOrigin);

  return {
    version,
    readAt,
    fingerprint: deployment.slice(2),
    rosterId,
    founders: cleanFounders(founders),
    members,
    voters,
    servers: [...new Set(servers)],
    network: { version: 1, ...network },
  };
}

/** The network file of a market's deployment, before any amendment. */
export async function readFirstNetwork(client: MarketClient, deployment: Hex): Promise<NetworkFile> {
  const network = parseNetworkFile(Object(await readJsonDocument(client, deployment)).network);
  if (isSameMarket(network, client)) return getListedSettings(network);

  throw new FatalError(
    "WRONG_CHAIN",
    `The directory lists another market at ${client.market}. Check that your RPC endpoint serves chain ${client.chainId}.`,
  );
}
