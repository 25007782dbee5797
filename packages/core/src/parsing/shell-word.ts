import { utf8 } from "../bytes.ts";

/** What would break a line, or be escaped in a message, so that the argument couldn't be copied from there. */
const CONTROLS = /[\p{Cc}\u2028-\u202e\u2066-\u2069]/gu;

/** Quotes text as a single argument for this system's shell, on one line. */
export function shellWord(text: string): string {
  // Browsers have no `process`.
  if ((globalThis as { process?: { platform?: string } }).process?.platform === "win32") return quoteForWindows(text);
  if (text.match(CONTROLS) !== null) return `$'${text.replace(/['\\]/g, "\\$&").replace(CONTROLS, toEscapes)}'`;
  return /^[\w./:@-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
}

function toEscapes(character: string): string {
  if (character === "\n") return "\\n";
  return Array.from(utf8(character), (byte) => `\\x${byte.toString(16).padStart(2, "0")}`).join("");
}

/**
 * Double quotes work in both cmd and PowerShell. Where one of them would expand something inside, this quotes for
 * PowerShell.
 */
function quoteForWindows(text: string): string {
  if (text.match(CONTROLS) !== null)
    return `"${text.replace(/["$`]/g, "`$&").replace(CONTROLS, (one) => `$([char]${one.charCodeAt(0)})`)}"`;
  if (/^[\w./:-][\w./:@-]*$/.test(text)) return text;
  return /["$`%]|\\$/.test(text) ? `'${text.replaceAll("'", "''")}'` : `"${text}"`;
}
