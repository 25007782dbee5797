import { randomBytes } from "node:crypto";
import { FatalError } from "@quorate/core";
import { type ColumnDefinitionBuilder, type Kysely, sql } from "kysely";
import { Migrator } from "kysely/migration";
import type { Connection, Dialect } from "./database.ts";

/** Append only. Names must sort in the order in which they run. */
const MIGRATIONS: Readonly<Record<string, (db: Kysely<unknown>, dialect: Dialect) => Promise<void>>> = {
  "0001-tables": createTables,
  "0002-counters": (db, dialect) => createTriggers(db, dialect, COUNTED),
  "0003-trusted-counters": countTrustedApart,
  "0004-links": countLinksApart,
};

/** The number of rows in the table `kysely_migration` of an up-to-date database. */
export const SCHEMA_VERSION: number = Object.keys(MIGRATIONS).length;

/**
 * Creates or upgrades the tables. The caller holds a transaction that excludes other processes.
 *
 * @param schema The PostgreSQL schema, which must be the connection's search path.
 * @throws FatalError `STATE_NEWER`
 */
export async function migrate({ dialect, query }: Connection, schema?: string): Promise<void> {
  const migrations = Object.entries(MIGRATIONS).map(([name, up]) => [
    name,
    { up: (db: Kysely<unknown>) => up(db, dialect) },
  ]);
  const { error } = await new Migrator({
    db: query,
    provider: { getMigrations: async () => Object.fromEntries(migrations) },
    ...(schema === undefined ? {} : { migrationTableSchema: schema }),
  }).migrateToLatest();
  if (error === undefined) return;
  throw /previously executed migration .* is missing/.test(String(error)) ? createNewerError() : error;
}

export function createNewerError(): FatalError {
  return new FatalError("STATE_NEWER", "A newer version has upgraded the relay's database. Use that version.");
}

const required = (column: ColumnDefinitionBuilder): ColumnDefinitionBuilder => column.notNull();
const primary = (column: ColumnDefinitionBuilder): ColumnDefinitionBuilder => column.notNull().primaryKey();
const lane = (column: ColumnDefinitionBuilder): ColumnDefinitionBuilder => column.notNull().defaultTo(0);

async function createTables(db: Kysely<unknown>, dialect: Dialect): Promise<void> {
  const { schema } = db;
  const isSqlite = dialect === "sqlite";
  // Identifiers sort bytewise, whatever the server's locale.
  const id = isSqlite ? "text" : sql`text COLLATE "C"`;
  const index = (table: string, name: string, ...columns: string[]) =>
    schema.createIndex(`${table}_by_${name}`).on(table).columns(columns);
  const statements = [
    schema.createTable("meta").addColumn("name", id, primary).addColumn("value", "text", required),
    schema
      .createTable("messages")
      .addColumn("seq", isSqlite ? "integer" : "bigint", (column) =>
        isSqlite ? column.primaryKey().autoIncrement() : column.primaryKey().generatedByDefaultAsIdentity(),
      )
      .addColumn("digest", id, (column) => column.notNull().unique())
      .addColumn("topic", id, required)
      .addColumn("kind", id, required)
      .addColumn("sender", id, required)
      .addColumn("source", id, required)
      .addColumn("is_expected", "boolean", required)
      .addColumn("expiry", "bigint", required)
      .addColumn("bytes", "integer", (column) => column.notNull().check(sql`bytes > 0`))
      .addColumn("lane", "smallint", lane)
      .addColumn("json", "text", required),
    index("messages", "topic", "topic", "seq"),
    index("messages", "expiry", "expiry"),
    schema
      .createTable("requesters")
      .addColumn("job", id, required)
      .addColumn("account", id, required)
      .addColumn("expiry", "bigint", required)
      .addPrimaryKeyConstraint("requesters_pkey", ["job", "account"]),
    index("requesters", "expiry", "expiry"),
    schema
      .createTable("profiles")
      .addColumn("provider", id, primary)
      .addColumn("digest", id, required)
      .addColumn("created_at", "bigint", required)
      .addColumn("expiry", "bigint", required)
      .addColumn("source", id, required)
      .addColumn("is_trusted", "boolean", required)
      .addColumn("json", "text", required),
    index("profiles", "source", "source", "is_trusted"),
    index("profiles", "age", "created_at"),
    schema
      .createTable("profile_accounts")
      .addColumn("account", id, required)
      .addColumn("provider", id, (column) => column.notNull().references("profiles.provider").onDelete("cascade"))
      .addPrimaryKeyConstraint("profile_accounts_pkey", ["account", "provider"]),
    index("profile_accounts", "provider", "provider"),
    schema
      .createTable("statements")
      .addColumn("provider", id, required)
      .addColumn("kind", id, (column) => column.notNull().check(sql`kind IN ('presence', 'terms')`))
      .addColumn("sender", id, required)
      .addColumn("created_at", "bigint", required)
      .addColumn("expiry", "bigint", required)
      .addColumn("json", "text", required)
      .addPrimaryKeyConstraint("statements_pkey", ["provider", "kind"])
      .addForeignKeyConstraint(
        "statements_sender_fkey",
        ["sender", "provider"],
        "profile_accounts",
        ["account", "provider"],
        (key) => key.onDelete("cascade"),
      ),
    schema
      .createTable("blocks")
      .addColumn("cid", id, primary)
      .addColumn("size", "integer", (column) => column.notNull().check(sql`size >= 0`))
      .addColumn("source", id, required)
      .addColumn("expiry", "bigint", required)
      .addColumn("lane", "smallint", lane),
    index("blocks", "expiry", "expiry"),
    schema
      .createTable("usage")
      .addColumn("key", id, required)
      .addColumn("lane", "smallint", required)
      .addColumn("items", "bigint", (column) => column.notNull().check(sql`items >= 0`))
      .addColumn("bytes", "bigint", (column) => column.notNull().check(sql`bytes >= 0`))
      .addPrimaryKeyConstraint("usage_pkey", ["key", "lane"])
      .modifyEnd(isSqlite ? sql`WITHOUT ROWID` : sql`WITH (fillfactor = 70)`),
  ];
  for (const statement of statements) await statement.execute();
  const [epoch, secret] = [randomBytes(8).toString("hex"), randomBytes(32).toString("hex")];
  await sql`INSERT INTO meta VALUES ('epoch', ${epoch}), ('secret', ${secret})`.execute(db);
  if (isSqlite) return;
  await sql`CREATE FUNCTION fail_if(is_outdated boolean) RETURNS void LANGUAGE plpgsql AS $$
    BEGIN IF is_outdated THEN RAISE serialization_failure; END IF; END $$`.execute(db);
}

