// Leadership, locks and notifications belong to a session. A pooler in transaction mode takes that away in silence.
import type { Client } from "pg";

/** The code of the error for such a pooler. */
export const POOLED = "POOLED";

/** Repeated, since other clients of a busy pooler can hide a single handover. */
const ROUNDS = 5;

function pooledError(): Error {
  return Object.assign(new Error("a connection pooler in transaction mode"), { code: POOLED });
}

/**
 * Checks that a connection has a server process to itself, and changes nothing on the server.
 *
 * Two connections take turns, with two queries each. A pooler that hands out the process that it got back last gives
 * both the same one. A pooler that rotates gives one connection two.
 *
 * @param connect Opens a second connection to the same place.
 */
export async function assertOwnSession(client: Client, connect: () => Promise<Client>): Promise<void> {
  const readPid = async (one: Client): Promise<number> =>
    (await one.query("SELECT pg_backend_pid() AS pid")).rows[0].pid;
  const own = await readPid(client);
  // A pooler can't announce a process, since it has none yet. Other proxies may not either, so that alone isn't proof.
  if (own === (client as Client & { readonly processID: number }).processID) return;
  const second = await connect();
  try {
    const other = await readPid(second);
    if (other === own) throw pooledError();
    for (let round = 0; round < ROUNDS; round += 1)
      for (const one of [second, client, client, second])
        if ((await readPid(one)) !== (one === client ? own : other)) throw pooledError();
  } finally {
    await second.end();
  }
}
