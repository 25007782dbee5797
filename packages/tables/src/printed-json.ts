// JSON.parse turns 3.10 into 3.1, rounds long numbers, sorts numeric names and drops repeated ones. These functions
// cut JSON into its source text instead.

/** Strings, and what Python writes for numbers that aren't finite. */
const NON_FINITE = /("[^"\\]*(?:\\.[^"\\]*)*")|-?Infinity|NaN/g;
/** Strings, and the punctuation outside them. */
const STRUCTURE = /"[^"\\]*(?:\\.[^"\\]*)*"|[[\]{},:]/g;

/** Returns the source text of each item of a JSON array, or undefined for any other text. */
export function splitJsonArray(json: string): readonly string[] | undefined {
  return split(json, "[");
}

/** Returns the source text of each member of a JSON object, in order. Undefined for other text, or if a name repeats. */
export function splitJsonObject(json: string): ReadonlyMap<string, string> | undefined {
  const parts = split(json, "{");
  if (parts === undefined) return undefined;

  const members = new Map<string, string>();
  for (let at = 0; at < parts.length; at += 2) members.set(toJsonCell(parts[at] as string), parts[at + 1] as string);
  return 2 * members.size === parts.length ? members : undefined;
}

/** Turns a JSON value's source text into a table cell. A string is decoded, and anything else stays as it is. */
export function toJsonCell(source: string): string {
  return source.startsWith('"') ? JSON.parse(source) : source;
}

function split(json: string, bracket: "[" | "{"): readonly string[] | undefined {
  if (!json.trimStart().startsWith(bracket) || !isJson(json)) return undefined;

  const parts: string[] = [];
  let start = json.indexOf(bracket) + 1;
  let depth = 0;
  for (const { 0: token, index } of json.matchAll(STRUCTURE)) {
    if (token === "[" || token === "{") depth += 1;
    if (token === "]" || token === "}") depth -= 1;

    const endsPart = depth === 0 || (depth === 1 && (token === "," || token === ":"));
    if (!endsPart) continue;
    parts.push(json.slice(start, index).trim());
    start = index + 1;
  }
  return parts[0] === "" ? [] : parts;
}

function isJson(text: string): boolean {
  try {
    JSON.parse(text.replace(NON_FINITE, (_, string?: string) => string ?? "null"));
    return true;
  } catch {
    return false;
  }
}
