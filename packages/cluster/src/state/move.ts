// Migrates a folder's data to PostgreSQL and back. The folder is unusable until `database.json` marks the migration as
// finished, and every step is idempotent.
import { hash } from "node:crypto";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import type { DatabaseSync } from "node:sqlite";
import { FatalError, isQuorateError } from "@quorate/core";
import { databaseName, docsPath } from "@quorate/postgres/internal/driver";
import { inTransaction, openDatabase, replaceSecretFile, StateDatabase } from "@quorate/service/internal";
import type { Blobs } from "./blob-store.ts";
import { openBlobs } from "./blobs.ts";
import { checkBucket, createBucketBlobs } from "./bucket.ts";
import { type BucketOptions, type Link, linkFile, readLink, unfinished } from "./link.ts";
import { Member } from "./member.ts";
import { schema } from "./schema.ts";
import { BULK_TIMEOUT_MS, pruneRows, readHead, readSince, type Store, writeCommit } from "./store.ts";
import { type Row, Tables } from "./tables.ts";
import { WorkingCopy } from "./working-copy.ts";

/** What a service stores. */
export type StorageLayout = {
  readonly folder: string;
  /** Names of its database files. */
  readonly files: readonly string[];
  /** Its blob store, and how to list the blobs from the first database. */
  readonly blobs?: { readonly local: Blobs; names(db: DatabaseSync): readonly string[] };
  /** For a service with one file that has its own tables in PostgreSQL, instead of a working copy. */
  readonly tables?: OwnTables | undefined;
};

/** How a service moves its rows between its file and its own schema. Each step is atomic and can be repeated. */
export type OwnTables = {
  getSchemaName(link: Link): string;
  /** Replaces the schema's content with the file's, and verifies it. */
  upload(file: DatabaseSync, link: Link, signal?: AbortSignal): Promise<void>;
  /** Empties the file, once the migration is complete. */
  clear(file: DatabaseSync): void;
  /** Replaces the file's content with the schema's, and verifies it. */
  download(file: DatabaseSync, link: Link, signal?: AbortSignal): Promise<void>;
};

/** Where data goes. */
export type Destination = {
  readonly url: string;
  /** Distinguishes this folder from others in the same database. */
  readonly name: string;
  readonly bucket?: BucketOptions | undefined;
};

/** The result of a migration. */
export type Moved = {
  readonly rows: number;
  readonly blobs: number;
  /** Blobs that have a record but couldn't be found. */
  readonly lostBlobs: number;
  /** True if `force` gave up on tables that only PostgreSQL had. */
  readonly lostTables?: boolean;
};

/** Options for {@link moveToSqlite}. */
type MoveBackOptions = { readonly force?: boolean | undefined; readonly signal?: AbortSignal | undefined };

/** Errors that `force` overrides. */
const FORCEABLE_ERRORS = /^(DATABASE_(?!POOLED)|BUCKET_)/;

const BLOB_CONCURRENCY = 4;

/**
 * Migrates a stopped service's data to PostgreSQL, and reads it back to verify it. The database files remain as working
 * copies.
 *
 * @returns Undefined if the data was already there.
 * @throws `ALREADY_RUNNING`, `DATABASE_UNREACHABLE`, `DATABASE_REFUSED`, `DATABASE_POOLED`, `BUCKET_REFUSED`,
 *   `MOVE_CONFLICT`, `MOVE_DIFFERS`.
 */
export async function moveToPostgres(
  layout: StorageLayout,
  { url, name, bucket }: Destination,
  signal?: AbortSignal,
): Promise<Moved | undefined> {
  const { folder, files, blobs } = layout;
  const before = readLink(folder);
  if (before?.moving !== undefined && before.moving !== "there") throw unfinished(folder, before);
  const isThere = before !== undefined && before.moving === undefined;
  if (isThere && (databaseName(before.url) !== databaseName(url) || (bucket && bucket.url !== before.bucket?.url)))
    throw conflict(
      `The data of ${folder} is in PostgreSQL at ${databaseName(before.url)} already. ` +
        "To move it elsewhere, first run quorate migrate --to sqlite.",
    );
  if (isThere) return undefined;
  const link: Link = {
    url,
    id: before?.id ?? crypto.randomUUID(),
    failoverSeconds: 10,
    bucket: bucket && { accessKeyId: "", secretAccessKey: "", ...bucket },
  };
  return await withMember(link, (member) =>
    withFiles(layout, async (databases) => {
      if (before === undefined && databases.some((db) => new Tables(db).position() !== undefined))
        throw conflict(
          `${folder} is a copy of data in PostgreSQL, but its database.json is gone. Copy that from another machine.`,
        );
      await checkDestination(member, link, name);
      await writeLink(folder, { ...link, moving: "there" });
      const { session } = member;
      session.query(
        "INSERT INTO quorate.folder (id, name) VALUES ($1, $2) ON CONFLICT (id) DO UPDATE SET name = $2, " +
          "taken_by = NULL",
        [link.id, name],
      );
      session.query("INSERT INTO quorate.store (folder, file) SELECT $1, unnest($2::text[]) ON CONFLICT DO NOTHING", [
        link.id,
        layout.tables ? [] : files,
      ]);
      if (!member.tryLead()) throw member.busy();
      await layout.tables?.upload(databases[0] as DatabaseSync, link, signal);
      const rows = layout.tables
        ? countRows(databases)
        : databases.reduce((sum, db, index) => sum + upload(db, member.store(files[index] as string)), 0);
      const names = blobs?.names(databases[0] as DatabaseSync) ?? [];
      const copied = blobs ? await withBlobs(link, (remote) => copyBlobs(names, blobs.local, remote, signal)) : 0;
      signal?.throwIfAborted();
      const lostBlobs = names.length - copied;
      await writeLink(folder, { ...link, lostBlocks: lostBlobs || undefined });
      for (const blob of names) await blobs?.local.remove(blob);
      layout.tables?.clear(databases[0] as DatabaseSync);
      return { rows, blobs: copied, lostBlobs };
    }),
  );
}

