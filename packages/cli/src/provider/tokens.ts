import { readFileSync } from "node:fs";
import type { Policy } from "@quorate/agent/internal";
import { isLocalChain, isTestnet } from "@quorate/chain/internal";
import { type Address, decodeText, FatalError } from "@quorate/core/internal";
import { parsePolicy, setJsonValue } from "@quorate/service/internal";
import * as z from "zod";
import { chooseToken, getDefaultAmounts, type Token } from "../chain/token.ts";
import type { Context } from "../framework/context.ts";
import { askCoinRate, getCoinSymbol, getDefaultCoinRate } from "../server/coin-rate.ts";
import { ask } from "../server/guided-setup.ts";
import { safeWriteFile } from "../state/atomic-write.ts";
import { loadAgent } from "./agent-config.ts";
import { dateCoinRate } from "./coin-rate-age.ts";
import { policyFile } from "./settings.ts";

/** The flags that set a token's terms. */
export type TypedTerms = { readonly price?: string; readonly maxBond?: string; readonly coinRate?: string | undefined };

/** A job's limits cost the base price again for this much time, and for this much memory. */
const UNITS_PER_PRICE = { perSecond: 500, perMebibyteMemory: 10_000 } as const;

type LimitPrices = Readonly<Record<keyof typeof UNITS_PER_PRICE, bigint>>;

/** A provider's default amounts, as text. On a testnet, one faucet payment covers the deposit. */
export function getProviderDefaults(chainId: number, token: Token): ReturnType<typeof getDefaultAmounts> {
  if (!isTestnet(chainId)) return getDefaultAmounts(token);
  return token.symbol === "WETH" ? { price: "0.00003", maxBond: "0.0015" } : { price: "0.1", maxBond: "5" };
}

/** A token's initial terms in a policy file. A local chain gets a flat price, unless a coin rate is given. */
export function createDefaultTerms(chainId: number, token: Token, typed: TypedTerms): object {
  const usual = getProviderDefaults(chainId, token);
  const price = token.parse(typed.price ?? usual.price, "--price");
  const maxBond = token.parse(typed.maxBond ?? usual.maxBond, "--max-bond");
  const coinRate =
    typed.coinRate === undefined ? getDefaultCoinRate(chainId, token) : token.parse(typed.coinRate, "--coin-rate");

  const isFlat = isLocalChain(chainId) && coinRate === undefined;
  const { perSecond, perMebibyteMemory } = getLimitPrices(price);
  const limits = { perSecond: String(perSecond), perMebibyteMemory: String(perMebibyteMemory) };
  return {
    prices: { base: String(price), ...(isFlat ? {} : limits) },
    coinRate: coinRate?.toString(),
    bond: { least: "0", most: String(maxBond) },
  };
}

function getLimitPrices(base: bigint): LimitPrices {
  const { perSecond, perMebibyteMemory } = UNITS_PER_PRICE;
  return { perSecond: base / BigInt(perSecond), perMebibyteMemory: base / BigInt(perMebibyteMemory) };
}

/**
 * The prices that change with a new base price. Those of the limits follow it, unless the operator chose their own.
 *
 * @param isFlat - Whether the policy names no prices for limits. With a tiny base price, the amounts can't tell.
 */
export function getChangedPrices(
  before: LimitPrices & { readonly base: bigint },
  base: bigint,
  isFlat: boolean,
): Readonly<Record<string, bigint>> {
  const usual = getLimitPrices(before.base);
  const isUsual = before.perSecond === usual.perSecond && before.perMebibyteMemory === usual.perMebibyteMemory;
  return isUsual && !isFlat ? { base, ...getLimitPrices(base) } : { base };
}

