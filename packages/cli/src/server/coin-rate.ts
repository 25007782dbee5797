import { chainOf, isLocalChain, isTestnet, tokensOf } from "@quorate/chain/internal";
import { isAddressEqual, parseUnits } from "viem";
import { getDefaultAmounts, type Token } from "../chain/token.ts";
import type { Context } from "../framework/context.ts";
import { ask } from "./guided-setup.ts";

/** Test money has no worth. At this multiple of the usual price, gas counts but jobs stay within a faucet's payment. */
const TESTNET_RATE = 100n;

/** The symbol of the currency that pays for gas. */
export function getCoinSymbol(chainId: number): string {
  return chainOf(chainId)?.coin ?? "ETH";
}

/** What one native coin is worth in a token's base units. Undefined if that would be a guess about real money. */
export function getDefaultCoinRate(chainId: number, token: Token): bigint | undefined {
  if (isTestnet(chainId)) return TESTNET_RATE * parseUnits(getDefaultAmounts(token).price, token.decimals);

  const known = tokensOf(chainId).find(({ address }) => isAddressEqual(address, token.address));
  const isWrappedCoin = known?.symbol === `W${getCoinSymbol(chainId).toUpperCase()}`;
  return isWrappedCoin ? parseUnits("1", token.decimals) : undefined;
}

/** Returns `--coin-rate`, or asks for it where gas costs real money. The operator may leave it unset. */
export async function askCoinRate(
  context: Context,
  token: Token,
  { coinRate, yes }: { readonly coinRate?: string | undefined; readonly yes?: boolean },
): Promise<string | undefined> {
  const { chainId } = context.network().network;
  const isNeeded = !isLocalChain(chainId) && getDefaultCoinRate(chainId, token) === undefined;
  if (coinRate !== undefined || yes === true || !isNeeded) return coinRate;

  const question = `What 1 ${getCoinSymbol(chainId)} is worth in ${token.symbol}, so that your price covers gas`;
  return (await ask(context, question, "--coin-rate", "")) || undefined;
}
