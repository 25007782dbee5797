// Writes what an import decided about a person. It can't be refused, since the import is committed by then.
import { type IdentityDocument, NO_END } from "@quorate/proofs/internal";
import type { Dataset } from "../context.ts";
import { type Career, deriveRecords, groupJobs, listTurningPoints } from "../sources/career.ts";
import { listHolds, openHoldStores, readHolds } from "../sources/holds.ts";
import { isLasting } from "../sources/jobs.ts";
import { isDefault, toReference } from "../sources/names.ts";
import { listSources } from "../storage/sources.ts";
import type { State } from "../storage/state.ts";
import type { StoredSubject } from "../storage/subjects.ts";

/** What changes about a subject. It has no keys or leaves, because people can enroll while an import runs. */
export type SubjectChange = {
  readonly subjectId: number;
  /** Present for a new subject. */
  readonly added?: Omit<StoredSubject, "id"> | undefined;
  /** Corrected ID details. */
  readonly papers?: IdentityDocument | undefined;
  readonly career?: Career | undefined;
};

/** Creates a function that writes a change. Call that in a transaction. `now` is in Unix seconds. */
export function createChangeWriter(
  state: State,
  datasets: readonly Dataset[],
  dataset: Dataset,
  now: number,
): (change: SubjectChange) => void {
  const stores = openHoldStores(state);
  const { subjects, records, careers } = stores;
  /** Whether the dataset has both the default source and a named one. */
  const isMixed = new Set(listSources(state, dataset.id).map(({ name }) => isDefault(name))).size === 2;

  const writeSubject = ({ subjectId: id, added, papers }: SubjectChange): StoredSubject => {
    if (added !== undefined) subjects.add({ id, ...added });
    const stored = added === undefined ? subjects.byId(id) : { id, ...added };
    if (papers === undefined) return stored;

    const { subject, hasNewIdentity } = subjects.update(stored, papers, { correct: true });
    if (hasNewIdentity) records.rekey(datasets, subject);
    return subject;
  };

  const findHeldFrom = (subject: StoredSubject, career: Career): number | undefined => {
    const times = [now, ...listTurningPoints(career).filter((time) => time > now && time <= NO_END)];
    const isHeld = (asOf: number): boolean => {
      const when = { asOf, now, maxAgeS: undefined };
      // Any other hold under another reference is in the index of that reference's career.
      const holds = isMixed
        ? readHolds(stores, dataset, subject, when, career)
        : listHolds(dataset.definition, career, when);
      return holds.length > 0;
    };
    const time = times.find(isHeld);
    // The clock may be set back.
    return time === now ? 0 : time;
  };

  const writeCareer = (subject: StoredSubject, career: Career): void => {
    const lasting = career.jobs.filter((job) => isLasting(job, now));
    const several = groupJobs(lasting).flatMap((group) => (group.length > 1 ? group : []));
    const oldestListing = several.length > 0 ? Math.min(...several.map(({ listedAt }) => listedAt)) : undefined;
    careers.save(subject, dataset.id, career, { heldFrom: findHeldFrom(subject, career), oldestListing });
    records.replace(dataset, subject, deriveRecords(dataset.definition, career));

    // Their earlier number may be given to someone else.
    const references = lasting.map(toReference);
    const [current] = references;
    if (subject.isSourced && current !== undefined && !references.includes(subject.reference))
      subjects.rename(subject, current);
  };

  return (change) => {
    const subject = writeSubject(change);
    if (change.career !== undefined) writeCareer(subject, change.career);
    if (change.added !== undefined || !isMixed) return;

    // A job in the default source holds back the named ones under any of the person's references.
    for (const other of subjects.withIdentity(subject)) {
      const career = other.id === subject.id && change.career ? undefined : careers.of(other.id, dataset.id);
      if (career !== undefined) writeCareer(other, career);
    }
  };
}
