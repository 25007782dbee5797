import { setTimeout as sleep } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import type { CallToolResult } from "@modelcontextprotocol/server";
import { FatalError } from "quorate/sdk";
import { toFailure, toResult } from "./replies.ts";

/** An outcome that nobody picks up is dropped, since a price or an error goes stale. The SDK keeps paid results. */
const KEEP_MS = 300_000;

const CANCELED = new Error("The client canceled the call.");

export type Work = {
  readonly id: string;
  /** A poll has none, and joins whatever runs under its ID. */
  readonly input?: object;
  run(signal: AbortSignal): Promise<object>;
  /** Cleans up once canceled work has stopped. */
  onCanceled?(): Promise<void>;
};

type Task = {
  readonly input: object | undefined;
  readonly stop: AbortController;
  /** Undefined if it was stopped. */
  readonly outcome: Promise<CallToolResult | undefined>;
  isDone: boolean;
  waitingCalls: number;
};

/** Work that can outlast a tool call. A call returns within `waitMs`, and a later one picks the work up by its ID. */
export class Tasks {
  readonly #tasks = new Map<string, Task>();
  readonly #waitMs: number;

  constructor(waitMs: number) {
    this.#waitMs = waitMs;
  }

  /** Starts or joins the work. Canceling the call stops it, unless another call is waiting for it. */
  async call(work: Work, signal: AbortSignal): Promise<CallToolResult> {
    signal.throwIfAborted();
    const { id } = work;
    const task = this.#joinOrStart(work);
    if (task === undefined)
      return toFailure(
        new FatalError("RUN_ID_REUSED", "Another job is running with this id. This one wasn't started."),
      );

    task.waitingCalls += 1;
    const timeout = sleep(this.#waitMs, undefined, { ref: false, signal }).catch(() => undefined);
    const result = await Promise.race([task.outcome, timeout]);
    task.waitingCalls -= 1;

    if (signal.aborted && task.waitingCalls === 0) task.stop.abort(CANCELED);
    if (result === undefined) return toResult({ status: "running", id, next: "Call wait_for_result with this id." });

    this.#forget(id, task);
    return result;
  }

  /** Stops all work without canceling it, so that it can be resumed. */
  stop(): void {
    for (const { stop } of this.#tasks.values()) stop.abort();
  }

  /** Undefined if other work is running under the same ID. */
  #joinOrStart(work: Work): Task | undefined {
    const earlier = this.#tasks.get(work.id);
    if (earlier === undefined || earlier.stop.signal.aborted) return this.#start(work, earlier);
    if (work.input === undefined || isDeepStrictEqual(work.input, earlier.input)) return earlier;
    if (earlier.input !== undefined && !earlier.isDone) return undefined;

    // Only the SDK can tell whether this input belongs to the run that a poll has resumed.
    earlier.stop.abort();
    return this.#start(work, earlier);
  }

  #start(work: Work, earlier: Task | undefined): Task {
    const stop = new AbortController();
    const outcome = perform(work, stop.signal, earlier);
    const task = { input: work.input, stop, outcome, isDone: false, waitingCalls: 0 };
    this.#tasks.set(work.id, task);

    void outcome.then(() => {
      task.isDone = true;
      setTimeout(() => this.#forget(work.id, task), KEEP_MS).unref();
    });
    return task;
  }

  #forget(id: string, task: Task): void {
    if (this.#tasks.get(id) === task) this.#tasks.delete(id);
  }
}

async function perform(work: Work, signal: AbortSignal, earlier: Task | undefined): Task["outcome"] {
  // Otherwise a canceled job's cleanup could cancel the corrected one.
  await earlier?.outcome;

  try {
    signal.throwIfAborted();
    return toResult({ status: "done", ...(await work.run(signal)) });
  } catch (error) {
    if (!signal.aborted) return toFailure(error);

    if (signal.reason === CANCELED) await work.onCanceled?.().catch(console.error);
    return undefined;
  }
}
