/** Rounds of full pages before a wider page is tried. A stated limit only changes with the account's plan. */
const ROUNDS_BEFORE_GROWTH = { guessed: 8, stated: 1_000 } as const;
/** The fraction that a page grows by: little after it grew too wide, and more after each success. */
const GROWTH = { min: 1 / 8, max: 1 } as const;

/** How many blocks to ask an RPC endpoint for in one log request. */
export type PageSize = {
  readonly blocks: number;
  /** Whether the endpoint named this size as its limit. */
  readonly isStated: boolean;
  /** The width of the last full page that succeeded. */
  readonly proven: number;
  readonly rounds: number;
  readonly growth: number;
};

/** A size that hasn't been tried yet. */
export function createPageSize(blocks: number): PageSize {
  return { blocks, isStated: false, proven: 0, rounds: 0, growth: GROWTH.max };
}

/** The size after a round of full pages. It grows now and then, because a limit may count logs instead of blocks. */
export function growPageSize(size: PageSize, limit: number): PageSize {
  const rounds = size.rounds + 1;
  const proven = size.blocks;
  if (rounds < ROUNDS_BEFORE_GROWTH[size.isStated ? "stated" : "guessed"]) return { ...size, proven, rounds };

  const blocks = Math.min(limit, Math.ceil(proven * (1 + size.growth)));
  return { blocks, isStated: false, proven, rounds: 0, growth: Math.min(GROWTH.max, 2 * size.growth) };
}

/**
 * The size after a page of `failed` blocks failed.
 *
 * @param guess Applies if neither the endpoint's `stated` limit nor an earlier success is narrower than the page.
 */
export function shrinkPageSize(size: PageSize, failed: number, guess: number, stated?: number): PageSize {
  if (stated !== undefined && stated < failed) return { ...createPageSize(stated), isStated: true, proven: stated };

  const hasOvergrown = size.proven > 0 && size.proven < failed;
  return hasOvergrown ? { ...size, blocks: size.proven, rounds: 0, growth: GROWTH.min } : createPageSize(guess);
}
