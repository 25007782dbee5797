// Whether imports still confirm the records. Times are in Unix seconds.
import type { Dataset } from "../context.ts";
import type { StoredRecord } from "./records.ts";
import { IS_LIVE } from "./schema.ts";
import type { State } from "./state.ts";

/** What a dataset's imports no longer confirm. */
export type Unconfirmed = {
  /** People who still get answers, although the last import had no value for them. 0 once its mapping has `lists`. */
  readonly missing: number;
  /** Current records in the last third of `maxRecordAgeS`. */
  readonly expiring: number;
  /** Current records that are older, and give no answers. */
  readonly expired: number;
  /** When the first of the expiring ones expires, in Unix seconds. */
  readonly expiresAt?: number | undefined;
};

/** With 60 days, a monthly import can be over a week late before the warning. */
const WARNING_SHARE = 2 / 3;

/** Whether a record is too old to answer. A dataset with history still answers about the time before that. */
export function isExpired(
  { body, confirmedAt }: StoredRecord,
  { definition }: Dataset,
  maxAgeS: number | undefined,
  { asOf, now }: { readonly asOf: number; readonly now: number },
): boolean {
  // No current export repeats the history that an earlier release imported.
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
  const selectMissing = db.prepare("SELECT coalesce(max(people), 0) AS n FROM missing WHERE dataset_id = ?");
  const missing = selectMissing.get(datasetId)?.n as number;
  if (maxAgeS === undefined) return { missing, expiring: 0, expired: 0 };

  // A record that ends before it would expire needs no confirmation.
  const selectAged = db.prepare(
    `SELECT count(*) AS n, min(confirmed_at) + :maxAgeS AS first FROM record
     WHERE confirmed_at >= :since AND confirmed_at < :before AND dataset_id = :datasetId AND ${IS_LIVE}
     AND valid_until > max(:now, confirmed_at + :maxAgeS)`,
  );
  const readAged = (since: number, before: number) =>
    selectAged.get({ datasetId, maxAgeS, now, since, before }) as { n: number; first: number | null };

  const expired = readAged(0, now - maxAgeS);
  const expiring = readAged(now - maxAgeS, now - maxAgeS * WARNING_SHARE);
  return { missing, expiring: expiring.n, expired: expired.n, expiresAt: expiring.first ?? undefined };
}

/** Stores an import's count of missing people by topic, so that importing another attribute doesn't clear it. */
export function setMissing({ db }: State, datasetId: number, topics: Iterable<bigint>, people: number): void {
  const upsert = db.prepare("INSERT INTO missing VALUES (?, ?, ?) ON CONFLICT DO UPDATE SET people = excluded.people");
  for (const topic of topics) upsert.run(datasetId, `${topic}`, people);
}