/**
 * Migrates data back into its folder and deletes it from PostgreSQL. The service must be stopped on all machines. Other
 * copies of the folder refuse to start afterward.
 *
 * @param options With `force`, the working copy is used if PostgreSQL is gone or behind, and blobs may be lost.
 * @returns Undefined if the data was already local.
 * @throws `ALREADY_RUNNING`, `STATE_MOVED`; without `force` also `DATABASE_UNREACHABLE`, `DATABASE_BEHIND`,
 *   `BLOCKS_MISSING`.
 */
export async function moveToSqlite(layout: StorageLayout, options: MoveBackOptions = {}): Promise<Moved | undefined> {
  const { folder, blobs } = layout;
  const link = readLink(folder);
  if (link === undefined && options.force !== true) return undefined;
  const bear = (error: unknown): false => tolerateLoss(error, options);
  const isTaken =
    link && (await withMember(link, (member) => download(layout, link, member, options)).then(() => true, bear));
  return await withFiles(layout, async (databases) => {
    const names = blobs?.names(databases[0] as DatabaseSync) ?? [];
    const bucket = link?.bucket && createBucketBlobs(link.bucket, link.id, options.signal);
    if (bucket && blobs && !isTaken) await copyBlobs(names, bucket, blobs.local, options.signal).catch(bear);
    const arrived: string[] = [];
    for (const name of names) if ((await blobs?.local.get(name)) !== undefined) arrived.push(name);
    if (isTaken) for (const name of arrived) await bucket?.remove(name).catch(bear);
    for (const db of databases) new Tables(db).setPosition(undefined);
    const rows = countRows(databases);
    await rm(linkFile(folder), { force: true });
    return {
      rows,
      blobs: arrived.length,
      lostBlobs: names.length - arrived.length,
      ...(layout.tables && !isTaken && link && { lostTables: true }),
    };
  });
}

function countRows(databases: readonly StateDatabase[]): number {
  let count = 0;
  for (const db of databases) for (const _ of new Tables(db).rows()) count += 1;
  return count;
}

function tolerateLoss(error: unknown, { force }: MoveBackOptions): false {
  if (force === true && isQuorateError(error) && FORCEABLE_ERRORS.test(error.code)) return false;
  throw error;
}

async function fetchBlobs(layout: StorageLayout, link: Link, { force, signal }: MoveBackOptions): Promise<void> {
  const { blobs, folder } = layout;
  if (blobs === undefined) return;
  const names = await withFiles(layout, async ([db]) => blobs.names(db as DatabaseSync));
  const lost = names.length - (await withBlobs(link, (remote) => copyBlobs(names, remote, blobs.local, signal)));
  if (lost <= (link.lostBlocks ?? 0) || force === true) return;
  throw new FatalError(
    "BLOCKS_MISSING",
    `${lost} of ${names.length} blocks aren't in ${link.bucket?.url ?? "PostgreSQL"}. Nothing was deleted. ` +
      `Check ${linkFile(folder)} and run this again, or add --force to go on without them.`,
    { docsPath },
  );
}

