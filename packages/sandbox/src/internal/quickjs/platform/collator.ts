import { type Options, refuse } from "./locale.ts";

/** What comes before digits and letters, in Unicode's order. */
const SIGNS = "\t\n\v\f\r _-‐–—,;:!¡?¿.·'‘’\"“”„«»()[]{}§@*/\\&#%`^°©®+±÷×<=>|~¢$£¥€";
/** Accents, in the same order. */
const ACCENTS = "\u0301\u0300\u0306\u0302\u030c\u030a\u0308\u030b\u0303\u0307\u0338\u0327\u0328\u0304\u0335";
/** Letters that count as others with an accent, though they don't decompose. */
const SPELLED: Readonly<Record<string, string>> = {
  ß: "s\u036fs",
  æ: "a\u036fe",
  œ: "o\u036fe",
  ð: "d\u036f",
  ø: "o\u0338",
  ł: "l\u0335",
  đ: "d\u0335",
  ς: "σ",
};
/** Letters of their own, each with the one that it follows. */
const AFTER: Readonly<Record<string, string>> = { ı: "i", й: "и", є: "е" };
/** Languages that sort as English does. */
const ALIKE = /^(en|de|fr|it|nl|pt|und)(-(?!CA$)[A-Z]{2})?$|^en-CA$/;
/** Keys that are remembered: a sort compares each text many times. */
const MOST_KEYS = 100_000;

const weight = (group: number, place: number): string =>
  String.fromCharCode(group * 64 + (place >> 16), place & 0xffff);

function weightOf(letter: string): string {
  if (SIGNS.includes(letter)) return weight(1, SIGNS.indexOf(letter));
  const before = AFTER[letter];
  const place = 2 * ((before ?? letter).codePointAt(0) as number) + (before === undefined ? 0 : 1);
  return weight(/[\p{L}\p{N}]/u.test(letter) ? 4 : 2, place);
}

/** Texts in the order of a dictionary, as `Intl.Collator` has it: by letters, then accents, then capitals. */
export class Collator {
  readonly #options: Options;
  readonly #keys = new Map<string, string>();

  constructor(locales?: unknown, options: Options = {}) {
    const [locale = "en"] = [locales ?? []].flat();
    if (!ALIKE.test(String(locale))) refuse("locale", locale);
    const { sensitivity = "variant", caseFirst = "false", numeric, ignorePunctuation } = options;
    if (!["base", "accent", "case", "variant"].includes(String(sensitivity))) refuse("sensitivity", sensitivity);
    this.#options = {
      sensitivity,
      caseFirst,
      numeric: Boolean(numeric),
      ignorePunctuation: Boolean(ignorePunctuation),
    };
  }

  /** Works without its object, as in `names.sort(compare)`. */
  readonly compare = (one: unknown, other: unknown): number => {
    const a = this.#keyOf(String(one));
    const b = this.#keyOf(String(other));
    return a < b ? -1 : a > b ? 1 : 0;
  };

  resolvedOptions(): Options {
    return { locale: "en-US", usage: "sort", collation: "default", ...this.#options };
  }

  #keyOf(text: string): string {
    const known = this.#keys.get(text);
    if (known !== undefined) return known;
    const { sensitivity, caseFirst, numeric, ignorePunctuation } = this.#options;
    const counted = (ignorePunctuation ? text.replace(/[\p{P}\s]/gu, "") : text).normalize("NFC");
    let [letters, accents, capitals] = ["", "", ""];
    for (const piece of counted.match(numeric ? /\d+|./gsu : /./gsu) ?? []) {
      const small = piece.toLowerCase();
      const isNumber = numeric && /^\d/.test(piece);
      const digits = isNumber ? piece.replace(/^0+/, "") : "";
      for (const part of isNumber || small in AFTER ? [small] : (SPELLED[small] ?? small.normalize("NFKD"))) {
        if (part >= "\u0300" && part <= "\u036f") {
          accents += ACCENTS.includes(part) ? String.fromCharCode(2 + ACCENTS.indexOf(part)) : part;
          continue;
        }
        letters += isNumber ? weight(3, digits.length) + digits : weightOf(part);
        accents += "\x01";
        capitals += (small !== piece) === (caseFirst === "upper") ? "a" : "b";
      }
    }
    const counts = (level: string): boolean => sensitivity === level || sensitivity === "variant";
    const key = [letters, counts("accent") ? accents : "", counts("case") ? capitals : ""].join("\0");
    if (this.#keys.size >= MOST_KEYS) this.#keys.clear();
    this.#keys.set(text, key);
    return key;
  }
}