/** How a table's row, named `r`, is counted. A null key is skipped. */
type Counted = Record<"messages" | "blocks", { readonly bytes: string; readonly keys: readonly string[] }>;

const COUNTED: Counted = {
  messages: {
    bytes: "r.bytes",
    keys: [
      "'messages'",
      "CASE WHEN NOT r.is_expected THEN 'messages/strangers' END",
      "'messages/source/' || r.source",
      "'messages/sender/' || r.sender",
      "r.topic || '/' || r.kind",
      "CASE WHEN NOT r.is_expected THEN r.topic || '/' || r.kind || '/strangers' END",
      "r.topic || '/' || r.kind || '/source/' || r.source",
      "r.topic || '/' || r.kind || '/sender/' || r.sender",
    ],
  },
  blocks: { bytes: "r.size + 4096", keys: ["'blocks'", "'blocks/source/' || r.source"] },
};

/** The counters that `admission.ts` and `blocks.ts` read. They're the same for a row that isn't trusted. */
const COUNTED_BY_TRUST: Counted = {
  messages: {
    bytes: COUNTED.messages.bytes,
    keys: [
      "CASE WHEN r.is_trusted THEN 'trusted-messages' ELSE 'messages' END",
      "CASE WHEN NOT r.is_expected THEN 'messages/strangers' END",
      "CASE WHEN NOT r.is_trusted THEN 'messages/source/' || r.source END",
      "CASE WHEN r.is_trusted THEN 'trusted-messages' ELSE 'messages' END || '/sender/' || r.sender",
      "r.topic || '/' || r.kind",
      "CASE WHEN NOT r.is_expected THEN r.topic || '/' || r.kind || '/strangers' END",
      "CASE WHEN NOT r.is_trusted THEN r.topic || '/' || r.kind || '/source/' || r.source END",
      "r.topic || '/' || r.kind || '/sender/' || r.sender",
    ],
  },
  blocks: {
    bytes: COUNTED.blocks.bytes,
    keys: [
      "CASE WHEN r.is_trusted THEN 'trusted-blocks' ELSE 'blocks' END",
      "CASE WHEN NOT r.is_trusted THEN 'blocks/source/' || r.source END",
    ],
  },
};

