import { isDeepStrictEqual } from "node:util";
import { FatalError } from "@quorate/core";
import {
  attributeOf,
  type DatasetDefinition,
  leafOf,
  type RecordData,
  type RecordMeta,
  schemaOf,
  topicOf,
  valuesOf,
} from "@quorate/proofs/internal";
import type { Dataset } from "../context.ts";
import type { State } from "./state.ts";
import type { StoredSubject, SubjectKeys } from "./subjects.ts";
import { createUses } from "./uses.ts";

/** A record as stored. Its definition comes from its dataset. */
export type RecordBody = RecordMeta & {
  /** The index of the attribute or schema. */
  readonly topic: bigint;
  readonly values: readonly bigint[];
};

/** A stored record. */
export type StoredRecord = {
  readonly id: number;
  readonly datasetId: number;
  readonly subjectId: number;
  readonly body: RecordBody;
  /**
   * The leaf that the tree should have: 0 if a correction removed the record, and undefined until the subject enrolls.
   */
  readonly leaf: bigint | undefined;
  readonly slot: number | undefined;
  /** The leaf in the latest tree. */
  readonly placed: bigint | undefined;
  /** When an import last listed it, in Unix seconds. 0 for a copy, or if that isn't known. */
  readonly confirmedAt: number;
};

/** A record that an import wants stored. */
export type WantedRecord = Pick<StoredRecord, "body" | "confirmedAt">;

/** Records of a provider. */
export type Records = {
  /** A subject's records in a dataset, ordered by ID. */
  of(subjectId: number, datasetId: number): readonly StoredRecord[];
  /** The copies of those records for the subject's hosted key. A copy's leaf is removed when its record changes. */
  copies(subjectId: number, datasetId: number): readonly StoredRecord[];
  /** Makes or updates a record's copy. */
  copy(dataset: Dataset, record: StoredRecord, hostedKey: SubjectKeys): void;
  /** Makes these the subject's records. An unchanged one keeps its leaf and copy, and so its consents. Call it in a transaction. */
  replace(dataset: Dataset, subject: StoredSubject, wanted: readonly WantedRecord[]): void;
  /** Recomputes a subject's leaves after their keys changed. */
  rekey(datasets: readonly Dataset[], subject: StoredSubject): void;
  /** Recomputes the leaf of a record or a copy after its budget was renewed. */
  rehash(dataset: Dataset, record: StoredRecord, keys: SubjectKeys | undefined): void;
  /** Deletes removed records whose leaves have left the tree, a few thousand at a time. */
  dropRemoved(): void;
  count(datasetId: number): number;
};

/**
 * Expands a stored record with its dataset's definition.
 *
 * @throws FatalError `STATE_CORRUPT` if the dataset has no such attribute or scorecard.
 */
export function toRecordData(definition: DatasetDefinition, body: RecordBody): RecordData {
  const { topic, values, validFrom, validUntil, budget } = body;
  const meta = { validFrom, validUntil, budget };
  const [value] = values;
  const attribute = definition.attributes.find((candidate) => attributeOf(candidate) === topic);
  if (attribute !== undefined && value !== undefined) return { kind: "attribute", attribute, value, ...meta };
  const scorecard = definition.scorecards.find((candidate) => schemaOf(candidate) === topic);
  if (scorecard !== undefined) return { kind: "scorecard", scorecard, values, ...meta };
  throw new FatalError("STATE_CORRUPT", "A record doesn't match anything its dataset defines. Restore a backup.");
}

/** Extracts the stored part of a record. */
export function toStoredBody(record: RecordData): RecordBody {
  const { validFrom, validUntil, budget } = record;
  return { topic: topicOf(record), values: valuesOf(record), validFrom, validUntil, budget };
}

/** The leaf of an empty slot. */
const EMPTY = 0n;
const MAX_DROPPED = 5_000;

/** Whether a record applies at a time in Unix seconds. */
export function isValidAt({ body, leaf }: StoredRecord, time: number): boolean {
  return leaf !== EMPTY && body.validFrom <= time && time <= body.validUntil;
}

/** Whether two records have the same topic, and a time at which both apply. */
export function overlaps(one: RecordBody, other: RecordBody): boolean {
  return one.topic === other.topic && one.validFrom <= other.validUntil && other.validFrom <= one.validUntil;
}

/** Whether two records make the same leaf. */
export function isSameRecord(one: RecordBody, other: RecordBody): boolean {
  return (
    one.topic === other.topic &&
    one.validFrom === other.validFrom &&
    one.validUntil === other.validUntil &&
    one.budget === other.budget &&
    isDeepStrictEqual(one.values, other.values)
  );
}

