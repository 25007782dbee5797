import { crc32 } from "node:zlib";
import { FatalError } from "@quorate/core";
import { type IdentityDocument, normalizeDocumentNumber, personOf } from "@quorate/proofs";
import { differingParts, type StoredSubject, type Subjects } from "../storage/subjects.ts";

/** An existing subject who may be the same person as a new reference. */
export type Lookalike = { readonly reference: string; readonly by: "reference" | "papers" };

/**
 * Finds existing subjects who reappear under another reference, because of dropped zeros or a mistyped digit.
 *
 * @param last The highest subject ID before the import.
 */
export function createKnownPeople(
  subjects: Pick<Subjects, "byId" | "near">,
  last: number,
): { like(reference: string, papers: IdentityDocument | undefined): Lookalike | undefined } {
  let index: BigUint64Array | undefined;
  // All subjects are loaded once, and only if someone is new. Each takes eight bytes: a checksum and an ID.
  const withMark = (mark: string): readonly StoredSubject[] => {
    index ??= BigUint64Array.from({ length: last }, (_, n) =>
      toEntry(computeChecksum(subjects.byId(n + 1)), n + 1),
    ).sort();
    const entries = index.subarray(lowerBound(index, toEntry(mark, 0)), lowerBound(index, toEntry(mark, 2 ** 32)));
    return [...entries]
      .map((entry) => subjects.byId(Number(BigInt.asUintN(32, entry))))
      .filter((one) => computeChecksum(one) === mark);
  };
  return {
    like(reference, papers) {
      if (last === 0) return undefined;
      const near = subjects.near(reference);
      if (near !== undefined && near.id <= last) return { reference: near.reference, by: "reference" };
      if (papers === undefined) return undefined;
      const same =
        withMark(String(personOf(papers)))[0] ??
        withMark(getStableFields(papers)).find(
          (one) => differingParts(one.papers as IdentityDocument, papers).length === 0,
        );
      return same === undefined ? undefined : { reference: same.reference, by: "papers" };
    },
  };
}

/** The identity fields that don't depend on how the name is spelled. */
const getStableFields = ({ birthDate, documentNumber }: IdentityDocument): string =>
  `${birthDate}/${normalizeDocumentNumber(documentNumber)}`;

const computeChecksum = ({ papers, person }: StoredSubject): string =>
  papers === undefined ? String(person) : getStableFields(papers);
const toEntry = (mark: string, id: number): bigint => (BigInt(crc32(mark)) << 32n) + BigInt(id);

/** Counts the sorted numbers that are below a value. */
function lowerBound(sorted: BigUint64Array, value: bigint): number {
  let [low, high] = [0, sorted.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((sorted[middle] as bigint) < value) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** The question that the operator must answer before anything is stored. */
export function describeLookalike(reference: string, known: Lookalike): FatalError {
  const why =
    known.by === "papers"
      ? `has the ID details of "${known.reference}"`
      : `looks like "${known.reference}", who is known`;
  return new FatalError(
    "SUBJECT_SIMILAR",
    `"${reference}" is new, but ${why}. If they're one person, correct the file, or the earlier reference with quorate data-provider rename. If not, or if both references are right, repeat with --new and this reference. --leave-out and this reference stores the others meanwhile (\`leaveOut\`).`,
    { docsPath: "operate/data-provider.md#import" },
  );
}
