/** The gas of the transaction that pays for a job, with a permit and a first deposit. */
export function estimateOpeningGas(providers: number): bigint {
  return 140_000n + 22_000n * BigInt(providers);
}

/** The size of that transaction, which has each provider's offer and key. */
export function estimateOpeningBytes(providers: number): bigint {
  return 900n + 450n * BigInt(providers);
}
