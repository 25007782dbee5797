/** The most line ranges to list in a message. */
const MAX_NAMED = 10;

/** Ascending line numbers, with runs joined: `2`, `5-9`. */
export function toRanges(lines: readonly number[]): readonly string[] {
  const ranges: [number, number][] = [];
  for (const line of lines) {
    const last = ranges.at(-1);
    if (last?.[1] === line - 1) last[1] = line;
    else ranges.push([line, line]);
  }
  return ranges.map(([from, to]) => (from === to ? `${from}` : `${from}-${to}`));
}

/** `line 4`, or `lines 2, 5-9`. */
export function nameLines(lines: readonly number[]): string {
  const ranges = toRanges(lines);
  const more = ranges.length > MAX_NAMED ? ` and more (${lines.length} in all)` : "";
  return `${lines.length === 1 ? "line" : "lines"} ${ranges.slice(0, MAX_NAMED).join(", ")}${more}`;
}
