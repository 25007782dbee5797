import { createFollower, type FollowedBlock, jobEventOf, marketEvents, memoryStore } from "@quorate/chain";
import { foldJobEvent, type JobEvent, type JobFacts, Pulse } from "@quorate/core";
import type { Hex } from "viem";
import type { RequesterContext } from "./context.ts";

/** A job's state at one block of the canonical chain. */
export type JobUpdate = {
  /** Absent before the job is opened, and after a reorg has undone that. */
  readonly facts: JobFacts | undefined;
  readonly head: { readonly number: number; readonly timestamp: number };
  /** Whether the settlement has the required confirmations. */
  readonly settlementIsFinal: boolean;
};

type PlacedEvent = { readonly block: number; readonly event: JobEvent };

/**
 * Follows one job on the canonical chain. Each update is recomputed from the events, so a reorg is just another update.
 * Updates are merged while the consumer is busy.
 *
 * @param fromBlock The job has no events before this block.
 * @throws The follower's errors: `CHAIN_RESET`, `CHAIN_MISMATCH`, `REORG_TOO_DEEP`.
 */
export async function* followJob(
  context: RequesterContext,
  jobId: Hex,
  fromBlock: number,
  signal: AbortSignal,
): AsyncGenerator<JobUpdate, void, undefined> {
  const controller = new AbortController();
  const stop = (): void => controller.abort();
  signal.addEventListener("abort", stop, { once: true });
  if (signal.aborted) stop();
  const pulse = new Pulse();
  let events: PlacedEvent[] = [];
  let head: JobUpdate["head"] | undefined;
  let finalTo = -1;
  const follower = createFollower<undefined>({
    sources: context.sources,
    store: memoryStore(),
    filter: { address: context.domain.market, topics: [null, jobId] },
    chainId: context.domain.chainId,
    fromBlock,
    // A transaction's own block is its first confirmation, but the follower only counts later blocks.
    confirmations: Math.max(0, context.confirmations - 1),
    sparse: true,
    pollIntervalMs: context.pollIntervalMs,
    clock: context.clock,
    logger: context.logger,
    onBatch: (batch) => {
      const { rollback } = batch;
      if (rollback !== undefined) events = events.filter(({ block }) => block <= rollback.toBlock);
      for (const block of batch.blocks) events.push(...getJobEvents(block));
      finalTo = batch.finalTo;
      // Until the follower has caught up, its state is stale and would be mistaken for the current one.
      if (batch.caughtUp) {
        head = { number: batch.head.number, timestamp: batch.head.timestamp };
        pulse.fire();
      }
    },
  });
  let failure: { readonly error: unknown } | undefined;
  const running = follower.run(controller.signal).catch((error: unknown) => {
    if (!controller.signal.aborted) failure = { error };
    pulse.fire();
  });
  try {
    while (await pulse.wait(controller.signal)) {
      if (failure !== undefined) throw (failure as { error: unknown }).error;
      if (head === undefined) continue;
      const settledIn = events.find(({ event }) => event.eventName === "JobSettled")?.block;
      yield {
        facts: events.reduce<JobFacts | undefined>((facts, { event }) => foldJobEvent(facts, event), undefined),
        head,
        settlementIsFinal: settledIn !== undefined && settledIn <= finalTo,
      };
    }
  } finally {
    signal.removeEventListener("abort", stop);
    controller.abort();
    await running;
  }
}

/** The job events in a block, in the form that `foldJobEvent` takes. */
export function getJobEvents(block: FollowedBlock): PlacedEvent[] {
  return marketEvents([block]).flatMap((decoded) => {
    const event = jobEventOf(decoded, block.timestamp);
    return event === undefined ? [] : [{ block: block.number, event }];
  });
}
