import type { Expected } from "../../types.ts";
import { classifyCell, isHeadingWord, isMadeOfHeadingWords, isNumberCell, type Shape } from "../cells/cell-shapes.ts";
import { countFilledCells, type RawRow } from "../formats/split-csv.ts";
import { createSums } from "./sums.ts";

/** A row's role. `total?` and `remark?` may also be data, so the user has to decide. */
export type Role = "data" | "total" | "total?" | "remark" | "remark?";

/** The signs that a row is a total. */
export type TotalSigns = {
  /** Whether only a total has its label. */
  readonly isUnmistakable: boolean;
  /** Whether it has a total's label, and the sum of rows above it. */
  readonly isLabeledSum: boolean;
  /** Without this, it only has a total's label. */
  readonly isPlausible: boolean;
};

/** A row's role if more data follows, and if it's the last. */
export type Verdict = readonly [inside: Role, atEnd: Role, signs?: TotalSigns];

const DATA: Verdict = ["data", "data"];
const TOTAL: Verdict = ["total", "total"];
const MAYBE_TOTAL: Verdict = ["total?", "total?"];
const MAYBE_FOOTER: Verdict = ["data", "remark?"];
const MAYBE_REMARK_ANYWHERE: Verdict = ["remark?", "remark?"];

const TOTAL_WORDS =
  'totals?|sum|summen?|gesamt|insgesamt|somme|suma|soma|totale|totaal|totalt|summa|toplam|razem|celkem|yhteensä|összesen|i alt|итого|всего|totaux|somma|σύνολο|ukupno|skupaj|spolu|разом|усього|المجموع|סה"כ|合計|合计|总计|總計|総計|小計|小计|集計|汇总|합계|소계';
const TOTAL_ALONE = new RegExp(`^(?:${TOTAL_WORDS})\\s*:?$`, "iu");
const TOTAL_WITHIN = new RegExp(
  `(?<![\\p{L}\\p{N}])(?:${TOTAL_WORDS}|ergebnis|gesamt\\p{L}+|σ|∑)(?![\\p{L}\\p{N}])`,
  "iu",
);
/** No person or company has such a name, as one may be called Total or Suma. */
const ONLY_A_TOTAL = /^(?:(?:sub-? ?|grand |sous-)total|(?:gesamt|end|zwischen)?summe|gesamtergebnis|insgesamt)\s*:?$/i;
const SUBTOTAL = /^(?:sub-? ?total|sous-total|zwischensumme|summe:? \S)/i;
const ASTERISKS = /^\*+$/;
const GRAND_TOTAL = /^(?:grand total|(?:gesamt|end)?summe\b|gesamtergebnis|insgesamt)/i;
/** What spreadsheets call the subtotal of a group. */
const GROUP_TOTAL = /^(.+) (?:total|ergebnis|summe|totale|totaal|集計|汇总)$/i;
const AGGREGATE = /^(?:count|all|overall|balance|anzahl|alle|saldo|übertrag|carried forward)\.?\s*:?$/i;
/** Labels of a value that is computed from the rows, wherever it appears. */
const STATISTIC =
  /^(?:(?:average|avg|mean|median|\p{L}*durchschnitt|mittelwert|moyenne|promedio|gemiddelde?|ø)(?: (?:per|pro|je|par|por|of) .+)?|(?:klassen|noten)?schnitt|médiane|mediana|média|średnia|průměr|átlag|keskiarvo|medelvärde|gennemsnit|ortalama|среднее|平均[値值]?|평균|std\.? ?dev|stdev|standard deviation|standardabweichung|variance|varianz)\.?\s*:?$/iu;
/** What a report says about itself. */
const REMARK =
  /^(?:(?:printed|generated|exported|created|prepared|downloaded|erstellt|gedruckt|exportiert):? (?:(?:by|on|at|from|with|am|von)\b|\d)|(?:source|notes?|quelle|stand|hinweis|anmerkung):|(?:page|seite) \d+ ?(?:of|von|\/) ?\d+$|end of (?:list|report|file|data)$)/i;
