// Imports a relay's SQLite file of version 1 to 3, or its rows as text in PostgreSQL.
import type { DatabaseSync } from "node:sqlite";
import type { Hex } from "@quorate/core/internal";
import { decodeState } from "@quorate/service/internal";
import { sql } from "kysely";
import { type Connection, setLastSeq } from "./database.ts";

/** Its tables, with their columns in the order of the table of text. Counters are recomputed. */
const COLUMNS = {
  meta: "name value",
  messages: "rowid seq digest topic kind sender source trusted expiry bytes json",
  named: "account scope until",
  profiles: "provider digest created_at expiry source trusted profile presence_at presence terms_at terms_until terms",
  blocks: "cid size source expires_at",
} as const;

type Table = keyof typeof COLUMNS;

type Rows = {
  meta: { name: string; value: string };
  messages: Record<"kind" | "sender" | "source" | "json", string> &
    Record<"seq" | "trusted" | "expiry" | "bytes", number> & { digest: Hex; topic: Hex };
  named: { account: string; scope: string; until: number | null };
  profiles: Record<"provider" | "digest" | "source" | "profile", string> &
    Record<"created_at" | "expiry" | "trusted", number> & { presence: string | null; terms?: string | null };
  blocks: { cid: string; size: number; source: string; expires_at: number };
};

type ReadPages = <T extends Table>(table: T) => AsyncIterable<Rows[T][]> | Iterable<Rows[T][]>;

const PAGE_ROWS = 250;

async function importRows(connection: Connection, read: ReadPages, lastSeq: number): Promise<void> {
  const { query } = connection;
  for await (const rows of read("meta"))
    for (const { name, value } of rows)
      await query.updateTable("meta").set({ value }).where("name", "=", name).execute();
  for await (const rows of read("messages")) {
    const values = rows.map(({ seq, digest, topic, kind, sender, source, trusted, expiry, bytes, json }) => ({
      ...{ seq, digest, topic, kind, sender, source, expiry, bytes, json },
      is_expected: trusted === 1,
    }));
    await query.insertInto("messages").values(values).execute();
  }
  await setLastSeq(connection, lastSeq);
  for await (const rows of read("named")) {
    // The other rows repeat the accounts in profiles.
    const values = rows.flatMap(({ account, scope, until }) =>
      until === null ? [] : [{ job: scope, account, expiry: until }],
    );
    if (values.length > 0) await query.insertInto("requesters").values(values).execute();
  }
  for await (const rows of read("profiles")) await importProfiles(connection, rows);
  for await (const rows of read("blocks")) {
    const values = rows.map(({ cid, size, source, expires_at }) => ({ cid, size, source, expiry: expires_at }));
    await query.insertInto("blocks").values(values).execute();
  }
}

async function importProfiles({ query }: Connection, rows: readonly Rows["profiles"][]): Promise<void> {
  const listAccounts = ({ provider, profile }: Rows["profiles"]): string[] => [
    ...new Set<string>([provider, ...JSON.parse(profile).body.agents]),
  ];
  const profiles = rows.map(({ provider, digest, created_at, expiry, source, trusted, profile }) => ({
    ...{ provider, digest, created_at, expiry, source },
    is_trusted: trusted === 1,
    json: profile,
  }));
  const accounts = rows.flatMap((row) => listAccounts(row).map((account) => ({ account, provider: row.provider })));
  const statements = rows.flatMap((row) =>
    (["presence", "terms"] as const).flatMap((kind) => {
      const json = row[kind];
      if (json == null) return [];
      const { sender, createdAt, expiry } = JSON.parse(json);
      const statement = { provider: row.provider, kind, sender, created_at: createdAt, expiry, json };
      return listAccounts(row).includes(sender) ? [statement] : [];
    }),
  );
  await query.insertInto("profiles").values(profiles).execute();
  await query.insertInto("profile_accounts").values(accounts).execute();
  if (statements.length > 0) await query.insertInto("statements").values(statements).execute();
}

