import { removeTitles } from "./internal/titles.ts";
import type { IdentityDocument } from "./person.ts";

/** A field of an identity document. */
export type IdentityField = keyof IdentityDocument;

/** Options of {@link compareIdentities}. */
export type CompareIdentitiesOptions = {
  /** Romanizes Chinese characters, one word each. Without it, they're compared as they are. */
  readonly romanize?: ((characters: string) => string) | undefined;
};

/**
 * Compares two identity documents, ignoring differences in spelling. Names may differ in order, extra given names,
 * initials, titles, suffixes, hyphens and apostrophes, and may be transliterated by ICAO Doc 9303.
 *
 * A match needs the same birth date, the same document number, and one name that contains the other, with at least two
 * words unless it has only one. A twin has a different number, and someone who borrows a number has a different name.
 *
 * @returns The fields that differ. Empty for the same person.
 */
export function compareIdentities(
  one: IdentityDocument,
  other: IdentityDocument,
  options: CompareIdentitiesOptions = {},
): readonly IdentityField[] {
  const parts: IdentityField[] = [];
  if (!isSameName(one.name, other.name, options)) parts.push("name");
  if (one.birthDate !== other.birthDate) parts.push("birthDate");
  if (normalizeDocumentNumber(one.documentNumber) !== normalizeDocumentNumber(other.documentNumber))
    parts.push("documentNumber");
  return parts;
}

/** Removes dots, slashes, spaces and hyphens from a document number. */
export function normalizeDocumentNumber(text: string): string {
  return text
    .normalize("NFKC")
    .toUpperCase()
    .replace(/[^\p{L}\p{N}]/gu, "");
}

function isSameName(one: string, other: string, options: CompareIdentitiesOptions): boolean {
  // What looks like a title may be part of the name, so the names are first compared whole.
  if (hasSameWords(one, other, options)) return true;
  return hasSameWords(removeTitles(one), removeTitles(other), options);
}

function hasSameWords(one: string, other: string, { romanize }: CompareIdentitiesOptions): boolean {
  const isBare = ARABIC.test(one) || ARABIC.test(other);
  const wordsOf = (name: string): readonly string[] => {
    const words = transliterate(
      HAN.test(name) && romanize !== undefined ? name.replace(HAN_RUN, (run) => ` ${romanize(run)} `) : name,
    )
      .map(isBare ? getConsonants : foldSpelling)
      .filter((word) => word !== "");
    const named = words.filter((word) => !COMMON_TITLES.has(word));
    return named.length === 0 ? words : named;
  };
  const [a, b] = [wordsOf(one), wordsOf(other)];
  const [isInB, isInA] = [containsName(a, b), containsName(b, a)];
  if (abbreviates(a, b) || abbreviates(b, a)) return true;
  return (isInB && isInA) || (isInB && a.length > 1) || (isInA && b.length > 1);
}

/** Whether two or more words of a name appear in the other, and the rest are initials of its remaining words. */
function abbreviates(words: readonly string[], others: readonly string[]): boolean {
  const full = words.filter((word) => word.length > 1);
  const remaining = others.filter((word) => !full.includes(word));
  const initials = words.filter((word) => word.length === 1);
  const isExplained = initials.every((initial) => remaining.some((word) => word.startsWith(initial)));
  return full.length > 1 && isExplained && containsName(full, others);
}

/** Whether each word of a name appears in the other, possibly joined with its neighbors: Xiao-Ming, Xiaoming. */
function containsName(words: readonly string[], others: readonly string[]): boolean {
  const known = new Set(listWordRuns(others).map(({ text }) => text));
  const found = new Set<number>();
  for (const { text, from, to } of listWordRuns(words)) {
    if (known.has(text)) for (let at = from; at < to; at += 1) found.add(at);
  }
  return words.length > 0 && found.size === words.length;
}

/** The most words in one name part, such as de la Cruz. */
const MAX_JOINED_WORDS = 4;

function listWordRuns(
  words: readonly string[],
): readonly { readonly text: string; readonly from: number; readonly to: number }[] {
  return words.flatMap((_, from) =>
    Array.from({ length: Math.min(MAX_JOINED_WORDS, words.length - from) }, (_, more) => {
      const to = from + more + 1;
      return { text: words.slice(from, to).join(""), from, to };
    }),
  );
}

