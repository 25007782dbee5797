import { isQuorateError } from "@quorate/core";
import type { Hex } from "viem";
import { HistoryPrunedError, SourceUnavailableError } from "../errors.ts";
import type { BlockHeader, FollowedBlock, RawLog } from "../types.ts";
import { type BlockFetcherOptions, type FetchContext, type FetcherCounters, penalizeLie } from "./fetch-context.ts";
import { RECENT_BLOCKS } from "./gap.ts";
import { isUnanimous, resolveConflict } from "./log-conflicts.ts";
import { isRangeLimit, type PoolEntry } from "./pool.ts";
import { checkLogs, fetchLogs, fetchRangeLogs, isAnnouncedByBloom } from "./source-logs.ts";
import type { Head } from "./step.ts";

/** A range of blocks that the state machine requests. */
export type BlockRequest = {
  readonly from: number;
  readonly to: number;
  /** Hash of the block before `from`, if known. */
  readonly parentHash: Hex | undefined;
  /** Far enough behind the head to query logs by range. */
  readonly deep: boolean;
  /** Fetch only the block, without its logs. */
  readonly isAnchor?: boolean;
  readonly head: Head;
};

/** The chain changed between two requests, so the head must be polled again. */
export class ChainMovedError extends Error {}

/** Fetches blocks with their logs, and verifies them as far as possible. */
export type BlockFetcher = {
  readonly counters: FetcherCounters;
  /**
   * @param supporters The sources that reported the head, best first.
   * @throws {@link ChainMovedError}, an endpoint's range limit error, `SOURCE_UNAVAILABLE`, `SOURCE_LIED`.
   */
  fetch(request: BlockRequest, supporters: readonly PoolEntry[], signal: AbortSignal): Promise<FollowedBlock[]>;
};

/** Creates a block fetcher. */
export function createBlockFetcher(options: BlockFetcherOptions): BlockFetcher {
  const counters: FetcherCounters = { omissions: 0, bloomFalsePositives: 0 };
  const context: FetchContext = { ...options, counters, emptyReports: new Map() };

  return { counters, fetch: (request, supporters, signal) => fetchFromAny(context, request, supporters, signal) };
}

/** Tries each available source in turn, with the others as its witnesses. */
async function fetchFromAny(
  context: FetchContext,
  request: BlockRequest,
  supporters: readonly PoolEntry[],
  signal: AbortSignal,
): Promise<FollowedBlock[]> {
  const { pool } = context;
  const paused = new Set(pool.entries.filter((entry) => !pool.usable().includes(entry)));
  // A source that lags by a few blocks may be the only one that still has old logs.
  const isOld = request.head.number - request.to > RECENT_BLOCKS;
  const lagging = isOld ? pool.entries.filter(({ head }) => (head?.number ?? -1) >= request.to) : [];
  const available = [...new Set([...supporters, ...lagging])].filter((entry) => !paused.has(entry));

  const what = `blocks ${request.from} to ${request.to}`;
  let lastError: unknown = new SourceUnavailableError("every endpoint", what, undefined);
  let hasOtherFailure = false;
  for (const entry of available) {
    const witnesses = available.filter((other) => other !== entry);
    try {
      return await fetchVerified(context, entry, witnesses, request, signal);
    } catch (error) {
      signal.throwIfAborted();
      // Other endpoints probably have the same limit, and a smaller range is cheaper than switching.
      if (isRangeLimit(error)) throw error;

      const isExpected = error instanceof ChainMovedError || isQuorateError(error);
      if (!isExpected) throw error;

      // Blocks only count as pruned if no other source might still serve them.
      if (!hasOtherFailure) lastError = error;
      hasOtherFailure ||= !isQuorateError(error, "HISTORY_PRUNED");
    }
  }
  throw lastError;
}

/** Fetches blocks from one source, and has enough witnesses confirm them. */
async function fetchVerified(
  context: FetchContext,
  entry: PoolEntry,
  witnesses: readonly PoolEntry[],
  request: BlockRequest,
  signal: AbortSignal,
): Promise<FollowedBlock[]> {
  const { from, to, deep } = request;
  if (context.sparse && deep) return await fetchSparse(context, entry, witnesses, request, signal);

  // Most polls find one new block, whose header is already known.
  const headers =
    from === to && entry.head?.number === to
      ? [entry.head]
      : await context.pool.ask(entry, `blocks ${from} to ${to}`, signal, (source, inner) =>
          source.headers(from, to, inner),
        );
  checkHeaders(context, entry, headers, request);

  const answers = new Map<PoolEntry, (readonly RawLog[])[]>();
  answers.set(entry, await fetchLogs(context, entry, headers, deep, signal));
  for (const other of witnesses) {
    if (answers.size >= context.agreement) break;
    try {
      answers.set(other, await crossCheck(context, other, headers, deep, signal));
    } catch (error) {
      signal.throwIfAborted();
      if (isRangeLimit(error)) throw error;
      context.logger.debug("evidence.no-witness", { source: other.source.name, error });
    }
  }
  if (answers.size < context.agreement)
    throw new SourceUnavailableError(`a witness beside ${entry.source.name}`, `blocks ${from} to ${to}`, undefined);

  const blocks: FollowedBlock[] = [];
  for (const [i, header] of headers.entries()) {
    const responses = new Map([...answers].map(([source, lists]) => [source, lists[i] ?? []] as const));
    let [logs = []] = responses.values();
    const contradictsBloom = logs.length === 0 && isAnnouncedByBloom(context, header);
    if (!isUnanimous(responses) || contradictsBloom)
      logs = await resolveConflict(context, header, responses, !deep, signal);
    blocks.push({
      number: header.number,
      hash: header.hash,
      parentHash: header.parentHash,
      timestamp: header.timestamp,
      logs,
    });
  }

  context.pool.markHealthy(entry);
  return blocks;
}

