/** Maximum amount. Balances and escrows are `uint96`. */
export const MAX_AMOUNT: bigint = (1n << 96n) - 1n;

/** 100% in basis points. */
const BPS: bigint = 10_000n;

/** Takes `bps` basis points of an amount, rounding down like the contract. */
export function shareOf(amount: bigint, bps: number): bigint {
  return (amount * BigInt(bps)) / BPS;
}

/** Checks whether an amount in base units fits the contract's ledger. */
export function isAmount(amount: bigint): boolean {
  return amount >= 0n && amount <= MAX_AMOUNT;
}
