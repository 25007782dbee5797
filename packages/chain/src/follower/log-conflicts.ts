// Decides a block's logs when sources contradict each other or its bloom filter.
import type { Hex } from "viem";
import { estimateFalsePositiveRate } from "../bloom.ts";
import { SourceUnavailableError } from "../errors.ts";
import type { BlockHeader, RawLog } from "../types.ts";
import { type FetchContext, penalizeLie } from "./fetch-context.ts";
import type { PoolEntry } from "./pool.ts";
import { fetchBlockLogs, isAnnouncedByBloom, readLogsFromReceipts } from "./source-logs.ts";

/** Above this false positive rate, a match is no evidence. Busy chains set half of a bloom filter's bits. */
const MAX_FALSE_POSITIVE_RATE = 0.01;

/** One block's logs, as each source reported them. */
type LogsBySource = Map<PoolEntry, readonly RawLog[]>;

const getLogKey = (log: RawLog): string =>
  `${log.logIndex}:${log.transactionHash}:${log.address}:${log.topics.join()}:${log.data}`;
const sameLogs = (a: readonly RawLog[], b: readonly RawLog[]): boolean =>
  a.length === b.length && a.every((log, i) => getLogKey(log) === getLogKey(b[i] as RawLog));

/** Whether every source reported the same logs. */
export function isUnanimous(responses: LogsBySource): boolean {
  const [first = []] = responses.values();
  return [...responses.values()].every((other) => sameLogs(other, first));
}

/** Bloom filters have false positives and endpoints can lag, so "no logs" is accepted only after several polls. */
function isConsistentlyEmpty(context: FetchContext, { hash }: BlockHeader): boolean {
  const times = (context.emptyReports.get(hash) ?? 0) + 1;
  context.emptyReports.set(hash, times);
  if (context.emptyReports.size > 1024) context.emptyReports.delete(context.emptyReports.keys().next().value as Hex);
  return times >= context.patience;
}

/** Finds the logs that a quorum of sources, and at least two, agree on. */
function findQuorumLogs(context: FetchContext, responses: LogsBySource): readonly RawLog[] | undefined {
  const answers = [...responses.values()];
  return answers.find(
    (logs) => answers.filter((other) => sameLogs(other, logs)).length >= Math.max(2, context.agreement),
  );
}

/** Receipts can be forged to fit a bloom filter. So against a shared response, they correct only their own source. */
async function verifyWithReceipts(
  context: FetchContext,
  header: BlockHeader,
  responses: LogsBySource,
  signal: AbortSignal,
): Promise<readonly RawLog[] | undefined> {
  const isShared = findQuorumLogs(context, responses) !== undefined;
  for (const entry of [...responses.keys()]) {
    const proven = await readLogsFromReceipts(context, entry, header, signal);
    if (proven === undefined) continue;
    if (!isShared || proven.length === 0) return proven;

    const corrected = findQuorumLogs(context, responses.set(entry, proven)) ?? [];
    if (corrected.length > 0) return corrected;
  }
  return undefined;
}

/**
 * Chooses among the responses for a block hash. Undefined while it's too early to tell.
 *
 * @param isRecent Whether several endpoints may still be indexing the block's logs.
 */
async function chooseLogs(
  context: FetchContext,
  header: BlockHeader,
  responses: LogsBySource,
  isRecent: boolean,
  signal: AbortSignal,
): Promise<readonly RawLog[] | undefined> {
  const isBloomEvidence = estimateFalsePositiveRate(header.logsBloom, context.filter) <= MAX_FALSE_POSITIVE_RATE;

  const shared = findQuorumLogs(context, responses);
  if (shared !== undefined) {
    // Endpoints serve a block before its logs, and several may lag at once. So agreement doesn't override a bloom
    // filter.
    const contradictsBloom = shared.length === 0 && isBloomEvidence && isAnnouncedByBloom(context, header);
    if (!contradictsBloom) return shared;

    const proven = await verifyWithReceipts(context, header, responses, signal);
    if (proven !== undefined) return proven;
    return !isRecent || isConsistentlyEmpty(context, header) ? shared : undefined;
  }
  if (context.agreement > 1) return await verifyWithReceipts(context, header, responses, signal);

  // With one response, or conflicting ones, logs that match the bloom filter probably exist.
  const [longest] = [...responses.values()].sort((a, b) => b.length - a.length);
  if (longest === undefined || (longest.length === 0 && !isBloomEvidence)) return longest;

  const proven = await verifyWithReceipts(context, header, responses, signal);
  if (proven !== undefined) return proven;
  return longest.length > 0 || isConsistentlyEmpty(context, header) ? longest : undefined;
}

/**
 * Decides a block's logs when a source contradicts the bloom filter or another source.
 *
 * @param first The responses so far.
 * @param byHash Whether they were requested by block hash, as they are near the head.
 */
export async function resolveConflict(
  context: FetchContext,
  header: BlockHeader,
  first: LogsBySource,
  byHash: boolean,
  signal: AbortSignal,
): Promise<readonly RawLog[]> {
  // A range response may predate the endpoint's copy of the block, while a request by hash either finds the block or
  // fails. Only those responses count, so the first sources are queried again.
  const responses: LogsBySource = new Map(byHash ? first : []);
  for (const entry of new Set([...first.keys(), ...context.pool.usable()])) {
    if (findQuorumLogs(context, responses) !== undefined) break;
    try {
      if (!responses.has(entry)) responses.set(entry, await fetchBlockLogs(context, entry, header, signal));
    } catch (error) {
      signal.throwIfAborted();
      context.logger.debug("evidence.no-second-word", { source: entry.source.name, error });
    }
  }

  const logs = await chooseLogs(context, header, responses, byHash, signal);
  if (logs === undefined) {
    const what = `the logs of block ${header.number}, whose bloom says that there are some`;
    throw new SourceUnavailableError("enough endpoints", what, undefined);
  }

  const isShort = (answer: readonly RawLog[]): boolean => answer.length < logs.length;
  for (const [entry, answer] of responses)
    if (isShort(answer))
      penalizeLie(context, entry, `${answer.length} of ${logs.length} logs of block ${header.number}`);
  if ([...first.values(), ...responses.values()].some(isShort)) context.counters.omissions += 1;
  if (logs.length === 0) context.counters.bloomFalsePositives += 1;

  return logs;
}
