import { DOS, EBCDIC } from "./codepages.ts";
import { findEastAsian } from "./east-asian.ts";
import { TableProblem } from "./split-csv.ts";

/** A streaming text decoder. */
export type Decoder = {
  /** @throws TypeError for bytes that are invalid in the encoding. */
  decode(bytes: Uint8Array): string;
  /** Flushes the remaining text. */
  end(): string;
};

/** Browsers' names for encodings that people call something else. */
const ENCODING_ALIASES: Readonly<Record<string, string>> = {
  "mac-roman": "macintosh",
  macroman: "macintosh",
  ansi: "windows-1252",
  "utf-8-sig": "utf-8",
  "utf-16": "utf-16le",
};

/**
 * Creates a decoder for an encoding such as `utf-8`, `windows-1252`, `macintosh`, `cp850` or `cp1141`.
 *
 * @throws TableProblem for an unknown encoding.
 */
export function createDecoder(encoding: string): Decoder {
  const name = ENCODING_ALIASES[encoding.toLowerCase()] ?? encoding.toLowerCase();
  const page = name.replace(/^ibm-?(?=\d)/, "cp");
  const table = getCodePage(page);
  if (table !== undefined) return { decode: (bytes) => decodeByTable(bytes, table), end: () => "" };
  let decoder: InstanceType<typeof TextDecoder>;
  try {
    decoder = new TextDecoder(/^cp125\d$/.test(page) ? page.replace("cp", "windows-") : name, { fatal: true });
  } catch {
    throw new TableProblem("its encoding has no such name; utf-8, windows-1252, macintosh and cp850 are some");
  }
  return { decode: (bytes) => decoder.decode(bytes, { stream: true }), end: () => decoder.decode() };
}

function getCodePage(page: string): readonly string[] | undefined {
  const [dos, ebcdic] = [DOS[page], EBCDIC[page]];
  if (dos !== undefined) return [...Array.from({ length: 128 }, (_, byte) => String.fromCharCode(byte)), ...dos];
  if (ebcdic === undefined) return undefined;
  // EBCDIC's own line endings, and those left by partial conversions.
  const controls: Readonly<Record<number, string>> = { 5: "\t", 13: "\r", 21: "\n", 37: "\n" };
  return [...Array.from({ length: 64 }, (_, byte) => controls[byte] ?? String.fromCharCode(byte)), ...ebcdic];
}

function decodeByTable(bytes: Uint8Array, table: readonly string[]): string {
  let text = "";
  for (const byte of bytes) text += table[byte];
  return text;
}

/** A file's detected encoding. */
export type FoundEncoding = {
  readonly encoding: string;
  /** The reason, in plain language. */
  readonly evidence: string;
  /** All encodings that fit, each with a sample word from the file. The first is `encoding`. */
  readonly readings?: readonly { readonly encoding: string; readonly word: string }[];
};

/** Scans a file to detect its encoding. */
export type EncodingCheck = { see(bytes: Uint8Array): void; end(): FoundEncoding };

/** Sample words kept for comparing encodings. */
const MAX_WORDS = 2_000;
const MAX_LINES = 100;

/** Creates an encoding detector. Accuracy matters, since a misread letter turns a name into someone else's. */
export function createEncodingCheck(): EncodingCheck {
  let isFirst = true;
  let marked: string | undefined;
  let utf8: InstanceType<typeof TextDecoder> | undefined = new TextDecoder("utf-8", { fatal: true });
  let isPlain = true;
  /** Words with letters beyond ASCII, each byte as a character. */
  const words = new Set<string>();
  /** The first lines with such words. */
  const lines: string[] = [];
  const counts = { all: 0, zeroEven: 0, zeroOdd: 0, ebcdic: 0 };
  const take = (bytes: Uint8Array, isLast: boolean): void => {
    if (utf8 === undefined) return;
    try {
      utf8.decode(bytes, { stream: !isLast });
    } catch {
      utf8 = undefined;
    }
  };
  return {
    see(bytes) {
      if (isFirst) {
        marked = detectBom(bytes);
        isFirst = false;
      }
      if (marked !== undefined) return;
      // Scan every byte, so that a name in the last line counts too. ASCII is skipped quickly.
      if (counts.all < 65_536) countBytes(bytes.subarray(0, 65_536), counts);
      const isAscii = !hasHighBytes(bytes);
      isPlain &&= isAscii;
      take(bytes, false);
      if (utf8 === undefined && !isAscii && words.size < MAX_WORDS) collectWords(bytes, words, lines);
    },
    end() {
      if (marked !== undefined) return { encoding: marked, evidence: "the file begins with its mark" };
      const { all, ebcdic } = counts;
      const utf16 = findByteOrder(counts);
      if (utf16 !== undefined) return { encoding: utf16, evidence: "every second byte is zero" };
      take(new Uint8Array(), true);
      if (utf8 !== undefined)
        return {
          encoding: "utf-8",
          evidence: isPlain ? "there are plain letters only" : "every letter is valid UTF-8",
        };
      const found = chooseAmong(ebcdic > all * 0.8 ? MAINFRAMES : ENCODINGS, [...words]);
      const asian = findEastAsian(lines);
      if (asian[0] === undefined) return found;
      const word = Uint8Array.from([...words][0] ?? "", (character) => character.charCodeAt(0));
      const others = found.readings ?? [
        { encoding: found.encoding, word: trimWord(createDecoder(found.encoding).decode(word)) },
      ];
      const { encoding } = asian[0];
      return {
        encoding,
        evidence: `it isn't UTF-8, and its letters make words as ${encoding}`,
        readings: [...asian, ...others],
      };
    },
  };
}

