const WEI_PER_COIN = 10n ** 18n;

/**
 * Converts wei to a token's base units, rounded up.
 *
 * @param coinRate What one native coin is worth in those base units.
 */
export function convertGasCost(wei: bigint, coinRate: bigint): bigint {
  return (wei * coinRate + WEI_PER_COIN - 1n) / WEI_PER_COIN;
}