function checkHeaders(
  context: FetchContext,
  entry: PoolEntry,
  headers: readonly BlockHeader[],
  request: BlockRequest,
): void {
  let number = request.from;
  let parent: Hex | undefined = request.parentHash;
  for (const header of headers) {
    if (header.number !== number)
      throw penalizeLie(context, entry, `block ${header.number} in place of block ${number}`);
    if (parent !== undefined && header.parentHash !== parent) {
      // At the first block, the chain may have moved since the last request. Within a response, it's a forged parent
      // or a reorg in the middle of a batch. Either way, retry.
      if (number === request.from) throw new ChainMovedError(`block ${number} is not on top of ${parent}`);
      throw penalizeLie(context, entry, `block ${number} does not name block ${number - 1} as its parent`);
    }
    parent = header.hash;
    number += 1;
  }

  if (number <= request.to) throw new ChainMovedError(`the chain ends at block ${number - 1}`);
  if (request.to === request.head.number && parent !== request.head.hash)
    throw new ChainMovedError(`block ${request.to} is not the head that was agreed on`);
}

/** Checks that a second source has the same blocks, and fetches its logs for them. */
async function crossCheck(
  context: FetchContext,
  entry: PoolEntry,
  headers: readonly BlockHeader[],
  deep: boolean,
  signal: AbortSignal,
): Promise<(readonly RawLog[])[]> {
  // If the hashes were recomputed, the last one vouches for the whole range. Otherwise, parents and timestamps are
  // unverified.
  const compared = headers.every((header) => header.verified) ? headers.slice(-1) : headers;
  const from = (compared[0] as BlockHeader).number;
  const to = (compared.at(-1) as BlockHeader).number;
  const own = await context.pool.ask(entry, `blocks ${from} to ${to}`, signal, (source, inner) =>
    source.headers(from, to, inner),
  );

  const same = compared.every(({ hash, parentHash, timestamp, logsBloom }, i) => {
    const found = own[i];
    return (
      found?.hash === hash &&
      found.parentHash === parentHash &&
      found.timestamp === timestamp &&
      found.logsBloom === logsBloom
    );
  });
  if (!same) throw new ChainMovedError(`${entry.source.name} has other blocks ${from} to ${to}`);

  return await fetchLogs(context, entry, headers, deep, signal);
}

/** Fetches a range's logs, with headers only for the last block and for blocks that have logs. */
async function fetchSparse(
  context: FetchContext,
  entry: PoolEntry,
  others: readonly PoolEntry[],
  { from, to, head, isAnchor = false }: BlockRequest,
  signal: AbortSignal,
): Promise<FollowedBlock[]> {
  const fetchHeader = async (source: PoolEntry, number: number): Promise<BlockHeader> => {
    const found = await context.pool.ask(source, `block ${number}`, signal, (node, inner) =>
      node.header(number, inner),
    );
    if (found !== undefined) return found;
    if (head.number - number > RECENT_BLOCKS)
      throw new HistoryPrunedError(source.source.name, `block ${number}`, undefined);
    throw new ChainMovedError(`${source.source.name} does not have block ${number}`);
  };
  const read = async (
    source: PoolEntry,
  ): Promise<{ readonly last: BlockHeader; readonly logs: ReadonlyMap<number, readonly RawLog[]> }> => {
    const last = await fetchHeader(source, to);
    return {
      last,
      logs: isAnchor ? new Map() : await fetchRangeLogs(context, source, from, to, signal, source === entry),
    };
  };

  const own = await read(entry);
  const answers = new Map([[entry, own.logs]]);
  const failures: unknown[] = [];
  // Bloom filters aren't checked here, so always query a second source if there is one.
  for (const other of isAnchor && context.agreement === 1 ? [] : others) {
    if (answers.size >= Math.max(2, context.agreement)) break;
    try {
      const { last, logs } = await read(other);
      if (last.hash !== own.last.hash) throw new ChainMovedError(`${other.source.name} has another block ${to}`);
      answers.set(other, logs);
    } catch (error) {
      signal.throwIfAborted();
      failures.push(error);
      context.logger.debug("evidence.no-witness", { source: other.source.name, error });
    }
  }
  if (answers.size < context.agreement) {
    if (failures.length > 0 && failures.every((error) => isQuorateError(error, "HISTORY_PRUNED"))) throw failures[0];
    throw new SourceUnavailableError(`a witness beside ${entry.source.name}`, `blocks ${from} to ${to}`, undefined);
  }

  const numbers = new Set([...answers.values()].flatMap((logs) => [...logs.keys()]));
  numbers.delete(to);
  // One request for all of them, so that a failure counts once.
  const headers = await context.pool.ask(entry, `blocks with events up to ${to}`, signal, (node, inner) =>
    Promise.all([...numbers].sort((a, b) => a - b).map((number) => node.header(number, inner))),
  );
  if (headers.includes(undefined))
    throw new ChainMovedError(`${entry.source.name} is missing a block it reported events for`);

  const blocks = await Promise.all(
    [...(headers as BlockHeader[]), own.last].map(async (header) => {
      const responses = new Map(
        [...answers].map(([source, logs]) => {
          const found = logs.get(header.number) ?? [];
          checkLogs(context, source, header, found);
          return [source, found] as const;
        }),
      );
      const [logs = []] = responses.values();
      if (isUnanimous(responses)) return { header, logs };
      return { header, logs: await resolveConflict(context, header, responses, false, signal) };
    }),
  );

  context.pool.markHealthy(entry);
  return blocks.map(({ header: { number, hash, parentHash, timestamp }, logs }) => ({
    number,
    hash,
    parentHash,
    timestamp,
    logs,
  }));
}
