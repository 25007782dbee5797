/**
 * Takes out what people and programs leave in an address, a code or a date when they copy it: spaces, line breaks and
 * marks that nobody sees.
 *
 * @param text As typed or copied.
 */
export function withoutSpaces(text: string): string {
  return text.replace(/[\s\p{Cf}]/gu, "");
}

/**
 * Text of a file that a person saved. The byte order mark of Notepad and PowerShell is left out, and UTF-16 is read.
 *
 * @param bytes Whole file.
 * @throws TypeError that names the line when it's in another encoding: letters would be lost.
 */
export function decodeText(bytes: Uint8Array): string {
  const [first, second] = bytes;
  // Without a mark: every other byte of what people write is zero then, and no text has a zero.
  const isLittle = (first === 0xff && second === 0xfe) || (first !== 0 && second === 0);
  const isBig = (first === 0xfe && second === 0xff) || (first === 0 && second !== 0 && second !== undefined);
  const encoding = isLittle ? "utf-16le" : isBig ? "utf-16be" : "utf-8";
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch (cause) {
    const where = encoding === "utf-8" ? `Line ${findInvalidLine(bytes)}` : "A letter";
    throw new TypeError(`${where} isn't ${encoding.toUpperCase()}, so letters would be lost. Save the file as UTF-8`, {
      cause,
    });
  }
}

/** Number of the first line that isn't UTF-8. */
function findInvalidLine(bytes: Uint8Array): number {
  const decoder = new TextDecoder("utf-8", { fatal: true });
  let line = 1;
  for (let start = 0; ; line += 1) {
    const end = bytes.indexOf(10, start);
    try {
      decoder.decode(bytes.subarray(start, end === -1 ? bytes.length : end));
    } catch {
      return line;
    }
    if (end === -1) return line;
    start = end + 1;
  }
}

/**
 * What two spellings of a name have in common: letter case, spaces and marks that nobody sees don't make another
 * organization.
 *
 * @param name As somebody typed it.
 */
export function nameKey(name: string): string {
  return name
    .normalize("NFKC")
    .replace(/\p{Cf}/gu, "")
    .trim()
    .replace(/\s+/gu, " ")
    .toLowerCase();
}

/**
 * Text of others as a terminal or a log may show it: what would clear it, colour it or turn its letters round is
 * written out instead.
 *
 * @param text With line breaks and tabs, which stay.
 */
export function visibleText(text: string): string {
  return text.replace(/[\p{Cc}\u2028-\u202e\u2066-\u2069]/gu, (character) =>
    character === "\n" || character === "\t"
      ? character
      : `\\u${(character.codePointAt(0) as number).toString(16).padStart(4, "0")}`,
  );
}