/** Recognizes `utf-16le` and `utf-16be` by the start of a file. */
export function detectUtf16(start: Uint8Array): string | undefined {
  const counts = { all: 0, zeroEven: 0, zeroOdd: 0, ebcdic: 0 };
  countBytes(start, counts);
  const encoding = detectBom(start) ?? findByteOrder(counts);
  return encoding === "utf-8" ? undefined : encoding;
}

function findByteOrder({ all, zeroEven, zeroOdd }: Record<"all" | "zeroEven" | "zeroOdd", number>): string | undefined {
  if (zeroOdd > all / 8 && zeroEven < zeroOdd / 8) return "utf-16le";
  return zeroEven > all / 8 && zeroOdd < zeroEven / 8 ? "utf-16be" : undefined;
}

/** Returns the encoding that a byte order mark stands for. */
export function detectBom(bytes: Uint8Array): string | undefined {
  const [a, b, c] = bytes;
  if (a === 0xef && b === 0xbb && c === 0xbf) return "utf-8";
  if (a === 0xff && b === 0xfe) return "utf-16le";
  return a === 0xfe && b === 0xff ? "utf-16be" : undefined;
}

function hasHighBytes(bytes: Uint8Array): boolean {
  for (let at = 0; at < bytes.length; at += 1) if ((bytes[at] as number) > 127) return true;
  return false;
}

function countBytes(
  bytes: Uint8Array,
  counts: { all: number; zeroEven: number; zeroOdd: number; ebcdic: number },
): void {
  for (const byte of bytes) {
    if (byte === 0) counts[counts.all % 2 === 0 ? "zeroEven" : "zeroOdd"] += 1;
    // EBCDIC letters, digits, spaces, periods and commas.
    if (byte >= 0x81 || byte === 0x40 || byte === 0x4b || byte === 0x6b || byte === 0x5e || byte === 0x15)
      counts.ebcdic += 1;
    counts.all += 1;
  }
}

/** Words with a byte beyond ASCII, with one character at either side. */
function collectWords(bytes: Uint8Array, words: Set<string>, lines: string[]): void {
  const text = Array.from({ length: Math.ceil(bytes.length / 8_192) }, (_, n) =>
    String.fromCharCode(...bytes.subarray(n * 8_192, (n + 1) * 8_192)),
  ).join("");
  if (lines.length === 0)
    for (const line of text.split(/[\r\n]+/))
      if (lines.length < MAX_LINES && /[\x80-\xff]/.test(line)) lines.push(line.slice(0, 1_000));
  for (const [word] of text.matchAll(/[^\r\n\t]?[A-Za-z'\-\x80-\xff]*[\x80-\xff][A-Za-z'\-\x80-\xff]*[^\r\n\t]?/g)) {
    if (words.size >= MAX_WORDS) return;
    words.add(word.slice(0, 60));
  }
}

/** Windows, web, Mac and DOS encodings, most common first. */
const ENCODINGS: readonly string[] = [
  "windows-1252",
  "windows-1250",
  "windows-1251",
  "windows-1254",
  "windows-1253",
  "iso-8859-15",
  "iso-8859-2",
  "macintosh",
  "cp850",
  "cp437",
  "cp852",
  "ibm866",
  "koi8-r",
];
const MAINFRAMES: readonly string[] = ["cp1141", "cp1140", "cp273", "cp037", "cp500"];

/** Each language's non-ASCII letters. A list of people usually has names from only a few languages. */
const ALPHABETS: readonly string[] = [
  "äöüß",
  "àâæçéèêëîïôœùûüÿ",
  "áéíñóúü",
  "áâãàçéêíóôõúü",
  "àèéìíîòóùú",
  "åäöé",
  "æøåé",
  "ąćęłńóśźż",
  "áčďéěíňóřšťúůýž",
  "áäčďéíĺľňóôŕšťúýž",
  "áéíóöőúüű",
  "čćđšž",
  "ăâîșțşţ",
  "çğıi̇öşüâîû",
  "áðéíóúýþæö",
  "éëïöüèóá",
];

