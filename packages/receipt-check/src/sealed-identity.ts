import { canonicalJson, openNote, readJson, sealNote } from "@quorate/core/internal";
import { normalizeDocumentNumber } from "./compare-identities.ts";
import { type IdentityDocument, personOf } from "./person.ts";

/**
 * Encrypts the data provider's spelling of an identity document, with the birth date and document number as the
 * passphrase. An asker who spells the name differently can then still identify the same person.
 */
export function sealIdentity(written: IdentityDocument): Promise<string> {
  const { name, birthDate, documentNumber } = written;
  return sealNote(canonicalJson({ name, birthDate, documentNumber }), toPassphrase(written));
}

/**
 * Decrypts untrusted output of {@link sealIdentity}.
 *
 * @param seen The document as the reader saw it.
 * @returns The data provider's spelling, or undefined if the birth date or number differs. Check the name with
 *   `compareIdentities`.
 */
export async function openIdentity(sealed: string, seen: IdentityDocument): Promise<IdentityDocument | undefined> {
  const note = await openNote(sealed, toPassphrase(seen));
  if (note === undefined) return undefined;
  try {
    const written = readJson(note) as IdentityDocument;
    personOf(written);
    return written;
  } catch {
    // The sealed content isn't an identity document.
    return undefined;
  }
}

function toPassphrase({ birthDate, documentNumber }: IdentityDocument): string {
  return `${birthDate}/${normalizeDocumentNumber(documentNumber)}`;
}
