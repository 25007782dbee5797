/** Quotes text as a single argument for this system's shell. */
export function shellWord(text: string): string {
  // Browsers have no `process`.
  if ((globalThis as { process?: { platform?: string } }).process?.platform === "win32") return quoteForWindows(text);
  return /^[\w./:@-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
}

/**
 * Double quotes work in both cmd and PowerShell. Where one of them would expand something inside, this quotes for
 * PowerShell.
 */
function quoteForWindows(text: string): string {
  if (/^[\w./:-][\w./:@-]*$/.test(text)) return text;
  return /["$`%]|\\$/.test(text) ? `'${text.replaceAll("'", "''")}'` : `"${text}"`;
}
