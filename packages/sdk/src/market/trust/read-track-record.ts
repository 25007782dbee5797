import type { Logger } from "@quorate/core";
import type { JobReference } from "@quorate/wire/internal";
import type { Address, Hex } from "viem";
import { type GetStandingReturnType, getStanding } from "../../chain/actions/get-standing.ts";
import type { MarketClient } from "../../chain/clients/market-client.ts";
import { getBlockHead } from "../../chain/reading/head.ts";
import { isPruned } from "../../chain/reading/probe-history.ts";
import { quorumRead } from "../../chain/reading/quorum-read.ts";
import { buildHistory, getProviderHistory, type ProviderHistory, readVerdicts } from "./history.ts";
import {
  addEvent,
  type Blocks,
  createTally,
  decodeIndex,
  encodeIndex,
  type IndexScope,
  type JobIndex,
  listGaps,
  listJobs,
  markSearched,
  type RecordEvent,
} from "./job-index.ts";
import type { TrustPolicy } from "./policy.ts";
import { searchJobs } from "./search-jobs.ts";
import type { RecordedJob } from "./track-record.ts";
import { applyHistoryRule, countUnread, DOUBTS } from "./unread-jobs.ts";
import { readNamedJob } from "./verify-record.ts";

/** Where a search for track records saves its progress, and how it shows it. */
export type TrackRecordStore = {
  /** Returns undefined if nothing is saved. */
  read(): Promise<string | undefined>;
  write(text: string): Promise<void>;
  /** Gets the fraction of the market's blocks that were searched (0 to 1), if a search takes long. */
  readonly onProgress?: ((share: number) => void) | undefined;
};

/** Parameters of {@link readTrackRecord}. */
export type TrackRecordQuery = {
  readonly provider: Address;
  readonly policy: TrustPolicy;
  readonly requester: Address;
  readonly members: readonly Address[] | undefined;
  /** The jobs that the provider names. */
  listReferences(): Promise<readonly JobReference[]>;
  readonly fromBlock: number;
  /** How many pages of logs it may request. */
  readonly maxRequests: number;
  readonly store: TrackRecordStore;
  readonly logger: Logger;
  readonly signal?: AbortSignal | undefined;
};

/** The latest blocks aren't saved, so that an ordinary reorg doesn't void the index. */
const UNSAVED_BLOCKS = 256;
const SAVE_INTERVAL_MS = 5_000;
const PROGRESS_PAGES = 20;

/**
 * Reads as much of a provider's track record as the policy needs for its decision: the contract's counters, then the
 * jobs that the provider names, and only then the market's events. A quorum of RPC endpoints must agree on all of it.
 *
 * @throws The endpoints' errors, other than for pruned history; the signal's reason.
 */
export async function readTrackRecord(client: MarketClient, query: TrackRecordQuery): Promise<ProviderHistory> {
  const { provider, policy } = query;
  const { value: standing, sure } = await quorumRead(client, (reader) => getStanding(reader, { provider }));

  const unread = { ...countUnread(standing, { aligned: 0, faults: 0, missed: 0 }), doubt: DOUBTS.unconfirmed };
  const blank = { ...getProviderHistory(new Map(), provider), unread };
  const isFutile = !sure && policy.history.leastAligned > 0;
  if (isFutile || applyHistoryRule(policy.history, blank) !== "open") return blank;

  const scope = { chainId: client.chainId, market: client.market, isConfirmed: sure };
  const readJobs = async (reader: MarketClient): Promise<ProviderHistory> => {
    // If all endpoints but one fail from here on, its word must be neither used nor saved as confirmed.
    const hasLostQuorum = sure && client.agreement !== 1 && reader.public === client.public;
    return hasLostQuorum ? blank : await readJobsUntilDecided(reader, query, standing, scope);
  };
  return (await quorumRead(client, readJobs)).value;
}

