import { LEFT_OUT_REASONS } from "../../left-out.ts";
import type { Aside, LeftOut, ReadOptions, TableDoubt, Tally } from "../../types.ts";
import { countFilledCells, type RawRow, TableProblem } from "../formats/split-csv.ts";
import { type Layout, lineAfter } from "./heading.ts";
import { type DoubtfulLine, hiddenDoubt, showRow, toLineDoubts } from "./line-doubts.ts";
import { createRowClassifier, type Role, type TotalSigns, type Verdict } from "./row-classifier.ts";
import { createSummaryFinder } from "./summary-rows.ts";
import { withSeconds } from "./sums.ts";
import { createTotalGuesses } from "./total-guesses.ts";

const MAX_ASIDES = 1_000;
/** Rows to hold back until it's clear whether the table continues. A footer has fewer. */
const MAX_HELD = 50;

/** What is known once the last row was read. */
type End = {
  /** The rows that were still waiting. */
  readonly rows: readonly RawRow[];
  readonly leftOut: readonly LeftOut[];
  /** The last totals and remarks. */
  readonly asides: readonly Aside[];
  readonly doubts: readonly TableDoubt[];
  readonly tally: Tally;
  readonly lastRow: RawRow | undefined;
};

type Kind = DoubtfulLine["kind"];

/**
 * Accounts for every line of a file as the heading, a row, blank, skipped with a reason, or ambiguous.
 *
 * @param isTentative Whether the layout is uncertain, so that rows that don't fit it aren't an error yet.
 */
