import { canonicalJson, FatalError, utf8 } from "@quorate/core";
import { keccak256 } from "viem";

/** What a person's papers say. */
export type IdentityDocument = {
  readonly name: string;
  /** `YYYY-MM-DD`. */
  readonly birthDate: string;
  readonly documentNumber: string;
};

/** Longer than any paper's lines, and as much as a message to a provider holds, characters. */
const MAX_FIELD_LENGTH: Readonly<Record<keyof IdentityDocument, number>> = {
  name: 256,
  birthDate: 40,
  documentNumber: 64,
};
/** A lost letter, or one of UTF-8 that was read as Windows-1252: `Ã¶` for `ö`. */
const MOJIBAKE = /\ufffd|[ÂÃÄÅ][\u0080-\u00bf€‚ƒ„…†‡ˆ‰Š‹ŒŽ‘’“”•–—˜™š›œžŸ]/u;

/** Number of nobody: records that no papers were checked for. */
export const NOBODY = 0n;

/**
 * Number of a person, which asker and provider compute from the papers that they see, each by itself:
 * `keccak256(canonical JSON of the normalized papers) >> 8`.
 *
 * @param papers As written; case, spaces around and between words, and hyphens in the number do not matter.
 * @throws FatalError `PAPERS_INVALID` when a part is missing or the birth date is none.
 */
export function personOf(papers: IdentityDocument): bigint {
  return BigInt(keccak256(utf8(canonicalJson(normalizeIdentity(papers))))) >> 8n;
}

/**
 * Papers as {@link personOf} takes them.
 *
 * @param papers As written.
 * @throws FatalError `PAPERS_INVALID` when a part is missing or the birth date is none.
 */
export function normalizeIdentity(papers: IdentityDocument): IdentityDocument {
  // Forms hand over what was filled in.
  const names = ["name", "birthDate", "documentNumber"] as const;
  const parts = names.map((name) => papers?.[name]);
  if (!parts.every((part) => typeof part === "string")) refuse("lack a name, a birth date or a number");
  if (names.some((name) => papers[name].length > MAX_FIELD_LENGTH[name]))
    refuse(
      `are too long. A name can have ${MAX_FIELD_LENGTH.name} characters, and a document number ${MAX_FIELD_LENGTH.documentNumber}`,
    );
  if (parts.some((part) => MOJIBAKE.test(part))) refuse("have letters that were garbled when a file was saved");
  // Persian keeps letters of one word apart by a sign without width.
  const name = papers.name
    .replace(/(?<=\p{Script=Arabic})\u200c(?=\p{Script=Arabic})/gu, "")
    .normalize("NFC")
    .toUpperCase()
    .normalize("NFC")
    .trim()
    .replace(/\s+/gu, " ");
  const documentNumber = papers.documentNumber
    .normalize("NFC")
    .toUpperCase()
    .replace(/[\s\p{Pd}]+/gu, "");
  if (name === "") refuse("have no name");
  if (documentNumber === "") refuse("have no document number");
  if (/\p{C}/u.test(name + documentNumber)) refuse("have hidden characters in the name or the document number");
  if (!isDate(papers.birthDate)) refuse("have no birth date of the form YYYY-MM-DD");
  return { birthDate: papers.birthDate, documentNumber, name };
}

function isDate(text: string): boolean {
  if (!/^\d{4}-\d{2}-\d{2}$/.test(text)) return false;
  const date = new Date(`${text}T00:00:00Z`);
  // The parser takes 30 February for 2 March.
  return date.getUTCDate() === Number(text.slice(8));
}

function refuse(why: string): never {
  throw new FatalError(
    "PAPERS_INVALID",
    `The ID details ${why}. Copy the name, birth date and number exactly as they're written.`,
  );
}

/** @deprecated Use {@link IdentityDocument}. */
export type Papers = IdentityDocument;

/** @deprecated Use {@link normalizeIdentity}. */
export const normalPapers: typeof normalizeIdentity = normalizeIdentity;
