/** Removes the spaces, line breaks and invisible characters that copying leaves in an address, code or date. */
export function withoutSpaces(text: string): string {
  return text.replace(/[\s\p{Cf}]/gu, "");
}

/**
 * Decodes a user's text file as UTF-8 or UTF-16, and drops the byte order mark that Notepad and PowerShell add.
 *
 * @throws TypeError naming the line, if the file has another encoding.
 */
export function decodeText(bytes: Uint8Array): string {
  const encoding = detectEncoding(bytes);
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch (cause) {
    const where = encoding === "utf-8" ? `Line ${findInvalidLine(bytes)}` : "A letter";
    throw new TypeError(`${where} isn't ${encoding.toUpperCase()}, so letters would be lost. Save the file as UTF-8`, {
      cause,
    });
  }
}

function detectEncoding([first, second]: Uint8Array): string {
  if (first === 0xff && second === 0xfe) return "utf-16le";
  if (first === 0xfe && second === 0xff) return "utf-16be";

  // Without a byte order mark, UTF-16 shows in its zero bytes, which no text contains.
  if (first !== 0 && second === 0) return "utf-16le";
  if (first === 0 && second !== 0 && second !== undefined) return "utf-16be";
  return "utf-8";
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

/** Normalizes a name for comparison, ignoring case, spaces and invisible characters. */
export function nameKey(name: string): string {
  return name
    .normalize("NFKC")
    .replace(/\p{Cf}/gu, "")
    .trim()
    .replace(/\s+/gu, " ")
    .toLowerCase();
}

/**
 * Escapes the characters in untrusted text that could clear, color or reverse a terminal or log. Line breaks and tabs
 * are kept.
 */
export function visibleText(text: string): string {
  return text.replace(/[\p{Cc}\u2028-\u202e\u2066-\u2069]/gu, (character) =>
    character === "\n" || character === "\t"
      ? character
      : `\\u${(character.codePointAt(0) as number).toString(16).padStart(4, "0")}`,
  );
}

/** Puts untrusted text on one line, so that it can't pass for a message of its own. */
export function oneLine(text: string): string {
  return visibleText(text).replaceAll("\n", "\\n").replaceAll("\t", " ");
}
