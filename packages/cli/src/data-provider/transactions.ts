import type { MarketClient } from "@quorate/sdk";
import {
  authorizeAgent,
  encodeAuthorizeAgent,
  encodeRegisterDataset,
  encodeSetAgentReserve,
  encodeSetPublisher,
  getAgentReserve,
  getAuthorization,
  readDataset,
  registerDataset,
  setAgentReserve,
  setPublisher,
} from "@quorate/sdk/internal/actions";
import { type Address, type Hex, isAddressEqual, zeroAddress } from "viem";
import type { SafeStep } from "../account/safe-file.ts";
import { showSending } from "../chain/show-waits.ts";
import type { Token } from "../chain/token.ts";
import type { Context } from "../framework/context.ts";
import type { OfferSettings } from "./settings.ts";

/** A transaction that still has to be sent. */
export type PlannedTransaction = SafeStep & {
  /** It goes before any deposit, which a thief could otherwise burn. */
  readonly isUrgent?: boolean;
  send(): Promise<{ readonly hash: Hex }>;
};

export function sendAll(context: Context, transactionsToSend: readonly PlannedTransaction[]): Promise<readonly Hex[]> {
  return context.sending(async () => {
    const hashes: Hex[] = [];
    for (const transaction of transactionsToSend) {
      showSending(context, `waiting for the chain to ${transaction.description}`);
      hashes.push((await transaction.send()).hash);
    }
    return hashes;
  });
}

/** The transaction that registers a dataset or makes the agent its publisher, unless both are done. */
export async function planDataset(
  client: MarketClient,
  {
    dataset,
    definition,
    grace,
    agent,
    signal,
  }: {
    readonly dataset: Hex;
    readonly definition: Parameters<typeof registerDataset>[1]["definition"];
    readonly grace: number;
    readonly agent: Address;
    readonly signal: AbortSignal;
  },
): Promise<PlannedTransaction | undefined> {
  const registered = await readDataset(client, { dataset });
  if (isAddressEqual(registered.provider, zeroAddress)) {
    const what = { definition, grace, publisher: agent };
    return {
      description: "register your dataset",
      calls: [encodeRegisterDataset({ market: client.market, ...what })],
      send: () => registerDataset(client, { ...what, signal }),
    };
  }

  return isAddressEqual(registered.publisher, agent) ? undefined : planPublisher(client, dataset, agent, signal);
}

/** The transaction that makes the agent a dataset's only publisher. */
export function planPublisher(
  client: MarketClient,
  dataset: Hex,
  agent: Address,
  signal: AbortSignal,
): PlannedTransaction {
  return {
    isUrgent: true,
    description: "let the agent publish your dataset",
    calls: [encodeSetPublisher({ market: client.market, dataset, publisher: agent })],
    send: () => setPublisher(client, { dataset, publisher: agent, signal }),
  };
}

/** The transaction that lets the agent sign quotes with the offered bonds, unless it already can. */
export async function planAuthorization(
  client: MarketClient,
  provider: Address,
  agent: Address,
  token: Token,
  offers: readonly OfferSettings[],
  lifetime: number,
  reserve: bigint | undefined,
  signal: AbortSignal,
): Promise<PlannedTransaction | undefined> {
  const mine = offers.filter((offer) => isAddressEqual(offer.token as Address, token.address));
  const maxBondPerSeat = mine.reduce((max, { bond }) => (BigInt(bond) > max ? BigInt(bond) : max), 0n);
  const minCommitWindow = Math.min(...mine.map(({ window }) => window), 2 ** 32 - 1);

  const { timestamp } = await client.public.getBlock();
  const now = Number(timestamp);
  const found = await getAuthorization(client, { provider, agent, token: token.address });
  const isEnough =
    found.validUntil >= now + lifetime / 2 &&
    found.maxBondPerSeat >= maxBondPerSeat &&
    found.minCommitWindow <= minCommitWindow;

  if (isEnough || mine.length === 0) {
    const which = { provider, agent, token: token.address };
    if (reserve === undefined || (await getAgentReserve(client, which)) === reserve) return undefined;
    return {
      description: `keep ${token.format(reserve)} in reserve`,
      calls: [encodeSetAgentReserve({ market: client.market, agent, token: token.address, reserve })],
      send: () => setAgentReserve(client, { agent, token: token.address, reserve, signal }),
    };
  }

  const what = {
    agent,
    token: token.address,
    maxBondPerSeat,
    minCommitWindow,
    validUntil: now + lifetime,
    ...(reserve === undefined ? {} : { reserve }),
    signal,
  };
  return {
    description: `let the agent ${agent} sign for you`,
    calls: [encodeAuthorizeAgent({ market: client.market, ...what })],
    send: () => authorizeAgent(client, what),
  };
}
