// A summary of a market's settled jobs that doesn't depend on a trust policy, so one search serves all of them.
import type { MarketEvent } from "@quorate/chain/internal";
import { canonicalJson, type Verdict } from "@quorate/core/internal";
import { type Address, type Hex, sha256, stringToBytes } from "viem";
import type { RecordedJob } from "./track-record.ts";

/** A range of blocks that includes both ends. */
export type Blocks = { readonly from: number; readonly to: number };

/** The two events that a track record is made from. */
export type RecordEvent = Extract<MarketEvent, { name: "JobOpened" | "JobSettled" }>;

type Opening = readonly [requester: Address, seats: number, spares: number, quorum: number, providers: Address[]];
type Settlement = readonly [outcome: number, verdicts: Verdict[]];

/** Jobs from events that may come in any order. */
export type JobTally = {
  /** The number of jobs for each opening and settlement, as JSON. */
  readonly counts: Record<string, number>;
  /** Events whose counterpart wasn't read yet, by job ID. */
  readonly opened: Record<string, Opening>;
  readonly settled: Record<string, Settlement>;
};

/** The saved progress of a search. */
export type JobIndex = JobTally & {
  /** The newest block that it may cover. If its hash has changed, there was a reorg. */
  anchor: { readonly number: number; readonly hash: Hex };
  /** Disjoint, and newest first. */
  searched: readonly Blocks[];
};

/** What an index belongs to. One that a single endpoint gave is never mixed with one that a quorum confirmed. */
export type IndexScope = { readonly chainId: number; readonly market: Address; readonly isConfirmed: boolean };

const VERSION = 1;

/** Creates a tally without jobs. */
export function createTally(): JobTally {
  return { counts: {}, opened: {}, settled: {} };
}

/** Adds an event, which must not have been added before. */
export function addEvent(tally: JobTally, event: RecordEvent): void {
  const { jobId } = event.args;
  if (event.name === "JobOpened") {
    const { request, spares, places } = event.args;
    const providers = places.map(({ provider }) => provider);
    tally.opened[jobId] = [request.requester, request.seats, spares, request.quorum, providers];
  } else {
    tally.settled[jobId] = [event.args.outcome, event.args.results.map(({ verdict }) => verdict as Verdict)];
  }

  const [opening, settlement] = [tally.opened[jobId], tally.settled[jobId]];
  if (opening === undefined || settlement === undefined) return;

  const key = JSON.stringify([opening, settlement]).toLowerCase();
  tally.counts[key] = (tally.counts[key] ?? 0) + 1;
  delete tally.opened[jobId];
  delete tally.settled[jobId];
}

/** Yields each kind of job that a provider had a place in, and how many there were. */
export function* listJobs({ counts }: JobTally, provider: Address): Generator<[job: RecordedJob, count: number]> {
  const address = provider.toLowerCase();
  for (const [key, count] of Object.entries(counts)) {
    if (!key.includes(address)) continue;

    const [[requester, seats, spares, quorum, providers], [outcome, verdicts]]: [Opening, Settlement] = JSON.parse(key);
    const terms = { seats, spares, quorum, places: providers.map((each) => ({ provider: each })) };
    const settled = { outcome, results: verdicts.map((verdict) => ({ verdict })) };
    yield [{ jobId: "0x", request: { requester }, terms, settled }, count];
  }
}

/** Notes that blocks were searched, which must not have been before. */
export function markSearched(index: JobIndex, blocks: Blocks): void {
  const above = index.searched.find(({ from }) => from === blocks.to + 1);
  const below = index.searched.find(({ to }) => to === blocks.from - 1);
  const others = index.searched.filter((range) => range !== above && range !== below);
  const joined = { from: (below ?? blocks).from, to: (above ?? blocks).to };
  index.searched = [...others, joined].sort((a, b) => b.from - a.from);
}

/** Lists the blocks up to the anchor that are left to search, newest first. */
export function listGaps({ anchor, searched }: JobIndex, fromBlock: number): readonly Blocks[] {
  const ends = [anchor.number, ...searched.map(({ from }) => from - 1)];
  const gaps = ends.map((to, at) => ({ from: Math.max(fromBlock, (searched[at]?.to ?? -1) + 1), to }));
  return gaps.filter(({ from, to }) => from <= to);
}

/** Encodes an index as two lines of JSON. The first has its version, scope and checksum. */
export function encodeIndex(index: JobIndex, scope: IndexScope): string {
  const body = JSON.stringify(index);
  return `${getHeader(body, scope)}\n${body}`;
}

/** Returns undefined for an index that is damaged, or of another version or scope. */
export function decodeIndex(text: string, scope: IndexScope): JobIndex | undefined {
  const [header, body = ""] = text.split("\n");
  return header === getHeader(body, scope) ? JSON.parse(body) : undefined;
}

function getHeader(body: string, scope: IndexScope): string {
  const market = scope.market.toLowerCase();
  return canonicalJson({ version: VERSION, ...scope, market, sha256: sha256(stringToBytes(body)) });
}
