import { jobMarketAbi } from "@quorate/abi";
import { decodeMarketLog } from "@quorate/chain";
import { type Address, getAbiItem, pad, toEventSelector } from "viem";
import type { MarketClient } from "../client.ts";
import { findLogs } from "../internal/find-log.ts";
import { read } from "../internal/read.ts";
import { type GetAuthorizationReturnType, getAuthorization } from "./get-authorization.ts";
import type { ReadErrorType } from "./types.ts";

/** Parameters of {@link listAgents}. */
export type ListAgentsParameters = {
  readonly provider: Address;
  /** Block of the market's deployment, or a later one from which on agents were authorized. */
  readonly fromBlock: number;
  /** Agents that you know of. The contract is asked about them first, however long ago they were authorized. */
  readonly known?: readonly { readonly agent: Address; readonly token: Address }[];
  /** Gets each agent as soon as it's found, also in a search that doesn't reach its end. */
  readonly onFound?: (agent: ListAgentsReturnType[number]) => void | Promise<void>;
  /** Gets the share of the blocks that was searched, 0 to 1, where that takes several requests. */
  readonly onProgress?: (share: number) => void;
  /** Ends the search. */
  readonly signal?: AbortSignal;
};

/** What {@link listAgents} returns: agents that may sign now, the known ones first, then the newest. */
export type ListAgentsReturnType = readonly (GetAuthorizationReturnType & {
  readonly agent: Address;
  readonly token: Address;
})[];

/** What {@link listAgents} throws. */
export type ListAgentsErrorType = ReadErrorType;

/**
 * Finds the agents that may sign for a provider, also those whose keys are lost.
 *
 * @param client Market client.
 * @param parameters Provider, first block, agents that you know of.
 * @throws A {@link ListAgentsErrorType}; FatalError `SEARCH_INCOMPLETE` when the node can't search all blocks in reasonable time.
 */
export async function listAgents(
  client: MarketClient,
  { provider, fromBlock, known = [], onFound, onProgress, signal }: ListAgentsParameters,
): Promise<ListAgentsReturnType> {
  const selector = toEventSelector(getAbiItem({ abi: jobMarketAbi, name: "AgentAuthorized" }));
  const { timestamp } = await read(client.public.getBlock());
  const seen = new Set<string>();
  const agents: ListAgentsReturnType[number][] = [];
  const look = async ({ agent, token }: { readonly agent: Address; readonly token: Address }): Promise<void> => {
    const key = (agent + token).toLowerCase();
    if (seen.has(key)) return;
    seen.add(key);
    const found = { agent, token, ...(await getAuthorization(client, { provider, agent, token })) };
    if (found.validUntil <= timestamp) return;
    agents.push(found);
    await onFound?.(found);
  };
  for (const each of known) await look(each);
  const topics = [selector, pad(provider, { size: 32 })];
  for await (const log of findLogs(client, topics, fromBlock, { onProgress, signal })) {
    const event = decodeMarketLog({ ...log, address: client.market, transactionIndex: 0, logIndex: 0 });
    if (event?.name === "AgentAuthorized") await look(event.args);
  }
  return agents;
}
