// People paste a link with what surrounds it: words, a tracking parameter, or an email's line breaks and quote marks.

/** How many one-word lines may follow a link. */
const MAX_TRAILING_LINES = 4;

/**
 * Finds each link with this route in a text.
 *
 * @returns For each, what may follow the route, longest first: a word on the next line may or may not belong to it.
 */
export function listPastedParts(text: string, route: string): readonly (readonly string[])[] {
  const unquoted = text
    .split("\n")
    .map((line) => line.replace(/^[>\s]+/, "").trimEnd())
    .join("\n");
  const link = new RegExp(`${[...route].join("\n?")}\n?((?:2?[.])?[\\w\n-]*)`, "g");

  return Array.from(unquoted.matchAll(link), ([, rest = ""]) => {
    const [paragraph = ""] = rest.split("\n\n", 1);
    const lines = paragraph.split("\n");
    const counts = Array.from({ length: Math.min(lines.length, MAX_TRAILING_LINES + 1) }, (_, at) => lines.length - at);
    return counts.map((count) => lines.slice(0, count).join(""));
  });
}