/** Opens a state's records. */
export function createRecords({ db, vault }: State): Records {
  // An erased record has an empty body.
  const select = db.prepare(
    "SELECT * FROM record WHERE subject_id = ? AND dataset_id = ? AND copy_of IS NULL AND length(body) > 0 ORDER BY id",
  );
  const selectCopies = db.prepare(
    "SELECT * FROM record WHERE subject_id = ? AND dataset_id = ? AND copy_of IS NOT NULL AND length(body) > 0",
  );
  const selectCopy = db.prepare("SELECT id, leaf FROM record WHERE copy_of = ?");
  const upsertCopy = db.prepare(
    `INSERT INTO record (id, dataset_id, subject_id, body, leaf, copy_of) VALUES (?, ?, ?, ?, ?, ?)
     ON CONFLICT (id) DO UPDATE SET body = excluded.body, leaf = excluded.leaf`,
  );
  const removeCopy = db.prepare("UPDATE record SET leaf = '0' WHERE copy_of = ?");
  const nextId = db.prepare("SELECT coalesce(max(id), 0) + 1 AS id FROM record");
  const upsert = db.prepare(
    `INSERT INTO record (id, dataset_id, subject_id, body, leaf, valid_until, confirmed_at, is_derived)
     VALUES (?, ?, ?, ?, ?, ?, ?, 1) ON CONFLICT (id) DO UPDATE SET body = excluded.body, leaf = excluded.leaf,
     valid_until = excluded.valid_until, confirmed_at = excluded.confirmed_at`,
  );
  const setConfirmed = db.prepare("UPDATE record SET confirmed_at = ? WHERE id = ?");
  const drop = db.prepare("DELETE FROM record WHERE id = ?");
  const dropRemoved = db.prepare(
    `DELETE FROM record WHERE id IN
     (SELECT id FROM record WHERE leaf = '0' AND coalesce(placed, '0') = '0' LIMIT ${MAX_DROPPED})`,
  );
  const setLeaf = db.prepare("UPDATE record SET leaf = ? WHERE id = ?");
  const count = db.prepare("SELECT coalesce(sum(n), 0) AS n FROM record_tally WHERE dataset_id = ?");

  const uses = createUses({ db, vault });
  /** There is no leaf until the subject has keys. */
  const computeLeaf = (
    { definition }: Dataset,
    body: RecordBody,
    { id, keys }: Pick<StoredSubject, "id" | "keys">,
  ): bigint | undefined => keys && leafOf(toRecordData(definition, uses.withRenewals(id, body)), keys);

  const context = (id: number): string => `record/${id}`;
  const number = (value: unknown): bigint | undefined => (value === null ? undefined : BigInt(value as string));
  const text = (value: bigint | undefined): string | null => value?.toString() ?? null;
  const read = (row: Record<string, unknown>): StoredRecord => ({
    id: row.id as number,
    datasetId: row.dataset_id as number,
    subjectId: row.subject_id as number,
    body: vault.open<RecordBody>(context(row.id as number), row.body as Uint8Array),
    leaf: number(row.leaf),
    slot: (row.slot as number | null) ?? undefined,
    placed: number(row.placed),
    confirmedAt: (row.confirmed_at as number | null) ?? 0,
  });
  const of = (subjectId: number, datasetId: number): readonly StoredRecord[] =>
    select.all(subjectId, datasetId).map(read);

  const remove = ({ id, slot }: StoredRecord): void => {
    removeCopy.run(id);
    if (slot === undefined) drop.run(id);
    else setLeaf.run(text(EMPTY), id);
  };

  const replace: Records["replace"] = (dataset, subject, wanted) => {
    const stored = of(subject.id, dataset.id).filter((one) => one.leaf !== EMPTY);
    const unused = new Set(stored);
    const take = (fits: (record: StoredRecord) => boolean): StoredRecord | undefined => {
      const found = stored.find((record) => unused.has(record) && fits(record));
      if (found !== undefined) unused.delete(found);
      return found;
    };
    const write = (id: number, { body, confirmedAt }: WantedRecord, leaf: bigint | undefined): void => {
      const sealed = vault.seal(context(id), body);
      upsert.run(id, dataset.id, subject.id, sealed, text(leaf), body.validUntil, confirmedAt);
    };

    const changed: WantedRecord[] = [];
    for (const record of wanted) {
      const same = take(({ body }) => isSameRecord(body, record.body));
      if (same === undefined) changed.push(record);
      else if (same.confirmedAt !== record.confirmedAt) setConfirmed.run(record.confirmedAt, same.id);
    }

    // A new value gets a new slot, since the old one's neighbors can see it change. Other rows are reused.
    for (const record of changed) {
      const earlier =
        take(({ body }) => isSameRecord({ ...body, validUntil: record.body.validUntil }, record.body)) ??
        take(({ body, slot }) => body.topic === record.body.topic && slot === undefined);
      if (earlier !== undefined) removeCopy.run(earlier.id);
      const id = earlier?.id ?? (nextId.get()?.id as number);
      write(id, record, computeLeaf(dataset, record.body, subject));
    }
    for (const record of unused) remove(record);
  };

  return {
    of,
    replace,
    copies: (subjectId, datasetId) => selectCopies.all(subjectId, datasetId).map(read),
    copy(dataset, { id: original, subjectId, body }, hostedKey) {
      const leaf = computeLeaf(dataset, body, { id: subjectId, keys: hostedKey });
      const known = selectCopy.get(original);
      if (known?.leaf === text(leaf)) return;

      const id = (known ?? nextId.get())?.id as number;
      upsertCopy.run(id, dataset.id, subjectId, vault.seal(context(id), body), text(leaf), original);
    },
    rekey(datasets, subject) {
      for (const dataset of datasets) {
        for (const { id, body, leaf } of of(subject.id, dataset.id)) {
          removeCopy.run(id);
          if (leaf !== EMPTY) setLeaf.run(text(computeLeaf(dataset, body, subject)), id);
        }
      }
    },
    rehash: (dataset, { id, subjectId, body }, keys) =>
      void setLeaf.run(text(computeLeaf(dataset, body, { id: subjectId, keys })), id),
    dropRemoved: () => void dropRemoved.run(),
    count: (datasetId) => count.get(datasetId)?.n as number,
  };
}
