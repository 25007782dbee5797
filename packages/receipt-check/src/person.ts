import { canonicalJson, FatalError, utf8 } from "@quorate/core/internal";
import { keccak256 } from "viem";

/** The details on a person's identity document. */
export type IdentityDocument = {
  readonly name: string;
  /** `YYYY-MM-DD`. */
  readonly birthDate: string;
  readonly documentNumber: string;
};

/** Longer than any real document's field, and the most that a message to a data provider allows. */
const MAX_FIELD_LENGTH: Readonly<Record<keyof IdentityDocument, number>> = {
  name: 256,
  birthDate: 40,
  documentNumber: 64,
};
/**
 * A replacement character, or UTF-8 decoded as Windows-1252: `Ã
 * ` for `ö`.
 */
const MOJIBAKE = /\ufffd|[ÂÃÄÅ][\u0080-\u00bf€‚ƒ„…†‡ˆ‰Š‹ŒŽ‘’“”•–—˜™š›œžŸ]/u;

/** The identity hash of records for which no identity document was checked. */
export const NOBODY = 0n;

/**
 * Computes a person's identity hash: `keccak256(canonical JSON of the normalized document) >> 8`. The asker and the
 * data provider each compute it from the document they see. Case, extra spaces, and hyphens in the number don't matter.
 *
 * @throws FatalError `PAPERS_INVALID` for a missing field or an invalid birth date.
 */
export function personOf(document: IdentityDocument): bigint {
  return BigInt(keccak256(utf8(canonicalJson(normalizeIdentity(document))))) >> 8n;
}

/**
 * Normalizes an identity document as {@link personOf} does.
 *
 * @throws FatalError `PAPERS_INVALID` for a missing field or an invalid birth date.
 */
export function normalizeIdentity(document: IdentityDocument): IdentityDocument {
  // Form input may have any type.
  const names = ["name", "birthDate", "documentNumber"] as const;
  const parts = names.map((name) => document?.[name]);
  if (!parts.every((part) => typeof part === "string")) refuse("lack a name, a birth date or a number");

  if (names.some((name) => document[name].length > MAX_FIELD_LENGTH[name]))
    refuse(
      `are too long. A name can have ${MAX_FIELD_LENGTH.name} characters, and a document number ` +
        `${MAX_FIELD_LENGTH.documentNumber}`,
    );
  if (parts.some((part) => MOJIBAKE.test(part))) refuse("have letters that were garbled when a file was saved");

  // Persian separates letters within a word with a zero-width non-joiner.
  const name = document.name
    .replace(/(?<=\p{Script=Arabic})\u200c(?=\p{Script=Arabic})/gu, "")
    .normalize("NFC")
    .toUpperCase()
    .normalize("NFC")
    .trim()
    .replace(/\s+/gu, " ");
  const documentNumber = document.documentNumber
    .normalize("NFC")
    .toUpperCase()
    .replace(/[\s\p{Pd}]+/gu, "");

  if (name === "") refuse("have no name");
  if (documentNumber === "") refuse("have no document number");
  if (/\p{C}/u.test(name + documentNumber)) refuse("have hidden characters in the name or the document number");
  if (!isDate(document.birthDate)) refuse("have no birth date of the form YYYY-MM-DD");
  return { birthDate: document.birthDate, documentNumber, name };
}

function isDate(text: string): boolean {
  if (!/^\d{4}-\d{2}-\d{2}$/.test(text)) return false;
  const date = new Date(`${text}T00:00:00Z`);
  // `Date` turns February 30 into March 2.
  return date.getUTCDate() === Number(text.slice(8));
}

function refuse(why: string): never {
  throw new FatalError(
    "PAPERS_INVALID",
    `The ID details ${why}. Copy the name, birth date and number exactly as they're written.`,
  );
}
