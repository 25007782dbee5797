// Reads ballots in BLT as a table with the columns ballots, 1, 2 and so on. Their IDs and the comments are dropped.
//
//   3 1            candidates and seats
//   -2             withdrawn candidates, if any
//   (a7) 1 1=3 0   an optional ID, a weight, and the choices. A dash is a skipped rank
//   0              the end of the ballots
//   "Ada"          one line for each candidate, then the title
//
// In the variant of mggg/scot-elex, commas separate the numbers and there are no zeros.
import { BALLOT_MARKS, nameKey, readBltNames } from "@quorate/programs/internal";
import type { Source } from "./source.ts";
import { type RawRow, TableProblem } from "./split-csv.ts";

type Line = { readonly line: number; readonly text: string };
type NumberLine = { readonly line: number; readonly numbers: readonly string[] };

const MAX_RANKS = 100;
/** The numbers of candidates and seats. */
const FIRST_LINE = /^\s*(?:\/\*[\s\S]*?\*\/\s*)*\d+(?:[ \t]+|,)\d+[ \t,]*(?:$|[\r\n#]|\/\*)/;
/** The heading of a table with two ranks. */
const TWO_RANKS = /^\s*(?:1[ \t,]+2\b|2[,\t]1[\r\n])/;

/**
 * Undefined unless its first line is that of a BLT file. One that starts with # isn't: it may be a table's heading,
 * and then voters wrote the next.
 *
 * @throws TableProblem
 */
export function readBlt(text: string): Pick<Source, "head" | "blt" | "rows"> | undefined {
  if (!FIRST_LINE.test(text) || TWO_RANKS.test(text)) return undefined;

  const lines = splitLines(text);
  const zero = lines.findIndex((line) => /^0[\s,]*(?:#|$)/.test(line.text));
  const hasZeros = zero >= 0;
  const end = hasZeros ? zero : lines.findIndex((line) => /^"?Candidate 1"?,/.test(line.text));
  const [head, ...body] = lines.slice(0, end).flatMap(splitNumbers);
  if (end < 0 || head?.numbers.length !== 2)
    throw new TableProblem("a BLT file starts with the numbers of candidates and seats, and a 0 ends its ballots");

  const [candidates = 0, seats = 0] = head.numbers.map(Number);
  const names = readNames(lines.slice(hasZeros ? end + 1 : end), candidates, hasZeros);

  const firstBallot = body.findIndex(({ numbers }) => !numbers.every((number) => /^-\d+$/.test(number)));
  const withdrawals = firstBallot < 0 ? body : body.slice(0, firstBallot);
  const withdrawn = withdrawals.flatMap(({ line, numbers }) => numbers.map((n) => getName(names, n.slice(1), line)));

  const ballots = body.slice(withdrawals.length).map((line) => readBallot(line, names, hasZeros));
  // A ballot that repeats or skips can have more ranks than there are candidates. The columns mustn't depend on that.
  const width = Math.min(MAX_RANKS, 2 * candidates);
  const heading = { line: head.line, cells: ["ballots", ...Array.from({ length: width }, (_, n) => String(n + 1))] };
  const rows = [heading, ...ballots.map(({ line, cells }) => ({ line, cells: cells.slice(0, width + 1) }))];

  return {
    head: [heading],
    blt: { seats, withdrawn, names },
    async *rows() {
      yield rows;
    },
  };
}

function splitLines(text: string): readonly Line[] {
  return text
    .replace(/"[^"\r\n]*"|#.*|\/\*[\s\S]*?\*\//g, (found) => (found[0] === "/" ? found.replace(/.+/g, " ") : found))
    .split(/\r\n|\r|\n/)
    .map((line, index) => ({ line: index + 1, text: line.trim() }));
}

function splitNumbers({ line, text }: Line): readonly NumberLine[] {
  const numbers = text.replace(/^\([^)]*\)/, "()").match(/#.*|\(\)|[^\s,#]+/g) ?? [];
  const uncommented = numbers.filter((number) => !number.startsWith("#"));
  return uncommented.length === 0 ? [] : [{ line, numbers: uncommented }];
}

function readNames(rest: readonly Line[], candidates: number, hasZeros: boolean): readonly string[] {
  const stray = hasZeros ? rest.find(({ text }) => /^\d+(?:[\s,]+\d+)*[\s,]+0[\s,]*$/.test(text)) : undefined;
  if (stray !== undefined)
    throw new TableProblem(`line ${stray.line} comes after the 0 that ends the ballots; move that 0 below it`);

  const texts = rest.map(({ text }) => text);
  const names = readBltNames(texts, candidates, !hasZeros);
  const keys = names.map(nameKey);
  if (names.length !== candidates || keys.includes(""))
    throw new TableProblem(`its ballots have to be followed by the names of ${candidates} candidates, and a title`);

  // Ballots go by number, so two candidates may share a name.
  const isShared = (name: string): boolean => keys.indexOf(nameKey(name)) !== keys.lastIndexOf(nameKey(name));
  return names.map((name, index) => (isShared(name) ? `${name} (candidate ${index + 1})` : name));
}

function readBallot({ line, numbers }: NumberLine, names: readonly string[], hasZeros: boolean): RawRow {
  const hasId = numbers[0] === "()";
  const [weight = "", ...choices] = numbers.slice(hasId ? 1 : 0);
  if (!/^\d+(?:\.\d+)?$/.test(weight)) throw new TableProblem(`line ${line} doesn't start with a ballot's weight`);
  // Some programs write the ID in place of the weight, and then the first choice would pass for it.
  if (hasId && weight !== "1") throw new TableProblem(`line ${line} needs the weight 1 after its ballot's ID`);
  if (hasZeros && choices.pop() !== "0") throw new TableProblem(`the ballot in line ${line} has to end with 0`);

  const readChoice = (choice: string): string => {
    const named = choice === "-" ? [] : choice.split("=").map((number) => getName(names, number, line));
    return new Set(named).size > 1 ? BALLOT_MARKS.equal : (named[0] ?? "");
  };
  // A fourth decimal place keeps the point from being read as a thousands separator.
  return { line, cells: [weight.replace(/\.\d{3}$/, "$&0"), ...choices.map(readChoice)] };
}

function getName(names: readonly string[], number: string, line: number): string {
  const name = /^\d+$/.test(number) ? names[Number(number) - 1] : undefined;
  if (name === undefined) throw new TableProblem(`line ${line} needs candidates' numbers from 1 to ${names.length}`);
  return name;
}
