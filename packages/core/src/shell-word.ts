/**
 * A text as a shell takes it for one word.
 *
 * @param text - Any text.
 */
export function shellWord(text: string): string {
  return /^[\w./:@-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
}
