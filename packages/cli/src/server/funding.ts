import { chainOf, formatGasMoney, readGasPrice } from "@quorate/chain/internal";
import { type Address, FatalError, RetryableError } from "@quorate/core/internal";
import type { MarketClient } from "@quorate/sdk";
import {
  type AuthorizeAgentParameters,
  authorizeAgent,
  depositTokens,
  encodeAuthorizeAgent,
  encodeSendGasMoney,
  type GetAuthorizationReturnType,
  getAuthorization,
  getFunds,
  sendGasMoney,
} from "@quorate/sdk/internal/actions";
import { formatEther, getAddress, zeroAddress } from "viem";
import type { SafeStep } from "../account/safe-file.ts";
import { planDeposit } from "../chain/deposit.ts";
import { payShortfall } from "../chain/pay-once.ts";
import { createToken, type Token } from "../chain/token.ts";
import type { Context, SigningClient } from "../framework/context.ts";
import { roundUp } from "../input/units.ts";
import { confirm, requireYes } from "../job/request/panel.ts";
import { isLocal } from "../state/config.ts";
import { type GasNeed, sizeGasBalance } from "./gas-target.ts";

/** Gas for all of an organization's setup transactions at Glamsterdam's prices, with room for rising fees. */
const SETUP_GAS = 1_500_000n;

/** An authorization is renewed once it has this much time left. */
const RENEWAL_THRESHOLD_S = 28 * 86_400;

/** A target balance, and the threshold for topping it up. */
export type TargetBalance = {
  readonly min: bigint;
  readonly target: bigint;
};

/**
 * A server's target gas balance.
 *
 * @param text - `--gas`.
 */
export async function readGasTarget(
  client: MarketClient,
  text: string | undefined,
  need: GasNeed & { readonly provider: Address; readonly agent: Address },
): Promise<TargetBalance> {
  const accounts = new Set([getAddress(need.provider), getAddress(need.agent)]);
  const balances = await Promise.all([...accounts].map((address) => client.public.getBalance({ address })));
  const funds = isLocal(client) ? undefined : balances.reduce((sum, balance) => sum + balance);

  const coin = createToken(zeroAddress, chainOf(client.chainId)?.coin ?? "ETH", 18);
  return parseTarget(text, "--gas", coin, sizeGasBalance(need, funds));
}

/** The level given with an option, or else the default. */
export function parseTarget(
  text: string | undefined,
  option: string,
  token: Pick<Token, "parse">,
  usual: readonly [least: bigint, full: bigint],
): TargetBalance {
  const named = text === undefined ? undefined : token.parse(text, option);
  const [min, full] = usual;
  return { min: named ?? min, target: named ?? full };
}

/** What a server needs on chain before it can work. */
export type ServerNeeds = {
  /** The server's signing address. */
  readonly agent: Address;
  readonly token: Token;
  /** The balance in the market, free or locked in bonds, in base units. */
  readonly bond: TargetBalance;
  /** The server's gas balance, in wei. */
  readonly gas: TargetBalance;
  /** What the server may sign. Absent if the caller handles authorization. */
  readonly limits?: Limits;
  /** Descriptions of the transactions that the caller sends afterward. They also need confirmation and gas. */
  readonly also?: readonly string[];
};

/** What an agent may sign, and for how long from now on. */
export type Limits = {
  readonly maxBondPerSeat: bigint;
  /** Seconds. */
  readonly minCommitWindow: number;
  readonly lifetimeS: number;
  /** The part of the balance that it can never use. Unchanged if omitted. */
  readonly reserve?: bigint;
  /** Whether `maxBondPerSeat` also replaces a lower limit on chain. */
  readonly raisesBond?: boolean;
};

/**
 * The limits for an agent's next authorization. Existing limits and revocations are respected.
 *
 * @param found - The authorization on chain.
 * @param now - Unix seconds.
 * @param limits - The defaults for a new agent.
 * @returns Undefined while the current authorization has weeks left.
 * @throws FatalError `AGENT_REVOKED`
 */
