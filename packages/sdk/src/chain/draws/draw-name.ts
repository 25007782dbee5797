import { FatalError } from "@quorate/core";
import type { DrawId } from "@quorate/programs/internal";
import { type Hex, keccak256, stringToHex } from "viem";

const MAX_LENGTH = 80;

/** By the Latin letter that they look like, in one case or the other: digits, Latin, Cyrillic and Greek letters. */
const LOOKALIKES: Readonly<Record<string, string>> = {
  a: "аαɑ",
  b: "вьβ",
  c: "сϲ",
  d: "ԁ",
  e: "еε",
  g: "ɡ",
  h: "нһη",
  j: "јϳ",
  k: "кκ",
  l: "1iıіӏιǀ",
  m: "мμ",
  n: "ν",
  o: "0оοօ",
  p: "рρ",
  q: "ԛ",
  s: "ѕ",
  t: "тτ",
  w: "ԝ",
  x: "хχ",
  y: "уүυ",
  z: "ζ",
};
const LATIN = new Map(Object.entries(LOOKALIKES).flatMap(([latin, all]) => [...all].map((one) => [one, latin])));

/** A name as it's shown: one line, with nothing invisible, and no quotation mark that could seem to end it. */
function clean(name: string): string {
  // The blank Braille pattern and the null notehead are symbols that look like spaces.
  return name
    .replace(/[\s\u2800\u{1d159}]/gu, " ")
    .replace(/[\p{Default_Ignorable_Code_Point}\p{Cc}\p{Cf}]/gu, "")
    .normalize("NFKC")
    .replace(/["“”„‟]/gu, "'")
    .replace(/ +/g, " ")
    .trim();
}

/**
 * What is left of a name without case, accents, spaces, punctuation and lookalikes. Keys on chain depend on it: it can
 * never change.
 */
function fold(name: string): string {
  const plain = name
    .normalize("NFKD")
    .toLowerCase()
    .toUpperCase()
    .toLowerCase()
    .replace(/[\u0300-\u036f]|[^\p{L}\p{M}\p{N}]/gu, "")
    .replaceAll("ς", "σ");
  const latin = Array.from(plain, (letter) => LATIN.get(letter) ?? letter);
  return latin.join("").replaceAll("rn", "m");
}

/**
 * Whether a checker may show this name. Characters without a meaning in this engine's Unicode could fold differently in
 * the next.
 */
export function isDrawName(name: string): boolean {
  const isPlain = name === clean(name) && !/\p{C}/u.test(name);
  return isPlain && [...name].length <= MAX_LENGTH && /[\p{L}\p{N}]/u.test(name);
}

/**
 * Cleans up the name under which a draw is announced.
 *
 * @throws FatalError `DRAW_NAME_INVALID`
 */
export function parseDrawName(typed: string): string {
  const name = clean(typed);
  if (isDrawName(name)) return name;
  throw new FatalError(
    "DRAW_NAME_INVALID",
    `A draw's name needs a letter or digit, and has at most ${MAX_LENGTH} ordinary characters. Nothing was locked. ` +
      'Choose another, such as "May raffle".',
  );
}

/** The key of a commitment in the registry. Names that look alike share it. */
export function getNameKey(id: DrawId): Hex {
  return keccak256(stringToHex("name" in id ? `name ${fold(id.name)}` : `unnamed ${id.unnamed}`));
}
