import { FatalError, isQuorateError, type Package, RetryableError } from "@quorate/core";
import { estimateJob, type JobOptions } from "@quorate/sdk/jobs";
import { parseUnits } from "viem";
import type { Token } from "../../chain/token.ts";
import type { Context } from "../../framework/context.ts";
import { getRelayClient } from "../../network/relay-client.ts";
import { readTrust } from "../../state/trust-file.ts";
import { checkTerms } from "./terms.ts";

/** The flags that tell whether anyone has set or will see an amount. */
type PriceOptions = { readonly price?: string; readonly maxTotal?: string; readonly yes?: boolean };

/**
 * Chooses the maximum price per provider from what the trusted ones publish.
 *
 * @throws RetryableError `PRICE_UNKNOWN`, `RELAYS_UNREACHABLE`; FatalError `TERMS_NOT_TAKEN`
 */
export async function suggestPrice(
  context: Context,
  pkg: Package,
  options: Omit<JobOptions, "priceCeiling">,
  token: Token,
): Promise<bigint> {
  const client = { relays: getRelayClient(context), trustPolicy: readTrust(context.home) };
  try {
    const { priceCeiling } = (await estimateJob(client, { package: pkg, options }, { signal: context.signal })).options;
    context.output.step(`offering up to ${token.format(priceCeiling)} per provider, based on their published prices`);
    return priceCeiling;
  } catch (error) {
    if (!isQuorateError(error, "PRICE_UNKNOWN")) throw error;

    // They may have no price for the job because its limits are too high.
    await checkTerms(context, pkg, options, token, true);
    throw new RetryableError(
      "PRICE_UNKNOWN",
      "No trusted provider that is online publishes a price for this job. This command paid nothing. " +
        `Add --price, or see who's online: ${context.next("provider list")}`,
    );
  }
}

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

/** @throws FatalError `BUDGET_TOO_LOW` if the first panels can cost more than {@link getDefaultCap}. */
export function requireWithinCap(
  needed: bigint,
  options: PriceOptions,
  token: Pick<Token, "symbol" | "decimals" | "format">,
): void {
  const cap = getDefaultCap(options, token);
  if (cap === undefined || needed <= cap) return;

  throw new FatalError(
    "BUDGET_TOO_LOW",
    `At the providers' prices this can cost ${token.format(needed)}, but --yes without a price spends at most ` +
      `${token.format(cap)}. This command paid nothing. To allow more, add --max-total or --price.`,
    { details: { needed: String(needed), maxTotal: String(cap) } },
  );
}
