import { chainOf, tokensOf } from "@quorate/chain/internal";
import {
  type Address,
  FatalError,
  isQuorateError,
  type QuorateError,
  RetryableError,
  readAmount,
  writeNumber,
} from "@quorate/core/internal";
import { getToken } from "@quorate/sdk/actions";
import { formatUnits, getAddress, isAddressEqual } from "viem";
import type { Context } from "../framework/context.ts";
import { parseAddress } from "../input/units.ts";
import { isLocal, type Network } from "../state/config.ts";
import { openTokenCache, type TokenUnit } from "./token-cache.ts";

/** A token, with functions to parse and format its amounts. */
export type Token = {
  readonly address: Address;
  readonly symbol: string;
  readonly decimals: number;
  /** Parses an amount such as `12.5` into base units. */
  parse(text: string, what: string): bigint;
  /** Formats an amount with its symbol, in a form that {@link Token.parse} accepts. */
  format(amount: bigint): string;
};

/**
 * The token that a command's amounts are in.
 *
 * @param option - `--token`, a symbol or an address. Defaults to the network's token.
 * @throws FatalError `CONFIG_NO_TOKEN`, `USAGE_ADDRESS`, or `USAGE_TOKEN` if the address isn't an ERC-20 token.
 */
export async function chooseToken(context: Context, option: string | undefined): Promise<Token> {
  const { name, network } = context.network();
  const address = option === undefined ? network.token : await findToken(context, option);
  if (address === undefined) {
    throw new FatalError(
      "CONFIG_NO_TOKEN",
      `Network "${name}" has no default token. Name one with --token, or: ` +
        `quorate network add ${name} --token ${tokensOf(network.chainId)[0]?.symbol ?? "ADDRESS"}.`,
    );
  }
  return readToken(context, address);
}

/** All of a network's tokens, the default first. */
export function listNetworkTokens({ token, tokens = [] }: Pick<Network, "token" | "tokens">): readonly Address[] {
  return [...new Set([...(token === undefined ? [] : [token]), ...tokens].map((address) => getAddress(address)))];
}

const isCalled = (text: string) => (token: Pick<Token, "symbol">) =>
  token.symbol.toLowerCase() === text.trim().toLowerCase();
const isAddressLike = (text: string): boolean => /^\s*0x/i.test(text);

/**
 * Resolves a token's address or symbol. The chain's well-known tokens win, because anyone can call a token USDC.
 *
 * @param others - More tokens that a symbol may refer to.
 * @throws FatalError `USAGE_ADDRESS`
 */
export function parseToken(text: string, chainId: number, others: readonly Token[] = []): Address {
  if (isAddressLike(text)) return parseAddress(text, "--token");
  const known = tokensOf(chainId);
  const [found, second] = (known.some(isCalled(text)) ? known : others).filter(isCalled(text));
  if (found !== undefined && second === undefined) return found.address;
  const symbols = [...new Set([...known, ...others].map(({ symbol }) => symbol))].join(", ");
  throw new FatalError(
    "USAGE_ADDRESS",
    found === undefined
      ? `--token "${text}" isn't a symbol that is known on ${chainOf(chainId)?.title ?? `chain ${chainId}`}. ` +
          `Use ${symbols && `${symbols} or `}the token's address.`
      : `Several tokens call themselves ${found.symbol}. Use the address of the one you mean.`,
  );
}

async function findToken(context: Context, text: string): Promise<Address> {
  const { network } = context.network();
  const isClear = isAddressLike(text) || tokensOf(network.chainId).some(isCalled(text));
  const own = isClear ? [] : listNetworkTokens(network);
  const read = await Promise.all(own.map((address) => readToken(context, address).catch(() => [])));
  return parseToken(text, network.chainId, read.flat());
}

/**
 * Gets a token's symbol and decimals from the built-in list, the cache or the chain.
 *
 * @throws FatalError `USAGE_TOKEN` if the address isn't an ERC-20 token; RetryableError `NODES_DISAGREE`.
 */
