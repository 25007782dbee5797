import { MessageChannel, type MessagePort, receiveMessageOnPort, Worker } from "node:worker_threads";
import { isQuorateError } from "@quorate/core";
import { databaseError } from "../url.ts";
import type { Failure, Notice, Reply, SqlQuery, ThreadSettings } from "./messages.ts";

/** Added to the time for which a frozen process can block this one. */
const TIMEOUT_MARGIN_MS = 10_000;

/**
 * A PostgreSQL connection with synchronous queries, like SQLite's. The first failure ends it permanently and releases
 * its locks, because a process that doesn't know whether a write succeeded must not continue.
 */
export class Session {
  /** Identifies this session's commits. */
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
    // Defer the abort: listeners may use the database, which is in the middle of a transaction.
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

  /** Ends the session without contacting the server, and returns the error that later queries throw. */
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
    // The previous reply's wakeup may still arrive.
    while (Atomics.wait(this.#replied, 0, 0, timeoutMs) === "ok");
    return receiveMessageOnPort(this.#port)?.message ?? { failure: { message: "it doesn't answer" } };
  }
}
