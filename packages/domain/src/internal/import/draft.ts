// A throwaway copy of the database. An import without a source is worked out there, while the server goes on.
import { rmSync } from "node:fs";
import { backup } from "node:sqlite";
import { StateDatabase } from "@quorate/service/internal";
import type { Dataset } from "../context.ts";
import { createRecords, isUnsourced, type RecordBody, type StoredRecord } from "../storage/records.ts";
import { IS_LIVE } from "../storage/schema.ts";
import type { State } from "../storage/state.ts";
import { createSubjects, type StoredSubject, type Subjects } from "../storage/subjects.ts";
import type { SubjectChange } from "./changes.ts";

/** One dataset's records without a source. They have no leaves here. Times are in Unix seconds. */
export type DraftRecords = {
  /** A subject's records, ordered by ID. */
  of(subjectId: number): readonly StoredRecord[];
  /** Whether a subject had records, and has none left. */
  isFormer(subjectId: number): boolean;
  /** Its ID is higher than all earlier ones. */
  add(subjectId: number, body: RecordBody): void;
  /** Notes that the import lists a record again. */
  confirm(record: StoredRecord): void;
  /** Ends a record before another begins, or removes it if no validity remains. */
  end(record: StoredRecord, validUntil: number): void;
  /** The records that last until a time, or longer. It decrypts nothing. */
  listLasting(time: number): Iterable<Pick<StoredRecord, "id" | "subjectId">>;
};

/** A copy in which changes are tracked. */
export type Draft = {
  readonly subjects: Subjects;
  readonly records: DraftRecords;
  /** The highest IDs before the import. */
  readonly last: { readonly subject: number; readonly record: number };
  /** Notes that a subject was added, or may have other ID details. */
  touch(subject: StoredSubject): void;
  /** Lists what changed. Each of these groups of subjects stays together. */
  listChanges(groups: readonly (readonly StoredSubject[])[]): Iterable<readonly SubjectChange[]>;
  close(): void;
};

/** Large, because people are looked up by random tags. */
const CACHE_KIB = 24_576;
/** Copying in one step gives a snapshot, while a write between two steps would start the copy over. */
const ALL_PAGES = 2 ** 31 - 1;

const getDraftPath = ({ db }: Pick<State, "db">): string => `${db.path}.draft`;

/** Deletes the copy that a killed import left behind. */
export function dropDraft(state: Pick<State, "db">): void {
  for (const suffix of ["", "-journal", "-wal", "-shm"]) rmSync(getDraftPath(state) + suffix, { force: true });
}

/** Copies the database on another thread. `now` is in Unix seconds. */
export async function openDraft(live: State, dataset: Dataset, now: number): Promise<Draft> {
  const db = await copyDatabase(live);
  const state = {
    db,
    vault: live.vault,
    close() {
      db.close();
      dropDraft(live);
    },
  };
  db.exec("CREATE TABLE touched (subject_id INTEGER PRIMARY KEY, has_papers INTEGER NOT NULL)");
  const markTouched = db.prepare(
    "INSERT INTO touched VALUES (?, ?) ON CONFLICT DO UPDATE SET has_papers = has_papers OR excluded.has_papers",
  );
  const selectTouched = db.prepare(
    "SELECT subject_id, has_papers FROM touched WHERE subject_id >= ? ORDER BY 1 LIMIT 1",
  );
  const readLast = (table: string): number =>
    db.prepare(`SELECT coalesce(max(id), 0) AS id FROM ${table}`).get()?.id as number;

  const subjects = createSubjects(state);
  const last = { subject: readLast("subject"), record: readLast("record") };
  const records = createDraftRecords(state, dataset, now, (id) => markTouched.run(id, 0));

  const readChange = ({ subject_id, has_papers }: Record<string, unknown>): SubjectChange => {
    const subjectId = subject_id as number;
    const unsourced = records.of(subjectId).map(({ body, confirmedAt }) => ({ body, confirmedAt }));
    if (has_papers === 0) return { subjectId, unsourced };

    const { id: _, ...subject } = subjects.byId(subjectId);
    if (subjectId > last.subject) return { subjectId, added: subject, unsourced };
    return { subjectId, papers: subject.papers ?? subject.otherSpelling, unsourced };
  };

  return {
    subjects,
    records,
    last,
    touch: ({ id }) => void markTouched.run(id, 1),
    *listChanges(groups) {
      const listed = new Set<unknown>();
      for (const group of groups) {
        const ids = group.map(({ id }) => id).filter((id) => !listed.has(id));
        for (const id of ids) listed.add(id);
        yield ids.flatMap((id) => {
          const row = selectTouched.get(id);
          return row?.subject_id === id ? readChange(row) : [];
        });
      }
      for (let row = selectTouched.get(0); row !== undefined; row = selectTouched.get((row.subject_id as number) + 1))
        if (!listed.has(row.subject_id)) yield [readChange(row)];
    },
    close: state.close,
  };
}

