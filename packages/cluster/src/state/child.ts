// The worker thread that owns a session's connection, so that the main thread can block on queries as it does on disk
// I/O.
import { parentPort, workerData } from "node:worker_threads";
import { connectSession } from "@quorate/postgres/internal/driver";
import type { Failure, Notice, Reply, SqlQuery, ThreadSettings } from "./messages.ts";

const { url, leaseMs, port, replied } = workerData as ThreadSettings;
const HEARTBEAT_MS = leaseMs / 5;
const notify = (notice: Notice): void => parentPort?.postMessage(notice);
const toFailure = ({ code, message }: Failure): Failure => ({ code, message });
const fail = (error: Failure): void => notify(toFailure(error));

const connecting = connectSession(url, { application_name: "quorate" }).then(async (client) => {
  client.on("error", fail);
  // Override the server's defaults: commits must be durable, and a client that freezes in a transaction must time out.
  await client.query(
    `SELECT set_config('idle_in_transaction_session_timeout', $1, false),
      set_config('synchronous_commit', replace(current_setting('synchronous_commit'), 'off', 'on'), false)`,
    [String(leaseMs)],
  );
  return client;
});
let last: Promise<unknown> = connecting.then(() => notify("connected"), fail);

/** A connection handles one query at a time. */
function enqueue(work: () => Promise<void>): void {
  last = last.then(work);
}

async function runQuery(query: SqlQuery): Promise<Reply> {
  try {
    const client = await connecting;
    if (query === "end") return await client.end().then(() => ({ rows: [], isInTransaction: false }));
    const { rows } = await client.query(query.text, [...query.values]);
    return { rows, isInTransaction: client.getTransactionStatus() !== "I" };
  } catch (error) {
    return { failure: toFailure(error as Failure) };
  }
}

/** Signals that this process is alive. It notices a silent server within the lease, before a standby takes over. */
async function heartbeat(): Promise<void> {
  const silence = setTimeout(fail, leaseMs - HEARTBEAT_MS, { message: "it doesn't answer" });
  const reply = await runQuery({ text: "SELECT 1", values: [] });
  clearTimeout(silence);
  if ("failure" in reply) fail(reply.failure);
  else setTimeout(enqueue, HEARTBEAT_MS, heartbeat);
}

enqueue(heartbeat);
port.on("message", (query: SqlQuery) =>
  enqueue(async () => {
    port.postMessage(await runQuery(query));
    Atomics.store(replied, 0, 1);
    Atomics.notify(replied, 0);
  }),
);
