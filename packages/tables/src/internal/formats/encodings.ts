import { DOS, EBCDIC } from "./codepages.ts";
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
 * @param fatal Otherwise, invalid bytes become U+FFFD.
 * @throws TableProblem for an unknown encoding.
 */
export function createDecoder(encoding: string, fatal = true): Decoder {
  const name = ENCODING_ALIASES[encoding.toLowerCase()] ?? encoding.toLowerCase();
  const page = name.replace(/^ibm-?(?=\d)/, "cp");
  const table = getCodePage(page);
  if (table !== undefined) return { decode: (bytes) => decodeByTable(bytes, table), end: () => "" };
  let decoder: InstanceType<typeof TextDecoder>;
  try {
    decoder = new TextDecoder(/^cp125\d$/.test(page) ? page.replace("cp", "windows-") : name, { fatal });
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

/** Returns the encoding that a byte order mark stands for. */
export function detectBom([a, b, c]: Uint8Array): string | undefined {
  if (a === 0xef && b === 0xbb && c === 0xbf) return "utf-8";
  if (a === 0xff && b === 0xfe) return "utf-16le";
  return a === 0xfe && b === 0xff ? "utf-16be" : undefined;
}

/** The byte order that a zero in the first line suggests. No other text has one there, and no voter writes that line. */
export function detectUtf16(start: Uint8Array): string | undefined {
  const at = start.findIndex((byte) => byte === 0 || byte === 10 || byte === 13);
  if (start[at] !== 0) return undefined;
  return at % 2 === 0 ? "utf-16be" : "utf-16le";
}
