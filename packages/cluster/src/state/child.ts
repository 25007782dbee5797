// The thread that holds a session's connection, so that the main thread can wait for a reply as it waits for a disk.
import { parentPort, workerData } from "node:worker_threads";
import { connectPostgres } from "../connect.ts";
import type { Failure, Notice, Question, Reply, ThreadSettings } from "./messages.ts";

const { url, leaseMs, port, replied } = workerData as ThreadSettings;
const tell = (notice: Notice): void => parentPort?.postMessage(notice);
const failureOf = ({ code, message }: Failure): Failure => ({ code, message });
const fail = (error: Failure): void => tell(failureOf(error));

const connecting = connectPostgres(url, { application_name: "quorate" }).then(async (client) => {
  client.on("error", fail).on("notification", ({ processId }) => processId !== own && tell("notified"));
  // Whatever the server's defaults are: a commit is on its disk, and who freezes inside a transaction holds nobody up.
  const { rows } = await client.query(
    `SELECT pg_backend_pid() AS pid, set_config('idle_in_transaction_session_timeout', $1, false),
      set_config('synchronous_commit', replace(current_setting('synchronous_commit'), 'off', 'on'), false)`,
    [String(leaseMs)],
  );
  const own: number = rows[0].pid;
  return client;
});
let last: Promise<unknown> = connecting.then(() => tell("connected"), fail);

/** One after the other, as a connection takes them. */
function inTurn(work: () => Promise<void>): void {
  last = last.then(work);
}

async function ask(question: Question): Promise<Reply> {
  try {
    const client = await connecting;
    if (question === "end") return await client.end().then(() => ({ rows: [] }));
    return { rows: (await client.query(question.text, [...question.values])).rows };
  } catch (error) {
    return { failure: failureOf(error as Failure) };
  }
}

/** Shows that this process is alive, and finds out when the server isn't. */
async function beat(): Promise<void> {
  const silence = setTimeout(fail, leaseMs, { message: "it doesn't answer" });
  const reply = await ask({ text: "SELECT 1", values: [] });
  clearTimeout(silence);
  if ("failure" in reply) fail(reply.failure);
  else setTimeout(inTurn, leaseMs / 5, beat);
}

inTurn(beat);
port.on("message", (question: Question) =>
  inTurn(async () => {
    port.postMessage(await ask(question));
    Atomics.store(replied, 0, 1);
    Atomics.notify(replied, 0);
  }),
);