/** Afterward, the folder has all data, and PostgreSQL only records who took it. */
async function download(layout: StorageLayout, link: Link, member: Member, options: MoveBackOptions): Promise<void> {
  const { folder, files, tables } = layout;
  const { signal } = options;
  // If the migration to PostgreSQL never finished, the folder still has everything.
  const hasArrived = link.moving !== "there";
  const move = hasArrived ? (link.moving ?? crypto.randomUUID()) : link.id;
  const found = member.find();
  if (found === undefined ? !hasArrived : found.takenBy === move) return;
  if (!member.tryLead({ evenIfBehind: options.force })) throw member.busy();
  if (hasArrived) {
    for (const file of files) {
      try {
        if (tables === undefined) WorkingCopy.open(join(folder, file), () => member.store(file)).close();
        else await withFiles(layout, ([db]) => tables.download(db as DatabaseSync, link, signal));
      } catch (error) {
        // Without a working copy that's ahead, PostgreSQL has the only data, which must not be deleted.
        if (tables !== undefined && !isQuorateError(error, "DATABASE_BEHIND")) throw error;
        tolerateLoss(error, options);
      }
    }
    await writeLink(folder, { ...link, moving: move });
    await fetchBlobs(layout, link, options).catch((error: unknown) => tolerateLoss(error, options));
  }
  signal?.throwIfAborted();
  const { session } = member;
  session.query("BEGIN");
  for (const file of member.files()) pruneRows(member.store(file), Number.MAX_SAFE_INTEGER, "true");
  if (tables) session.query(`DROP SCHEMA IF EXISTS ${tables.getSchemaName(link)} CASCADE`, [], BULK_TIMEOUT_MS);
  for (const table of ["store", "block"])
    session.query(`DELETE FROM quorate.${table} WHERE folder = $1`, [link.id], BULK_TIMEOUT_MS);
  session.query("UPDATE quorate.folder SET name = NULL, taken_by = $2 WHERE id = $1", [link.id, move]);
  session.query("COMMIT");
}

/** Validates the destination before the folder is changed. */
async function checkDestination({ session }: Member, link: Link, name: string): Promise<void> {
  session.query(schema);
  if (session.query("SELECT FROM quorate.folder WHERE name = $1 AND id != $2", [name, link.id]).length > 0)
    throw conflict(
      `PostgreSQL at ${databaseName(link.url)} has data called "${name}" already. To add a machine to it, copy ` +
        "the folder of the first with quorate backup and quorate restore. " +
        "For something else, use another database or --name.",
    );
  if (link.bucket !== undefined) await checkBucket(link.bucket);
}

/** Returns the number of rows. */
function upload(db: StateDatabase, store: Store): number {
  const tables = new Tables(db);
  const all = { frame: tables.frame(), rows: tables.rows(), isWhole: true };
  const position = writeCommit(store, readHead(store), all, () => store.session.query("BEGIN"));
  const [here, there] = [digestRows(tables.rows()), digestRows(readSince(store, 0).rows)];
  if (here.sum !== there.sum) throw differs(db.path);
  store.session.query("COMMIT");
  inTransaction(db, () => tables.setPosition(position));
  return here.count;
}

/** An order-independent digest. */
function digestRows(rows: Iterable<Row>): { readonly count: number; readonly sum: bigint } {
  const digest = { count: 0, sum: 0n };
  for (const { tbl, key, body } of rows) {
    digest.count += 1;
    digest.sum += BigInt(`0x${hash("sha256", `${tbl}\n${key}\n${body}`)}`);
  }
  return digest;
}

/** Returns the number of blobs. */
async function copyBlobs(
  names: readonly string[],
  from: Blobs,
  to: Blobs,
  signal: AbortSignal | undefined,
): Promise<number> {
  const queue = names.values();
  let count = 0;
  const copy = async (): Promise<void> => {
    for (const name of queue) {
      signal?.throwIfAborted();
      const bytes = await from.get(name);
      if (bytes === undefined) continue;
      await to.put(name, bytes);
      const arrived = await to.get(name);
      if (arrived === undefined || Buffer.compare(bytes, arrived) !== 0) throw differs(name);
      count += 1;
    }
  };
  for (const ended of await Promise.allSettled(Array.from({ length: BLOB_CONCURRENCY }, copy)))
    if (ended.status === "rejected") throw ended.reason;
  return count;
}

async function withMember<T>(link: Link, work: (member: Member) => Promise<T>): Promise<T> {
  const member = new Member(link);
  return await work(member).finally(() => member.session.close());
}

async function withBlobs<T>(link: Link, work: (blobs: Blobs) => Promise<T>): Promise<T> {
  const blobs = await openBlobs(link);
  return await work(blobs).finally(() => blobs.close());
}

/** Opens the files directly, even if they're working copies. */
async function withFiles<T>(
  { folder, files }: StorageLayout,
  work: (databases: readonly StateDatabase[]) => Promise<T>,
): Promise<T> {
  const databases: StateDatabase[] = [];
  try {
    for (const path of files.map((file) => join(folder, file)))
      databases.push(openDatabase(path, { openCopy: (lock) => new StateDatabase(path, lock, false) }));
    return await work(databases);
  } finally {
    for (const db of databases) db.close();
  }
}

function writeLink(folder: string, link: Link): Promise<void> {
  return replaceSecretFile(linkFile(folder), `${JSON.stringify(link, undefined, 2)}\n`);
}

function conflict(message: string): FatalError {
  return new FatalError("MOVE_CONFLICT", message, { docsPath });
}

function differs(what: string): FatalError {
  return new FatalError(
    "MOVE_DIFFERS",
    `What was stored of ${what} doesn't read back the same. Nothing is lost. Check the server and try again.`,
    { docsPath },
  );
}
