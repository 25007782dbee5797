import { jobMarketAbi } from "@quorate/abi";
import { decodeMarketLog } from "@quorate/chain/internal";
import { type Address, getAbiItem, pad, toEventSelector } from "viem";
import type { MarketClient } from "../clients/market-client.ts";
import { findLogs } from "../reading/find-log.ts";
import { read } from "../reading/read.ts";
import { type GetAuthorizationReturnType, getAuthorization } from "./get-authorization.ts";

/** Parameters of {@link listAgents}. */
export type ListAgentsParameters = {
  readonly provider: Address;
  /** The first block to search: the market's deployment, or a later one before the first authorization. */
  readonly fromBlock: number;
  /** Agents that you already know. They're checked first, no matter how long ago they were authorized. */
  readonly known?: readonly { readonly agent: Address; readonly token: Address }[];
  /** Called for each agent as it's found, even if the search doesn't finish. */
  readonly onFound?: (agent: ListAgentsReturnType[number]) => void | Promise<void>;
  /** Called with the fraction of blocks searched (0 to 1), if the search takes several requests. */
  readonly onProgress?: (share: number) => void;
  /** Aborts the search. */
  readonly signal?: AbortSignal;
};

/** The agents that can currently sign: known ones first, then newest first. */
export type ListAgentsReturnType = readonly (GetAuthorizationReturnType & {
  readonly agent: Address;
  readonly token: Address;
})[];

/**
 * Finds the agents that can sign for a provider, including those whose keys were lost.
 *
 * @throws FatalError `SEARCH_INCOMPLETE` if the RPC endpoint can't search all blocks in
 *   a reasonable time.
 */
export async function listAgents(
  client: MarketClient,
  { provider, fromBlock, known = [], onFound, onProgress, signal }: ListAgentsParameters,
): Promise<ListAgentsReturnType> {
  const selector = toEventSelector(getAbiItem({ abi: jobMarketAbi, name: "AgentAuthorized" }));
  const { timestamp } = await read(client.public.getBlock());
  const seen = new Set<string>();
  const agents: ListAgentsReturnType[number][] = [];
  const poll = async ({ agent, token }: { readonly agent: Address; readonly token: Address }): Promise<void> => {
    const key = (agent + token).toLowerCase();
    if (seen.has(key)) return;
    seen.add(key);
    const found = { agent, token, ...(await getAuthorization(client, { provider, agent, token })) };
    if (found.validUntil <= timestamp) return;
    agents.push(found);
    await onFound?.(found);
  };
  for (const each of known) await poll(each);
  const topics = [selector, pad(provider, { size: 32 })];
  for await (const log of findLogs(client, topics, fromBlock, { onProgress, signal })) {
    const event = decodeMarketLog({ ...log, address: client.market, transactionIndex: 0, logIndex: 0 });
    if (event?.name === "AgentAuthorized") await poll(event.args);
  }
  return agents;
}
