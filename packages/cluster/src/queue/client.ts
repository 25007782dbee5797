import { hostname } from "node:os";
import { generateEncryptionKeyPair, type Hex, isQuorateError, pause, RetryableError } from "@quorate/core/internal";
import { docsPath, isRefusal } from "@quorate/postgres/internal/driver";
import { NOTIFY, type Outcome, openTables, QUEUE, type QueueOptions, seal, TaskBoard, unseal } from "./task-board.ts";

/** A live worker. */
export type WorkerState = {
  readonly name: string;
  /** The task kinds that it accepts. */
  readonly kinds: readonly string[];
  /** Its maximum number of concurrent tasks. */
  readonly slots: number;
  /** Its number of running tasks. */
  readonly busy: number;
};

/** A client that submits tasks to a queue's workers. */
export type Workers = {
  /** A recent list of workers. It's empty while the database is unreachable. */
  list(): readonly WorkerState[];
  /** The total capacity for a task kind. */
  slots(kind: string): number;
  /**
   * Runs a task on a worker, and retries on another if that one dies or fails. Waits while there are no workers.
   *
   * @param input Serializable data, which only the worker that takes the task can decrypt.
   * @param options `queueMs` limits each wait for a free worker.
   * @throws The signal's reason, a `TimeoutError` after `queueMs`, or `TASK_FAILED` after several failed attempts.
   */
  run(
    kind: string,
    input: unknown,
    options: { readonly signal: AbortSignal; readonly onTaken?: () => void; readonly queueMs?: number },
  ): Promise<unknown>;
  close(): Promise<void>;
};

/** Keeps a poison task from crashing every worker. */
const MAX_ATTEMPTS = 5;
const RETRY_MS = 1_000;

const LIST = `SELECT name, kinds, slots, (SELECT count(*)::integer FROM quorate_work.task WHERE worker = member.id) AS busy
  FROM quorate_work.member WHERE slots > 0 AND until > now() ORDER BY name`;

/**
 * Lists the live workers of the queue at a PostgreSQL URL.
 *
 * @throws `DATABASE_UNREACHABLE`, `DATABASE_REFUSED`, `DATABASE_POOLED`
 */
export async function listWorkers(url: string): Promise<readonly WorkerState[]> {
  const pool = await openTables(url);
  return (await pool.query<WorkerState>(LIST).finally(() => pool.end())).rows;
}

/**
 * Connects to a queue to submit tasks. While its database is unreachable, it reports no workers.
 *
 * @param signal Ends the wait for the first connection, for a process that is stopping.
 * @throws `DATABASE_REFUSED`, `DATABASE_POOLED`
 */
export async function connectWorkers(options: QueueOptions, signal?: AbortSignal): Promise<Workers> {
  const { logger } = options;
  const board = new TaskBoard(options);
  const closing = new AbortController();
  let workers: readonly WorkerState[] = [];
  const slots = (kind: string): number =>
    workers.reduce((sum, each) => sum + (each.kinds.includes(kind) ? each.slots : 0), 0);
  const look = async (): Promise<void> => {
    let found: readonly WorkerState[] = [];
    try {
      await board.heartbeat({ name: hostname(), kinds: [], slots: 0 });
      found = await board.query<WorkerState>(LIST);
    } finally {
      if (found.length !== workers.length) logger.info("workers_changed", { workers: found.length });
      workers = found;
    }
  };
  const giveUp = (): void => board.drop();
  signal?.addEventListener("abort", giveUp);
  await look()
    .catch((error: unknown) => (isRefusal(error) ? Promise.reject(error) : undefined))
    .finally(() => signal?.removeEventListener("abort", giveUp));
  const looking = board.repeat(look, closing.signal);

  /** Returns undefined if no worker got to read the task. */
  const attempt = async (
    queued: AbortSignal,
    ...[kind, input, { signal, onTaken }]: Parameters<Workers["run"]>
  ): Promise<Outcome | undefined> => {
    const id = crypto.randomUUID();
    const { publicKey, privateKey } = generateEncryptionKeyPair();
    try {
      await board.query(
        `WITH added AS (INSERT INTO quorate_work.task (id, asker, asker_key) VALUES ($1, $2, $3) RETURNING id)
         SELECT ${QUEUE}.add_job($4, to_json(id), max_attempts => 1, job_key => id::text) FROM added`,
        id,
        board.id,
        publicKey,
        kind,
      );
      const workerKey = await board.until<Hex>(id, "worker_key", queued);
      if (workerKey === undefined) return undefined;
      onTaken?.();
      await board.query(
        `UPDATE quorate_work.task SET input = $2 WHERE id = $1 RETURNING ${NOTIFY}`,
        id,
        await seal(id, workerKey, input),
      );
      const output = await board.until<Uint8Array>(id, "output", signal);
      return output === undefined
        ? { failure: "the worker went away" }
        : ((await unseal(id, privateKey, output)) as Outcome);
    } catch (error) {
      if (!isQuorateError(error, "DATABASE_UNREACHABLE")) throw error;
      return undefined;
    } finally {
      await board.query(`DELETE FROM quorate_work.task WHERE id = $1 RETURNING ${NOTIFY}`, id).catch(() => {});
    }
  };

  return {
    list: () => workers,
    slots,
    async run(kind, input, running) {
      const { signal, queueMs } = running;
      for (let failures = 0; ; await pause(RETRY_MS, signal)) {
        const queued = queueMs === undefined ? signal : AbortSignal.any([signal, AbortSignal.timeout(queueMs)]);
        while (slots(kind) === 0) await pause(RETRY_MS, queued);
        const outcome = await attempt(queued, kind, input, running);
        if (outcome === undefined) continue;
        if ("value" in outcome) return outcome.value;
        failures += 1;
        logger.warn("task_not_finished", { kind, failures, reason: outcome.failure });
        if (failures === MAX_ATTEMPTS)
          throw new RetryableError(
            "TASK_FAILED",
            `Workers tried ${failures} times and didn't finish: ${outcome.failure}. Look at their logs.`,
            { docsPath },
          );
      }
    },
    async close() {
      closing.abort();
      board.dropSoon();
      await looking;
      await board.close();
    },
  };
}