/** Existing rows aren't trusted, so their counters stay right. */
async function countTrustedApart(db: Kysely<unknown>, dialect: Dialect): Promise<void> {
  for (const table of Object.keys(COUNTED)) {
    await sql`ALTER TABLE ${sql.id(table)} ADD COLUMN is_trusted boolean NOT NULL DEFAULT FALSE`.execute(db);
    await dropTriggers(db, dialect, table);
  }
  await createTriggers(db, dialect, COUNTED_BY_TRUST);
}

/** Existing rows have no pool, so their counters stay right. */
async function countLinksApart(db: Kysely<unknown>, dialect: Dialect): Promise<void> {
  for (const column of ["pool", "link"]) await sql`ALTER TABLE blocks ADD COLUMN ${sql.id(column)} text`.execute(db);
  await sql`CREATE INDEX blocks_by_link ON blocks (link) WHERE link IS NOT NULL`.execute(db);

  const keys = [
    "CASE WHEN r.is_trusted THEN 'trusted-blocks' ELSE coalesce(r.pool, 'blocks') END",
    "CASE WHEN NOT r.is_trusted THEN coalesce(r.pool, 'blocks') || '/source/' || r.source END",
  ];
  await dropTriggers(db, dialect, "blocks");
  await createTriggers(db, dialect, { blocks: { bytes: COUNTED.blocks.bytes, keys } });
}

async function dropTriggers(db: Kysely<unknown>, dialect: Dialect, table: string): Promise<void> {
  for (const name of [`${table}_added`, `${table}_removed`])
    await sql.raw(dialect === "sqlite" ? `DROP TRIGGER ${name}` : `DROP FUNCTION ${name} CASCADE`).execute(db);
}

/** Triggers keep the counters right, even if an operator deletes rows by hand. */
async function createTriggers(db: Kysely<unknown>, dialect: Dialect, counted: Partial<Counted>): Promise<void> {
  const write = dialect === "sqlite" ? writeSqliteTriggers : writePostgresTriggers;
  for (const [table, { keys, bytes }] of Object.entries(counted))
    for (const statement of write(table, keys, bytes)) await sql.raw(statement).execute(db);
}

const ADD =
  "ON CONFLICT (key, lane) DO UPDATE SET items = usage.items + excluded.items, bytes = usage.bytes + excluded.bytes";

function writeSqliteTriggers(table: string, keys: readonly string[], bytes: string): readonly string[] {
  const own = `lane = r.lane AND key IN (${keys.join(", ")})`;
  const added = `INSERT INTO usage SELECT column1, r.lane, 1, ${bytes}
    FROM (VALUES (${keys.join("), (")})) WHERE column1 IS NOT NULL ${ADD};`;
  const removed = `UPDATE usage SET items = items - 1, bytes = bytes - (${bytes}) WHERE ${own};
    DELETE FROM usage WHERE items = 0 AND ${own};`;
  return [
    `CREATE TRIGGER ${table}_added AFTER INSERT ON ${table} BEGIN ${added.replace(/\br\./g, "new.")} END`,
    `CREATE TRIGGER ${table}_removed AFTER DELETE ON ${table} BEGIN ${removed.replace(/\br\./g, "old.")} END`,
  ];
}

/** These run once per statement, so that a batch updates each counter once. */
function writePostgresTriggers(table: string, keys: readonly string[], bytes: string): readonly string[] {
  const sums = `SELECT key, r.lane, count(*) AS items, sum(${bytes}) AS bytes
    FROM changed r, unnest(ARRAY[${keys.join(", ")}]) key WHERE key IS NOT NULL GROUP BY key, r.lane`;
  const own = "(usage.key, usage.lane) = (sums.key, sums.lane)";
  const trigger = (name: string, event: string, rows: string, body: string): string[] => [
    `CREATE FUNCTION ${name}() RETURNS trigger LANGUAGE plpgsql SET search_path FROM CURRENT AS $$
     BEGIN ${body} RETURN NULL; END $$`,
    `CREATE TRIGGER ${name} AFTER ${event} ON ${table} REFERENCING ${rows} TABLE AS changed EXECUTE FUNCTION ${name}()`,
  ];
  return [
    ...trigger(`${table}_added`, "INSERT", "NEW", `INSERT INTO usage ${sums} ${ADD};`),
    ...trigger(
      `${table}_removed`,
      "DELETE",
      "OLD",
      `UPDATE usage SET items = usage.items - sums.items, bytes = usage.bytes - sums.bytes
         FROM (${sums}) sums WHERE ${own};
       DELETE FROM usage USING (${sums}) sums WHERE ${own} AND usage.items = 0;`,
    ),
  ];
}
