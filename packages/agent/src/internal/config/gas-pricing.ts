import { type ProviderTerms, priceJobGas, type TokenTerms } from "@quorate/core/internal";
import { JOB_DEFAULTS } from "@quorate/sdk/internal/jobs";
import { convertGasCost } from "@quorate/service/internal";
import type { Policy } from "./policy.ts";

/**
 * A policy's terms by token, with gas in the price of each token that has a coin rate.
 *
 * @param gasPrice In wei, with a rollup's data fee.
 */
export function applyGasPrice({ tokens }: Policy, gasPrice: bigint): ProviderTerms["tokens"] {
  const { seats, spares } = JOB_DEFAULTS;
  const priced = Object.entries(tokens).map(([token, { prices, bond, coinRate }]): [string, TokenTerms] => {
    if (!coinRate) return [token, { prices, bond }];

    const perMegagas = convertGasCost(1_000_000n * gasPrice, coinRate);
    const included = priceJobGas(perMegagas, { seats, spares }).charge;
    return [
      token,
      { prices: { ...prices, base: prices.base + included }, bond, gas: { perMegagas, included, coinRate } },
    ];
  });
  return Object.fromEntries(priced);
}

/** Whether any of a policy's prices depends on the price of gas. */
export function chargesForGas({ tokens }: Policy): boolean {
  return Object.values(tokens).some(({ coinRate = 0n }) => coinRate > 0n);
}
