import { part } from "./generated/name-rule.ts";

/**
 * The key by which ready programs compare names, from version 1.1 on. It ignores case, spaces, invisible characters and
 * Unicode form. It's empty for text without a visible character.
 */
export function nameKey(text: string): string {
  return part.nameKey(text);
}

/** Spells a name so that all texts that count as the same name are equal. */
export function normalizeName(text: string): string {
  return part.spelling(text);
}

/**
 * Compares two names as ready programs do, from version 1.1 on.
 *
 * @returns `same` if they count as one name, and `similar` if they may be one name or two (Weiß and Weiss), which a
 *   program rejects.
 */
export function compareNames(a: string, b: string): "same" | "similar" | "different" {
  if (part.spelling(a) === part.spelling(b)) return "same";
  return nameKey(a) === nameKey(b) ? "similar" : "different";
}