/** Renames such a file's tables, and drops the rest, so that the new tables can be created. */
export function setAsideVersion3Tables(file: DatabaseSync): void {
  const objects = file.prepare(
    "SELECT type, name FROM sqlite_schema WHERE name NOT GLOB 'sqlite_*' ORDER BY type = 'table'",
  );
  for (const { type, name } of objects.all()) {
    if (Object.hasOwn(COLUMNS, name as string)) file.exec(`ALTER TABLE ${name} RENAME TO released_${name}`);
    else if (type !== "table" || name === "usage") file.exec(`DROP ${type} "${name}"`);
  }
}

/** Imports and drops the tables that {@link setAsideVersion3Tables} renamed. */
export async function importVersion3File(file: DatabaseSync, connection: Connection): Promise<void> {
  function* read<T extends Table>(table: T): Iterable<Rows[T][]> {
    if (file.prepare("SELECT 1 FROM sqlite_schema WHERE name = ?").get(`released_${table}`) === undefined) return;
    // The first column is the primary key in all but `named`, which is small enough to read at once.
    const key = table === "messages" ? "seq" : (COLUMNS[table].split(" ")[0] as string);
    const limit = table === "named" ? -1 : PAGE_ROWS;
    const select = file.prepare(`SELECT * FROM released_${table} WHERE ${key} > ? ORDER BY ${key} LIMIT ${limit}`);
    for (let rows = select.all(-1); rows.length > 0; rows = select.all(rows.at(-1)?.[key] ?? null))
      for (let first = 0; first < rows.length; first += PAGE_ROWS) yield rows.slice(first, first + PAGE_ROWS) as never;
  }
  const last = file.prepare("SELECT seq FROM sqlite_sequence WHERE name = 'released_messages'").get();
  await importRows(connection, read, Number(last?.seq ?? 0));
  for (const table of Object.keys(COLUMNS)) file.exec(`DROP TABLE IF EXISTS released_${table}`);
}

/** A relay's row in `quorate.store`. */
export type TextStore = { readonly id: number; readonly version: number; readonly counters: string | null };

/** Finds a relay's data in the table of text, and blocks its processes from writing until the transaction ends. */
export async function lockTextStore({ query }: Connection, folder: string): Promise<TextStore | undefined> {
  const select = sql<TextStore>`SELECT id, version, counters FROM quorate.store WHERE folder = ${folder} FOR UPDATE`;
  return (await select.execute(query)).rows[0];
}

/** Imports the rows, and deletes the store. */
export async function importTextStore(connection: Connection, { id, counters }: TextStore): Promise<void> {
  async function* read<T extends Table>(table: T): AsyncIterable<Rows[T][]> {
    const columns = COLUMNS[table].split(" ");
    for (let after = ""; ; ) {
      const { rows } = await sql<{ key: string; body: string }>`SELECT key, body FROM quorate.row
        WHERE store = ${id} AND tbl = ${table} AND key > ${after} AND body IS NOT NULL
        ORDER BY key LIMIT ${PAGE_ROWS}`.execute(connection.query);
      if (rows.length === 0) return;
      after = rows.at(-1)?.key as string;
      yield rows.map(({ key, body }) => {
        const values = [key, body].flatMap((text) => decodeState(text) as unknown[]);
        const entries = values.map((value, at) => [columns[at], typeof value === "bigint" ? Number(value) : value]);
        return Object.fromEntries(entries);
      });
    }
  }
  const { sequences = [] } = JSON.parse(counters ?? "{}") as { sequences?: { name: string; seq: number }[] };
  await importRows(connection, read, sequences.find(({ name }) => name === "messages")?.seq ?? 0);
  await deleteTextStore(connection, { id });
}

/** A process checks that its store exists before each write, so this also stops them. */
export async function deleteTextStore({ query }: Connection, { id }: Pick<TextStore, "id">): Promise<void> {
  await sql`DELETE FROM quorate.row WHERE store = ${id}`.execute(query);
  await sql`DELETE FROM quorate.store WHERE id = ${id}`.execute(query);
}