/** Whether the policy file names no prices for a job's limits in a token. */
export function hasFlatPrice(home: string, token: Address): boolean {
  const file = policyFile(home);
  const schema = z.object({ tokens: z.record(z.string(), z.object({ prices: z.looseObject({}).optional() })) });
  const { tokens } = parsePolicy(decodeText(readFileSync(file)), file, schema);
  const [, terms] = Object.entries(tokens).findLast(([key]) => key.toLowerCase() === token.toLowerCase()) ?? [];
  return Object.keys(UNITS_PER_PRICE).some((name) => terms?.prices?.[name] === undefined);
}

/** A default job's bond is its maximum price, which leaves room above the providers' own. */
export function estimateDefaultBond(basePrice: bigint): bigint {
  return 2n * basePrice;
}

/** Says why a provider can't put up a default job's bond, and which option of `setup` changes that. */
export function findBondProblem(
  token: Pick<Token, "format">,
  { price, maxBond, deposit }: Readonly<Record<"price" | "maxBond" | "deposit", bigint>>,
): { readonly text: string; readonly option: string } | undefined {
  const bond = estimateDefaultBond(price);
  const needed = `At your price, a default job's bond is up to about ${token.format(bond)}`;
  if (maxBond < bond)
    return { text: `${needed}, but your highest bond is ${token.format(maxBond)}`, option: "--max-bond" };
  if (deposit < bond) return { text: `${needed}, but your deposit is ${token.format(deposit)}`, option: "--deposit" };
  return undefined;
}

/** Says whether a token's price covers gas. A rate of zero is the operator's choice to ignore it. */
export function reportCoinRate(context: Context, token: Token, coinRate: bigint | undefined): void {
  const { chainId } = context.network().network;
  const coin = getCoinSymbol(chainId);

  if (coinRate) context.output.step(`gas is added to your price, at ${token.format(coinRate)} per ${coin}`);
  else if (coinRate === undefined && !isLocalChain(chainId))
    context.output.warn(
      `Your price ignores gas, so a job can cost you more than it pays. Say what 1 ${coin} is worth in ` +
        `${token.symbol}: ${context.next(`provider setup --token ${token.address} --coin-rate AMOUNT`)}`,
    );
}

/**
 * Adds a token to the policy if it's missing, and returns the updated policy. The rest of the file is left as it was.
 */
export async function addToken(
  context: Context,
  policy: Policy,
  options: TypedTerms & { readonly token?: string; readonly yes?: boolean },
): Promise<Policy> {
  if (options.token === undefined) return policy;
  const token = await chooseToken(context, options.token);
  const key = token.address.toLowerCase() as Address;
  if (key in policy.tokens) return policy;
  const price = options.price ?? (await ask(context, `Your price for a job, in ${token.symbol}`, "--price"));
  const coinRate = await askCoinRate(context, token, options);
  const terms = createDefaultTerms(context.network().network.chainId, token, { ...options, price, coinRate });

  const entry = `"${token.address}": ${JSON.stringify(terms)}`;
  const file = policyFile(context.home);
  const text = decodeText(readFileSync(file)).replace(/^[^/\n]*"tokens"\s*:\s*\{/m, `$&\n    ${entry},`);
  const changed = parsePolicy(text, file, (await loadAgent()).policySchema);
  if (!(key in changed.tokens))
    throw new FatalError("POLICY_INVALID", `Add this under "tokens" in ${file}, and run the command again: ${entry}`);
  safeWriteFile(file, text);
  dateCoinRate(context.home, key, changed.tokens[key]?.coinRate);
  context.output.step(`your policy now takes ${token.symbol} too`);
  return changed;
}

/** Sets an amount of one of the policy's tokens. The rest of the file is left as it was. */
export function writeAmount(home: string, token: Address, path: readonly string[], amount: bigint): void {
  const file = policyFile(home);
  const text = decodeText(readFileSync(file));
  const { tokens } = parsePolicy(text, file, z.object({ tokens: z.record(z.string(), z.unknown()) }));
  const key = Object.keys(tokens).findLast((each) => each.toLowerCase() === token.toLowerCase()) ?? token;
  safeWriteFile(file, setJsonValue(text, ["tokens", key, ...path], amount.toString()));
}
