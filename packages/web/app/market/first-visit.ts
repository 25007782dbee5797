import { type BlockSource, isLocalChain, measureChain } from "@quorate/chain/internal";

/** The default of `firstVisitBlocks`, and the time that it stands for: about 11 hours. */
const DEFAULT = { blocks: 20_000, ms: 40_000_000 } as const;
/** More log queries than this would keep a visitor waiting for minutes. */
const MAX_LOG_QUERIES = 400;

type Limit = { readonly chainId: number; readonly firstVisitBlocks: number };

/**
 * Decides how many blocks a first visit reads.
 *
 * @param unread How many blocks there are to read.
 */
export async function countFirstVisitBlocks(
  limit: Limit,
  source: BlockSource,
  unread: number,
  signal: AbortSignal,
): Promise<number> {
  if (isFixed(limit) || unread <= DEFAULT.blocks) return limit.firstVisitBlocks;
  const { blockMs } = await measureChain(limit.chainId, source, signal);
  return countRecentBlocks(limit, { blockMs, logRange: source.logRange?.() ?? Number.POSITIVE_INFINITY });
}

/** How many of the newest blocks a visit reads. The default is extended on a fast chain, as far as the endpoint allows. */
export function countRecentBlocks(
  limit: Limit,
  { blockMs, logRange }: { readonly blockMs: number | undefined; readonly logRange: number },
): number {
  if (isFixed(limit) || blockMs === undefined) return limit.firstVisitBlocks;
  return Math.max(DEFAULT.blocks, Math.min(Math.ceil(DEFAULT.ms / blockMs), MAX_LOG_QUERIES * logRange));
}

function isFixed({ chainId, firstVisitBlocks }: Limit): boolean {
  return firstVisitBlocks !== DEFAULT.blocks || isLocalChain(chainId);
}
