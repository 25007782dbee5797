/** Fees of an EIP-1559 transaction, in wei per gas. */
export type Fees = { readonly maxFee: bigint; readonly priorityFee: bigint };

/** The inputs of {@link planFees}. */
export type FeeInput = {
  /** Base fee of the latest block. */
  readonly baseFee: bigint;
  /** The priority fee that the RPC endpoint suggests. */
  readonly suggested: bigint;
  /** Highest fees signed for this nonce so far. */
  readonly previous?: Fees | undefined;
  /** Upper limit for any signed fee. */
  readonly cap: bigint;
  /** Maximum priority fee for the first attempt. Replacements may exceed it, up to `cap`. */
  readonly maxPriorityFee: bigint;
  /** Minimum priority fee that the chain's nodes accept. Default: 0. */
  readonly leastPriorityFee?: bigint;
};

const max = (a: bigint, b: bigint): bigint => (a > b ? a : b);
const min = (a: bigint, b: bigint): bigint => (a < b ? a : b);
/** Nodes require 10% more to replace a transaction. An eighth plus one wei is safe from rounding. */
const bumpFee = (fee: bigint): bigint => fee + fee / 8n + 1n;

/**
 * Chooses the fees for the next signature. A first attempt covers six full blocks of base fee growth, and a replacement
 * pays at least an eighth more. Neither exceeds the cap.
 *
 * @returns Undefined if no fee within the cap could be mined now or would be accepted as a replacement.
 */
export function planFees(input: FeeInput): Fees | undefined {
  const { baseFee, previous, cap, leastPriorityFee = 0n } = input;
  const first = max(min(input.suggested, input.maxPriorityFee), leastPriorityFee);
  const priority = previous === undefined ? first : max(first, bumpFee(previous.priorityFee));

  const floor = previous === undefined ? baseFee : bumpFee(previous.maxFee);
  const wanted = max(2n * baseFee + priority, max(floor, priority));
  const maxFee = min(wanted, cap);

  const canBeMined = maxFee >= baseFee && maxFee >= leastPriorityFee;
  const canReplace = previous === undefined || (maxFee >= floor && maxFee >= priority);
  if (!canBeMined || !canReplace) return undefined;

  return { maxFee, priorityFee: min(priority, maxFee) };
}

/** Checks whether signed fees still cover the next full blocks and the suggested priority fee. */
export function areFeesSufficient(
  previous: Fees,
  { baseFee, suggested, maxPriorityFee, leastPriorityFee = 0n }: FeeInput,
): boolean {
  const priority = max(min(suggested, maxPriorityFee), leastPriorityFee);
  return previous.priorityFee >= priority && previous.maxFee >= baseFee + baseFee / 4n + priority;
}
