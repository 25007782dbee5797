// Text that names no candidate loses its votes. It may be a write-in, or another spelling: only the organizer knows.
import { getDistance } from "@quorate/core/internal";
import { BALLOT_MARKS, nameKey } from "@quorate/programs/internal";
import { splitWords } from "../internal/cells/cell-shapes.ts";
import type { OtherText } from "../mapping/questions.ts";

/** Longer text is prose, and resembles nothing. */
const MAX_LENGTH = 200;
/** Voters can write any number of texts. Rarer ones than these can't be frequent. */
const MAX_TEXTS = 500;
/** Text on a smaller share of the ballots only gets a warning. */
const FREQUENT_SHARE = 1 / 200;

/** Counts the ballots that have each text, the commonest first. */
export function countOtherTexts(
  ballots: readonly { readonly otherTexts: readonly string[] }[],
  findResembled: (text: string) => string | undefined,
): readonly OtherText[] {
  const counts = new Map<string, OtherText>();
  for (const { otherTexts } of ballots) {
    if (otherTexts.length === 0) continue;

    for (const [key, cell] of new Map(otherTexts.map((text) => [nameKey(text), text]))) {
      const { text = cell, count = 0 } = counts.get(key) ?? {};
      counts.set(key, { text, count: count + 1 });
    }
  }

  return [...counts.values()]
    .sort((a, b) => b.count - a.count)
    .slice(0, MAX_TEXTS)
    .map((other) => ({ ...other, resembles: other.text.length > MAX_LENGTH ? undefined : findResembled(other.text) }));
}

/**
 * Picks the texts to ask about. Those that resemble the same choice count together.
 *
 * @param isSuspect Whether a standing candidate is on no ballot, so that a single text may be theirs.
 */
export function listFrequent(texts: readonly OtherText[], ballots: number, isSuspect: boolean): readonly OtherText[] {
  const totals = new Map<string | undefined, number>();
  for (const { resembles, count } of texts) totals.set(resembles, (totals.get(resembles) ?? 0) + count);

  const least = ballots * FREQUENT_SHARE;
  return texts.filter(({ resembles, count }) =>
    resembles === undefined ? count >= Math.max(least, isSuspect ? 1 : 2) : (totals.get(resembles) ?? 0) >= least,
  );
}

/** Makes a function that finds the candidate or the mark that a text may stand for. Several names are an overvote. */
export function createSimilarityFinder(candidates: readonly string[]): (text: string) => string | undefined {
  const names = candidates.map((name) => ({ name, parts: toWords(name), letters: toWords(name).join("") }));

  return (text) => {
    const words = toWords(text);
    const key = words.join("");
    if (key === "") return undefined;

    const named = names.filter(({ parts }) => parts.length > 0 && parts.every((part) => words.includes(part)));
    if (named.length > 1) return BALLOT_MARKS.equal;

    const misspelled = names.filter(({ letters }) => {
      const allowed = letters.length < 3 ? 0 : Math.ceil(letters.length / 6);
      return Math.abs(key.length - letters.length) <= allowed && getDistance(key, letters) <= allowed;
    });
    const partial = names.filter(({ parts }) => parts.some((part) => part.length > 2 && words.includes(part)));

    const [found, rival] = [named, misspelled, partial].find(({ length }) => length > 0) ?? [];
    if (found !== undefined) return rival === undefined ? found.name : undefined;

    const isMark = (mark: string): boolean => key.length > 3 && (mark.startsWith(key) || key.startsWith(mark));
    return [BALLOT_MARKS.equal, BALLOT_MARKS.skipped].find(isMark);
  };
}

function toWords(text: string): readonly string[] {
  return splitWords(text.normalize("NFKD").replace(/\p{M}/gu, ""));
}
