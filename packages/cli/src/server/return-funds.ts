// Moves a server's tokens and gas back to its owner. Every step reads the chain first, so it's safe to repeat.
import { formatGasMoney } from "@quorate/chain/internal";
import type { Address } from "@quorate/core/internal";
import type { MarketClient } from "@quorate/sdk";
import {
  claimQuarantine,
  emptyAccount,
  encodeClaimQuarantine,
  encodeWithdraw,
  getAccount,
  getFunds,
  getQuarantine,
  getStanding,
  withdraw,
} from "@quorate/sdk/internal/actions";
import { getOrderBalance, withdrawOrderFunds } from "@quorate/sdk/internal/orders";
import { getAddress, isAddressEqual, zeroAddress } from "viem";
import type { SafeStep } from "../account/safe-file.ts";
import { payShortfall } from "../chain/pay-once.ts";
import { listNetworkTokens, readToken, type Token } from "../chain/token.ts";
import type { Context, SigningClient } from "../framework/context.ts";

/** Where a server's funds can be. */
export type Holdings = {
  readonly role: "provider" | "data-provider";
  readonly provider: Address;
  /** A client of the server's market. */
  readonly reader: MarketClient;
  readonly tokens: readonly Token[];
  /** Names of its current and former agent keys. */
  readonly agentKeys: readonly string[];
};

/** A probation's quarantined bonds. `until` is in Unix seconds, and undefined once they can be claimed. */
type BondOnHold = {
  readonly token: Token;
  readonly number: number;
  readonly amount: bigint;
  readonly until: number | undefined;
};

/** `PROBATION_TIME` of the market. */
const PROBATION_S = 180 * 86_400;

const MAX_WITHDRAWALS = 5;

/** Reads the network's tokens and a server's own. */
export function readAllTokens(context: Context, own: readonly string[]): Promise<readonly Token[]> {
  const addresses = new Set([...listNetworkTokens(context.network().network), ...own.map((each) => getAddress(each))]);
  return Promise.all([...addresses].map((address) => readToken(context, address)));
}

export async function listBondsOnHold({ role, reader, provider, tokens }: Holdings): Promise<readonly BondOnHold[]> {
  if (role !== "provider") return [];
  const { probation, lastFaultAt } = await getStanding(reader, { provider });

  const bonds: BondOnHold[] = [];
  for (let number = 1; number <= probation; number++) {
    for (const token of tokens) {
      const { amount, state } = await getQuarantine(reader, { provider, token: token.address, number });
      if (amount > 0n)
        bonds.push({ token, number, amount, until: state === "held" ? lastFaultAt + PROBATION_S : undefined });
    }
  }
  return bonds;
}

/** What the owner has in the market, in one token. */
export type Balance = { readonly token: Token; readonly free: bigint; readonly locked: bigint };

/** Each token's two amounts are from one block, so a settlement can't hide between them. */
export function readBalances({ reader, provider, tokens }: Holdings): Promise<readonly Balance[]> {
  return Promise.all(
    tokens.map(async (token) => ({
      token,
      ...(await getAccount(reader, { token: token.address, account: provider })),
    })),
  );
}

/** Withdraws again while settlements make more available, and returns what's left. */
export async function drainBalances(holdings: Holdings, withdrawAll: () => Promise<void>): Promise<readonly Balance[]> {
  for (let round = 1; ; round++) {
    await withdrawAll();
    const balances = await readBalances(holdings);
    if (round === MAX_WITHDRAWALS || balances.every(({ free }) => free === 0n)) return balances;
  }
}

/** Claims the owner's released bonds, and withdraws their available balance. Returns what it did, in sentences. */
export async function withdrawDeposits(context: Context, holdings: Holdings): Promise<string[]> {
  const { provider, reader } = holdings;
  const client = { ...(await context.signer()), market: reader.market };

  for (const { token, number, until } of await listBondsOnHold(holdings)) {
    if (until !== undefined) continue;
    await context.sending(() =>
      claimQuarantine(client, { provider, token: token.address, number, signal: context.signal }),
    );
  }
  return await withdrawBalances(context, client, holdings, "your deposit and income");
}

