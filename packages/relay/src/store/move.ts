// The relay's part of `quorate migrate`: its rows. The cluster package moves the blocks, and tracks the progress.
import { createHash } from "node:crypto";
import type { OwnTables } from "@quorate/cluster/internal";
import { FatalError } from "@quorate/core";
import { type Kysely, sql } from "kysely";
import { type Connection, selectLastSeq, setLastSeq } from "./database.ts";
import { migrate } from "./migrations.ts";
import { makePlaceholder, markAsCopy, readCopyVersion } from "./placeholder.ts";
import { analyze, changeSchema, docsPath, getSchemaName, upgradeSchema } from "./postgres-schema.ts";
import { connectFile, dropTables, inFileTransaction, upgradeFile } from "./sqlite.ts";
import type { Tables } from "./tables.ts";
import { deleteTextStore, lockTextStore } from "./version-3-store.ts";

/** Each table's primary key, in an order that satisfies the foreign keys. Triggers rebuild the counters. */
const KEYS: { readonly [Table in Exclude<keyof Tables, "usage">]: readonly (keyof Tables[Table])[] } = {
  meta: ["name"],
  messages: ["seq"],
  requesters: ["job", "account"],
  profiles: ["provider"],
  profile_accounts: ["account", "provider"],
  statements: ["provider", "kind"],
  blocks: ["cid"],
};

const PAGE_ROWS = 250;

type Row = Record<string, unknown>;
type Untyped = Kysely<Record<string, Row>>;

/** Moves a relay's rows between its file and its schema in PostgreSQL. */
export const relayTables: OwnTables = {
  getSchemaName,
  async upload(file, link, signal) {
    await upgradeFile(file);
    const schema = getSchemaName(link);
    const upload = async (remote: Connection): Promise<void> => {
      // An interrupted move may have left either.
      await sql`DROP SCHEMA IF EXISTS ${sql.id(schema)} CASCADE`.execute(remote.query);
      const stored = await lockTextStore(remote, link.id);
      if (stored !== undefined) await deleteTextStore(remote, stored);
      await migrate(remote, schema);
      await copyTables(connectFile(file), remote);
      await analyze(remote);
    };
    await changeSchema(link, upload, signal);
    await inFileTransaction(file, async () => markAsCopy(file));
  },
  clear: makePlaceholder,
  async download(file, link, signal) {
    // In its own transaction, so that the file is only replaced by what PostgreSQL has committed.
    await changeSchema(link, (remote) => upgradeSchema(remote, link, readCopyVersion(file)), signal);
    const download = async (remote: Connection): Promise<void> => {
      const local = connectFile(file);
      dropTables(file);
      markAsCopy(file);
      await migrate(local);
      await copyTables(remote, local);
      await local.query.deleteFrom("meta").where("name", "=", "origin").execute();
    };
    await inFileTransaction(file, () => changeSchema(link, download, signal));
  },
};

/** Copies all rows into new tables, and reads them back to verify them. */
async function copyTables(from: Connection, to: Connection): Promise<void> {
  await to.query.deleteFrom("meta").execute();
  for (const [table, key] of Object.entries(KEYS)) {
    const [sent, arrived] = [createHash("sha256"), createHash("sha256")];
    for await (const rows of readPages(from, table, key)) {
      sent.update(JSON.stringify(rows));
      await (to.query as unknown as Untyped).insertInto(table).values(rows).execute();
    }
    for await (const rows of readPages(to, table, key)) arrived.update(JSON.stringify(rows));
    if (sent.digest("hex") !== arrived.digest("hex"))
      throw new FatalError(
        "MOVE_DIFFERS",
        `The relay's table ${table} doesn't read back the same. Nothing is lost. Check the server and try again.`,
        { docsPath },
      );
  }
  const { rows } = await from.query.executeQuery(selectLastSeq(from));
  await setLastSeq(to, rows[0]?.seq ?? 0);
}

/** Reads a table in the order of its key, in a form that's the same for both databases. */
async function* readPages({ query }: Connection, table: string, key: readonly string[]): AsyncIterable<Row[]> {
  const columns = sql.join(key.map((name) => sql.ref(name)));
  const first = (query as unknown as Untyped).selectFrom(table).selectAll().orderBy(columns).limit(PAGE_ROWS);
  for (let rows = await first.execute(); rows.length > 0; ) {
    yield rows.map(({ lane: _, ...row }) =>
      Object.fromEntries(
        Object.entries(row).map(([name, value]) => [name, typeof value === "boolean" ? +value : value]),
      ),
    );
    const last = key.map((name) => rows.at(-1)?.[name]);
    rows = await first.where(sql<boolean>`(${columns}) > (${sql.join(last)})`).execute();
  }
}
