import type { Hex } from "viem";
import { type CompareIdentitiesOptions, compareIdentities, normalizeDocumentNumber } from "./compare-identities.ts";
import { openSpelling } from "./internal/spelling.ts";
import { removeTitles } from "./internal/titles.ts";
import { type IdentityDocument, personOf } from "./person.ts";

/** Equivalent spellings: one clerk types a name, and another reads it from the machine-readable zone. */
const LETTERS: readonly ((name: string) => string)[] = [
  (name) => name,
  (name) => name.replace(/['’ʼ`´]/gu, "’"),
  (name) => name.replace(/['’ʼ`´]/gu, "'"),
  (name) => name.replace(/['’ʼ`´]/gu, ""),
  (name) => name.replace(/[äæöøüåß]/giu, (letter) => EXPANDED[letter.toLowerCase()] ?? letter),
  (name) => name.replace(/ae|oe|ue/giu, (pair) => ({ a: "ä", o: "ö", u: "ü" })[pair.charAt(0).toLowerCase()] ?? pair),
  (name) =>
    name
      .normalize("NFD")
      .replace(/\p{M}/gu, "")
      .replace(/[æøßłıđ]/giu, (letter) => PLAIN[letter.toLowerCase()] ?? letter),
];
const EXPANDED: Readonly<Record<string, string>> = { ä: "ae", æ: "ae", ö: "oe", ø: "oe", ü: "ue", å: "aa", ß: "ss" };
const PLAIN: Readonly<Record<string, string>> = { æ: "ae", ø: "o", ß: "ss", ł: "l", ı: "i", đ: "d" };
/** Limits the words that are reordered, since each permutation costs a hash. */
const MAX_PERMUTED_WORDS = 6;

/**
 * Finds the identity hash of a document that someone else may have spelled differently: with the family name first,
 * with a comma, or without diacritics, titles or dots in the number. Use it if a receipt or record only has the hash.
 * With both documents, `compareIdentities` finds more matches.
 *
 * @param document As you saw it.
 * @param known A hash, or a parsed receipt. A receipt also matches the details that its asker gave.
 * @returns The known hash if one of these spellings has it, or else the hash of the document as it's written.
 * @example
 * ```ts
 * const accepts = { chainId, market, providers, verifiers, statement, person: personLike(document, receipt) };
 * ```
 * @throws FatalError `PAPERS_INVALID`.
 */
export function personLike(
  document: IdentityDocument,
  known: bigint | { readonly person: bigint; readonly spelling?: Hex | undefined },
  options?: CompareIdentitiesOptions,
): bigint {
  const { person, spelling } = typeof known === "object" ? known : { person: known, spelling: undefined };
  const typed = personOf(document);
  if (typed === person) return person;

  const isMatch = (candidate: IdentityDocument): boolean => {
    if (personOf(candidate) === person) return true;

    const written = spelling && openSpelling(spelling, candidate);
    if (written === undefined || personOf(written) !== person) return false;
    return compareIdentities(written, document, options).length === 0;
  };
  return listSpellings(document).some(isMatch) ? person : typed;
}

function listSpellings(document: IdentityDocument): readonly IdentityDocument[] {
  const numbers = new Set([document.documentNumber, normalizeDocumentNumber(document.documentNumber)]);
  const orders = [document.name, removeTitles(document.name)].flatMap(listPermutations);
  const names = new Set(orders.flatMap((name) => LETTERS.map((write) => write(name))));

  return [...names]
    .flatMap((name) => [...numbers].map((documentNumber) => ({ ...document, name, documentNumber })))
    .filter(({ name, documentNumber }) => name !== "" && documentNumber !== "");
}

function listPermutations(name: string): readonly string[] {
  const plain = name.replace(/\b(dr|prof|dipl|mr|mrs|herr|frau)\b\.?\s+/giu, "").trim();
  const [family = "", given, ...more] = plain.split(/\s*,\s*/u);
  const swapped = given === undefined || more.length > 0 ? [] : [`${given} ${family}`, `${family} ${given}`];
  const words = plain.replaceAll(",", " ").split(/\s+/u);
  const turned = (words.length > MAX_PERMUTED_WORDS ? [] : words.slice(1)).flatMap((_, n) => {
    const [first, last] = [words.slice(0, n + 1).join(" "), words.slice(n + 1).join(" ")];
    return [`${last} ${first}`, `${last}, ${first}`, `${first}, ${last}`];
  });
  return [name, plain, ...swapped, ...turned].filter((text) => text !== "");
}