/** The same as {@link withdrawDeposits}, as steps for a Safe. */
export async function planWithdrawals(holdings: Holdings): Promise<readonly SafeStep[]> {
  const { provider, reader, tokens } = holdings;
  const released = (await listBondsOnHold(holdings)).filter(({ until }) => until === undefined);

  const steps: SafeStep[] = [];
  for (const token of tokens) {
    const place = { market: reader.market, token: token.address };
    const bonds = released.filter((bond) => bond.token === token);
    const { free } = await getAccount(reader, { token: token.address, account: provider });
    const amount = bonds.reduce((sum, bond) => sum + bond.amount, free);
    if (amount === 0n) continue;

    const claims = bonds.map(({ number }) => encodeClaimQuarantine({ ...place, provider, number }));
    const calls = [...claims, encodeWithdraw({ ...place, to: provider, amount })];
    steps.push({ description: `withdraw ${token.format(amount)}`, calls });
  }
  return steps;
}

/** Sends a stopped agent's fees, stakes and gas to the owner. Returns what it did, in sentences. */
export async function emptyAgentKeys(context: Context, holdings: Holdings): Promise<readonly string[]> {
  const { role, provider, reader, tokens } = holdings;
  const lines: string[] = [];

  for (const key of holdings.agentKeys) {
    const client = { ...(await context.signer(key)), market: reader.market };
    const { address } = client.account;
    if (role === "provider") lines.push(...(await withdrawStakes(context, client, holdings)));
    if (isAddressEqual(address, provider)) continue;

    lines.push(...(await withdrawBalances(context, client, holdings, `the fees of ${key}`)));

    const wallets = await Promise.all(
      tokens.map((token) => getFunds(reader, { token: token.address, account: address })),
    );
    if (wallets.some(({ wallet }) => wallet > 0n)) {
      context.output.warn(
        `The key ${key} has tokens in its own wallet, so it keeps its gas. Move them with quorate account deposit ` +
          `AMOUNT --account ${key}${role === "provider" ? "" : " --market queries"}, and leave again.`,
      );
      continue;
    }

    const before = await reader.public.getBalance({ address });
    const token = tokens[0]?.address ?? zeroAddress;
    await context.sending(() => emptyAccount(client, { token, to: provider, signal: context.signal }));
    const after = await reader.public.getBalance({ address });
    if (after < before)
      lines.push(
        `Returned the gas of ${key}. ${formatGasMoney(reader.chainId, after)} stays, as change from the transfer's fee.`,
      );
  }
  return lines;
}

async function withdrawBalances(
  context: Context,
  client: SigningClient,
  { provider: to, tokens }: Holdings,
  what: string,
): Promise<string[]> {
  const lines: string[] = [];
  for (const { address: token, format } of tokens) {
    const sent = await payShortfall(
      context,
      client,
      ["leave", token],
      async () => (await getAccount(client, { token, account: client.account.address })).free,
      async (amount, hooks) => (await withdraw(client, { token, to, amount, ...hooks })).hash,
    );
    if (sent > 0n) lines.push(`Returned ${format(sent)}: ${what}.`);
  }
  return lines;
}

async function withdrawStakes(
  context: Context,
  client: SigningClient,
  { provider: to, tokens }: Holdings,
): Promise<readonly string[]> {
  const { network } = context.network();
  const lines: string[] = [];
  for (const jobOrders of [network.jobOrders, network.previousJobOrders].filter((each) => each !== undefined)) {
    for (const { address: token, format } of tokens) {
      const sent = await payShortfall(
        context,
        client,
        ["leave", jobOrders, token],
        () => getOrderBalance(client, { jobOrders, token, account: client.account.address }),
        async (amount, hooks) => (await withdrawOrderFunds(client, { jobOrders, token, to, amount, ...hooks })).hash,
      );
      if (sent > 0n) lines.push(`Returned ${format(sent)}: the keeper's balance.`);
    }
  }
  return lines;
}
