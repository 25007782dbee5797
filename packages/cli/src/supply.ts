import { chainOf, formatGasMoney } from "@quorate/chain";
import { type Address, FatalError, RetryableError } from "@quorate/core";
import {
  authorizeAgent,
  depositTokens,
  type GetAuthorizationReturnType,
  getAuthorization,
  getFunds,
  type MarketClient,
  sendGasMoney,
} from "@quorate/sdk";
import { formatEther, zeroAddress } from "viem";
import { isLocal } from "./config.ts";
import type { Context, SigningClient } from "./context.ts";
import { confirm, requireYes } from "./job/panel.ts";
import { payMissing } from "./pay-once.ts";
import { makeToken, type Token } from "./token.ts";
import { roundUp } from "./units.ts";

/** Gas of all that an organization sends while it is set up, with room for rising fees. */
const OWN_GAS = 500_000n;

/** Time that an authorization has left when it is renewed, seconds. */
const RENEWED_S = 28 * 86_400;

/** So much, and when to bring it back to that. */
export type Level = {
  readonly least: bigint;
  readonly full: bigint;
};

/** Pieces of work that a server's gas money is for, and how few are worth sending it more. */
const WORK = { least: 3n, full: 10n };

/**
 * Gas money of a server.
 *
 * @param chainId - Names the coin.
 * @param text - `--gas`.
 * @param wei - Gas money of a piece of work.
 * @param reserve - Wei that stay besides.
 */
export function gasLevelOf(chainId: number, text: string | undefined, wei: bigint, reserve = 0n): Level {
  const coin = makeToken(zeroAddress, chainOf(chainId)?.coin ?? "ETH", 18);
  return levelOf(text, "--gas", coin, [reserve + wei * WORK.least, reserve + wei * WORK.full]);
}

/**
 * The level that somebody named, else the usual one.
 *
 * @param text - Amount as typed.
 * @param option - Shown in errors.
 * @param token - That the amount is in.
 * @param usual - Least, and full.
 */
export function levelOf(
  text: string | undefined,
  option: string,
  token: Pick<Token, "parse">,
  usual: readonly [least: bigint, full: bigint],
): Level {
  const named = text === undefined ? undefined : token.parse(text, option);
  const [least, full] = usual;
  return { least: named ?? least, full: named ?? full };
}

/** What an organization's server needs on chain before it can work. */
export type Needs = {
  /** Key of the server. */
  readonly agent: Address;
  readonly token: Token;
  /** Balance in the market, free or locked in bonds, base units. */
  readonly bond: Level;
  /** Gas money of the server, wei. */
  readonly gas: Level;
  /** What the server may sign; absent where that was seen to. */
  readonly limits?: Limits;
  /** What the caller sends afterwards, in words. The organization agrees to that too, and needs gas for it. */
  readonly also?: readonly string[];
};

/** What an agent may sign, and for how long from now on. */
export type Limits = {
  readonly maxBondPerSeat: bigint;
  /** Seconds. */
  readonly minCommitWindow: number;
  readonly lifetimeS: number;
};

/**
 * What an agent is authorized for next. Limits that its organization set stay, and so does a revocation.
 *
 * @param agent - Address.
 * @param found - What the chain has.
 * @param now - Unix s.
 * @param limits - Of an agent that is new.
 * @returns Undefined while what is there is good for some weeks.
 * @throws FatalError `AGENT_REVOKED`
 */
export function nextLimits(
  agent: Address,
  found: GetAuthorizationReturnType,
  now: number,
  limits: Limits,
): Limits | undefined {
  const { maxBondPerSeat, minCommitWindow, validUntil } = found;
  if (validUntil === 0) return limits;
  if (isRevoked(found, now)) {
    throw new FatalError(
      "AGENT_REVOKED",
      `You revoked the agent ${agent}, so nothing was paid. If its key is safe, let it sign again: quorate provider agent add. Otherwise make another one: quorate provider init --force --name NAME --agent-key NEW`,
    );
  }
  return validUntil < now + RENEWED_S ? { maxBondPerSeat, minCommitWindow, lifetimeS: limits.lifetimeS } : undefined;
}

/**
 * Tells whether an authorization was taken back, rather than never given or run out.
 *
 * @param found - What the chain has.
 * @param now - Unix s.
 */
export function isRevoked({ maxBondPerSeat, validUntil }: GetAuthorizationReturnType, now: number): boolean {
  return maxBondPerSeat === 0n && validUntil > 0 && validUntil <= now;
}

/** What is missing on chain; zero or absent where there is enough. */
type Lacks = {
  readonly bond: bigint;
  readonly gas: bigint;
  readonly authorization: Limits | undefined;
  /** What the organization's own account has too little of to pay for the rest. */
  readonly own: { readonly tokens: bigint; readonly ether: bigint };
};

/**
 * Finds out what an organization's server lacks on chain.
 *
 * @param client - Of the market that it works for.
 * @param provider - Account of the organization, which pays.
 * @param needs - What it needs.
 */
