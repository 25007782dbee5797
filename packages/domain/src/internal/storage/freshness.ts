// Whether imports still confirm the records. Times are in Unix seconds.
import type { Dataset } from "../context.ts";
import { IS_DEFAULT } from "../sources/names.ts";
import type { StoredRecord } from "./records.ts";
import type { State } from "./state.ts";

/** What a dataset's imports no longer confirm. */
export type Unconfirmed = {
  /** Current records in the last third of `maxRecordAgeS`. */
  readonly expiring: number;
  /** Current records that are older, and give no answers. */
  readonly expired: number;
  /** When the first of the expiring ones expires, in Unix seconds. */
  readonly expiresAt?: number | undefined;
  /** Records that end within a month, or have ended, on a last day that their mapping fixes. Absent without any. */
  readonly ending?: { readonly records: number; readonly at: number };
};

/** With 60 days, a monthly import can be over a week late before the warning. */
const WARNING_SHARE = 2 / 3;

/** How long before a mapping's fixed last day the warning begins. */
const FIXED_END_WARNING_S = 31 * 86_400;

/** Whether a record is too old to answer. A dataset with history still answers about the time before that. */
export function isExpired(
  { body, confirmedAt }: StoredRecord,
  { definition }: Dataset,
  maxAgeS: number | undefined,
  { asOf, now }: { readonly asOf: number; readonly now: number },
): boolean {
  // No current export repeats history that was stored without a confirmation.
  if (definition.history && confirmedAt === 0 && body.validUntil < now) return false;

  const time = definition.history ? asOf : now;
  return maxAgeS !== undefined && time > confirmedAt + maxAgeS;
}

/** Counts what a dataset's imports no longer confirm. */
export function countUnconfirmed(
  { db }: State,
  datasetId: number,
  maxAgeS: number | undefined,
  now: number,
): Unconfirmed {
  const ending = findEnding(db, datasetId, now);
  if (maxAgeS === undefined) return { expiring: 0, expired: 0, ...ending };

  // A record that ends before it would expire needs no confirmation.
  const selectAged = db.prepare(
    `SELECT coalesce(sum(n), 0) AS n, min(confirmed_at) + :maxAgeS AS first FROM record_tally
     WHERE confirmed_at >= :since AND confirmed_at < :before AND dataset_id = :datasetId
     AND valid_until > max(:now, confirmed_at + :maxAgeS)`,
  );
  const readAged = (since: number, before: number) =>
    selectAged.get({ datasetId, maxAgeS, now, since, before }) as { n: number; first: number | null };

  const expired = readAged(0, now - maxAgeS);
  const expiring = readAged(now - maxAgeS, now - maxAgeS * WARNING_SHARE);
  return { expiring: expiring.n, expired: expired.n, expiresAt: expiring.first ?? undefined, ...ending };
}

function findEnding(db: State["db"], datasetId: number, now: number): Pick<Unconfirmed, "ending"> {
  // A source's jobs are counted instead of its records, which are dropped once they're over.
  const select = db.prepare(
    `SELECT sum(jobs) AS records, min(valid_until) AS at FROM (
       SELECT name, min(valid_until) AS valid_until, jobs FROM fixed_end JOIN source USING (dataset_id)
       WHERE name = fixed_end.source AND dataset_id = :datasetId AND jobs > 0 AND valid_until < :before GROUP BY name
     ) WHERE EXISTS
       (SELECT 1 FROM alias WHERE dataset_id = :datasetId AND source = name AND ends_at >= min(:now, valid_until))`,
  );
  const found = select.get({ datasetId, now, before: now + FIXED_END_WARNING_S });
  const { records, at } = found as Record<string, number | null>;
  return records && at ? { ending: { records, at } } : {};
}

/** Stores the last day that an import's mapping fixes for each topic, if it does. */
export function setFixedEnds(
  { db }: State,
  datasetId: number,
  source: string,
  ends: Iterable<readonly [topic: bigint, validUntil: number | undefined]>,
): void {
  const upsert = db.prepare(
    "INSERT INTO fixed_end VALUES (?, ?, ?, ?) ON CONFLICT DO UPDATE SET valid_until = excluded.valid_until",
  );
  for (const [topic, validUntil] of ends) upsert.run(datasetId, source, `${topic}`, validUntil ?? null);
}

/** The number of people who have a current job in the default source. */
export function countUnsourced({ db }: State, datasetId: number, now: number): number {
  const select = db.prepare(
    `SELECT count(DISTINCT subject_id) AS n FROM alias WHERE dataset_id = ? AND ${IS_DEFAULT} AND ends_at >= ?`,
  );
  return select.get(datasetId, now)?.n as number;
}
