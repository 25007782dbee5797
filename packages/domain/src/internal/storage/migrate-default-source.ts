// Formats up to 7 stored the records of imports without a source directly, with `is_derived = 0`. This turns them into
// jobs of the default source, from which the same records follow. So their leaves, consents and budgets stay.
import { rmSync } from "node:fs";
import { inTransaction } from "@quorate/chain/internal/sqlite";
import { systemClock, unixSeconds } from "@quorate/core/internal";
import { NO_END } from "@quorate/proofs/internal";
import { type Dataset, readDatasets } from "../context.ts";
import { createChangeWriter, type SubjectChange } from "../import/changes.ts";
import { readCommitted, recoverImport } from "../import/journal.ts";
import { getZero, type Job, type JobValue } from "../sources/career.ts";
import { type DefaultPart, listDefaultParts } from "../sources/names.ts";
import { createCareers } from "./careers.ts";
import { setFixedEnds } from "./freshness.ts";
import type { RecordBody } from "./records.ts";
import { IS_LIVE } from "./schema.ts";
import { saveSource } from "./sources.ts";
import type { State } from "./state.ts";
import { createSubjects, type StoredSubject } from "./subjects.ts";

type OldRecord = {
  readonly body: RecordBody & {
    /** For a sum across references: the subjects whose rows it includes. */
    readonly sumOf?: readonly number[];
    /** Some of the sum's parts have ended or moved to a source. `sumOf` lists the others. */
    readonly isStaleSum?: true;
  };
  readonly confirmedAt: number;
};

/** By subject ID. */
type OldRecords = Map<number, readonly OldRecord[]>;

/** A value, and the subject under whose reference it was imported. */
type Share = { readonly ownerId: number; readonly value: JobValue; readonly confirmedAt: number };

const DAY_S = 86_400;

/** Moves such records atomically, including those of an import that was committed but not finished. Idempotent. */
export function migrateToDefaultSource(state: State): void {
  const { db } = state;
  // A killed import left its copy of the database behind.
  for (const suffix of ["", "-journal", "-wal", "-shm"]) rmSync(`${db.path}.draft${suffix}`, { force: true });

  const { datasetId, changes } = readCommitted(state);
  const staged = changes.flatMap(({ subjectId, unsourced }: SubjectChange & { unsourced?: OldRecord[] }) =>
    unsourced === undefined ? [] : [[subjectId, unsourced] as const],
  );
  if (staged.length === 0 && db.prepare("SELECT 1 FROM record_tally WHERE is_derived = 0").get() === undefined) return;

  const datasets = readDatasets(db);
  inTransaction(db, () => {
    const all = datasets.map((dataset) => {
      const records = new Map([...readOldRecords(state, dataset), ...(dataset.id === datasetId ? staged : [])]);
      return { dataset, records };
    });
    // Naming `confirmed_at` runs the trigger that keeps the tally.
    db.exec(`UPDATE record SET is_derived = 1, confirmed_at = confirmed_at WHERE is_derived = 0 AND ${IS_LIVE}`);
    recoverImport(state, datasets);
    for (const { dataset, records } of all) migrateDataset(state, datasets, dataset, records);
  });
}

function readOldRecords({ db, vault }: State, dataset: Dataset): OldRecords {
  const select = db.prepare(
    `SELECT id, subject_id, body, confirmed_at FROM record WHERE dataset_id = ? AND is_derived = 0 AND ${IS_LIVE}`,
  );
  const records = new Map<number, OldRecord[]>();
  for (const row of select.iterate(dataset.id)) {
    const body = vault.open<OldRecord["body"]>(`record/${row.id}`, row.body as Uint8Array);
    records.getOrInsert(row.subject_id as number, []).push({ body, confirmedAt: row.confirmed_at as number });
  }
  return records;
}

function migrateDataset(state: State, datasets: readonly Dataset[], dataset: Dataset, records: OldRecords): void {
  const [subjects, careers] = [createSubjects(state), createCareers(state)];
  const now = unixSeconds(systemClock);
  const parts = listDefaultParts(dataset.definition);

  const jobsByHolder = new Map<number, readonly Job[]>();
  for (const [holderId, shares] of groupShares(dataset, records)) {
    const jobs = [...Map.groupBy(shares, ({ ownerId }) => ownerId)].flatMap(([ownerId, own]) =>
      parts.flatMap((part) => toJob(subjects.byId(ownerId), part, own, now) ?? []),
    );
    jobsByHolder.set(holderId, jobs);
  }

  const jobsBySource = Map.groupBy([...jobsByHolder.values()].flat(), ({ source }) => source);
  for (const part of parts) savePart(state, dataset, part, jobsBySource.get(part.source) ?? [], now);

  const write = createChangeWriter(state, datasets, dataset, now);
  for (const [subjectId, added] of jobsByHolder) {
    const { jobs = [], doubts = [] } = careers.of(subjectId, dataset.id) ?? {};
    write({ subjectId, career: { jobs: [...jobs, ...added], doubts } });
  }
}

