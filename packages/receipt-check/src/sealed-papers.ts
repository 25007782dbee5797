import { canonicalJson, openNote, readJson, sealNote } from "@quorate/core";
import { normalizeDocumentNumber } from "./compare-papers.ts";
import { type IdentityDocument, personOf } from "./person.ts";

/**
 * Encrypts papers as a provider wrote them, for whoever saw them: day of birth and document number open it. With it an
 * asker who writes the name in another way still names the same person.
 *
 * @param written Papers behind the number of a record.
 */
export function sealIdentity(written: IdentityDocument): Promise<string> {
  const { name, birthDate, documentNumber } = written;
  return sealNote(canonicalJson({ name, birthDate, documentNumber }), toPassphrase(written));
}

/**
 * Opens papers of {@link sealIdentity}.
 *
 * @param sealed From the person that they are about, or from anybody.
 * @param seen Papers as the reader saw them.
 * @returns As the provider wrote them; undefined for who saw another birth date or number. The name is for
 *   `comparePapers`.
 */
export async function openIdentity(sealed: string, seen: IdentityDocument): Promise<IdentityDocument | undefined> {
  const note = await openNote(sealed, toPassphrase(seen));
  if (note === undefined) return undefined;
  try {
    const written = readJson(note) as IdentityDocument;
    personOf(written);
    return written;
  } catch {
    // Whoever sealed it wrote no papers.
    return undefined;
  }
}

function toPassphrase({ birthDate, documentNumber }: IdentityDocument): string {
  return `${birthDate}/${normalizeDocumentNumber(documentNumber)}`;
}

/** @deprecated Use {@link sealIdentity}. */
export const sealPapers: typeof sealIdentity = sealIdentity;

/** @deprecated Use {@link openIdentity}. */
export const openPapers: typeof openIdentity = openIdentity;
