/** One moment's price says little about the next months, least of all where gas is nearly free. This is 0.002 ETH. */
export const MIN_AGENT_WEI: bigint = 2n * 10n ** 15n;

/** However little its organization has, an agent gets `target` days of gas once it has less than `min`. */
const FEWEST_DAYS = { min: 3n, target: 10n };

/** What an agent's gas balance is sized for. Amounts are in wei. */
export type GasNeed = {
  /** What it reserves for one job or query, which is also what a quiet day costs. */
  readonly dailyCost: bigint;
  /** The length of its authorization. */
  readonly lifetimeS: number;
  /** What it keeps on top. */
  readonly reserve?: bigint;
};

/**
 * Sizes an agent's gas for its whole authorization, to be topped up once half is gone.
 *
 * @param funds - What the agent and its organization have together, so that a top-up doesn't change the result. The
 *   organization keeps a third. Undefined where a faucet pays.
 */
export function sizeGasBalance(
  { dailyCost, lifetimeS, reserve = 0n }: GasNeed,
  funds: bigint | undefined,
): readonly [min: bigint, target: bigint] {
  const wanted = max(dailyCost * BigInt(Math.ceil(lifetimeS / 86_400)), MIN_AGENT_WEI);
  const spare = funds === undefined ? wanted : ((funds - reserve) * 2n) / 3n;
  const affordable = spare < wanted ? spare : wanted;

  return [
    reserve + max(affordable / 2n, dailyCost * FEWEST_DAYS.min),
    reserve + max(affordable, dailyCost * FEWEST_DAYS.target),
  ];
}

function max(a: bigint, b: bigint): bigint {
  return a > b ? a : b;
}
