// An answer is about a person, so none is given while they have several current records of an attribute. Nothing here
// reads a value.
import { attributeOf, encodeStatement, listAttributes, type Statement } from "@quorate/proofs/internal";
import type { Dataset } from "./context.ts";
import { isValidAt, type Records, type StoredRecord, toRecordData } from "./storage/records.ts";
import type { StoredSubject, Subjects } from "./storage/subjects.ts";

type Stores = { readonly subjects: Subjects; readonly records: Records };

/** Finds the one record that answers a statement about a person, under any of their references. */
export function findOnlyRecord(
  { subjects, records }: Stores,
  dataset: Dataset,
  subject: StoredSubject,
  statement: Statement,
): StoredRecord | "several" | undefined {
  const asked = listAttributes(statement);
  const current = listValid(records, dataset, subjects.withIdentity(subject), statement.asOf);
  const related = current.filter((record) => getAttributes(dataset, record).some((each) => asked.has(each)));

  const { nullifierTopic } = encodeStatement(statement);
  const [found, second] = current.filter(({ body }) => body.topic === nullifierTopic);
  if (found === undefined) return undefined;
  return second !== undefined || related.some(({ subjectId }) => subjectId !== found.subjectId) ? "several" : found;
}

/** Lists the references of each person who has an attribute under several of them, at a time in Unix seconds. */
export function listSeveralRecords(
  { subjects, records }: Stores,
  datasets: readonly Dataset[],
  time: number,
): readonly (readonly string[])[] {
  const hasSeveral = (dataset: Dataset, group: readonly StoredSubject[]): boolean => {
    const held = group.flatMap((subject) => [
      ...new Set(listValid(records, dataset, [subject], time).flatMap((record) => getAttributes(dataset, record))),
    ]);
    return new Set(held).size < held.length;
  };

  return subjects
    .listSharedIdentities()
    .filter((group) => datasets.some((dataset) => hasSeveral(dataset, group)))
    .map((group) => group.map(({ reference }) => reference));
}

function listValid(
  records: Pick<Records, "of">,
  dataset: Dataset,
  group: readonly StoredSubject[],
  time: number,
): StoredRecord[] {
  return group.flatMap(({ id }) => records.of(id, dataset.id)).filter((record) => isValidAt(record, time));
}

function getAttributes({ definition }: Dataset, { body }: StoredRecord): readonly bigint[] {
  const record = toRecordData(definition, body);
  return record.kind === "attribute" ? [body.topic] : record.scorecard.fields.map(attributeOf);
}
