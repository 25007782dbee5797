import { canonicalJson, openNote, readJson, sealNote } from "@quorate/core";
import { documentNumberOf } from "./compare-papers.ts";
import { type Papers, personOf } from "./person.ts";

/**
 * Encrypts papers as a provider wrote them, for whoever saw them: day of birth and document number open it. With it an
 * asker who writes the name in another way still names the same person.
 *
 * @param written Papers behind the number of a record.
 */
export function sealPapers(written: Papers): Promise<string> {
  const { name, birthDate, documentNumber } = written;
  return sealNote(canonicalJson({ name, birthDate, documentNumber }), knownOf(written));
}

/**
 * Opens papers of {@link sealPapers}.
 *
 * @param sealed From the person that they are about, or from anybody.
 * @param seen Papers as the reader saw them.
 * @returns As the provider wrote them; undefined for who saw another birth date or number. The name is for
 *   `comparePapers`.
 */
export async function openPapers(sealed: string, seen: Papers): Promise<Papers | undefined> {
  const note = await openNote(sealed, knownOf(seen));
  if (note === undefined) return undefined;
  try {
    const written = readJson(note) as Papers;
    personOf(written);
    return written;
  } catch {
    // Whoever sealed it wrote no papers.
    return undefined;
  }
}

function knownOf({ birthDate, documentNumber }: Papers): string {
  return `${birthDate}/${documentNumberOf(documentNumber)}`;
}