async function lacksOf(client: MarketClient, provider: Address, needs: Needs): Promise<Lacks> {
  const { agent, token, limits, also = [] } = needs;
  const [bond, gas, found, { timestamp }, { wallet }, ether, price] = await Promise.all([
    missingBond(client, provider, needs),
    missingGas(client, needs),
    getAuthorization(client, { provider, agent, token: token.address }),
    client.public.getBlock(),
    getFunds(client, { token: token.address, account: provider }),
    client.public.getBalance({ address: provider }),
    client.public.getGasPrice(),
  ]);
  const authorization = limits && nextLimits(agent, found, Number(timestamp), limits);
  const isEnough = bond === 0n && gas === 0n && authorization === undefined && also.length === 0;
  const etherNeeded = isEnough ? 0n : gas + OWN_GAS * price;
  return { bond, gas, authorization, own: { tokens: above(bond, wallet), ether: above(etherNeeded, ether) } };
}

async function missingBond(client: MarketClient, account: Address, { token, bond }: Needs): Promise<bigint> {
  const { free, locked } = await getFunds(client, { token: token.address, account });
  return free + locked >= bond.least ? 0n : bond.full - free - locked;
}

async function missingGas(client: MarketClient, { agent, gas }: Needs): Promise<bigint> {
  const balance = await client.public.getBalance({ address: agent });
  return balance >= gas.least ? 0n : gas.full - balance;
}

function above(needed: bigint, has: bigint): bigint {
  return needed > has ? needed - has : 0n;
}

/**
 * Gives an organization's server what it lacks: bonds, the right to sign, gas money. Local chains give the organization the money for
 * it. It may be stopped and run again at any moment, and pays nothing twice.
 *
 * @param context - Of the command.
 * @param market - Reads the market that the server works for, and signs for the organization. Its key is opened only to pay.
 * @param provider - Account of the organization.
 * @param needs - What the server needs.
 * @param options - Whether nobody has to be asked before money moves.
 * @throws RetryableError `MONEY_MISSING` when the organization's account has too little; FatalError `USAGE_CONFIRM`
 */
export async function supply(
  context: Context,
  market: { readonly reader: MarketClient; readonly signer: () => Promise<SigningClient> },
  provider: Address,
  needs: Needs,
  options: { readonly yes?: boolean },
): Promise<void> {
  const { output, signal } = context;
  const { agent, token, also = [] } = needs;
  const { chainId } = market.reader;
  const money = (wei: bigint): string => formatGasMoney(chainId, wei);
  const { bond, gas, authorization, own } = await lacksOf(market.reader, provider, needs);
  if (bond === 0n && gas === 0n && authorization === undefined && also.length === 0) return;
  const steps = new Intl.ListFormat("en").format([
    ...(bond === 0n ? [] : [`pay in ${token.format(bond)} for bonds`]),
    ...(authorization === undefined ? [] : [`let the agent ${agent} sign for you`]),
    ...(gas === 0n ? [] : [`send the agent ${money(gas)} for gas`]),
    ...also,
  ]);
  const missing = [
    ...(own.tokens === 0n ? [] : [token.format(own.tokens)]),
    ...(own.ether === 0n ? [] : [money(roundUp(own.ether))]),
  ].join(" and ");
  if (missing !== "" && !isLocal({ chainId })) {
    throw new RetryableError(
      "MONEY_MISSING",
      `Your account ${provider} needs ${missing} more to ${steps}. Nothing was sent. Send it there, then run this command again.${bond === 0n ? "" : " --deposit chooses another sum for bonds."}`,
      { details: { account: provider, tokens: String(own.tokens), wei: String(own.ether) } },
    );
  }
  requireYes(context, options);
  await confirm(
    context,
    `This will ${steps}. Your account ${provider} pays. Continue?`,
    "Nothing was sent. Run the command again when you're ready.",
    options,
  );
  const client = await market.signer();
  if (missing !== "") {
    const { createFaucet } = await import("@quorate/devnet/faucet");
    const funding = { account: provider, ether: formatEther(own.ether), tokens: own.tokens };
    await createFaucet(client.public, token.address).fund([funding]);
    output.step(`got ${missing} of test money`);
  }
  const paid = await payMissing(
    context,
    client,
    ["bonds", token.address, provider],
    () => missingBond(client, provider, needs),
    async (amount, hooks) => (await depositTokens(client, { token: token.address, amount, ...hooks })).hash,
  );
  if (paid > 0n) output.step(`paid in ${token.format(paid)} for bonds`);
  if (authorization !== undefined) {
    const { maxBondPerSeat, minCommitWindow, lifetimeS } = authorization;
    const validUntil = Number((await client.public.getBlock()).timestamp) + lifetimeS;
    const what = { agent, token: token.address, maxBondPerSeat, minCommitWindow, validUntil, signal };
    await context.sending(() => authorizeAgent(client, what));
    output.step(`the agent may sign for you until ${new Date(validUntil * 1_000).toISOString()}`);
  }
  const sent = await payMissing(
    context,
    client,
    ["gas", agent],
    () => missingGas(client, needs),
    async (amount, hooks) => (await sendGasMoney(client, { account: agent, amount, ...hooks })).hash,
  );
  if (sent > 0n) output.step(`sent the agent ${money(sent)} for gas`);
}
