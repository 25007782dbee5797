import type { DatabaseSync, StatementSync } from "node:sqlite";
import { FatalError } from "@quorate/core";
import { docsPath } from "@quorate/postgres/internal/driver";
import { inTransaction, type OpenDatabaseOptions, openDatabase, StateDatabase } from "@quorate/service/internal";
import { behindError, hasPassed, markBehind, readHead, readSince, type Store, writeCommit } from "./store.ts";
import { type Frame, type Position, Tables } from "./tables.ts";

const isSame = (a: Position, b: Position | undefined): boolean => a.version === b?.version && a.stamp === b.stamp;
// `node:sqlite` has no commit hook. A commit that these miss fails: see `Tables.watch`.
const BEGIN = /^\s*BEGIN\b[^;]*;?\s*$/i;
const COMMIT = /^\s*(COMMIT|END)\b[^;]*;?\s*$/i;
const ONLY_PRAGMAS = /^(\s*PRAGMA\s(?!\s*user_version\s*=)[^;]*(;\s*|$))+$/i;

/**
 * A SQLite replica of a store in PostgreSQL. Queries run locally. A transaction first commits its changed rows to
 * PostgreSQL, and fails if it can't, so a successor knows everything that this process has acted on.
 * Only the leader writes.
 */
export class WorkingCopy extends StateDatabase {
  /** Called after other processes' changes were applied. */
  onUpdate: () => void = () => {};
  readonly #store: () => Store;
  readonly #tables = new Tables({ exec: (sql) => super.exec(sql), prepare: (sql) => super.prepare(sql) });
  /** The frame as stored in PostgreSQL. */
  #frame: Frame | undefined;
  /** Set while a transaction is open in PostgreSQL. */
  #held: Store | undefined;

  /** Opens a file and brings it up to date, before its migrations run. */
  static open(path: string, store: () => Store, options: OpenDatabaseOptions = {}): WorkingCopy {
    return openDatabase(path, { ...options, openCopy: (lock) => new WorkingCopy(path, lock, store) }) as WorkingCopy;
  }

  private constructor(path: string, lock: DatabaseSync, store: () => Store) {
    super(path, lock, false);
    this.#store = store;
    try {
      // Without recursive triggers, rows deleted by a REPLACE would be missed.
      super.exec("PRAGMA secure_delete = ON; PRAGMA recursive_triggers = ON");
      if (this.#tables.position() === undefined && !this.#tables.isEmpty())
        throw new FatalError(
          "STATE_NOT_A_COPY",
          `${path} has data of its own, but database.json says that the data is in PostgreSQL. ` +
            "Move the file away to use what PostgreSQL has.",
          { docsPath },
        );
      this.#tables.watch();
      this.#frame = this.#tables.frame();
      this.catchUp();
    } catch (error) {
      this.close();
      throw error;
    }
  }

  /** Applies other processes' commits. */
  catchUp(): void {
    if (isSame(readHead(this.#store()), this.#tables.position())) return;
    try {
      const store = this.#hold("BEGIN ISOLATION LEVEL REPEATABLE READ");
      this.#follow(store, readHead(store));
    } finally {
      this.#release();
    }
  }

  override exec(sql: string): void {
    if (BEGIN.test(sql)) super.exec("BEGIN IMMEDIATE");
    else if (COMMIT.test(sql)) this.#commit();
    else if (ONLY_PRAGMAS.test(sql)) super.exec(sql);
    else this.#transacted(() => super.exec(sql));
  }

  override prepare(sql: string): StatementSync {
    const statement = super.prepare(sql);
    if (/^\s*SELECT\b/i.test(sql) || ONLY_PRAGMAS.test(sql)) return statement;
    for (const method of ["run", "get", "all"] as const) {
      const call = statement[method].bind(statement) as (...values: unknown[]) => never;
      statement[method] = (...values: unknown[]) => this.#transacted(() => call(...values));
    }
    statement.iterate = (...values: unknown[]) => statement.all(...(values as [])).values();
    return statement;
  }

  #transacted<R>(work: () => R): R {
    return this.isTransaction ? work() : inTransaction(this, work);
  }

  #commit(): void {
    const tables = this.#tables;
    const frame = tables.frame();
    const isWhole = frame.layout !== this.#frame?.layout;
    if (!isWhole && frame.counters === this.#frame?.counters && !tables.hasChanges()) {
      this.#release();
      super.exec("COMMIT");
      return;
    }
    const store = this.#held ?? this.#store();
    try {
      const rows = isWhole ? tables.rows() : tables.changes();
      const begin = (): Store => this.#held ?? this.#hold();
      tables.setPosition(writeCommit(store, tables.position() as Position, { frame, rows, isWhole }, begin));
      tables.clearChanges();
      this.#held?.session.query("COMMIT");
      this.#held = undefined;
      super.exec("COMMIT");
      this.#frame = frame;
      if (isWhole) tables.watch();
    } catch (error) {
      // PostgreSQL may now be ahead of this file. The next session will detect that.
      store.session.abandon(error as Error);
      throw error;
    }
  }

  #follow(store: Store, head: Position): void {
    const own = this.#tables.position();
    if (isSame(head, own)) return;
    if (own !== undefined && !hasPassed(store, own)) {
      this.#release();
      markBehind(store);
      throw behindError();
    }
    const { frame, rows, isWhole } = readSince(store, own?.version ?? 0);
    super.exec("PRAGMA foreign_keys = OFF; BEGIN IMMEDIATE");
    try {
      if (isWhole) this.#tables.load(frame, rows);
      else this.#tables.update(frame, rows);
      this.#tables.setPosition(head);
      super.exec("COMMIT");
    } catch (error) {
      if (this.isTransaction) super.exec("ROLLBACK");
      this.#tables.watch();
      throw error;
    } finally {
      super.exec("PRAGMA foreign_keys = ON");
    }
    this.#frame = this.#tables.frame();
    this.onUpdate();
  }

  #hold(begin = "BEGIN ISOLATION LEVEL READ COMMITTED"): Store {
    this.#release();
    const store = this.#store();
    store.session.query(begin);
    this.#held = store;
    return store;
  }

  #release(): void {
    const held = this.#held;
    this.#held = undefined;
    try {
      held?.session.query("ROLLBACK");
    } catch {
      // The session has ended, and its transaction with it.
    }
  }
}
