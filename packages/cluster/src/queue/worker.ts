import { hostname } from "node:os";
import { generateEncryptionKeyPair, type Hex, pause, untilAborted } from "@quorate/core/internal";
import { databaseError } from "@quorate/postgres/internal/driver";
import { NOTIFY, type Outcome, QUEUE, type QueueOptions, seal, TaskBoard, unseal } from "./task-board.ts";

/** Task handlers by kind. Inputs and outputs are serializable. The signal aborts when the client stops waiting. */
export type Tasks = Readonly<Record<string, (input: never, signal: AbortSignal) => Promise<unknown>>>;

/** Settings of {@link runWorker}. */
export type WorkerOptions = QueueOptions & {
  readonly tasks: Tasks;
  /** Maximum number of concurrent tasks. */
  readonly slots: number;
  /** Called once, when the worker starts accepting tasks. */
  readonly onReady?: (() => void) | undefined;
};

/**
 * Processes a queue's tasks until aborted. Unfinished tasks then go to other workers.
 *
 * @throws `DATABASE_UNREACHABLE`, `DATABASE_REFUSED` or `DATABASE_POOLED` at startup. Later outages are retried.
 */
export async function runWorker(options: WorkerOptions, signal: AbortSignal): Promise<void> {
  const { tasks, slots, logger } = options;
  const { run, runMigrations, Logger } = await import("graphile-worker");
  const board = new TaskBoard(options);
  const offer = { name: `${hostname()}/${process.pid}`, kinds: Object.keys(tasks), slots };
  const ending = new AbortController();
  const inner = AbortSignal.any([signal, ending.signal]);
  inner.addEventListener("abort", () => board.dropSoon());
  try {
    const queue = {
      pgPool: await board.pool(),
      schema: QUEUE,
      noHandleSignals: true,
      logger: new Logger(() => (_level, message) => logger.debug("queue", { message })),
    };
    await runMigrations(queue).catch((error: unknown) => Promise.reject(databaseError(options.url, error)));
    await board.heartbeat(offer);
    const taskList = Object.fromEntries(
      offer.kinds.map((kind) => [kind, (id: unknown) => perform(board, options, kind, String(id), inner)]),
    );
    const beating = board.repeat(() => board.heartbeat(offer).then(() => sweep(board)), inner);
    options.onReady?.();
    while (!signal.aborted) {
      // graphile-worker gives up during a long outage.
      const runner = await run({ ...queue, taskList, concurrency: slots, parsedCronItems: [] }).catch(() => undefined);
      await Promise.race([runner?.promise.catch(() => {}) ?? pause(2_000), untilAborted(signal)]);
      await runner?.stop().catch(() => {});
    }
    await beating;
  } finally {
    ending.abort();
    await board.close();
  }
}

async function perform(
  board: TaskBoard,
  { tasks, logger }: WorkerOptions,
  kind: string,
  id: string,
  stop: AbortSignal,
): Promise<void> {
  const { publicKey, privateKey } = generateEncryptionKeyPair();
  const over = new AbortController();
  const signal = AbortSignal.any([stop, over.signal]);
  const startedAt = performance.now();
  try {
    const [taken] = await board.query<{ asker_key: Hex }>(
      "UPDATE quorate_work.task SET worker = $2, worker_key = $3 WHERE id = $1 AND worker IS NULL RETURNING " +
        `asker_key, ${NOTIFY}`,
      id,
      board.id,
      publicKey,
    );
    const sealed = taken && (await board.until<Uint8Array>(id, "input", signal));
    if (taken === undefined || sealed === undefined) return;
    board.until(id, "NULL", signal).then(
      () => over.abort(new Error("the task was canceled")),
      () => {},
    );
    logger.info("task_started", { id, kind });
    const outcome = await (tasks[kind] as Tasks[string])((await unseal(id, privateKey, sealed)) as never, signal).then(
      (value): Outcome => ({ value: value ?? null }),
      (error: Error): Outcome => ({ failure: error.message }),
    );
    signal.throwIfAborted();
    await board.query(
      `UPDATE quorate_work.task SET input = NULL, output = $2 WHERE id = $1 RETURNING ${NOTIFY}`,
      id,
      await seal(id, taken.asker_key, outcome),
    );
    if ("failure" in outcome) logger.error("task_failed", { id, reason: outcome.failure });
    else logger.info("task_done", { id, ms: Math.round(performance.now() - startedAt) });
  } catch (error) {
    logger.warn("task_given_up", { id, reason: (error as Error).message });
  } finally {
    over.abort();
  }
}

/**
 * Removes orphaned tasks, which their clients then resubmit: those without an output whose job has ended, or whose
 * worker died before claiming them. Also removes dead workers' jobs, which the queue would keep forever.
 */
async function sweep(board: TaskBoard): Promise<void> {
  await board.query(
    `DELETE FROM quorate_work.task WHERE output IS NULL AND NOT EXISTS (
       SELECT FROM ${QUEUE}.jobs WHERE key = task.id::text AND (attempts = 0 OR locked_at > now() - make_interval(secs => $1) OR (locked_at IS NOT NULL AND worker IS NOT NULL))
     ) RETURNING ${NOTIFY}`,
    board.leaseMs / 1_000,
  );
  await board.query(
    `SELECT FROM ${QUEUE}.complete_jobs(array(SELECT id FROM ${QUEUE}.jobs WHERE attempts > 0 AND locked_at IS NULL))`,
  );
}