const ARABIC = /\p{Script=Arabic}/u;
const HAN = /\p{Script=Han}/u;
const HAN_RUN = /\p{Script=Han}+/gu;
const COMMON_TITLES: ReadonlySet<string> = new Set(["DR", "PROF", "DIPL", "MR", "MRS", "HERR", "FRAU"]);

/** Transliterates a name into words of A to Z. Letters without a mapping are kept. */
function transliterate(name: string): readonly string[] {
  const isUkrainian = /[іїєґ]/iu.test(name);
  return (
    name
      .normalize("NFKC")
      // "İ" lowercases to "i" plus a combining dot.
      .toLowerCase()
      .normalize("NFD")
      .replace(/\p{M}/gu, (mark, at: number, text: string) => (KEPT.has(text.charAt(at - 1) + mark) ? mark : ""))
      .normalize("NFC")
      // Drop apostrophes, and split at hyphens.
      .replace(/['’‘ʼʻ`´ʹ]/gu, "")
      .replace(/г/gu, isUkrainian ? "h" : "g")
      .replace(/[^a-z\s]/gu, (letter) => LETTERS[letter] ?? letter)
      .toUpperCase()
      .split(/[^\p{L}\p{N}]+/u)
  );
}

/** Letters whose diacritic makes them a different letter: й, ї, ё, ў. */
const KEPT: ReadonlySet<string> = new Set(["й", "ї", "ё", "ў"].map((letter) => letter.normalize("NFD")));

/**
 * Passport transliterations from ICAO Doc 9303, part 3, section 6. {@link foldSpelling} reduces alternatives to the
 * shortest.
 */
const LETTERS: Readonly<Record<string, string>> = Object.fromEntries(
  [
    // Latin
    "ß ss,æ ae,œ oe,ø oe,ð d,đ d,ħ h,ı i,ĸ q,ł l,ŋ n,þ th,ŧ t,ə a",
    // Cyrillic
    "а a,б b,в v,ґ g,д d,е e,ё e,ж zh,з z,и i,і i,ї i,й i,к k,л l,м m,н n,о o,п p,р r,с s,т t,у u,ў u,ф f,х kh,ц ts,ч ch,ш sh",
    "щ shch,ъ ie,ы y,ь ,э e,ю iu,я ia,є ie,ђ d,ѓ g,ѕ dz,ј j,љ lj,њ nj,ћ c,ќ k,џ dz,ә a,ғ g,қ k,ң n,ө o,ұ u,ү u,һ h",
    // Greek, by ISO 843
    "α a,β v,γ g,δ d,ε e,ζ z,η i,θ th,ι i,κ k,λ l,μ m,ν n,ξ x,ο o,π p,ρ r,σ s,ς s,τ t,υ y,φ f,χ ch,ψ ps,ω o",
    // Arabic, Persian, Urdu: short vowels aren't written, so that consonants are compared
    "ا a,آ a,أ a,إ i,ب b,پ p,ت t,ة h,ث th,ج j,چ ch,ح h,خ kh,د d,ذ z,ر r,ز z,ژ zh,س s,ش sh,ص s,ض z,ط t,ظ z,ع ,غ gh,ف f,ق q",
    "ک k,ك k,گ g,ل l,م m,ن n,و w,ؤ w,ه h,ی y,ي y,ى a,ئ y,ء ,ٹ t,ڈ d,ڑ r,ں n,ے y,ھ h,ـ ,\u200c ",
  ]
    .join()
    .split(",")
    .map((pair): [string, string] => [pair.charAt(0), pair.slice(2)]),
);

/** Folds alternative spellings together: Müller, Mueller, Muller; Yuliya, Iuliia. */
function foldSpelling(word: string): string {
  return word
    .replace(/KH/g, "H")
    .replace(/X/g, "KS")
    .replace(/[YJ]/g, "I")
    .replace(/([AOU])E/g, "$1")
    .replace(/(.)\1+/gu, "$1");
}

/** Consonants of a name: مُحَمَّد is written محمد, and Mohammad, Muhammed or Mohamed. */
function getConsonants(word: string): string {
  return word
    .replace(/ZH|DJ/g, "J")
    .replace(/GH/g, "Q")
    .replace(/SH/g, "X")
    .replace(/TH/g, "S")
    .replace(/[AEIOUWVYH]/g, "")
    .replace(/(.)\1+/gu, "$1");
}
