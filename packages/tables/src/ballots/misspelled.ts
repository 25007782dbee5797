// A misspelled candidate gets no votes, because the right spelling counts as other text.
import { BALLOT_MARKS, createChoiceReader, nameKey, splitNames } from "@quorate/programs/internal";
import { listCells } from "../mapping/row-filter.ts";
import type { TableMapping } from "../mapping/types.ts";
import type { BallotReport } from "../prepare-types.ts";
import type { Cells } from "../read-table.ts";

const MAX_QUOTED_LENGTH = 60;

/** Undefined unless a standing candidate is on no ballot, while one other text is on several, or on a tenth of them. */
export function findMisspelling(
  table: Cells,
  { columns, ranking }: TableMapping,
  settings: Readonly<Record<string, string>>,
  ballots: readonly { readonly line: number; readonly choices: readonly string[] }[],
): BallotReport["misspelling"] {
  // A grid has its names in the headings, where a stranger is an error.
  if (ranking !== undefined && ranking.layout !== "list") return undefined;

  const candidates = splitNames(settings.candidates);
  const ranked = new Set(ballots.flatMap(({ choices }) => choices));
  const withdrawn = splitNames(settings.withdrawn).map((name) => nameKey(name));
  const unranked = candidates.filter((name) => !ranked.has(name) && !withdrawn.includes(nameKey(name)));
  if (unranked.length === 0) return undefined;

  const lines = new Set(ballots.map(({ line }) => line));
  const counted = { ...table, rows: table.rows.filter(({ line }) => lines.has(line)) };
  const headings =
    ranking?.columns ?? Object.entries(columns).flatMap(([own, name]) => (own !== "ballots" && name) || []);
  const cells = headings.map((heading) => listCells(counted, heading));
  const rows = counted.rows.map((_, at) => cells.map((column) => column[at] ?? ""));

  const choices = ranking === undefined ? rows : rows.map(([list = ""]) => list.split(";"));
  const [commonest] = countOtherTexts(choices, candidates).sort((a, b) => b.count - a.count);
  if (commonest === undefined || commonest.count < Math.min(2, ballots.length / 10)) return undefined;

  const { text, count } = commonest;
  const cut = text.length > MAX_QUOTED_LENGTH ? `${text.slice(0, MAX_QUOTED_LENGTH).toWellFormed()}…` : text;
  return { unranked, text: cut, count };
}

/** How many ballots have each text that is neither a candidate nor a mark. */
function countOtherTexts(
  ballots: readonly (readonly string[])[],
  candidates: readonly string[],
): { readonly text: string; readonly count: number }[] {
  const readChoice = createChoiceReader(candidates);
  const counts = new Map<string, { readonly text: string; readonly count: number }>();
  for (const cells of ballots) {
    const others = cells.filter((cell) => readChoice(cell) === BALLOT_MARKS.other);
    for (const [key, cell] of new Map(others.map((cell) => [nameKey(cell), cell.trim()]))) {
      const { text = cell, count = 0 } = counts.get(key) ?? {};
      counts.set(key, { text, count: count + 1 });
    }
  }
  return [...counts.values()];
}
