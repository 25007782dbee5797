import { FatalError } from "@quorate/core";
import { oneLine } from "@quorate/core/internal";
import { isSamePerson, type StoredSubject, type Subjects } from "../storage/subjects.ts";

/** An existing subject who may be the same person as a new reference. */
export type Lookalike = { readonly reference: string; readonly by: "reference" | "papers" };

/**
 * Finds an existing subject who reappears under another reference, because of dropped zeros or a mistyped digit.
 *
 * @param last The highest subject ID before the import.
 */
export function findLookalike(subjects: Subjects, subject: StoredSubject, last: number): Lookalike | undefined {
  if (last === 0) return undefined;

  const near = subjects.near(subject.reference);
  if (near !== undefined && near.id <= last) return { reference: near.reference, by: "reference" };

  return findSameIdentity(subjects, subject, ({ id }) => id <= last);
}

/** Finds a candidate who has a subject's ID details. */
export function findSameIdentity(
  subjects: Subjects,
  subject: StoredSubject,
  isCandidate: (other: StoredSubject) => boolean,
): Lookalike | undefined {
  const same = subjects.withIdentity(subject).find((other) => isCandidate(other) && isSamePerson(other, subject));
  return same && { reference: same.reference, by: "papers" };
}

/** The question that the operator must answer before anything is stored. */
export function describeLookalike(reference: string, known: Lookalike): FatalError {
  const why =
    known.by === "papers"
      ? `has the ID details of "${known.reference}"`
      : `looks like "${known.reference}", who is known`;
  return new FatalError(
    "SUBJECT_SIMILAR",
    oneLine(
      `"${reference}" is new, but ${why}. If they're one person, correct the file, or the earlier reference with quorate data-provider rename. If not, or if both references are right, repeat with --new and this reference. --leave-out and this reference stores the others meanwhile (\`leaveOut\`).`,
    ),
    { docsPath: "operate/import.md" },
  );
}