const MAYBE_REMARK =
  /^(?:end|ende|eof|draft|entwurf|thanks|thank you|good luck|danke|(?:page|seite) \d+)\W*$|confidential|vertraulich|internal use|^(?:#|\/\/|\*) |^[-=_*]{3,}|^(?:[-–—?]+|#n\/a|#ref!)$|:$/i;

/** The most labels to remember. */
const MAX_SEEN = 10_000;
/** Rows below a grand total that are taken for a summary, such as a tax or an average. */
const MAX_SUMMARY_ROWS = 10;
/** The same below an average, or a formula over the rows. */
const MAX_FIGURES = 3;

/**
 * Classifies rows as data, totals or remarks, one at a time.
 *
 * @param names The column names.
 */
export function createRowClassifier(
  names: readonly string[],
  expected: Expected | undefined,
): {
  classify(row: RawRow, isAfterGap: boolean): Verdict;
  /** Call it for each row that may be data, before the next one is judged. */
  count(row: RawRow): void;
  /** Call it once a row has turned out to be data. */
  accept(row: RawRow): void;
  isNumeric(column: number): boolean;
} {
  const width = countFilledCells(names) || names.length;
  const sums = createSums(names.length);
  const seen = new Set<string>();
  /** The shapes of cells that were alone in their row, or first in a row of lists. */
  const loneShapes = new Set<Shape>();
  /** The columns that no row has left empty. */
  const alwaysFilled = names.map(() => true);
  let above: readonly string[] = [];
  let rows = 0;
  let sinceTotal = Number.POSITIVE_INFINITY;
  let sinceFigure = Number.POSITIVE_INFINITY;
  let proseRows = 0;
  let gaps = 0;
  let hadStarredTotal = false;
  let hadTotal = false;

  /** Outside SAP's lists, asterisks more often mask a name or flag a row. SAP's totals begin with one or two. */
  function classifyStarred(row: RawRow, label: string, lacksText: boolean): Verdict {
    const { addends } = sums.compare(row);
    const isMask = label.length > 2;
    const isPlausible = addends > 0 || (lacksText && (hadStarredTotal || !isMask));
    const signs = { isUnmistakable: false, isLabeledSum: addends > 0 && hadStarredTotal, isPlausible };

    const isTotal = lacksText && (hadStarredTotal || addends >= (isMask ? 2 : 1));
    if (!isTotal) return ["data", "data", signs];
    if (isMask && !hadStarredTotal) return ["data", "total", signs];

    hadStarredTotal = true;
    sums.restart();
    return ["total", "total", signs];
  }

  /** @returns Undefined if nothing points to a total. */
  function classifyTotal(row: RawRow, texts: readonly string[]): Verdict | undefined {
    const label = texts.find((text) => /[\p{L}*∑]/u.test(text) && !isNumberCell(text)) ?? "";
    const isKnown = seen.has(label);
    const [, group] = GROUP_TOTAL.exec(label) ?? [];
    const isStarred = ASTERISKS.test(label);
    const isSubtotal = isStarred || SUBTOTAL.test(label) || (group !== undefined && above.includes(group));
    const isCertain = isSubtotal || GRAND_TOTAL.test(label);
    const isAlone = texts.some((text) => TOTAL_ALONE.test(text) && !above.includes(text));
    const isWorded =
      isCertain || isAlone || (!isKnown && TOTAL_WITHIN.test(label) && classifyCell(label) !== "address");
    const isStatistic = STATISTIC.test(label) && !isKnown;
    const isAggregate = isStatistic || (AGGREGATE.test(label) && !isKnown);
    const isSparse = rows > 0 && alwaysFilled.some((is, n) => is && (texts[n] ?? "") === "" && !sums.isNumeric(n));
    if (isStarred && !expected?.hasStarredTotals && !isAlone && countFilledCells(texts) > 1) {
      const isOnlyText = texts.every((text) => text === label || text === "" || isNumberCell(text));
      return classifyStarred(row, label, isSparse || isOnlyText);
    }

    if (!isWorded && !isAggregate) {
      if (isKnown || rows < 2) return undefined;
      const { addends, isExact } = sums.compare(row);
      if (label === "" && isSparse && addends >= 2)
        return isExact && expected?.shape === undefined ? ["total?", "total"] : MAYBE_TOTAL;
      // A total in a language that isn't listed here. With fewer numbers, it's more likely chance.
      const isSum = isExact && addends >= (isSparse ? 2 : 3);
      return isSum && classifyCell(label) !== "address" ? ["data", "total?"] : undefined;
    }
    const isLabel = TOTAL_ALONE.test(label);
    if (!texts.some(isNumberCell)) {
      if (isKnown || !(isCertain || isLabel || /\d/.test(label))) return undefined;
      // In a single column, its number is in the next line.
      if (width === 1 && sums.isNumeric(0)) sinceTotal = MAX_SUMMARY_ROWS - 1;
      return MAYBE_TOTAL;
    }
    const { addends, isExact } = sums.compare(row);
    const exact = isExact && !isKnown ? addends : 0;
    let verdict: Verdict;
    if (isCertain) verdict = addends > 0 || isSparse || ONLY_A_TOTAL.test(label) ? TOTAL : MAYBE_TOTAL;
    else if (isLabel && exact >= 2) verdict = TOTAL;
    else if (isWorded && isSparse && exact >= (isLabel || group !== undefined ? 1 : 2)) verdict = TOTAL;
    else if (isLabel && exact === 1) verdict = ["total?", "total"];
    else if (isLabel || addends >= 2 || (isSparse && rows >= 2)) verdict = MAYBE_TOTAL;
    else verdict = isStatistic && rows >= 2 ? MAYBE_TOTAL : ["data", "total?"];
    if (verdict[0] !== "data") sums.restart();
    // If a total comes first, the table starts below it.
    if (verdict === TOTAL && !isSubtotal && rows > 0) sinceTotal = 0;
    // Other figures may follow, under any label.
    if (isStatistic && rows >= 2) sinceFigure = 0;

    // "Boats, Total, 40" below one row is as likely a total as its siblings are.
    const isPlausible = verdict[0] !== "data" || (isAlone && (addends > 0 || hadTotal));
    hadTotal ||= isPlausible;

    const isUnmistakable = ONLY_A_TOTAL.test(label) || (isStarred && (addends > 0 || label.length < 3));
    return [verdict[0], verdict[1], { isUnmistakable, isLabeledSum: addends > 0, isPlausible }];
  }

  /** A row with a single cell. */
  function classifySingleCell(text: string, isAfterGap: boolean, isShort: boolean): Verdict {
    if (seen.has(text)) return DATA;
    if (REMARK.test(text)) return ["remark?", "remark"];
    const shape = classifyCell(text);
    if (shape === "address") return DATA;
    if (MAYBE_REMARK.test(text) || isHeadingWord(text)) return MAYBE_REMARK_ANYWHERE;
    // Numbers in a list that began with a code such as A17.
    if (width === 1 && shape === "number" && /\d/.test(above[0] ?? "")) return DATA;
    // One odd entry at the top doesn't make the names below it remarks.
    if (width === 1 && shape === "name" && proseRows === rows && rows < 3) return DATA;
    const isProse = shape === "other";
    const isUsual = rows === 0 || (loneShapes.has(shape) && (!isProse || proseRows >= rows / 2));
    // A sentence without numbers, set apart from a table of numbers.
    const isApart = isAfterGap || isShort || sinceTotal <= MAX_SUMMARY_ROWS;
    const isSentence = isProse && text.split(" ", 3).length === 3 && !/[;\t|]/.test(text);
    if (isSentence && isApart && !isUsual && width > 1 && names.some((_, n) => sums.isNumeric(n)))
      return ["remark?", "remark"];
    if (isProse && isAfterGap) return isUsual ? MAYBE_FOOTER : MAYBE_REMARK_ANYWHERE;
    if (width === 1 || expected?.shape === "lists" || rows === 0) return isUsual ? DATA : MAYBE_FOOTER;
    if (expected?.shape === "ballots") return isProse ? MAYBE_FOOTER : DATA;
    if (isAfterGap) {
      // It may be the title of a section.
      const standsOut = !isUsual && (rows >= 3 || names.some((_, n) => sums.isNumeric(n)));
      return standsOut ? MAYBE_REMARK_ANYWHERE : MAYBE_FOOTER;
    }
    // A reference such as E17, whose other cells are empty.
    const isReference = shape !== "date" && /^\S*\d\S*$/.test(text) && /\d/.test(above[0] ?? "");
    return !isProse && (isUsual || isReference) ? DATA : MAYBE_FOOTER;
  }

  return {
    classify(row, hasGap) {
      // Some programs leave a blank line after every row.
      const isAfterGap = hasGap && (rows === 0 || gaps < rows);
      if (hasGap) gaps += 1;
      sinceTotal += 1;
      sinceFigure += 1;
      const texts = row.cells.map((cell) => cell.trim());
      const filled = texts.filter((text) => text !== "");
      const total = expected?.hasNoTotals === true ? undefined : classifyTotal(row, texts);
      if (row.hasSummaryFormula && expected?.hasNoTotals !== true && total?.[0] !== "total") {
        sums.restart();
        sinceFigure = 0;
        return total?.[1] === "total" ? total : MAYBE_TOTAL;
      }
      if (total !== undefined) return total;
      let verdict = DATA;
      const place = texts.findIndex((text) => text !== "");
      const isNumber = filled.length === 1 && sums.isNumeric(place) && isNumberCell(texts[place] as string);
      if (isNumber) verdict = DATA;
      else if (filled.length === 1)
        verdict = classifySingleCell(filled[0] as string, isAfterGap, !row.typed && texts.length === 1);
      else if (REMARK.test(filled[0] as string) || filled[0]?.endsWith(":")) verdict = MAYBE_FOOTER;
      // The heading of a second table.
      else if (filled.every(isMadeOfHeadingWords) && filled.some(isHeadingWord)) verdict = MAYBE_REMARK_ANYWHERE;
      const isInSummary =
        sinceTotal <= MAX_SUMMARY_ROWS || (sinceFigure <= MAX_FIGURES && !seen.has(filled[0] as string));
      return verdict === DATA && isInSummary ? ["data", "total?"] : verdict;
    },
    count(row) {
      sums.add(row);
      above = row.cells.map((cell) => cell.trim());
    },
    accept({ cells }) {
      rows += 1;
      for (const n of names.keys()) alwaysFilled[n] &&= (cells[n] ?? "").trim() !== "";
      const filled = cells.map((cell) => cell.trim()).filter((text) => text !== "");
      const isList = expected?.shape !== undefined;
      if (seen.size < MAX_SEEN) for (const text of isList ? filled : filled.slice(0, 1)) seen.add(text);
      if (filled.length > 1 && !isList) return;
      const shape = classifyCell(filled[0] ?? "");
      loneShapes.add(shape);
      if (shape === "other") proseRows += 1;
    },
    isNumeric: sums.isNumeric,
  };
}
