// State that clients and workers share besides graphile-worker's queue: membership, and encrypted task inputs and
// outputs.
import { type Hex, type Logger, openSealed, pause, sealTo } from "@quorate/core/internal";
import { connectSession, databaseError, openPool } from "@quorate/postgres/internal/driver";
import { decodeState, encodeState } from "@quorate/service/internal";
import type { Client, Pool } from "pg";

/** A dedicated schema for graphile-worker, since the database may have another queue. */
export const QUEUE = "quorate_queue";

/** The tables are unlogged, to stay out of the WAL and backups. Clients resubmit their tasks after a server crash. */
const schema = `
BEGIN;
SELECT pg_advisory_xact_lock(hashtext('quorate schema'));
CREATE SCHEMA IF NOT EXISTS quorate_work;
CREATE UNLOGGED TABLE IF NOT EXISTS quorate_work.member (
  id uuid PRIMARY KEY, name text NOT NULL, kinds text[] NOT NULL, slots integer NOT NULL, until timestamptz NOT NULL
);
CREATE UNLOGGED TABLE IF NOT EXISTS quorate_work.task (
  id uuid PRIMARY KEY,
  asker uuid NOT NULL REFERENCES quorate_work.member ON DELETE CASCADE, asker_key text NOT NULL,
  worker uuid REFERENCES quorate_work.member ON DELETE CASCADE, worker_key text,
  input bytea, output bytea
);
COMMIT;`;

/** How long a stopping process waits for PostgreSQL. If it can't sign off, it's removed when its lease ends. */
const SIGN_OFF_MS = 1_000;

/** A statement suffix that notifies whoever waits for the changed task. */
export const NOTIFY = "pg_notify('quorate_task', id::text)";

/** Settings of both sides of the queue. */
export type QueueOptions = {
  /** `postgres://…` */
  readonly url: string;
  readonly logger: Logger;
  /** How long this process may miss heartbeats before others consider it dead. 10 seconds by default. */
  readonly leaseMs?: number | undefined;
};

/** What a member advertises. A client has no slots. */
export type MemberInfo = { readonly name: string; readonly kinds: readonly string[]; readonly slots: number };

/** Connects and creates the tables. */
export async function openTables(url: string, signal?: AbortSignal): Promise<Pool> {
  try {
    const options = { max: 3, application_name: "quorate", idle_in_transaction_session_timeout: 30_000 };
    const pool = await openPool(url, options, signal);
    await pool.query(schema).catch(async (error: unknown) => {
      await pool.end();
      throw error;
    });
    return pool;
  } catch (error) {
    throw databaseError(url, error);
  }
}

/** A process's membership in the queue. If it misses its heartbeats, it's removed along with its tasks. */
export class TaskBoard {
  readonly id: string = crypto.randomUUID();
  readonly #options: QueueOptions;
  readonly leaseMs: number;
  readonly #waiting = new Map<string, () => void>();
  readonly #dropped = new AbortController();
  #pool: Promise<Pool> | undefined;
  #listener: Client | undefined;

  constructor(options: QueueOptions) {
    this.#options = options;
    this.leaseMs = options.leaseMs ?? 10_000;
  }

