import { MessageChannel, type MessagePort, receiveMessageOnPort, Worker } from "node:worker_threads";
import { databaseError } from "@quorate/postgres/internal/driver";
import type { Failure, Notice, Reply, SqlQuery, ThreadSettings } from "./messages.ts";

/** A command waits this much longer than the time for which a frozen process can block it. */
const COMMAND_MARGIN_MS = 10_000;
/** A server can't handle a stop while a query blocks it, so it gives up after this share of the lease. */
const SERVER_TIMEOUT = { share: 0.3, minMs: 2_000 } as const;
/** Statements with more characters than this, like those in a transaction, get the whole lease. */
const BULK_CHARACTERS = 100_000;
/** The thread itself drops a connection whose goodbye takes a second. */
const CLOSE_MS = 2_000;

export type SessionOptions = {
  /** Given by a server. Its first element is set to 1 while a query blocks. */
  readonly waiting?: Int32Array;
};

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
  readonly #bulkTimeoutMs: number;
  readonly #waiting: Int32Array;
  readonly #end = new AbortController();
  readonly #told = new AbortController();
  readonly #thread: Worker;
  readonly #port: MessagePort;
  readonly #replied = new Int32Array(new SharedArrayBuffer(4));
  #isConnected = false;
  #isInTransaction = false;

  constructor(url: string, leaseMs: number, { waiting }: SessionOptions = {}) {
    const { port1, port2 } = new MessageChannel();
    const workerData: ThreadSettings = { url, leaseMs, port: port2, replied: this.#replied };
    const { promise, resolve } = Promise.withResolvers<void>();
    this.settled = promise;
    this.#url = url;
    this.#timeoutMs = waiting
      ? Math.max(leaseMs * SERVER_TIMEOUT.share, SERVER_TIMEOUT.minMs)
      : leaseMs + COMMAND_MARGIN_MS;
    this.#bulkTimeoutMs = Math.max(leaseMs, this.#timeoutMs);
    this.#waiting = waiting ?? new Int32Array(1);
    this.#port = port1;
    this.#thread = new Worker(new URL("./child.ts", import.meta.url), {
      workerData,
      transferList: [port2],
      execArgv: [],
    });
    this.#thread.on("error", (error: Error) => this.abandon(error));
    this.#thread.on("message", (notice: Notice) => {
      if (notice === "connected") {
        this.#isConnected = true;
        resolve();
      } else this.abandon(notice);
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
  query<Row>(text: string, values: readonly unknown[] = [], timeoutMs?: number): readonly Row[] {
    this.#end.signal.throwIfAborted();
    const isBulk = this.#isInTransaction || values.some((value) => String(value).length > BULK_CHARACTERS);
    const reply = this.#send({ text, values }, timeoutMs ?? (isBulk ? this.#bulkTimeoutMs : this.#timeoutMs));
    if ("failure" in reply) throw this.abandon(reply.failure);
    this.#isConnected = true;
    this.#isInTransaction = reply.isInTransaction;
    return reply.rows as readonly Row[];
  }

  /** Ends the session without contacting the server, and returns the error that later queries throw. */
  abandon(failure: Failure): unknown {
    this.#end.abort(databaseError(this.#url, failure));
    this.#port.close();
    void this.#thread.terminate();
    return this.#end.signal.reason;
  }

  /** Ends the session. If the server answers, the locks are free when it returns. */
  close(): void {
    if (this.isOpen && this.#isConnected) this.#send("end", CLOSE_MS);
    this.abandon({ message: "the connection was closed" });
  }

  #send(query: SqlQuery, timeoutMs: number): Reply {
    Atomics.store(this.#replied, 0, 0);
    this.#port.postMessage(query);
    Atomics.store(this.#waiting, 0, 1);
    // The previous reply's wakeup may still arrive.
    while (Atomics.wait(this.#replied, 0, 0, timeoutMs) === "ok");
    Atomics.store(this.#waiting, 0, 0);
    return receiveMessageOnPort(this.#port)?.message ?? { failure: { message: "it doesn't answer" } };
  }
}
