import type { Career, Doubt, Job } from "../sources/career.ts";
import { IS_DEFAULT, toReference } from "../sources/names.ts";
import type { State } from "./state.ts";
import { getIdentityKey, type StoredSubject } from "./subjects.ts";

/** When a career needs a closer look, in Unix seconds. It lets `status` skip the others. */
export type CareerIndex = {
  /** The first time at which it may have a hold, other than by expiry. */
  readonly heldFrom: number | undefined;
  /** The day of its oldest listing, if it has several jobs. */
  readonly oldestListing: number | undefined;
};

/** The jobs that sources list, by person. */
export type Careers = {
  of(subjectId: number, datasetId: number): Career | undefined;
  /** Call it in a transaction. */
  save(subject: StoredSubject, datasetId: number, career: Career, index: CareerIndex): void;
  /** The IDs of the subjects who have or had a job or a doubt with this reference or login, the latest first. */
  listHolders(datasetId: number, reference: string): readonly number[];
  /** The IDs of the subjects who have or had a number in any dataset's default source, the latest first. */
  listDefaultHolders(number: string): readonly number[];
  /** The IDs of the subjects who have a doubt in a source, or a job that ends after a time. */
  listMembers(datasetId: number, source: string, after: number): readonly number[];
  listMaybeHeld(datasetId: number, now: number, maxAgeS: number | undefined): readonly number[];
};

/** A doubt lasts until an import or the operator settles it. */
const NEVER = Number.MAX_SAFE_INTEGER;

/** Opens a state's careers. */
export function createCareers({ db, vault }: State): Careers {
  const select = db.prepare("SELECT body FROM career WHERE subject_id = ? AND dataset_id = ?");
  const upsert = db.prepare(
    `INSERT INTO career (subject_id, dataset_id, body, held_from, oldest_listing) VALUES (?, ?, ?, ?, ?) ON CONFLICT
     DO UPDATE SET body = excluded.body, held_from = excluded.held_from, oldest_listing = excluded.oldest_listing`,
  );
  const selectAliases = db.prepare(
    "SELECT source, tag, ends_at FROM alias INDEXED BY alias_by_subject WHERE subject_id = ? AND dataset_id = ?",
  );
  const dropAliases = db.prepare(
    "DELETE FROM alias INDEXED BY alias_by_subject WHERE subject_id = ? AND dataset_id = ?",
  );
  const insertAlias = db.prepare("INSERT INTO alias VALUES (?, ?, ?, ?, ?)");
  const selectHolders = db.prepare(
    "SELECT subject_id AS id FROM alias INDEXED BY alias_by_tag WHERE tag = ? AND dataset_id = ? ORDER BY ends_at DESC",
  );
  const selectDefaultHolders = db.prepare(
    `SELECT subject_id AS id FROM alias INDEXED BY alias_by_tag WHERE tag = ? AND ${IS_DEFAULT} AND ends_at < ${NEVER}
     ORDER BY ends_at DESC, subject_id DESC`,
  );
  const selectMembers = db.prepare(
    "SELECT subject_id AS id FROM alias WHERE dataset_id = ? AND source = ? AND ends_at > ?",
  );
  const selectMaybeHeld = db.prepare(
    `SELECT subject_id AS id FROM career INDEXED BY career_by_hold WHERE held_from <= ?2 AND dataset_id = ?1
     UNION ALL SELECT subject_id FROM career INDEXED BY career_by_age WHERE oldest_listing < ?3 AND dataset_id = ?1`,
  );

  const context = (subjectId: number, datasetId: number): string => `career/${subjectId}/${datasetId}`;
  const toIds = (rows: readonly Record<string, unknown>[]): number[] => [
    ...new Set(rows.map(({ id }) => id as number)),
  ];

  const toTags = (...names: readonly (string | undefined)[]): Uint8Array[] =>
    [...new Set(names)].flatMap((name) => (name === undefined ? [] : [vault.tag("reference", name)]));
  const listJobTags = ({ papers }: StoredSubject, job: Job): Uint8Array[] => {
    const tags = toTags(toReference(job), job.login, job.formerReference);
    // One employer may still have the passport that another has replaced.
    const identity = job.papers && getIdentityKey(job.papers);
    const isOther = identity !== undefined && identity !== (papers && getIdentityKey(papers));
    return isOther ? [...tags, vault.tag("identity", identity)] : tags;
  };
  const listDoubtTags = (doubt: Doubt): (Uint8Array | null)[] =>
    doubt.isTheirs ? toTags(toReference(doubt), doubt.login) : [null];

  const saveAliases = (subject: StoredSubject, datasetId: number, { jobs, doubts }: Career): void => {
    const wanted = [
      ...jobs.flatMap((job) => listJobTags(subject, job).map((tag) => [job.source, tag, job.endsAt] as const)),
      ...doubts.flatMap((doubt) => listDoubtTags(doubt).map((tag) => [doubt.source, tag, NEVER] as const)),
    ];
    const toText = (rows: readonly (readonly unknown[])[]): string =>
      rows
        .map(([source, tag, endsAt]) => `${source} ${Buffer.from((tag as Uint8Array) ?? []).toString("hex")} ${endsAt}`)
        .join();
    if (toText(wanted) === toText(selectAliases.all(subject.id, datasetId).map(Object.values))) return;

    dropAliases.run(subject.id, datasetId);
    for (const row of wanted) insertAlias.run(subject.id, datasetId, ...row);
  };

  return {
    of(subjectId, datasetId) {
      const row = select.get(subjectId, datasetId);
      return row && vault.open<Career>(context(subjectId, datasetId), row.body as Uint8Array);
    },
    save(subject, datasetId, career, { heldFrom, oldestListing }) {
      const sealed = vault.seal(context(subject.id, datasetId), career);
      upsert.run(subject.id, datasetId, sealed, heldFrom ?? null, oldestListing ?? null);
      saveAliases(subject, datasetId, career);
    },
    listHolders: (datasetId, reference) => toIds(selectHolders.all(vault.tag("reference", reference), datasetId)),
    listDefaultHolders: (number) => toIds(selectDefaultHolders.all(vault.tag("reference", number))),
    listMembers: (datasetId, source, after) => toIds(selectMembers.all(datasetId, source, after)),
    listMaybeHeld: (datasetId, now, maxAgeS = now) => toIds(selectMaybeHeld.all(datasetId, now, now - maxAgeS)),
  };
}
