import { readGasPrice, withTimeout } from "@quorate/chain/internal";
import type { ProviderTerms, TokenTerms } from "@quorate/core/internal";
import type { PublicClient } from "viem";

const TIMEOUT_MS = 10_000;
const WEI_PER_COIN = 10n ** 18n;

/**
 * Updates published terms to the current gas price, which is what offers will follow. An idle agent only reads it every
 * few minutes. If the endpoint doesn't answer, the terms stay as they are.
 */
export async function followGas<Provider extends { readonly terms?: ProviderTerms }>(
  providers: readonly Provider[],
  node: PublicClient,
  signal: AbortSignal = new AbortController().signal,
): Promise<readonly Provider[]> {
  const hasRates = providers.some(({ terms }) => Object.values(terms?.tokens ?? {}).some(({ gas }) => gas?.coinRate));
  if (!hasRates) return providers;

  const gasPrice = await withTimeout(TIMEOUT_MS, signal, () => readGasPrice(node)).catch(() => undefined);
  if (gasPrice === undefined) return providers;

  return providers.map((provider) => {
    const { terms } = provider;
    if (terms === undefined) return provider;

    const tokens = Object.entries(terms.tokens).map(([token, each]) => [token, reprice(each, gasPrice)]);
    return { ...provider, terms: { ...terms, tokens: Object.fromEntries(tokens) } };
  });
}

function reprice(terms: TokenTerms, gasPrice: bigint): TokenTerms {
  const { gas } = terms;
  if (gas?.coinRate === undefined) return terms;

  const current = (1_000_000n * gasPrice * gas.coinRate + WEI_PER_COIN - 1n) / WEI_PER_COIN;
  if (current > gas.perMegagas) return { ...terms, gas: { ...gas, perMegagas: current } };

  // The provider's endpoint may suggest a higher tip, and too low a price gets no offers.
  const highest = 2n * current;
  return gas.perMegagas > highest ? { ...terms, gas: { ...gas, perMegagas: highest } } : terms;
}
