import { checkOptions } from "@quorate/core/internal";
import { listCauses } from "../rpc-errors.ts";
import type { KnownLogRange } from "./call-limiter.ts";
import { parseRpcLimitError } from "./limit-errors.ts";
import { createPageSize, growPageSize, shrinkPageSize } from "./page-size.ts";

/** A range of blocks that includes both ends. */
type Blocks = { readonly from: number; readonly to: number };

/** What is left of a search. */
type Outlook = {
  readonly blocksLeft: number;
  readonly pageBlocks: number;
  /** Whether `pageBlocks` is a configured or stated limit, so that pages won't get wider. */
  readonly isLimit: boolean;
  /** Pages requested so far, including failed ones. */
  readonly requests: number;
  /** The error that just made the pages narrower, if any. */
  readonly failure: unknown;
};

/** A search for the logs in a range of blocks. */
export type LogSearch<Log> = Blocks & {
  /** Requests the logs of a subrange. */
  fetchPage(from: number, to: number): Promise<readonly Log[]>;
  /** Pages per round of requests. Default: 1. */
  readonly concurrency?: number;
  /** Orders the pages, not the logs in them. */
  readonly isNewestFirst?: boolean;
  /** Throw from it to give up. */
  beforeRound?(outlook: Outlook): void;
  readonly signal?: AbortSignal | undefined;
};

/** Reads logs from one RPC endpoint, in pages as wide as it allows. */
export type LogReader = {
  /** The current number of blocks per request. */
  maxBlocks(): number;
  /**
   * Yields pages that cover each block once, in order.
   *
   * @throws What `fetchPage` throws, once a narrower page can't help; the signal's reason.
   */
  read<Log>(search: LogSearch<Log>): AsyncGenerator<Blocks & { readonly logs: readonly Log[] }>;
};

/** A page up to this width is too light to overload an endpoint. */
const NARROW_BLOCKS = 100;

/**
 * Creates a reader that adapts to an endpoint's limits on `eth_getLogs`, and remembers them between searches.
 *
 * @param firstBlocks The first page's width. By default it's as wide as `limit` allows, since a paid plan may accept
 *   that, and `usual` is tried next.
 */
export function createLogReader(
  options: KnownLogRange = {},
  firstBlocks: number = Number.POSITIVE_INFINITY,
): LogReader {
  checkOptions("createLogReader", options, { limit: true, usual: true });
  const { limit = Number.POSITIVE_INFINITY, usual = Number.POSITIVE_INFINITY } = options;
  let size = createPageSize(Math.min(limit, firstBlocks));

  async function* read<Log>(search: LogSearch<Log>): AsyncGenerator<Blocks & { readonly logs: readonly Log[] }> {
    const { concurrency = 1, isNewestFirst = false, signal } = search;
    let { from, to } = search;
    let requests = 0;
    let failure: unknown;
    /** The size to return to if failures turn out to be an outage. */
    let trusted = size;
    /** Narrows only this search, after a failure that says nothing about others. */
    let own = createPageSize(Number.POSITIVE_INFINITY);

    const narrow = (error: unknown, failed: number, isRepeated: boolean): boolean => {
      const { kind, most } = parseRpcLimitError(error) ?? {};
      const half = Math.floor(failed / 2);
      if (failed === 1 || kind === "rate" || kind === "plan" || kind === "missing") return false;

      if (kind === "range") {
        size = shrinkPageSize(size, failed, usual < failed ? usual : half, most);
        trusted = size;
        return true;
      }

      // The newer half may still be there.
      if (kind === "pruned") {
        own = createPageSize(half);
        return isNewestFirst;
      }

      const origin = classifyFailure(error);
      if (origin === "caller") return false;

      // One error at a width that has worked is more likely a glitch than a limit.
      if (origin === "endpoint" && failed <= size.proven && !isRepeated) return true;

      if (failed > NARROW_BLOCKS) {
        // Each timeout takes long, so those get fewer attempts.
        const guess = Math.max(NARROW_BLOCKS, origin === "endpoint" ? half : Math.floor(failed / 8));
        size = shrinkPageSize(size, failed, usual < failed ? usual : guess);
        return true;
      }

      // It may be a small limit in unknown words.
      own = shrinkPageSize(own, failed, half);
      return origin === "endpoint";
    };

    while (from <= to) {
      signal?.throwIfAborted();
      const { blocks: pageBlocks, isStated, proven } = own.blocks < size.blocks ? own : size;
      const isLimit = isStated || pageBlocks === limit;
      search.beforeRound?.({ blocksLeft: to - from + 1, pageBlocks, isLimit, requests, failure });

      // A guess is tried with a single request.
      const isGuess = pageBlocks > proven && (proven > 0 || failure !== undefined);
      const width = Math.min(pageBlocks, to - from + 1);
      const pages = splitRange({ from, to }, width, isGuess ? 1 : concurrency, isNewestFirst);
      const results = await Promise.allSettled(pages.map((page) => search.fetchPage(page.from, page.to)));
      requests += pages.length;
      const isRetry = failure !== undefined;
      failure = undefined;

      for (const [index, result] of results.entries()) {
        const page = pages[index] as Blocks;
        if (result.status === "rejected") {
          signal?.throwIfAborted();
          failure = result.reason;
          if (narrow(failure, page.to - page.from + 1, isRetry && index === 0)) break;
          size = trusted;
          throw failure;
        }

        yield { ...page, logs: result.value };
        if (isNewestFirst) to = page.from - 1;
        else from = page.to + 1;
      }

      if (failure !== undefined) continue;
      if (width === size.blocks) size = growPageSize(size, limit);
      if (width === own.blocks) own = growPageSize(own, limit);
    }
  }

  return { maxBlocks: () => size.blocks, read };
}

function splitRange({ from, to }: Blocks, width: number, maxPages: number, isNewestFirst: boolean): readonly Blocks[] {
  const length = Math.min(maxPages, Math.ceil((to - from + 1) / width));
  return Array.from({ length }, (_, index) => {
    const start = isNewestFirst ? to - (index + 1) * width + 1 : from + index * width;
    return { from: Math.max(from, start), to: Math.min(to, start + width - 1) };
  });
}

/** Tells an endpoint's refusal from a request without a reply, and both from the caller's rejection of a reply. */
function classifyFailure(error: unknown): "endpoint" | "network" | "caller" {
  const causes = [...listCauses(error)];
  if (causes.some(({ status }) => status === 400 || status === 413)) return "endpoint";
  if (causes.some(({ name }) => name === "HttpRequestError" || name === "TimeoutError")) return "network";
  if (causes.some(({ code }) => typeof code === "number")) return "endpoint";

  // The error may come from another copy of viem, so `instanceof` can't recognize it.
  return causes.some((cause) => "shortMessage" in cause) ? "network" : "caller";
}
