import {
  type Batch,
  type CheckedJob,
  createFollower,
  type FollowedBlock,
  type Gap,
  type GapPlan,
  jobEventOf,
  marketEvents,
  memoryStore,
} from "@quorate/chain/internal";
import { type JobFacts, Pulse, pauseUnlessAborted } from "@quorate/core/internal";
import type { Hex } from "viem";
import type { BlockHead } from "../../../chain/reading/head.ts";
import type { RequesterContext } from "../context.ts";
import { BlockPace } from "./block-pace.ts";
import { foldEvents, type PlacedEvent } from "./fold-events.ts";
import type { ResyncedJob } from "./resync-job.ts";

/** A job's state at one block of the canonical chain. */
export type JobUpdate = {
  /** Absent before the job is opened, and after a reorg has undone that. */
  readonly facts: JobFacts | undefined;
  /** Set in place of `facts` if the job is settled, and its events are pruned. */
  readonly settledState?: CheckedJob | undefined;
  readonly head: BlockHead;
  /** The block of the settlement. */
  readonly settledIn: number | undefined;
  /** Whether the settlement has the required confirmations. */
  readonly settlementIsFinal: boolean;
};

/** A shared feed takes jobs that start up to about this many blocks back, so it doesn't skip them. */
const SHARED_LOOKBACK_BLOCKS = 4_096;

/** One chain follower, for any number of watchers. It stops for good when the last one leaves. */
export class JobFeed {
  readonly fromBlock: number;
  readonly #stop = new AbortController();
  readonly #running: Promise<void>;
  readonly #pace = new BlockPace();
  readonly #watchers = new Map<Pulse, Hex>();
  readonly #resynced = new Map<string, ResyncedJob>();
  #hasSkipped = false;
  readonly #events = new Map<string, readonly PlacedEvent[]>();
  /** Undefined while the follower catches up, when its state would be mistaken for the current one. */
  #head: BlockHead | undefined;
  #finalTo = -1;
  #failure: { readonly error: unknown } | undefined;

  /** @param jobId Default: all of the market's jobs. */
  constructor(context: RequesterContext, fromBlock: number, jobId?: Hex) {
    this.fromBlock = fromBlock;
    const follower = createFollower<undefined>({
      sources: context.sources,
      store: memoryStore(),
      filter: { address: context.domain.market, ...(jobId && { topics: [null, jobId] }) },
      chainId: context.domain.chainId,
      fromBlock,
      // A transaction's own block is its first confirmation, but the follower only counts later blocks.
      confirmations: Math.max(0, context.confirmations - 1),
      sparse: true,
      resync: (gap) => this.#resync(context, gap, jobId === undefined ? SHARED_LOOKBACK_BLOCKS : 0),
      pollIntervalMs: context.pollIntervalMs,
      sleep: (ms, signal) => pauseUnlessAborted(Math.max(ms, this.#pace.getMinIntervalMs()), signal),
      clock: context.clock,
      logger: context.logger,
      onBatch: (batch) => this.#apply(batch),
    });

    this.#running = follower.run(this.#stop.signal).catch((error: unknown) => {
      this.#failure = { error };
      this.#notify();
    });
  }

  /** Whether it has, and will get, every event of a job that starts after its first block. */
  isComplete(): boolean {
    return !this.#stop.signal.aborted && this.#failure === undefined && !this.#hasSkipped;
  }

  /**
   * Yields a job's updates until the signal aborts.
   *
   * @param latest A block that the caller has seen. If the feed is behind it, the first update awaits the next batch.
   */
  async *watch(jobId: Hex, signal: AbortSignal, latest = 0): AsyncGenerator<JobUpdate, void, undefined> {
    const changed = new Pulse();
    this.#watchers.set(changed, jobId);
    if (this.#head !== undefined && this.#head.number >= latest) changed.fire();

    try {
      while (await changed.wait(signal)) {
        if (this.#failure !== undefined) throw this.#failure.error;
        if (this.#head !== undefined) yield this.#getUpdate(jobId, this.#head);
      }
    } finally {
      this.#watchers.delete(changed);
      if (this.#watchers.size === 0) {
        this.#stop.abort();
        await this.#running;
      }
    }
  }

  #getUpdate(jobId: Hex, head: BlockHead): JobUpdate {
    const events = this.#getEvents(jobId);
    const resynced = this.#resynced.get(jobId.toLowerCase());
    const facts = resynced === undefined ? foldEvents(events) : resynced.fold(events);

    const checked = resynced?.checked;
    const settledState = checked?.phase === "accepted" || checked?.phase === "inconclusive" ? checked : undefined;
    const settledIn = events.find(({ event }) => event.eventName === "JobSettled")?.block;
    const settlementIsFinal = (settledIn ?? settledState?.block ?? Number.POSITIVE_INFINITY) <= this.#finalTo;
    return { facts, head, settledIn, settlementIsFinal, ...(facts === undefined && { settledState }) };
  }

  #getEvents(jobId: string): readonly PlacedEvent[] {
    return this.#events.get(jobId.toLowerCase()) ?? [];
  }

  async #resync(context: RequesterContext, { block }: Gap, lookbackBlocks: number): Promise<GapPlan> {
    // Loaded on demand, because most jobs are watched from their start.
    const { resyncJob } = await import("./resync-job.ts");

    // All at once, because endpoints keep a block's state only briefly. More watchers may join meanwhile.
    const checked = new Set<Hex>();
    const listUnchecked = (): Hex[] => [...new Set(this.#watchers.values())].filter((jobId) => !checked.has(jobId));
    const check = async (jobId: Hex): Promise<void> => {
      checked.add(jobId);
      this.#resynced.set(jobId.toLowerCase(), await resyncJob(context, jobId, this.#getEvents(jobId), block));
    };
    while (listUnchecked().length > 0) await Promise.all(listUnchecked().map(check));

    const needsEvents: GapPlan["needsEvents"] = (cursor) =>
      [...this.#resynced].some(([jobId, job]) => job.lacksEvents(this.#getEvents(jobId), cursor));
    return { lookbackBlocks, needsEvents };
  }

  #apply({ rollback, skipped, blocks, head, finalTo, caughtUp }: Batch): void {
    this.#hasSkipped ||= skipped !== undefined;
    if (rollback !== undefined) {
      for (const [jobId, events] of this.#events) {
        const canonical = events.filter(({ block }) => block <= rollback.toBlock);
        this.#events.set(jobId, canonical);
      }
      for (const [jobId, { checked }] of this.#resynced)
        if (checked.block > rollback.toBlock) this.#resynced.delete(jobId);
    }

    for (const placed of blocks.flatMap(getJobEvents)) {
      const jobId = placed.event.args.jobId.toLowerCase();
      this.#events.set(jobId, [...(this.#events.get(jobId) ?? []), placed]);
    }

    this.#pace.observe(head, performance.now());
    this.#finalTo = finalTo;
    this.#head = caughtUp ? { number: head.number, timestamp: head.timestamp } : undefined;
    if (caughtUp) this.#notify();
  }

  #notify(): void {
    for (const watcher of this.#watchers.keys()) watcher.fire();
  }
}

/** The job events in a block, in the form that `foldJobEvent` takes. */
export function getJobEvents(block: FollowedBlock): PlacedEvent[] {
  return marketEvents([block]).flatMap((decoded) => {
    const event = jobEventOf(decoded, block.timestamp);
    return event === undefined ? [] : [{ block: block.number, event }];
  });
}
