import { personOf } from "@quorate/proofs/internal";
import { toReference } from "../sources/names.ts";
import { createErasures } from "../storage/erasures.ts";
import { createSubjects, differingParts } from "../storage/subjects.ts";
import type { MappedRow } from "./mapper.ts";
import { createNumberTest, type Import } from "./report.ts";

/** Creates a test for the rows of people who were erased, and whom the operator hasn't asked back by name. */
export function createErasedCheck(input: Import): (row: Pick<MappedRow, "reference" | "papers">) => boolean {
  const { state, sourceName, isNew } = input;
  const erasures = createErasures(state);
  const subjects = createSubjects(state);
  const isWanted = createNumberTest(typeof isNew === "boolean" ? [] : isNew, sourceName);

  return ({ reference: number, papers }) => {
    const reference = sourceName === undefined ? number : toReference({ source: sourceName, number });
    if (!erasures.has(reference, papers) || isWanted(number)) return false;

    if (papers !== undefined && subjects.byIdentity(personOf(papers), papers).length > 0) return false;

    // Someone who was brought back may have a new passport, or no ID details.
    const stored = subjects.byReference(reference);
    return stored === undefined || Boolean(papers && stored.papers && differingParts(stored.papers, papers).length > 1);
  };
}