export function getNextLimits(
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
      `You revoked the agent ${agent}, so nothing was paid. If its key is safe, let it sign again: quorate ` +
        "provider agent add. Otherwise make another one: " +
        "quorate provider init --force --name NAME --agent-key NEW",
    );
  }
  if (limits.raisesBond === true && limits.maxBondPerSeat > maxBondPerSeat)
    return { maxBondPerSeat: limits.maxBondPerSeat, minCommitWindow, lifetimeS: limits.lifetimeS };
  return validUntil < now + RENEWAL_THRESHOLD_S
    ? { maxBondPerSeat, minCommitWindow, lifetimeS: limits.lifetimeS }
    : undefined;
}

/** Whether an authorization was revoked, rather than never granted or expired. `now` is in Unix seconds. */
export function isRevoked({ maxBondPerSeat, validUntil }: GetAuthorizationReturnType, now: number): boolean {
  return maxBondPerSeat === 0n && validUntil > 0 && validUntil <= now;
}

/** What is missing on chain. Zero or absent where there is enough. */
type Shortfall = {
  readonly bond: bigint;
  readonly gas: bigint;
  readonly authorization: Limits | undefined;
  /** What the organization's own account lacks to pay for the rest. */
  readonly own: { readonly tokens: bigint; readonly ether: bigint };
};

/** Works out what a server lacks on chain. */
async function findShortfall(
  client: MarketClient,
  provider: Address,
  needs: ServerNeeds,
  isSafe: boolean,
): Promise<Shortfall> {
  const { agent, token, limits, also = [] } = needs;
  const [bond, gas, found, { timestamp }, { wallet }, ether, price] = await Promise.all([
    missingBond(client, provider, needs),
    missingGas(client, needs),
    getAuthorization(client, { provider, agent, token: token.address }),
    client.public.getBlock(),
    getFunds(client, { token: token.address, account: provider }),
    client.public.getBalance({ address: provider }),
    readGasPrice(client.public),
  ]);
  const authorization = limits && getNextLimits(agent, found, Number(timestamp), limits);
  const isEnough = bond === 0n && gas === 0n && authorization === undefined && also.length === 0;
  // Whoever executes a Safe's transaction pays for its gas.
  const etherNeeded = isEnough || isSafe ? gas : gas + SETUP_GAS * price;
  return { bond, gas, authorization, own: { tokens: above(bond, wallet), ether: above(etherNeeded, ether) } };
}

async function missingBond(client: MarketClient, account: Address, { token, bond }: ServerNeeds): Promise<bigint> {
  const { free, locked } = await getFunds(client, { token: token.address, account });
  return free + locked >= bond.min ? 0n : bond.target - free - locked;
}

async function missingGas(client: MarketClient, { agent, gas }: ServerNeeds): Promise<bigint> {
  const balance = await client.public.getBalance({ address: agent });
  return balance >= gas.min ? 0n : gas.target - balance;
}

function above(needed: bigint, has: bigint): bigint {
  return needed > has ? needed - has : 0n;
}

/**
 * Gives a server the bond, authorization and gas that it lacks. On a local chain, the faucet funds the organization.
 * Safe to interrupt and rerun: nothing is paid twice.
 *
 * @param market - Clients for the server's market. The organization's key is unlocked only to pay.
 * @returns For a Safe, the steps that it has to take. Nothing is sent for one.
 * @throws RetryableError `MONEY_MISSING` if the organization's balance is too low; FatalError `USAGE_CONFIRM`
 */