  pool(): Promise<Pool> {
    this.#pool ??= openTables(this.#options.url, this.#dropped.signal).catch((error: unknown) => {
      this.#pool = undefined;
      throw error;
    });
    return this.#pool;
  }

  /** @throws `DATABASE_UNREACHABLE`, `DATABASE_REFUSED` */
  async query<Row>(text: string, ...values: readonly unknown[]): Promise<readonly Row[]> {
    const asked = (await this.pool()).query(text, [...values]);
    return (await asked.catch((error: unknown) => Promise.reject(databaseError(this.#options.url, error)))).rows;
  }

  /** Sends a heartbeat and removes dead members. Clients get more time, because all their tasks would restart. */
  async heartbeat({ name, kinds, slots }: MemberInfo): Promise<void> {
    await this.query(
      `INSERT INTO quorate_work.member VALUES ($1, $2, $3, $4, now() + make_interval(secs => $5))
       ON CONFLICT (id) DO UPDATE SET kinds = excluded.kinds, slots = excluded.slots, until = excluded.until`,
      this.id,
      name,
      kinds,
      slots,
      (this.leaseMs * (slots === 0 ? 3 : 1)) / 1_000,
    );
    await this.query("DELETE FROM quorate_work.member WHERE until < now()");
    await this.#listen().catch(() => {});
  }

  /** Runs a function at the heartbeat interval until aborted. Logs when it starts and stops failing. */
  async repeat(step: () => Promise<void>, signal: AbortSignal): Promise<void> {
    const { logger } = this.#options;
    for (
      let hasFailed = false;
      await pause(this.leaseMs / 5, signal).then(
        () => true,
        () => false,
      );
    ) {
      try {
        await step();
        if (hasFailed) logger.info("queue_back");
        hasFailed = false;
      } catch (error) {
        if (!hasFailed) logger.error("queue_lost", { reason: (error as Error).message });
        hasFailed = true;
      }
    }
  }

  /**
   * Waits, across outages, until a task's column has a value.
   *
   * @returns Undefined once the task is deleted. Pass `NULL` to wait for just that.
   */
  async until<T>(
    task: string,
    column: "worker_key" | "input" | "output" | "NULL",
    signal: AbortSignal,
  ): Promise<T | undefined> {
    try {
      for (;;) {
        signal.throwIfAborted();
        const changed = new AbortController();
        this.#waiting.set(task, () => changed.abort());
        const text = `SELECT ${column} AS value FROM quorate_work.task WHERE id = $1`;
        const [row] = await this.query<{ value: T | null }>(text, task).catch(() => [{ value: null }]);
        if (row?.value !== null) return row?.value;
        // Notifications are only an optimization.
        await pause(this.leaseMs / 5, AbortSignal.any([signal, changed.signal])).catch(() => {});
      }
    } finally {
      this.#waiting.delete(task);
    }
  }

  /** Ends all connections for good, so that nothing waits for a server that hangs. */
  drop(): void {
    this.#dropped.abort();
  }

  /** Call this before waiting for anything during a stop. */
  dropSoon(): void {
    setTimeout(() => this.drop(), SIGN_OFF_MS).unref();
  }

  async close(): Promise<void> {
    const pool = await this.#pool?.catch(() => undefined);
    await pool?.query("DELETE FROM quorate_work.member WHERE id = $1", [this.id]).catch(() => {});
    await Promise.all([this.#listener?.end(), pool?.end()]);
  }

  async #listen(): Promise<void> {
    if (this.#listener !== undefined) return;
    const options = { application_name: "quorate", query_timeout: 30_000 };
    const listener = await connectSession(this.#options.url, options, this.#dropped.signal);
    this.#listener = listener;
    listener.on("notification", ({ payload = "" }) => this.#waiting.get(payload)?.());
    listener.on("end", () => {
      this.#listener = undefined;
    });
    await listener.query("LISTEN quorate_task");
  }
}

/** Encrypts data to the other side's one-time key for this task. */
export function seal(task: string, recipient: Hex, value: unknown): Promise<Uint8Array> {
  return sealTo({ recipient, purpose: "task", aad: Buffer.from(task), plaintext: Buffer.from(encodeState(value)) });
}

export async function unseal(task: string, privateKey: Hex, sealed: Uint8Array): Promise<unknown> {
  const bytes = await openSealed({
    privateKey,
    purpose: "task",
    aad: Buffer.from(task),
    sealed: new Uint8Array(sealed),
  });
  return decodeState(new TextDecoder().decode(bytes));
}

/** A task's result or failure. */
export type Outcome = { readonly value: unknown } | { readonly failure: string };
