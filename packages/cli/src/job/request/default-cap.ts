import { FatalError, isQuorateError } from "@quorate/core";
import { parseUnits } from "viem";
import type { Token } from "../../chain/token.ts";

/** The flags that tell whether anyone has set or will see an amount. */
type PriceOptions = { readonly price?: string; readonly maxTotal?: string; readonly yes?: boolean };

/**
 * The most that a command spends if nobody has set an amount, and nobody is asked. Undefined otherwise.
 *
 * @throws FatalError `USAGE_AMOUNT` for a token whose worth is unknown.
 */
export function getDefaultCap(
  { price, maxTotal, yes }: PriceOptions,
  { symbol, decimals }: Pick<Token, "symbol" | "decimals">,
): bigint | undefined {
  if (price !== undefined || maxTotal !== undefined || yes !== true) return undefined;
  if (/USD|EUR|DAI|^TEST$/i.test(symbol)) return parseUnits("10", decimals);
  if (symbol === "WETH") return parseUnits("0.003", decimals);

  throw new FatalError(
    "USAGE_AMOUNT",
    `There's no default spending cap for ${symbol}, so --yes needs --price or --max-total. This command paid nothing.`,
  );
}

/** Rewords a `BUDGET_TOO_LOW` that {@link getDefaultCap} caused. Undefined for any other error. */
export function explainCap(
  error: unknown,
  options: PriceOptions,
  token: Pick<Token, "symbol" | "decimals" | "format">,
): FatalError | undefined {
  if (!isQuorateError(error, "BUDGET_TOO_LOW") || error.details?.needed === undefined) return undefined;
  const cap = getDefaultCap(options, token);
  if (cap === undefined) return undefined;

  return new FatalError(
    "BUDGET_TOO_LOW",
    `At the providers' prices this can cost ${token.format(BigInt(error.details.needed))}, but --yes without a price ` +
      `spends at most ${token.format(cap)}. This command paid nothing. To allow more, add --max-total or --price.`,
    { details: error.details },
  );
}
