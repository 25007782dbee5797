import { type Hex, Mutex } from "@quorate/core/internal";
import type { RequesterContext } from "../context.ts";
import { Batcher } from "../tracking/batcher.ts";
import { type OpenedJob, openSelectedJob } from "./open-selected-job.ts";
import { openTogether, type SelectedJob } from "./open-together.ts";
import { restoreSharedTransaction } from "./shared-transaction.ts";

/** How long jobs that have their panels wait for the next one, to be opened with it. */
const GROUP_WAIT_MS = 6_000;

/** Wraps everything that may send a transaction, for example in a lock that other processes see. */
export type SendingLock = <T>(send: () => Promise<T>) => Promise<T>;

/** A job that is ready to be paid for. */
export type ReadyJob = SelectedJob & {
  /** How many transactions its record had before the panel was chosen. */
  readonly transactionCount: number;
};

type Entry = ReadyJob & {
  readonly signal: AbortSignal | undefined;
  /** Set once a shared transaction is tried for it. Resolves with the jobs that it opened. */
  group?: Promise<readonly Hex[]>;
};

/** Sends an account's payments one at a time, and opens the jobs that are ready by then in one transaction. */
export class PaymentQueue {
  readonly #context: RequesterContext;
  readonly #sending: SendingLock;
  readonly #mutex = new Mutex();
  readonly #ready = new Set<Entry>();
  readonly #batcher = new Batcher<Entry>(async (entries) => {
    for (const entry of entries) this.#ready.add(entry);
  }, GROUP_WAIT_MS);

  constructor(context: RequesterContext, sending: SendingLock = (send) => send()) {
    this.#context = context;
    this.#sending = sending;
  }

  /** Runs a task while no payment is being sent. */
  runExclusive<T>(task: () => Promise<T>, signal: AbortSignal | undefined): Promise<T> {
    return this.#mutex.run(() => this.#sending(task), signal);
  }

  /** Pays for the job that `prepare` returns. Other jobs wait a little for it. */
  async pay(prepare: () => Promise<ReadyJob>, signal: AbortSignal | undefined): Promise<OpenedJob> {
    const entry = await this.#batcher.add(async () => {
      const job = await prepare();
      // The payment that is under way makes room for more requests. Their jobs should share this one's transaction.
      await this.#mutex.run(async () => {}, signal);
      return { ...job, signal };
    });

    try {
      return await this.runExclusive(() => this.#open(entry), signal);
    } finally {
      // The caller unlocks its run next, so no other call may still be paying for its job.
      this.#ready.delete(entry);
      await entry.group?.catch(() => {});
    }
  }

  async #open(entry: Entry): Promise<OpenedJob> {
    const { jobId, selection, signal } = entry;
    if (entry.group === undefined) this.#openGroup();
    const openedTogether = await entry.group;

    // A group or another process may have sent the payment since the panel was chosen.
    const { transactions } = await restoreSharedTransaction(this.#context, jobId);
    const isSent = transactions.length > entry.transactionCount;

    const opened = await openSelectedJob(this.#context, jobId, isSent ? undefined : selection, signal && { signal });
    return openedTogether?.includes(jobId) ? { ...opened, resumed: false } : opened;
  }

  #openGroup(): void {
    const entries = [...this.#ready].filter(({ signal }) => !signal?.aborted);
    this.#ready.clear();

    // If one caller aborts, the others go on by themselves, from what was journaled.
    const signal = AbortSignal.any(entries.flatMap((entry) => entry.signal ?? []));
    const group = openTogether(this.#context, entries, signal).catch((error: unknown) => {
      if (!signal.aborted) throw error;
      return [];
    });
    for (const entry of entries) entry.group = group;
  }
}