export function createBody(
  { headerLine, names, leading }: Layout,
  { keepLines, skipLines, hiddenRows, expected }: ReadOptions,
  isTentative: boolean,
): {
  /** @throws TableProblem for a row with too few or too many cells. */
  take(rows: readonly RawRow[]): RawRow[];
  /** Call it after the last row. */
  end(): End;
} {
  const [keep, skip] = [new Set(keepLines), new Set(skipLines)];
  const both = [...keep].find((line) => skip.has(line));
  if (both !== undefined) throw new TableProblem(`line ${both} can't be both kept and skipped`);
  const judge = createRowClassifier(names, expected);
  const toNumbers = expected?.addsDurations ? withSeconds : (row: RawRow): RawRow => row;
  const summaries = createSummaryFinder();
  const guesses = createTotalGuesses();
  const mayRepeatHeading = headerLine > 0 && countFilledCells(names) > 1;
  /** Skipped lines that look like data. The end of the table must explain them. */
  const unexplained: number[] = [];
  const leftOut: LeftOut[] = [];
  const asides: Aside[] = [];
  const doubtful: DoubtfulLine[] = [];
  const [keptLines, hiddenLines]: [number[], number[]] = [[], []];
  let blankLines = 0;
  let next = 1;
  let lastRow: RawRow | undefined;
  let kept: RawRow[] = [];
  let held: { readonly row: RawRow; readonly verdict: Verdict }[] = [];

  function accept(row: RawRow): void {
    if (!isTentative) checkWidth(row);
    judge.accept(toNumbers(row));
    if (row.isHidden) hiddenLines.push(row.line);
    kept.push(row);
  }

  function settle(row: RawRow, role: Role | "title" | "title?", signs?: TotalSigns): void {
    const { line, cells } = row;
    const kind = (role.endsWith("?") ? role.slice(0, -1) : role) as Kind | "data";
    if (keep.has(line)) guesses.see(row, "data", undefined);
    else if (!skip.has(line) && (role === "data" || role === "total")) guesses.see(row, role, signs);

    if (kind === "data" || keep.has(line)) {
      if (keep.has(line)) keptLines.push(line);
      accept(row);
    } else if (role.endsWith("?") && !skip.has(line)) {
      doubtful.push({ line, kind, text: showRow(cells), isLabeled: signs !== undefined });
    } else {
      leftOut.push({ line, why: role.endsWith("?") ? LEFT_OUT_REASONS.skipped : LEFT_OUT_REASONS[kind] });
      if (kind !== "title" && asides.push({ ...row, isTotal: kind === "total" }) > MAX_ASIDES) asides.shift();
    }
  }

  function release(place: 0 | 1): void {
    for (const { row, verdict } of held) settle(row, verdict[skip.has(row.line) ? 1 : place], verdict[2]);
    held = [];
  }

  function see(row: RawRow): void {
    const isAfterGap = row.line > next;
    blankLines += row.line - next;
    next = lineAfter(row);
    lastRow = row;
    if (row.line === headerLine) return;
    const lead = leading.get(row.line);
    if (lead !== undefined) {
      if (keep.has(row.line)) judge.count(toNumbers(row));
      settle(row, lead === "title" ? "title" : "title?");
    } else if (row.isHidden && hiddenRows === "skip") leftOut.push({ line: row.line, why: LEFT_OUT_REASONS.hidden });
    else if (repeatsHeading(row)) leftOut.push({ line: row.line, why: LEFT_OUT_REASONS.heading });
    else {
      const verdict = judge.classify(toNumbers(row), isAfterGap);
      if (verdict[0] === "data" && expected?.hasNoTotals !== true) summaries.see(toNumbers(row), isAfterGap, row.cells);
      const isSkippedData = verdict[1] === "data" && skip.has(row.line);
      if (isSkippedData && verdict[2] === undefined) unexplained.push(row.line);
      seeRow(row, isSkippedData ? ["total?", "total?"] : verdict);
    }
  }

  function seeRow(row: RawRow, verdict: Verdict): void {
    const [inside, atEnd] = verdict;
    if (keep.has(row.line) || (inside === "data" && !skip.has(row.line))) judge.count(toNumbers(row));
    if (atEnd === "data" || inside === "total" || held.length === MAX_HELD) release(0);
    held.push({ row, verdict });
    if (atEnd === "data" || inside === "total") release(0);
  }

  function doubtSummaries(guessed: readonly RawRow[]): void {
    const found = summaries.end();
    const ordinary = unexplained.find((line) => !found.some((row) => row.line === line));
    if (ordinary !== undefined && !isTentative)
      throw new TableProblem(
        `line ${ordinary} should be skipped, but it looks like any other row; to leave it out, delete it from the file`,
      );
    const settled = new Set([...keep, ...skip, ...[...doubtful, ...leftOut, ...guessed].map(({ line }) => line)]);
    for (const { line, cells } of found)
      if (!settled.has(line)) doubtful.push({ line, kind: "total", text: showRow(cells) });
    doubtful.sort((a, b) => a.line - b.line);
  }

  function repeatsHeading({ line, cells }: RawRow): boolean {
    if (!mayRepeatHeading || keep.has(line)) return false;
    // A ballot for the candidates 1 and 2 only looks like its heading.
    return names.every((name, n) => (cells[n] ?? "").trim() === name) && !/^[\d,]*$/.test(names.join());
  }

  function checkWidth({ line, cells, typed }: RawRow): void {
    const used = cells.findLastIndex((cell) => cell.trim() !== "") + 1;
    // A spreadsheet omits trailing empty cells. In a text file, the line may be broken.
    const isShort =
      typed === undefined &&
      cells.length < names.length &&
      (expected?.isLenient !== true ||
        (expected.shape === undefined && names.some((_, n) => n >= cells.length && judge.isNumeric(n))));
    if (!isShort && used <= names.length) return;
    const counted = (n: number, what: string): string => `${n} ${what}${n === 1 ? "" : "s"}`;
    throw new TableProblem(
      `line ${line} has ${counted(isShort ? cells.length : used, "cell")}, ${headerLine === 0 ? "the first row" : `line ${headerLine}`} names ${counted(names.length, "column")}`,
    );
  }

  return {
    take(rows) {
      kept = [];
      for (const row of rows) if (countFilledCells(row.cells) > 0) see(row);
      return kept;
    },
    end() {
      kept = [];
      release(1);

      const guessed = guesses.end();
      doubtSummaries(guessed);

      // The rows below a total are doubted because of it, so it's asked about first.
      const asked = expected?.guessesTotals ? [] : guessed;
      const totals = asked.map(({ line, cells }): DoubtfulLine => ({ line, kind: "total", text: showRow(cells) }));
      const doubts = [...toLineDoubts(totals), ...toLineDoubts(doubtful)];
      const guessedLines = expected?.guessesTotals ? guessed.map(({ line }) => line) : [];

      return {
        rows: kept,
        leftOut: leftOut.sort((a, b) => a.line - b.line),
        asides,
        lastRow,
        doubts: hiddenRows === undefined && hiddenLines.length > 0 ? [hiddenDoubt(hiddenLines), ...doubts] : doubts,
        tally: { blankLines, keptLines, hiddenLines, ...(guessedLines.length > 0 && { guessedLines }) },
      };
    },
  };
}
