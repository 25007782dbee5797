import { pause } from "@quorate/core/internal";
import { relayError } from "@quorate/wire/internal";
import {
  type Compilable,
  type CompiledQuery,
  DummyDriver,
  Kysely,
  PostgresIntrospector,
  PostgresQueryCompiler,
  type QueryCreator,
  SqliteAdapter,
  SqliteIntrospector,
  SqliteQueryCompiler,
  sql,
} from "kysely";
import type { Tables } from "./tables.ts";

export type Dialect = "sqlite" | "postgres";

/** The rows of each query. */
export type Results<Queries> = {
  [Index in keyof Queries]: Queries[Index] extends Compilable<infer Row> ? Row[] : never;
};

/** A transaction that's sent as a whole, so that no lock is held while waiting for the network or this process. */
export type Change<Statements> = {
  /** Transactions that name the same lock run one after the other. Locks are taken in sorted order. */
  readonly locks?: readonly string[];
  /** Queries that run under the locks. If one finds a row, the change is based on outdated reads. */
  readonly unless?: readonly Compilable[];
  readonly statements: Statements;
  /** Topics to announce to the other processes. */
  readonly topics?: readonly string[];
};

/** The relay's database. Each call costs one round trip, and calls run concurrently. */
export type Database = {
  readonly dialect: Dialect;
  /** Builds queries for `read` and `write`. */
  readonly query: QueryCreator<Tables>;
  /** Runs queries that see everything that any process has committed. */
  read<const Queries extends readonly Compilable[]>(...queries: Queries): Promise<Results<Queries>>;
  /**
   * Commits a change durably.
   *
   * @throws Conflict if `unless` or a constraint rejects it. Nothing was written.
   */
  write<const Statements extends readonly Compilable[]>(change: Change<Statements>): Promise<Results<Statements>>;
};

/** A concurrent transaction changed what a write was based on. */
export class Conflict extends Error {}

/** Each conflict means that another write succeeded, so few attempts are needed. */
const MAX_ATTEMPTS = 20;

/** Repeats work that reads, decides and writes until no concurrent write gets in between. */
export async function retryConflicts<T>(work: () => Promise<T>): Promise<T> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await work();
    } catch (error) {
      if (!(error instanceof Conflict)) throw error;
      if (attempt === MAX_ATTEMPTS) throw relayError("RELAY_BUSY", "The relay is busy. Try again soon.", error);
      if (attempt > 1) await pause(Math.random() * 5 * attempt);
    }
  }
}

/** One connection, for migrations and bulk copies. Its owner begins and ends the transaction. */
export type Connection = { readonly dialect: Dialect; readonly query: Kysely<Tables> };

/** Makes Kysely compile for a dialect, and run its queries through a function. */
export function createConnection(dialect: Dialect, run: (query: CompiledQuery) => Promise<unknown[]>): Connection {
  const connection = {
    executeQuery: async <Row>(compiled: CompiledQuery) => ({ rows: (await run(compiled)) as Row[] }),
    streamQuery: (): never => {
      throw new TypeError("streaming isn't supported");
    },
  };
  const isSqlite = dialect === "sqlite";
  const query = new Kysely<Tables>({
    dialect: {
      // This adapter describes any single connection whose transactions and locks are left to the caller.
      createAdapter: () => new SqliteAdapter(),
      createDriver: () => Object.assign(new DummyDriver(), { acquireConnection: async () => connection }),
      createIntrospector: (db) => (isSqlite ? new SqliteIntrospector(db) : new PostgresIntrospector(db)),
      createQueryCompiler: () => (isSqlite ? new SqliteQueryCompiler() : new PostgresQueryCompiler()),
    },
  });
  return { dialect, query };
}

/** Selects the highest sequence number ever issued, even if its message is gone. */
export function selectLastSeq({ dialect, query }: Pick<Database, "dialect" | "query">): Compilable<{ seq: number }> {
  const last =
    dialect === "sqlite"
      ? sql<number>`coalesce((SELECT seq FROM sqlite_sequence WHERE name = 'messages'), 0)`
      : sql<number>`(SELECT last_value - (NOT is_called)::integer FROM messages_seq_seq)`;
  return query.selectNoFrom(last.as("seq"));
}

/** Makes sequence numbers continue after the given one. */
export async function setLastSeq({ dialect, query }: Connection, seq: number): Promise<void> {
  if (dialect === "postgres") await sql`SELECT setval('messages_seq_seq', ${seq + 1}, false)`.execute(query);
  else {
    await sql`DELETE FROM sqlite_sequence WHERE name = 'messages'`.execute(query);
    await sql`INSERT INTO sqlite_sequence VALUES ('messages', ${BigInt(seq)})`.execute(query);
  }
}
