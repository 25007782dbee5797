import { FatalError } from "@quorate/core";
import { databaseName, docsPath } from "@quorate/postgres/internal/driver";
import type { Link } from "./link.ts";
import { Session, type SessionOptions } from "./session.ts";
import { behindError, type Store } from "./store.ts";

/** The first half of each folder's advisory lock key: "Quor" in ASCII. */
const LOCK_NAMESPACE = 0x51756f72;

type Folder = { readonly lock: number; readonly takenBy: string | null; readonly isBehind: boolean };

/**
 * One of the processes that share a folder's data. It's the leader while its session holds an advisory lock. Writes use
 * that same session and only go to stores that name it as leader, so both checks fence off a former leader.
 */
export class Member {
  readonly session: Session;
  readonly #link: Link;
  readonly #stores = new Map<string, number>();

  constructor(link: Link, options: SessionOptions = {}) {
    this.#link = link;
    this.session = new Session(link.url, link.failoverSeconds * 1_000, options);
  }

  /** Returns the folder's database row, if it exists. */
  find(): Folder | undefined {
    if (this.session.query("SELECT WHERE to_regclass('quorate.folder') IS NOT NULL").length === 0) return undefined;
    return this.session.query<Folder>(
      'SELECT lock, taken_by AS "takenBy", is_behind AS "isBehind" FROM quorate.folder WHERE id = $1',
      [this.#link.id],
    )[0];
  }

  /** Becomes the leader, unless there is a live one. */
  tryLead({ evenIfBehind = false }: { readonly evenIfBehind?: boolean | undefined } = {}): boolean {
    if (!this.#tryLock(evenIfBehind)) return false;
    this.session.query("UPDATE quorate.store SET leader = $1 WHERE folder = $2", [this.session.id, this.#link.id]);
    return true;
  }

  /** Names of the database files. */
  files(): readonly string[] {
    const stores = this.session.query<{ id: number; file: string }>(
      "SELECT id, file FROM quorate.store WHERE folder = $1 ORDER BY id",
      [this.#link.id],
    );
    for (const { id, file } of stores) this.#stores.set(file, id);
    return stores.map(({ file }) => file);
  }

  store(file: string): Store {
    if (!this.#stores.has(file) && !this.files().includes(file)) throw this.#missing();
    return { session: this.session, id: this.#stores.get(file) as number };
  }

  /** The error for a process that didn't get the lock. */
  busy(advice = "Stop the servers on all machines first."): FatalError {
    return new FatalError(
      "ALREADY_RUNNING",
      `Another process uses this data in PostgreSQL at ${databaseName(this.#link.url)}. ${advice}`,
      { docsPath },
    );
  }

  #tryLock(evenIfBehind: boolean): boolean {
    const folder = this.find();
    if (folder === undefined) throw this.#missing();
    if (folder.takenBy !== null)
      throw new FatalError(
        "STATE_MOVED",
        "This server's data was moved back to SQLite on another machine. Run it there. " +
          "Your other servers may still have their data here.",
        { docsPath },
      );
    if (folder.isBehind && !evenIfBehind) throw behindError();
    // The server doesn't notice a frozen or partitioned client, so terminate its session, using the server's clock.
    this.session.query(
      `SELECT pg_terminate_backend(pid, 1000) FROM pg_locks JOIN pg_stat_activity USING (pid)
       WHERE locktype = 'advisory' AND datname = current_database() AND (classid, objid, objsubid) = ($1, $2, 2)
         AND wait_event_type = 'Client' AND state_change < now() - make_interval(secs => $3)`,
      [LOCK_NAMESPACE, folder.lock, this.#link.failoverSeconds],
    );
    return this.session.query(`SELECT WHERE pg_try_advisory_lock($1, $2)`, [LOCK_NAMESPACE, folder.lock]).length > 0;
  }

  #missing(): FatalError {
    return new FatalError(
      "DATABASE_EMPTY",
      `PostgreSQL at ${databaseName(this.#link.url)} doesn't have this folder's data. Check the URL in ` +
        "database.json. If the data is lost, quorate migrate --to sqlite --force goes on with this machine's copy.",
      { docsPath: `${docsPath}#if-postgresql-is-lost` },
    );
  }
}
