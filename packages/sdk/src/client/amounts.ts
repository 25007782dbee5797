import { isLocalChain, tokensOf } from "@quorate/chain/internal";
import { FatalError } from "@quorate/core";
import { type Address, formatUnits, isAddressEqual, parseUnits } from "viem";
import { getToken } from "../chain/actions/get-token.ts";
import type { MarketClient } from "../chain/clients/market-client.ts";

/**
 * A string is in whole tokens, such as `"12.5"`. A bigint is in base units. A number could mean either, and is refused.
 */
export type Amount = string | bigint;

/** The ERC-20 token of a connection. */
export type Token = { readonly address: Address; readonly symbol: string; readonly decimals: number };

/** Reads a token's symbol and decimals, unless it's a well-known one. */
export async function loadToken(
  client: MarketClient,
  address: Address,
  warn: (message: string) => void,
): Promise<Token> {
  const known = tokensOf(client.chainId).find((token) => isAddressEqual(token.address, address));
  if (known !== undefined) return { address, symbol: known.symbol, decimals: known.decimals };

  const { symbol: claimed, decimals, confirmed } = await getToken(client, { token: address });
  const symbol = claimed
    .replace(/[\s\p{C}]+/gu, " ")
    .trim()
    .slice(0, 32);

  if (!confirmed && !isLocalChain(client.chainId))
    warn(
      `Only one RPC endpoint says that ${address} is ${symbol} with ${decimals} decimals. ` +
        "Compare that with its issuer: all amounts depend on it.",
    );
  return { address, symbol, decimals };
}

/** @throws FatalError `CONFIG_NO_TOKEN` */
export function requireToken(token: Token | undefined): Token {
  if (token !== undefined) return token;
  throw new FatalError(
    "CONFIG_NO_TOKEN",
    'The network has no default token. Name the one you pay in: connect({ token: "0x…" }).',
  );
}

/**
 * Converts an amount to base units. It never rounds.
 *
 * @param name - Of the option, for the error.
 * @throws FatalError `USAGE_AMOUNT`
 */
export function toBaseUnits(amount: unknown, name: string, { symbol, decimals }: Token): bigint {
  if (typeof amount === "bigint" && amount >= 0n) return amount;

  const match = typeof amount === "string" ? /^\d+(?:\.(\d+))?$/.exec(amount) : null;
  if (match !== null && (match[1] ?? "").length <= decimals) return parseUnits(match[0], decimals);

  throw new FatalError(
    "USAGE_AMOUNT",
    `${name} ${describeProblem(amount, symbol)}. Write a string for ${symbol}, such as "12.5", ` +
      `with up to ${decimals} decimals and no separators, or a bigint for base units.`,
  );
}

function describeProblem(amount: unknown, symbol: string): string {
  if (amount === undefined) return "is missing";
  if (typeof amount === "number") return `is the number ${amount}, which could mean ${symbol} or base units`;
  return `can't be ${typeof amount === "string" ? JSON.stringify(amount) : String(amount)}`;
}

/** Formats base units for display, such as `12.5 USDC`. */
export function formatAmount(amount: bigint, { symbol, decimals }: Token): string {
  return `${formatUnits(amount, decimals)} ${symbol}`;
}

/** A client whose errors show amounts of the connection's token in whole tokens. */
export function withTokenFormat(client: MarketClient, token: Token | undefined): MarketClient {
  if (token === undefined) return client;
  return {
    ...client,
    formatAmount: (amount, address) =>
      isAddressEqual(address, token.address) ? formatAmount(amount, token) : undefined,
  };
}
