import { type Address, isAddressEqual } from "viem";
import { getToken } from "../../chain/actions/get-token.ts";
import type { MarketClient } from "../../chain/clients/market-client.ts";
import { getNameKey } from "../../chain/draws/draw-name.ts";
import { isRefusal } from "./distributor.ts";

type Token = { readonly address: Address; readonly symbol: string; readonly decimals: number };

/** A distributor's token, safe to show. */
export type RewardToken = Token & {
  /** A `lookalike` has another address than the known token whose symbol it imitates. */
  readonly kind: "known" | "unknown" | "lookalike";
};

const MAX_SYMBOL_LENGTH = 12;
const MAX_DECIMALS = 77;

/**
 * Reads a token that a stranger may have chosen.
 *
 * @param known The tokens of the reader's own market.
 */
export async function readRewardToken(
  client: MarketClient,
  address: Address,
  known: readonly Token[],
): Promise<RewardToken> {
  const listed = known.find((each) => isAddressEqual(each.address, address));
  if (listed !== undefined) return { ...listed, address, kind: "known" };

  // ERC-20 makes both optional.
  const { symbol, decimals } = await getToken(client, { token: address }).catch((error: unknown) => {
    if (!isRefusal(error)) throw error;
    return { symbol: "", decimals: 0 };
  });
  return describeRewardToken({ address, symbol, decimals }, known);
}

/** Shortens an unknown token's symbol to one plain word, so that it can't pass for a sentence or reorder an amount. */
export function describeRewardToken({ address, symbol, decimals }: Token, known: readonly Token[]): RewardToken {
  const key = getNameKey({ name: symbol.slice(0, 1_000) });
  const isLookalike = known.some((each) => getNameKey({ name: each.symbol }) === key);

  return {
    address,
    symbol: symbol.slice(0, MAX_SYMBOL_LENGTH).replace(/[^\w.+\p{Sc}-]|\p{Script=Arabic}/gu, "?") || "?",
    decimals: decimals <= MAX_DECIMALS ? decimals : 0,
    kind: isLookalike ? "lookalike" : "unknown",
  };
}
