// What a count's ballots turned out to say, and which of it the organizer has to look at.
import { splitNames } from "@quorate/programs/internal";
import { parseRankCell } from "../internal/columns/ranking-grid.ts";
import type { Question } from "../mapping/questions.ts";
import type { TableMapping } from "../mapping/types.ts";
import type { BallotReport } from "../prepare-types.ts";
import { countOtherTexts, createSimilarityFinder, listFrequent } from "./other-text.ts";
import { type BallotReader, type Choices, findCandidate } from "./read-choices.ts";

/** @param listed Only for a grid. */
export function reviewChoices(
  ballots: readonly Choices[],
  { ranking, ignore }: TableMapping,
  settings: Readonly<Record<string, string>>,
  listed: BallotReader["listed"],
): Pick<BallotReport, "firstChoices" | "otherTexts"> & { readonly questions: readonly Question[] } {
  const candidates = splitNames(settings.candidates);
  const standing = candidates.filter((name) => !findCandidate(splitNames(settings.withdrawn), name));

  const firsts = new Map(candidates.map((name) => [name, 0]));
  const ranked = new Set<string>();
  for (const { choices } of ballots) {
    for (const choice of choices) ranked.add(choice);
    const first = choices.find((choice) => firsts.has(choice));
    if (first !== undefined) firsts.set(first, (firsts.get(first) as number) + 1);
  }

  const hasMarks =
    !candidates.some((name) => ranked.has(name)) &&
    2 * ballots.filter(({ otherTexts }) => otherTexts.length > 1).length < ballots.length;
  const findSimilarRank = (text: string): string | undefined => {
    // A candidate with several ranks keeps the best. Where nobody has a rank, a mark such as X is the only choice.
    const ranks = text.split(/\s*[,;/|&+]\s*/).flatMap((part) => parseRankCell(part) ?? []);
    if (ranks.length > 1) return String(ranking?.layout === "reversed" ? Math.max(...ranks) : Math.min(...ranks));
    return hasMarks ? "1" : undefined;
  };
  const otherTexts = countOtherTexts(ballots, listed ? findSimilarRank : createSimilarityFinder(candidates));

  const absent = standing.filter((name) => listed !== undefined && !listed.includes(name));
  const isSuspect = standing.some((name) => !ranked.has(name));
  // A form shows its table before the candidates are known.
  const frequent = candidates.length === 0 ? [] : listFrequent(otherTexts, ballots.length, isSuspect);

  return {
    firstChoices: Array.from(firsts, ([name, count]) => ({ name, count })).sort((a, b) => b.count - a.count),
    otherTexts,
    questions: [
      ...(absent.length === 0 ? [] : [{ kind: "noColumn", candidates: absent, headings: ignore } as const]),
      ...frequent.map((other) => ({ kind: "otherText", ...other }) as const),
    ],
  };
}
