import { type Batch, createFollower, type FollowedBlock, jobEventOf, marketEvents, memoryStore } from "@quorate/chain";
import { foldJobEvent, type JobEvent, type JobFacts, Pulse, pauseUnlessAborted } from "@quorate/core";
import type { Hex } from "viem";
import type { BlockHead } from "../../internal/reading/head.ts";
import type { RequesterContext } from "../context.ts";
import { BlockPace } from "./block-pace.ts";

/** A job's state at one block of the canonical chain. */
export type JobUpdate = {
  /** Absent before the job is opened, and after a reorg has undone that. */
  readonly facts: JobFacts | undefined;
  readonly head: BlockHead;
  /** The block of the settlement. */
  readonly settledIn: number | undefined;
  /** Whether the settlement has the required confirmations. */
  readonly settlementIsFinal: boolean;
};

type PlacedEvent = { readonly block: number; readonly event: JobEvent };

/** One chain follower, for any number of watchers. It stops for good when the last one leaves. */
export class JobFeed {
  readonly fromBlock: number;
  readonly #stop = new AbortController();
  readonly #running: Promise<void>;
  readonly #pace = new BlockPace();
  readonly #watchers = new Set<Pulse>();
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

  isRunning(): boolean {
    return !this.#stop.signal.aborted && this.#failure === undefined;
  }

  /**
   * Yields a job's updates until the signal aborts.
   *
   * @param latest A block that the caller has seen. If the feed is behind it, the first update awaits the next batch.
   */
  async *watch(jobId: Hex, signal: AbortSignal, latest = 0): AsyncGenerator<JobUpdate, void, undefined> {
    const changed = new Pulse();
    this.#watchers.add(changed);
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
    const events = this.#events.get(jobId.toLowerCase()) ?? [];
    const facts = events.reduce<JobFacts | undefined>((before, { event }) => foldJobEvent(before, event), undefined);
    const settledIn = events.find(({ event }) => event.eventName === "JobSettled")?.block;
    return { facts, head, settledIn, settlementIsFinal: settledIn !== undefined && settledIn <= this.#finalTo };
  }

  #apply({ rollback, blocks, head, finalTo, caughtUp }: Batch): void {
    if (rollback !== undefined) {
      for (const [jobId, events] of this.#events) {
        const canonical = events.filter(({ block }) => block <= rollback.toBlock);
        this.#events.set(jobId, canonical);
      }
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
    for (const watcher of this.#watchers) watcher.fire();
  }
}

/** The job events in a block, in the form that `foldJobEvent` takes. */
export function getJobEvents(block: FollowedBlock): PlacedEvent[] {
  return marketEvents([block]).flatMap((decoded) => {
    const event = jobEventOf(decoded, block.timestamp);
    return event === undefined ? [] : [{ block: block.number, event }];
  });
}
