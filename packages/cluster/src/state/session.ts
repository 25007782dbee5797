import { MessageChannel, type MessagePort, receiveMessageOnPort, Worker } from "node:worker_threads";
import { isQuorateError } from "@quorate/core";
import { databaseError } from "../url.ts";
import type { Failure, Notice, Reply, SqlQuery, ThreadSettings } from "./messages.ts";

/** Wait for a reply beyond the time for which a frozen process can hold this one up. */
const TIMEOUT_MARGIN_MS = 10_000;

/**
 * One connection to PostgreSQL, whose queries block like those of SQLite. The first failure ends it for good, and its
 * locks with it: whoever doesn't know what became of a write must not go on.
 */
export class Session {
  /** Stamps its commits. */
  readonly id: string = crypto.randomUUID();
  /** Settles when the server has answered, or the session has ended. Until then a query would block. */
  readonly settled: Promise<void>;
  readonly #url: string;
  readonly #timeoutMs: number;
  readonly #end = new AbortController();
  readonly #told = new AbortController();
  readonly #thread: Worker;
  readonly #port: MessagePort;
  readonly #replied = new Int32Array(new SharedArrayBuffer(4));

  /** @param onNotified Called when another session notifies a channel that this one listens to. */
  constructor(url: string, leaseMs: number, onNotified: () => void = () => {}) {
    const { port1, port2 } = new MessageChannel();
    const workerData: ThreadSettings = { url, leaseMs, port: port2, replied: this.#replied };
    const { promise, resolve } = Promise.withResolvers<void>();
    this.settled = promise;
    this.#url = url;
    this.#timeoutMs = leaseMs + TIMEOUT_MARGIN_MS;
    this.#port = port1;
    this.#thread = new Worker(new URL("./child.ts", import.meta.url), {
      workerData,
      transferList: [port2],
      execArgv: [],
    });
    this.#thread.on("error", (error: Error) => this.abandon(error));
    this.#thread.on("message", (notice: Notice) => {
      if (notice === "connected") resolve();
      else if (notice === "notified") onNotified();
      else this.abandon(notice);
    });
    // Whoever hears of the end may use the database, which is in the middle of a transaction just then.
    this.#end.signal.addEventListener("abort", () => {
      resolve();
      queueMicrotask(() => this.#told.abort(this.#end.signal.reason));
    });
  }

  /** Aborts soon after the session has ended, with the reason. */
  get ended(): AbortSignal {
    return this.#told.signal;
  }

  get isOpen(): boolean {
    return !this.#end.signal.aborted;
  }

  /** @throws `DATABASE_UNREACHABLE`, `DATABASE_REFUSED` */
  query<Row>(text: string, values: readonly unknown[] = [], timeoutMs: number = this.#timeoutMs): readonly Row[] {
    this.#end.signal.throwIfAborted();
    const reply = this.#send({ text, values }, timeoutMs);
    if ("rows" in reply) return reply.rows as readonly Row[];
    throw this.abandon(reply.failure);
  }

  /** Ends the session without a word to the server, and returns the error that queries throw from now on. */
  abandon(failure: Failure): unknown {
    this.#end.abort(isQuorateError(failure) ? failure : databaseError(this.#url, failure));
    this.#port.close();
    void this.#thread.terminate();
    return this.#end.signal.reason;
  }

  /** Ends the session. If the server answers, the locks are free when it returns. */
  close(): void {
    if (this.isOpen) this.#send("end", TIMEOUT_MARGIN_MS);
    this.abandon({ message: "the connection was closed" });
  }

  #send(query: SqlQuery, timeoutMs: number): Reply {
    Atomics.store(this.#replied, 0, 0);
    this.#port.postMessage(query);
    // The wake-up of the reply before may still come.
    while (Atomics.wait(this.#replied, 0, 0, timeoutMs) === "ok");
    return receiveMessageOnPort(this.#port)?.message ?? { failure: { message: "it doesn't answer" } };
  }
}