export async function fundServer(
  context: Context,
  market: { readonly reader: MarketClient; readonly signer: () => Promise<SigningClient>; readonly isSafe?: boolean },
  provider: Address,
  needs: ServerNeeds,
  options: { readonly yes?: boolean },
): Promise<readonly SafeStep[]> {
  const { output, signal } = context;
  const { agent, token, also = [] } = needs;
  const { chainId } = market.reader;
  const money = (wei: bigint): string => formatGasMoney(chainId, wei);

  const shortfall = await findShortfall(market.reader, provider, needs, market.isSafe === true);
  const { bond, gas, authorization, own } = shortfall;
  const isFunded = bond === 0n && gas === 0n && authorization === undefined;
  if (isFunded && also.length === 0) return [];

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
      `Your account ${provider} needs ${missing} more to ${steps}. Nothing was sent. Send it there, then run ` +
        `this command again.${bond === 0n ? "" : " --deposit chooses another sum for bonds."}`,
      { details: { account: provider, tokens: String(own.tokens), wei: String(own.ether) } },
    );
  }

  const useFaucet = async (): Promise<void> => {
    if (missing === "") return;
    const { createFaucet } = await import("@quorate/devnet/faucet");
    const funding = { account: provider, ether: formatEther(own.ether), tokens: own.tokens };
    await createFaucet(market.reader.public, token.address).fund([funding]);
    output.step(`got ${missing} of test money`);
  };
  if (market.isSafe === true) {
    await useFaucet();
    return await planSafeSteps(market.reader, provider, needs, shortfall);
  }

  requireYes(context, options);
  await confirm(
    context,
    `This will ${steps}. Your account ${provider} pays. Continue?`,
    "Nothing was sent. Run the command again when you're ready.",
    options,
  );
  const client = await market.signer();
  await useFaucet();

  const paid = await payShortfall(
    context,
    client,
    ["bonds", token.address, provider],
    () => missingBond(client, provider, needs),
    async (amount, hooks) => (await depositTokens(client, { token: token.address, amount, ...hooks })).hash,
  );
  if (paid > 0n) output.step(`paid in ${token.format(paid)} for bonds`);

  if (authorization !== undefined) {
    const what = await startAuthorization(client, needs, authorization);
    await context.sending(() => authorizeAgent(client, { ...what, signal }));
    output.step(`the agent may sign for you until ${new Date(what.validUntil * 1_000).toISOString()}`);
  }

  const sent = await payShortfall(
    context,
    client,
    ["gas", agent],
    () => missingGas(client, needs),
    async (amount, hooks) => (await sendGasMoney(client, { account: agent, amount, ...hooks })).hash,
  );
  if (sent > 0n) output.step(`sent the agent ${money(sent)} for gas`);
  return [];
}

/** The parameters of an authorization whose lifetime starts now. */
async function startAuthorization(
  client: MarketClient,
  { agent, token }: ServerNeeds,
  { maxBondPerSeat, minCommitWindow, lifetimeS, reserve }: Limits,
): Promise<AuthorizeAgentParameters> {
  const validUntil = Number((await client.public.getBlock()).timestamp) + lifetimeS;
  const authorization = { agent, token: token.address, maxBondPerSeat, minCommitWindow, validUntil };
  return reserve ? { ...authorization, reserve } : authorization;
}

async function planSafeSteps(
  client: MarketClient,
  safe: Address,
  needs: ServerNeeds,
  { bond, gas, authorization }: Shortfall,
): Promise<readonly SafeStep[]> {
  const { market, chainId } = client;
  const { agent, token } = needs;
  const steps = bond === 0n ? [] : [await planDeposit(client, token, bond, safe)];
  if (authorization !== undefined) {
    const calls = [encodeAuthorizeAgent({ market, ...(await startAuthorization(client, needs, authorization)) })];
    steps.push({ description: `let the agent ${agent} sign for you in ${token.symbol}`, calls });
  }
  if (gas > 0n) {
    const calls = [encodeSendGasMoney({ market, account: agent, amount: gas })];
    steps.push({ description: `send the agent ${formatGasMoney(chainId, gas)} for gas`, calls });
  }
  return steps;
}
