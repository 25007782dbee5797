// Apart from the chain profiles, so that a small bundle can do without their table.

/** Development chains, which hold no real money. */
export const LOCAL_CHAINS: readonly number[] = [1_337, 31_337];

/** Checks whether a chain ID belongs to a local development chain. */
export function isLocalChain(chainId: number): boolean {
  return LOCAL_CHAINS.includes(chainId);
}
