import { part } from "./generated/name-rule.ts";

/**
 * The key under which ready programs compare names, from version 1.1 on. It ignores capitals, spaces, invisible
 * characters and Unicode form. It is empty for a text without a visible character.
 *
 * @param text - A name, address or column name, as written.
 */
export function nameKey(text: string): string {
  return part.nameKey(text);
}

/**
 * Compares two names as ready programs do, from version 1.1 on.
 *
 * @param a - A name as written.
 * @param b - Another one. The order makes no difference.
 * @returns `same` if they count as one name, and `similar` if they may be one name or two (Weiß and Weiss), which a
 *   program refuses.
 */
export function compareNames(a: string, b: string): "same" | "similar" | "different" {
  if (part.spelling(a) === part.spelling(b)) return "same";
  return nameKey(a) === nameKey(b) ? "similar" : "different";
}
