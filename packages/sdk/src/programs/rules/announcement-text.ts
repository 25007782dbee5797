// The syntax of an announcement: lines of `Label: value, value`. It survives rewrapping and straightened quotes.

/** A label with its values. */
export type Line = readonly [label: string, values: readonly string[]];

const QUOTED = '"[^"]*"';
const VALUE = `(?:${QUOTED}|[\\w.]+)`;
const LINE = new RegExp(` ((?:${QUOTED}|[^:"])+): (${VALUE}(?:, ${VALUE})*)`, "gy");

/** What could end a value or seem to, what can't be seen, and spaces that rewrapping would lose. */
const UNSAFE =
  /["\\“-‟″‶＂〝-〟ʺ˝ˮ❝❞\p{Cc}\p{Cf}\p{Cs}\p{Default_Ignorable_Code_Point}]|[^\S ]| (?= )|['‘’](?=['‘’])/gu;

/** Quotes a stranger's text, so that it can't pass for another line. */
export function quote(value: string): string {
  const toEscape = (unit: string): string => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`;
  return `“${value.replace(UNSAFE, (character) => character.split("").map(toEscape).join(""))}”`;
}

/** Reverses {@link quote}, in flattened text. */
export function unquote(value: string): string {
  return value
    .replaceAll('"', "")
    .replace(/\\u([0-9a-f]{4})/g, (_, code: string) => String.fromCharCode(Number.parseInt(code, 16)));
}

/** Writes the lines that have values. */
export function formatLines(lines: readonly Line[]): string {
  const format = (value: string): string => (/^\d[\w.]*$/.test(value) ? value : quote(value));
  return lines
    .filter(([, values]) => values.length > 0)
    .map(([label, values]) => `${label}: ${values.map(format).join(", ")}`)
    .join("\n");
}

/** Removes the differences that mail programs and editors make. */
export function flatten(text: string): string {
  return text.replace(/\s+/g, " ").replace(/[“”„]/g, '"').trim();
}

/** Reads flattened lines, each after a space, up to the first that is malformed. */
export function parseLines(text: string): readonly Line[] {
  return Array.from(text.matchAll(LINE), ([, label = "", values = ""]) => [
    label,
    (values.match(new RegExp(VALUE, "g")) ?? []).map(unquote),
  ]);
}