async function copyDatabase(live: State): Promise<StateDatabase> {
  const reader = new StateDatabase(live.db.path, undefined, true);
  try {
    dropDraft(live);
    await backup(reader, getDraftPath(live), { rate: ALL_PAGES });
  } catch (error) {
    dropDraft(live);
    throw error;
  } finally {
    reader.close();
  }

  const db = new StateDatabase(getDraftPath(live), undefined, false);
  db.exec(`PRAGMA journal_mode = MEMORY; PRAGMA synchronous = OFF; PRAGMA cache_size = -${CACHE_KIB}`);
  for (const { name } of db.prepare("SELECT name FROM sqlite_schema WHERE type = 'trigger'").all())
    db.exec(`DROP TRIGGER "${name}"`);
  // It's never committed.
  db.exec("BEGIN");
  return db;
}

function createDraftRecords(
  state: State,
  dataset: Dataset,
  now: number,
  onChange: (subjectId: number) => void,
): DraftRecords {
  const { db, vault } = state;
  const stored = createRecords(state);
  const nextId = db.prepare("SELECT coalesce(max(id), 0) + 1 AS id FROM record");
  const insert = db.prepare(
    "INSERT INTO record (id, dataset_id, subject_id, body, valid_until, confirmed_at) VALUES (?, ?, ?, ?, ?, ?)",
  );
  const setConfirmed = db.prepare("UPDATE record SET confirmed_at = ? WHERE id = ?");
  const setBody = db.prepare("UPDATE record SET body = ?, valid_until = ? WHERE id = ?");
  const remove = db.prepare("UPDATE record SET leaf = '0' WHERE id = ?");
  const selectFormer = db.prepare("SELECT 1 FROM former WHERE subject_id = ? AND dataset_id = ?");
  const selectLasting = db.prepare(
    `SELECT id, subject_id AS subjectId FROM record WHERE dataset_id = ? AND valid_until >= ? AND is_derived = 0
     AND ${IS_LIVE}`,
  );
  const seal = (id: number, body: RecordBody): Uint8Array => vault.seal(`record/${id}`, body);

  return {
    of: (subjectId) => stored.of(subjectId, dataset.id).filter(isUnsourced),
    isFormer: (subjectId) => selectFormer.get(subjectId, dataset.id) !== undefined,
    add(subjectId, body) {
      const id = nextId.get()?.id as number;
      insert.run(id, dataset.id, subjectId, seal(id, body), body.validUntil, now);
      onChange(subjectId);
    },
    confirm({ id, subjectId }) {
      setConfirmed.run(now, id);
      onChange(subjectId);
    },
    end({ id, subjectId, body }, validUntil) {
      if (validUntil < body.validFrom) remove.run(id);
      else setBody.run(seal(id, { ...body, validUntil }), validUntil, id);
      onChange(subjectId);
    },
    listLasting: (time) => selectLasting.iterate(dataset.id, time) as Iterable<{ id: number; subjectId: number }>,
  };
}
