// Reads logs from one source, and checks them against their block's header.
import { bloomHoldsLog, bloomMayMatch, bloomOf, logMatches } from "../bloom.ts";
import type { BlockHeader, RawLog } from "../types.ts";
import { type FetchContext, penalizeLie } from "./fetch-context.ts";
import type { PoolEntry } from "./pool.ts";

function mayMatch(context: FetchContext, header: BlockHeader): boolean {
  return context.bloom === "ignore" || bloomMayMatch(header.logsBloom, context.filter);
}

/** Whether the header's bloom filter says that the block probably has matching logs. */
export function isAnnouncedByBloom(context: FetchContext, header: BlockHeader): boolean {
  return context.bloom === "check" && mayMatch(context, header);
}

/** Throws if logs are inconsistent with their block. */
export function checkLogs(context: FetchContext, entry: PoolEntry, header: BlockHeader, logs: readonly RawLog[]): void {
  let last = -1;
  for (const log of logs) {
    if (log.blockHash !== header.hash || log.blockNumber !== header.number)
      throw penalizeLie(
        context,
        entry,
        `a log of block ${log.blockNumber} ${log.blockHash} for block ${header.number} ${header.hash}`,
      );
    if (!logMatches(log, context.filter))
      throw penalizeLie(context, entry, `a log that does not match the filter in block ${header.number}`);
    if (log.logIndex <= last)
      throw penalizeLie(context, entry, `logs of block ${header.number} repeat or are out of order`);
    if (context.bloom === "check" && !bloomHoldsLog(header.logsBloom, log))
      throw penalizeLie(context, entry, `a log that the bloom of block ${header.number} excludes`);
    last = log.logIndex;
  }
}

/** Fetches one block's logs by its hash, in order. */
export async function fetchBlockLogs(
  context: FetchContext,
  entry: PoolEntry,
  header: BlockHeader,
  signal: AbortSignal,
): Promise<readonly RawLog[]> {
  const logs = await context.pool.ask(entry, `logs of block ${header.number}`, signal, (source, inner) =>
    source.logs(header.hash, context.filter, inner),
  );

  const sorted = [...logs].sort((a, b) => a.logIndex - b.logIndex);
  checkLogs(context, entry, header, sorted);
  return sorted;
}

/** Fetches a range's logs from one source, grouped by block and in order. */
export async function fetchRangeLogs(
  context: FetchContext,
  entry: PoolEntry,
  from: number,
  to: number,
  signal: AbortSignal,
  mayRefuse = false,
): Promise<ReadonlyMap<number, readonly RawLog[]>> {
  const all = await context.pool.ask(entry, `logs of blocks ${from} to ${to}`, signal, (source, inner) =>
    source.logsRange(from, to, context.filter, inner, mayRefuse),
  );

  const stray = all.find(({ blockNumber }) => blockNumber < from || blockNumber > to);
  if (stray !== undefined)
    throw penalizeLie(context, entry, `a log of block ${stray.blockNumber} for blocks ${from} to ${to}`);

  const byBlock = new Map<number, RawLog[]>();
  for (const log of [...all].sort((a, b) => a.logIndex - b.logIndex)) {
    const known = byBlock.get(log.blockNumber);
    if (known === undefined) byBlock.set(log.blockNumber, [log]);
    else known.push(log);
  }
  return byBlock;
}

/** Fetches the logs of all requested blocks from one source, in header order. */
export async function fetchLogs(
  context: FetchContext,
  entry: PoolEntry,
  headers: readonly BlockHeader[],
  deep: boolean,
  signal: AbortSignal,
): Promise<(readonly RawLog[])[]> {
  if (!deep) {
    // A verified bloom filter proves absence, so most blocks need no request.
    return await Promise.all(
      headers.map((header) =>
        header.verified && !mayMatch(context, header) ? [] : fetchBlockLogs(context, entry, header, signal),
      ),
    );
  }

  const from = (headers[0] as BlockHeader).number;
  const to = (headers.at(-1) as BlockHeader).number;
  const byNumber = await fetchRangeLogs(context, entry, from, to, signal);
  return headers.map((header) => {
    const logs = byNumber.get(header.number) ?? [];
    checkLogs(context, entry, header, logs);
    return logs;
  });
}

/** Takes a block's matching logs from a source's receipts, if they reproduce the header's bloom filter. */
export async function readLogsFromReceipts(
  context: FetchContext,
  entry: PoolEntry,
  header: BlockHeader,
  signal: AbortSignal,
): Promise<readonly RawLog[] | undefined> {
  if (entry.source.allLogs === undefined) return undefined;

  // Many endpoints lack this method, which isn't a failure.
  const all = await context.pool.attempt(
    entry,
    signal,
    async (source, inner) => await source.allLogs?.(header.hash, inner),
  );
  if (all === undefined) return undefined;
  if (bloomOf(all) !== header.logsBloom.toLowerCase()) return undefined;

  const logs = all.filter((log) => logMatches(log, context.filter)).sort((a, b) => a.logIndex - b.logIndex);
  if (logs.some((log) => log.blockHash !== header.hash)) return undefined;
  return logs;
}