export async function readToken(context: Context, address: Address): Promise<Token> {
  const { network } = context.network();
  // Local chains restart with the same chain ID, and different tokens at the same addresses.
  const file = isLocal(network) ? undefined : openTokenCache(context.home, network.chainId);
  const wellKnown = tokensOf(network.chainId);
  const itself = wellKnown.find((token) => isAddressEqual(token.address, address));

  const toToken = ({ symbol: reported, decimals }: TokenUnit): Token => {
    // A token's symbol is untrusted: it must not add lines or hide characters.
    const symbol = reported
      .replace(/[\s\p{C}]+/gu, " ")
      .trim()
      .slice(0, 32);
    const namesake = itself === undefined ? wellKnown.find(isCalled(symbol)) : undefined;
    if (namesake !== undefined)
      context.output.warn(`${address} calls itself ${symbol}, but the well-known one is ${namesake.address}.`);
    return withAmountEcho(context, createToken(address, symbol, decimals));
  };

  const known = itself ?? file?.find(address);
  if (known !== undefined) return toToken(known);

  const client = await context.reader();
  try {
    const { symbol, decimals, confirmed } = await getToken(client, { token: address });
    if (file !== undefined && !confirmed) {
      context.output.warn(
        `Only one RPC endpoint says that ${address} is ${symbol} with ${decimals} decimals. ` +
          "Compare that with its issuer: all amounts depend on it.",
      );
    }
    file?.keep(address, { symbol, decimals });
    return toToken({ symbol, decimals });
  } catch (error) {
    if (isQuorateError(error, "NODES_DISAGREE") || isRpcFailure(error)) throw error;
    throw new FatalError(
      "USAGE_TOKEN",
      `${address} doesn't look like an ERC-20 token on this chain: ` +
        "it doesn't report a text symbol and decimals. Check the address and the network.",
    );
  }
}

/** Whether the RPC endpoint failed, rather than the token contract. */
function isRpcFailure(error: unknown): boolean {
  return (
    error instanceof Error && (["HttpRequestError", "TimeoutError"].includes(error.name) || isRpcFailure(error.cause))
  );
}

/** Messages for insufficient balances, by error code. */
const lowBalanceMessages: Readonly<Record<string, (found: string, required: string, command?: string) => string>> = {
  INSUFFICIENT_FREE_BALANCE: (found, required, command) =>
    `The available balance in the market is ${found}, and ${required} is needed. ${
      command === "withdraw" ? "To take out what there is: quorate account withdraw all" : "Deposit more, or use less."
    }`,
  TOKEN_BALANCE_TOO_LOW: (found, required, command) =>
    `The wallet holds ${found}, and ${required} is needed. ${
      command === "ask"
        ? "Nothing was paid. Get more, or take some out of the job market with quorate account withdraw. " +
          "Then run this again."
        : "Get more, or use less."
    }`,
};

/**
 * Rewrites an insufficient-balance error with formatted amounts. Contracts and the SDK use base units.
 *
 * @param option - `--token`, for errors that don't name a token.
 * @param command - The subcommand's name.
 */
export async function formatBalanceError(
  context: Context,
  error: QuorateError,
  option: string | undefined,
  command?: string,
): Promise<QuorateError> {
  const say = lowBalanceMessages[error.code];
  const { free, balance, found = free ?? balance, needed, required = needed, token = option } = error.details ?? {};
  if (say === undefined || found === undefined || required === undefined) return error;
  try {
    const { format } = await chooseToken(context, token === undefined ? undefined : String(token));
    const isFree = error.code === "TOKEN_BALANCE_TOO_LOW" && isLocal(context.network().network);
    const message =
      `${say(format(BigInt(found)), format(BigInt(required)), command)}` +
      `${isFree ? " Test money is free: quorate devnet fund" : ""}`;
    // The RPC error only repeats this in hex.
    const { details = {} } = error;
    return new (error instanceof RetryableError ? RetryableError : FatalError)(error.code, message, { details });
  } catch {
    // The chain is unreachable, so base units have to do.
    return error;
  }
}

/** Echoes how each typed amount was interpreted, before anything is signed. */
function withAmountEcho({ output }: Context, token: Token): Token {
  return {
    ...token,
    parse(text, what) {
      const amount = token.parse(text, what);
      output.step(`${what.replace(/^--/, "").replaceAll("-", " ")}: ${token.format(amount)}`);
      return amount;
    },
  };
}

export function createToken(address: Address, symbol: string, decimals: number): Token {
  return {
    address,
    symbol,
    decimals,
    parse(text, what) {
      const { value, problem } = readAmount(text, { symbol, decimals });
      if (problem !== undefined)
        throw new FatalError("USAGE_AMOUNT", `${what} can't be taken as an amount: "${text}" ${problem}`);
      return value;
    },
    format: (amount) => `${writeNumber(formatUnits(amount, decimals))} ${symbol}`,
  };
}

/** A provider's default amounts, as text. A token is assumed to be worth about a dollar, unless it's ether. */
export function getDefaultAmounts({ symbol }: Pick<Token, "symbol">): {
  readonly price: string;
  readonly maxBond: string;
} {
  return symbol === "WETH" ? { price: "0.0003", maxBond: "0.03" } : { price: "1", maxBond: "100" };
}
