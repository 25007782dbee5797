import { randomUUID } from "node:crypto";
import { type Link, openPool } from "@quorate/cluster/internal";
import type { Hex } from "@quorate/core/internal";
import { relayError } from "@quorate/wire/internal";
import { CompiledQuery } from "kysely";
import { Conflict, createConnection, type Database } from "./database.ts";
import { joinRelay, type MembershipOptions } from "./postgres-membership.ts";
import { clientOptions, explain, getSchemaName, prepareSession } from "./postgres-schema.ts";

/** A database that all processes of a relay share. */
export type SharedDatabase = Database & {
  isConnected(): boolean;
  /** The epoch of cursors. It changes after a restore or a failover. */
  getEpoch(): string;
  /** Fails at once during an outage, which was logged when it began. */
  assertConnected(): void;
  /** Sets the listener for topics that other processes have written to. It can miss some. */
  onTopic(listener: (topic: Hex) => void): void;
  close(): Promise<void>;
};

const POOL_SIZE = 6;

/** A violated foreign key or unique constraint, `fail_if`, and a deadlock. */
const CONFLICT_CODES: readonly unknown[] = ["23503", "23505", "40001", "40P01"];

const UNREACHABLE = "The relay can't reach its storage. Try again, or use other relays.";

const { raw } = CompiledQuery;

/** Opens a relay's tables in PostgreSQL. A call that takes longer than `failoverSeconds` fails. */
export async function openPostgresDatabase(
  link: Link,
  options: Omit<MembershipOptions, "onNotification">,
): Promise<SharedDatabase> {
  const schema = getSchemaName(link);
  const timeoutMs = link.failoverSeconds * 1_000;
  const processId = randomUUID();
  let onTopic = (_: Hex): void => {};
  const membership = await joinRelay(link, {
    ...options,
    onNotification(payload) {
      const [topic, from] = payload.split(" ");
      if (from !== processId) onTopic(topic as Hex);
    },
  });
  const pool = await openPool(link.url, {
    ...clientOptions,
    pipeline: true,
    max: POOL_SIZE,
    connectionTimeoutMillis: timeoutMs,
    query_timeout: timeoutMs,
    statement_timeout: timeoutMs,
    idle_in_transaction_session_timeout: timeoutMs,
    onConnect: (client) => prepareSession(client, link),
  }).catch(async (error: unknown) => {
    await membership.close();
    throw explain(link, error);
  });

  function assertConnected(): void {
    const problem = membership.getProblem();
    if (problem !== undefined) throw relayError("RELAY_BUSY", UNREACHABLE, problem);
  }

  /** Sends all queries without waiting for replies in between. A failure of `optional` is ignored. */
  async function send(
    queries: readonly CompiledQuery[],
    optional: readonly CompiledQuery[] = [],
  ): Promise<unknown[][]> {
    assertConnected();
    const client = await pool.connect().catch((error: unknown) => Promise.reject(explain(link, error)));
    const replies = await Promise.allSettled(
      [...queries, ...optional].map(({ sql, parameters }) => client.query(sql, [...parameters])),
    );
    const cause = replies.find((reply) => reply.status === "rejected")?.reason;
    const isConflict = CONFLICT_CODES.includes(cause?.code);
    client.release(cause !== undefined && !isConflict);
    return replies.slice(0, queries.length).map((reply) => {
      if (reply.status === "fulfilled") return reply.value.rows;
      throw isConflict ? new Conflict("", { cause }) : explain(link, cause);
    });
  }

  return {
    ...createConnection("postgres", async (query) => (await send([query])).flat()),
    read: async (...queries) => (await send(queries.map((query) => query.compile()))) as never,
    async write({ locks = [], unless = [], statements, topics = [] }) {
      const before = [
        // Each statement gets a new snapshot, so those after the locks see what the previous holders committed.
        raw("BEGIN ISOLATION LEVEL READ COMMITTED"),
        // `quorate migrate` holds this lock while it moves the data away.
        raw("SELECT fail_if(NOT pg_try_advisory_xact_lock_shared($1, $2))", [...membership.lock]),
        raw("SELECT count(pg_advisory_xact_lock(hashtextextended($1 || name, 0))) FROM unnest($2::text[]) name", [
          schema,
          [...new Set(locks)].sort(),
        ]),
        ...unless
          .map((query) => query.compile())
          .map(({ sql, parameters }) => raw(`SELECT fail_if(EXISTS (${sql}))`, [...parameters])),
      ];
      // After the commit, because transactions that notify commit one at a time, across the whole server.
      const notify = raw("SELECT count(pg_notify($1, topic || ' ' || $2)) FROM unnest($3::text[]) topic", [
        schema,
        processId,
        topics,
      ]);
      const all = [...before, ...statements.map((query) => query.compile()), raw("COMMIT")];
      return (await send(all, topics.length > 0 ? [notify] : [])).slice(before.length, -1) as never;
    },
    assertConnected,
    getEpoch: membership.getEpoch,
    isConnected: () => membership.getProblem() === undefined,
    onTopic(listener) {
      onTopic = listener;
    },
    close: async () => void (await Promise.all([pool.end(), membership.close()])),
  };
}