/** Groups values by the subject who will hold their jobs. All jobs of summed references go to the one with the sum. */
function groupShares({ definition }: Dataset, records: OldRecords): ReadonlyMap<number, readonly Share[]> {
  const holders = new Map<number, number>();
  for (const [id, own] of records)
    for (const ownerId of own.flatMap(({ body }) => body.sumOf ?? [])) holders.set(ownerId, holders.get(id) ?? id);

  const shares = new Map<number, Share[]>([...records.keys()].map((id) => [id, []]));
  for (const [id, own] of records) {
    for (const { body, confirmedAt } of own) {
      const { sumOf, isStaleSum, ...value } = body;
      const owners = [...new Set(sumOf ?? [id])];
      const sumParts = owners.length + Number(isStaleSum === true);
      for (const [n, ownerId] of owners.entries()) {
        const part = n === 0 ? value : { ...value, values: [getZero(definition, value)] };
        const share = { ownerId, value: sumParts > 1 ? { ...part, sumParts } : part, confirmedAt };
        shares.get(holders.get(id) ?? id)?.push(share);
      }
    }
  }
  return shares;
}

function toJob(owner: StoredSubject, part: DefaultPart, shares: readonly Share[], now: number): Job | undefined {
  const own = shares.filter(({ value }) => value.topic === part.topic);
  if (own.length === 0) return undefined;

  const values = own.map(({ value }) => value);
  const lasting = own.filter(({ value }) => value.validUntil >= now);
  const listedAt =
    lasting.length > 0
      ? Math.min(...lasting.map(({ confirmedAt }) => confirmedAt))
      : Math.max(...own.map(({ confirmedAt }) => confirmedAt));
  // Only a sum shows that two jobs overlapped.
  const since = toDay(listedAt);
  const through = lasting.some(({ value }) => value.sumParts !== undefined) ? since : since - 1;

  return {
    source: part.source,
    number: owner.reference,
    papers: owner.papers,
    attributes: part.attributes,
    values,
    startsAt: Math.min(...values.map(({ validFrom }) => validFrom)),
    endsAt: Math.max(...values.map(({ validUntil }) => validUntil)),
    since,
    through,
    listedAt,
  };
}

function savePart(state: State, dataset: Dataset, part: DefaultPart, jobs: readonly Job[], now: number): void {
  if (jobs.length === 0) return;

  const select = state.db.prepare(
    "SELECT valid_until FROM fixed_end WHERE dataset_id = ? AND source = '' AND topic = ?",
  );
  const stored = select.get(dataset.id, `${part.topic}`);
  const fixedEnd = stored === undefined ? findProposedEnd(jobs) : ((stored.valid_until as number | null) ?? undefined);
  setFixedEnds(state, dataset.id, part.source, [[part.topic, fixedEnd]]);

  const importedAt = jobs.reduce((latest, { listedAt }) => Math.max(latest, listedAt), 0);
  const current = jobs.filter(({ endsAt }) => endsAt >= Math.min(now, fixedEnd ?? now));
  const summary = { asOf: toDay(importedAt), importedAt, jobs: current.length, heldBack: 0 };
  saveSource(state, dataset.id, { name: part.source, attributes: part.attributes, ...summary });
}

/** Formats before 7 didn't store a mapping's last day. It was the December 31 that was proposed for everyone. */
function findProposedEnd(jobs: readonly Job[]): number | undefined {
  const isYearEnd = (time: number): boolean =>
    time < NO_END && new Date(time * 1_000).toISOString().includes("-12-31T");
  const countLater = (time: number): number => jobs.filter(({ endsAt }) => endsAt > time).length;

  const byEnd = [...Map.groupBy(jobs, ({ endsAt }) => endsAt)].filter(([end]) => isYearEnd(end));
  return byEnd.find(([end, ending]) => ending.length > 2 * countLater(end))?.[0];
}

function toDay(time: number): number {
  return time - (time % DAY_S);
}
