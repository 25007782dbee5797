import type { Address } from "@quorate/core/internal";
import { convertGasCost } from "@quorate/service/internal";

/** The token that gas is counted against, and what one native coin is worth in its base units. */
export type GasToken = { readonly token: Address; readonly coinRate: bigint };

type Sums = { readonly token: Address; readonly paid: bigint; readonly lost: bigint; readonly settlementFees?: bigint };

/** A week's income by token, and its gas in wei. */
export type Week<Row extends Sums = Sums> = {
  readonly week: string;
  readonly tokens: readonly Row[];
  readonly gas: bigint;
};

/** Picks the first token with a coin rate, so that gas is counted once. */
export function findGasToken(rates: readonly (readonly [string, bigint | undefined])[]): GasToken | undefined {
  const [token, coinRate] = rates.find(([, rate]) => rate) ?? [];
  return coinRate === undefined ? undefined : { token: token?.toLowerCase() as Address, coinRate };
}

/** A week's income after lost bonds and gas, by lowercase token address. */
export function getNetEarnings({ tokens, gas }: Week, { token, coinRate }: GasToken): Record<Address, bigint> {
  const net: Record<Address, bigint> = Object.fromEntries(
    tokens.map(({ token, paid, lost, settlementFees = 0n }) => [token.toLowerCase(), paid + settlementFees - lost]),
  );
  if (gas > 0n) net[token] = (net[token] ?? 0n) - convertGasCost(gas, coinRate);
  return net;
}