function chooseAmong(encodings: readonly string[], words: readonly string[]): FoundEncoding {
  const bytes = words.map((word) => Uint8Array.from(word, (character) => character.charCodeAt(0)));
  const found = encodings.flatMap((encoding) => {
    const decoder = createDecoder(encoding);
    try {
      const texts = bytes.map((one) => decoder.decode(one));
      // DOS uses the bytes of Windows' letters for box drawing and rare letters.
      const rare =
        encoding.startsWith("cp8") || encoding === "cp437" ? bytes.filter((one) => one.some(isFrame)).length : 0;
      return [{ encoding, texts, oddity: scoreImplausibility(texts) + rare / 2 / Math.max(1, texts.length) }];
    } catch {
      return [];
    }
  });
  const least = Math.min(...found.map(({ oddity }) => oddity));
  const [best, ...others] = found.filter(({ oddity }) => oddity <= least * 1.1);
  if (best === undefined) throw new TableProblem("its letters are in no encoding that is known here; save it as UTF-8");
  const evidence = `it isn't UTF-8, and its letters make words as ${best.encoding}`;
  const readings = [best];
  for (const other of others)
    if (!readings.some(({ texts }) => texts.every((text, n) => text === other.texts[n]))) readings.push(other);
  if (readings.length === 1) return { encoding: best.encoding, evidence };
  // A word in which they differ.
  const at = words.findIndex((_, n) => new Set(readings.map(({ texts }) => texts[n])).size > 1);
  return {
    encoding: best.encoding,
    evidence,
    readings: readings.map(({ encoding, texts }) => ({ encoding, word: trimWord(texts[at] ?? "") })),
  };
}

function isFrame(byte: number): boolean {
  return byte >= 0xb5 && byte !== 0xe1;
}

function trimWord(text: string): string {
  return text.replace(/^[\s,;|"]+|[\s,;|"]+$/g, "");
}

/** Scores how implausible a text is: per odd word, and less for letters that no single language has. */
function scoreImplausibility(texts: readonly string[]): number {
  let odd = 0;
  const letters = new Map<string, number>();
  for (const text of texts) {
    const characters = [...text];
    characters.forEach((character, at) => {
      if (character <= "\x7f") return;
      if (isOdd(character, characters[at - 1] ?? " ", characters[at + 1] ?? " ", characters[at - 2] ?? " ")) odd += 1;
      else if (/\p{Script=Latin}/u.test(character)) {
        const small = character.toLowerCase();
        letters.set(small, (letters.get(small) ?? 0) + 1);
      }
    });
  }
  const all = [...letters.values()].reduce((sum, count) => sum + count, 0);
  const covered = Math.max(
    ...ALPHABETS.map((alphabet) =>
      [...letters].reduce((sum, [letter, count]) => sum + (alphabet.includes(letter) ? count : 0), 0),
    ),
  );
  return (odd * 2 + (all - covered)) / Math.max(1, texts.length);
}

const SCRIPTS = [/\p{Script=Latin}/u, /\p{Script=Cyrillic}/u, /\p{Script=Greek}/u];

function isOdd(character: string, before: string, after: string, earlier: string): boolean {
  const isBetween = /\p{L}/u.test(before) && /\p{L}/u.test(after);
  if (/\p{L}/u.test(character)) {
    if (/[ªº]/.test(character)) return isBetween;
    if (/\d/.test(before) || /\d/.test(after)) return true;
    // A single letter is an initial or a misread symbol.
    if (!/\p{L}/u.test(before + after) && after !== ".") return true;
    if (/[ΐΰ]/.test(character)) return true;
    const script = SCRIPTS.find((one) => one.test(character));
    if ([before, after].some((one) => /\p{L}/u.test(one) && script?.test(one) !== true)) return true;
    // No Latin word has three accents in a row.
    if (script === SCRIPTS[0] && [before, after].every((one) => one > "\x7f" && /\p{L}/u.test(one))) return true;
    if (isUpper(character)) return isLower(before) || (isUpper(before) && isLower(after));
    return isUpper(before) && (isUpper(after) || isUpper(earlier));
  }
  if (/\p{Sc}/u.test(character)) return /\p{L}/u.test(before) || /\p{L}/u.test(after);
  if (/[\u00a0\u202f]/.test(character)) return isLower(before) && isLower(after);
  if (/[’‘´`]/.test(character)) return false;
  if (/[–—“”„«»‚…·]/.test(character)) return isBetween;
  return !/[°²³½¼¾§®™©•]/.test(character) || isBetween;
}

function isUpper(character: string): boolean {
  return /\p{Lu}/u.test(character);
}

function isLower(character: string): boolean {
  return /\p{Ll}/u.test(character);
}
