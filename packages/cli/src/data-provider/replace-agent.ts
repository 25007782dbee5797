// Replaces a stolen agent key. Each step can be repeated after an interruption.
import { FatalError, isQuorateError } from "@quorate/core";
import type { MarketClient } from "@quorate/sdk";
import {
  encodeRevokeAgent,
  getAgentReserve,
  getAuthorization,
  readDataset,
  revokeAgent,
} from "@quorate/sdk/internal/actions";
import { type Address, type Hex, isAddressEqual, isHash } from "viem";
import type { Token } from "../chain/token.ts";
import type { Context } from "../framework/context.ts";
import { readAllTokens } from "../server/return-funds.ts";
import { getDataAccess, loadDataProvider } from "./access.ts";
import { type DataProviderSettings, writeDataProviderSettings } from "./settings.ts";
import { type PlannedTransaction, planAuthorization, planPublisher } from "./transactions.ts";

/** Encrypts the records for another agent key, and returns the saved settings. */
export async function replaceAgent(
  context: Context,
  known: DataProviderSettings,
  agentKey: string,
  confirm: (() => Promise<void>) | undefined,
): Promise<DataProviderSettings> {
  const { replaceAgentKey } = await loadDataProvider();
  const access = await getDataAccess(context);
  const to = await context.account(agentKey);
  const formerAgents = [...(known.formerAgents ?? []), access.account.address];
  if ([known.provider, ...formerAgents].some((address) => isAddressEqual(address, to.address)))
    throw new FatalError(
      "USAGE_WRONG_KEY",
      `The key ${agentKey} is your account's, or has been your agent's. Give --agent-key a new name, or leave it out.`,
    );

  await confirm?.();
  context.output.progress("encrypting your records for the new key");
  await replaceAgentKey({ ...access, to }).catch((error: unknown) => {
    if (!isQuorateError(error, "ALREADY_RUNNING")) throw error;
    const stop = context.next("data-provider stop");
    throw new FatalError(
      "ALREADY_RUNNING",
      `The agent's key wasn't replaced, because your records are in use. First run: ${stop}`,
    );
  });

  const settings = { ...known, agentKey, formerAgents };
  writeDataProviderSettings(context.home, settings);
  context.output.warn(
    `Your records are now encrypted for ${agentKey}. Enrollment codes and open checks have ended. ` +
      `${known.agentKey} still opens earlier backups, so replace them. If you installed a service, install it again.`,
  );
  return settings;
}

/** What setup was asked for. */
type Setup = {
  readonly agent: Address;
  /** Setup itself makes the agent this dataset's publisher. */
  readonly dataset: Hex;
  readonly token: Token;
  readonly reserve: bigint | undefined;
  readonly lifetime: number;
};

/** The transactions that authorize the agent, and move its predecessors' rights to it for every token and dataset. */
export async function planAgentRights(
  context: Context,
  client: MarketClient,
  { provider, offers, formerAgents = [] }: DataProviderSettings,
  setup: Setup,
): Promise<readonly (PlannedTransaction | undefined)[]> {
  const { signal } = context;
  const { agent, lifetime } = setup;
  const authorize = (token: Token, reserve: bigint | undefined) =>
    planAuthorization(client, provider, agent, token, offers, lifetime, reserve, signal);
  if (formerAgents.length === 0) return [await authorize(setup.token, setup.reserve)];

  const offered = offers.map(({ token }) => token);
  const tokens = await readAllTokens(context, offered);
  const planned: (PlannedTransaction | undefined)[] = [];
  for (const token of tokens)
    for (const former of formerAgents) planned.push(await planRevocation(client, provider, former, token, signal));

  const datasets = new Set(offers.map(({ dataset }) => dataset).filter(isHash));
  datasets.delete(setup.dataset);
  for (const dataset of datasets) {
    const { publisher } = await readDataset(client, { dataset });
    if (formerAgents.some((former) => isAddressEqual(former, publisher)))
      planned.push(planPublisher(client, dataset, agent, signal));
  }

  for (const token of tokens) {
    const { validUntil } = await getAuthorization(client, { provider, agent, token: token.address });
    const inherited = validUntil === 0 ? await readLastReserve(client, provider, formerAgents, token) : undefined;
    if (isAddressEqual(token.address, setup.token.address))
      planned.push(await authorize(token, setup.reserve ?? inherited));
    else if (inherited !== undefined) planned.push(await authorize(token, inherited));
  }
  return planned;
}

async function planRevocation(
  client: MarketClient,
  provider: Address,
  agent: Address,
  token: Token,
  signal: AbortSignal,
): Promise<PlannedTransaction | undefined> {
  const which = { agent, token: token.address };
  const { validUntil } = await getAuthorization(client, { provider, ...which });
  const { timestamp } = await client.public.getBlock();
  if (validUntil <= timestamp) return undefined;

  return {
    isUrgent: true,
    description: `revoke the former agent ${agent} for ${token.symbol}`,
    calls: [encodeRevokeAgent({ market: client.market, ...which })],
    send: () => revokeAgent(client, { ...which, signal }),
  };
}

/** The reserve of the last agent that was authorized for a token. */
async function readLastReserve(
  client: MarketClient,
  provider: Address,
  agents: readonly Address[],
  token: Token,
): Promise<bigint | undefined> {
  for (const agent of agents.toReversed()) {
    const which = { provider, agent, token: token.address };
    const { validUntil } = await getAuthorization(client, which);
    if (validUntil > 0) return await getAgentReserve(client, which);
  }
  return undefined;
}