async function readJobsUntilDecided(
  client: MarketClient,
  query: TrackRecordQuery,
  standing: GetStandingReturnType,
  scope: IndexScope,
): Promise<ProviderHistory> {
  const { provider, policy, fromBlock, maxRequests, store, logger, signal } = query;
  const head = (await getBlockHead(client)).number;
  const index = await openIndex(client, store, scope, head);
  const named = new Map<JobReference, RecordedJob>();
  const recent: RecordEvent[] = [];

  const summarize = (counters: GetStandingReturnType, doubt?: string): ProviderHistory =>
    sumJobs(listKnownJobs(index, recent, named, provider), query, counters, doubt);
  const isDecided = (): boolean => applyHistoryRule(policy.history, summarize(standing)) !== "open";

  for (const reference of isDecided() ? [] : await query.listReferences()) {
    if ([...named.keys()].some(({ jobId }) => jobId.toLowerCase() === reference.jobId.toLowerCase())) continue;
    const job = await readNamedJob(client, reference);
    if (typeof job === "object" && readVerdicts(job, provider).aligned > 0) named.set(reference, job);
    if (isDecided()) break;
  }
  if (isDecided()) return summarize(standing);

  let [pages, savedAt] = [0, performance.now()];
  const save = async (): Promise<void> => {
    await store.write(encodeIndex(index, scope)).catch((error) => logger.warn("track-records.not-saved", { error }));
    savedAt = performance.now();
  };
  const onPage = async (page: Blocks, events: readonly RecordEvent[]): Promise<boolean> => {
    if (page.from > index.anchor.number) recent.push(...events);
    else {
      for (const event of events) addEvent(index, event);
      markSearched(index, page);
    }

    if (performance.now() - savedAt >= SAVE_INTERVAL_MS) await save();
    if (++pages % PROGRESS_PAGES === 0) store.onProgress?.(getSearchedShare(index, fromBlock));
    return events.length > 0 && isDecided();
  };

  const ranges = [{ from: Math.max(fromBlock, index.anchor.number + 1), to: head }, ...listGaps(index, fromBlock)];
  const obstacle = await searchJobs(client, { ranges, head, fromBlock, maxRequests, onPage, signal }).finally(save);

  // A job that settled meanwhile would otherwise stand in for one that wasn't read.
  const history = summarize(await getStanding(client, { provider }), DOUBTS[obstacle ?? "missing"]);
  const { aligned = 0, faults = 0, missed = 0 } = history.unread ?? {};
  const isComplete = obstacle === undefined && listGaps(index, fromBlock).length === 0;
  return isComplete && aligned + faults + missed === 0 ? { ...history, unread: undefined } : history;
}

/** Loads the index, unless it's damaged or the chain has changed under it, and extends it toward the head. */
async function openIndex(
  client: MarketClient,
  store: TrackRecordStore,
  scope: IndexScope,
  head: number,
): Promise<JobIndex> {
  const readHash = async (number: number): Promise<Hex | undefined> =>
    (await client.public.request({ method: "eth_getBlockByNumber", params: [`0x${number.toString(16)}`, false] }))
      ?.hash ?? undefined;
  const isCanonical = async ({ number, hash }: JobIndex["anchor"]): Promise<boolean> => {
    if (number > head) return false;
    const found = await readHash(number).catch((error) => (isPruned(error) ? undefined : Promise.reject(error)));
    // A block that is old enough to be pruned is final.
    return found === undefined || found === hash;
  };

  // Its hash is read before any log, so a reorg during the search shows the next time.
  const number = Math.max(0, head - UNSAVED_BLOCKS);
  const anchor = { number, hash: (await readHash(number)) ?? "0x" };

  const saved = decodeIndex((await store.read()) ?? "", scope);
  if (saved === undefined || !(await isCanonical(saved.anchor))) return { ...createTally(), anchor, searched: [] };
  return saved.anchor.number < number ? { ...saved, anchor } : saved;
}

/** Lists each of a provider's jobs once, although a named one may also have been found by the search. */
function listKnownJobs(
  index: JobIndex,
  recent: readonly RecordEvent[],
  named: ReadonlyMap<JobReference, RecordedJob>,
  provider: Address,
): readonly (readonly [job: RecordedJob, count: number])[] {
  const latest = { counts: {}, opened: { ...index.opened }, settled: {} };
  for (const event of recent) addEvent(latest, event);

  const wasRead = (name: RecordEvent["name"], jobId: Hex, block: number): boolean =>
    index.searched.some(({ from, to }) => from <= block && block <= to) ||
    recent.some((event) => event.name === name && event.args.jobId === jobId.toLowerCase());
  const others = [...named].filter(
    ([{ jobId, openedIn, settledIn }]) =>
      !wasRead("JobOpened", jobId, openedIn) || !wasRead("JobSettled", jobId, settledIn),
  );

  return [...listJobs(index, provider), ...listJobs(latest, provider), ...others.map(([, job]) => [job, 1] as const)];
}

function sumJobs(
  jobs: readonly (readonly [job: RecordedJob, count: number])[],
  { provider, policy, requester, members }: TrackRecordQuery,
  standing: GetStandingReturnType,
  doubt: string = DOUBTS.missing,
): ProviderHistory {
  const sums = { jobs: 0, aligned: 0, faults: 0, missed: 0 };
  const read = { aligned: 0, faults: 0, missed: 0 };
  for (const [job, count] of jobs) {
    const counted = getProviderHistory(buildHistory([job], policy, requester, members), provider);
    const verdicts = readVerdicts(job, provider);
    sums.jobs += count * counted.jobs;
    for (const kind of ["aligned", "faults", "missed"] as const) {
      sums[kind] += count * counted[kind];
      read[kind] += count * verdicts[kind];
    }
  }
  return { provider, ...sums, counted: [], unread: { ...countUnread(standing, read), doubt } };
}

function getSearchedShare(index: JobIndex, fromBlock: number): number {
  const left = listGaps(index, fromBlock).reduce((sum, { from, to }) => sum + to - from + 1, 0);
  return 1 - left / Math.max(1, index.anchor.number - fromBlock + 1);
}
