import { listCells } from "../../mapping/row-filter.ts";
import type { Cells } from "../../read-table.ts";
import { isCurrency, numberIn } from "../cells/numbers.ts";
import { TableProblem } from "../formats/split-csv.ts";
import { pairNames } from "./full-names.ts";

/** A column that a program reads, with the program's name for it. */
export type UsedColumn = { readonly column: string; readonly as: string; readonly isNumber: boolean };

const DITTO = /^(?:-? ?["“”„〃] ?-?|''|[Dd]itto|dito|dto\.|do\.|同上)$/;
/** Tokens whose symbols mark a column as one of currencies, whatever its heading. */
const KNOWN_TOKEN = /^(?:W?ETH|W?BTC|USD[CT](?:\.e)?|DAI|EURC|BNB|MATIC)$/;
const TOKEN_NAME = /^(?!\d+[.,\d]*\p{L}?$)[\p{L}\d.$ -]{2,20}$/u;
const SYMBOL_HEADING = /symbol|ticker|asset/i;
const SYMBOL = /^[a-z]{0,2}[A-Z]{2,6}$/;
const TOKEN_HEADING = /token|currenc|währung|coin/i;
/** These also name other things, unless their cells are addresses. */
const CONTRACT_HEADING = /contract|asset/i;
/** Words with which a ledger gives the sign of an amount. */
const DIRECTIONS: readonly RegExp[] = [
  /^(?:s|h)$/i,
  /^(?:soll|haben)$/i,
  /^(?:dr|cr|debit|credit)$/i,
  /^(?:income|expenses?|einnahmen?|ausgaben?)$/i,
];

/**
 * Refuses a table whose used columns don't mean the same in every row, since a program would add or group them as if
 * they did.
 *
 * @throws TableProblem
 */
export function requireComparable(table: Cells, used: readonly UsedColumn[]): void {
  const { columns, rows } = table;
  const cellsOf = (column: string): readonly string[] => listCells(table, column);
  /** Two lines with the same key but different values. */
  const findConflict = (values: readonly string[], keys?: readonly string[]): string | undefined => {
    const first = new Map<string, number>();
    for (const [at, value] of values.entries()) {
      if (value === "") continue;
      const key = keys?.[at]?.toLowerCase() ?? "";
      const before = first.get(key) ?? at;
      if (values[before]?.toLowerCase() !== value.toLowerCase())
        return `lines ${rows[before]?.line} and ${rows[at]?.line}`;
      first.set(key, before);
    }
    return undefined;
  };
  const names = used.filter(({ isNumber }) => !isNumber).map(({ column }) => column);
  const amounts = used.filter(({ isNumber }) => isNumber).map(({ column }) => column);
  const unused = columns.filter((column) => !used.some((one) => one.column === column));

  for (const column of names) {
    const cells = cellsOf(column);
    const ditto = rows[cells.findIndex((cell) => DITTO.test(cell))];
    if (ditto !== undefined)
      throw new TableProblem(
        `line ${ditto.line} has a ditto mark in the column "${column}"; write out what it stands for`,
      );

    const pair = pairNames(column, unused);
    const other = pair?.find((name) => name !== column);
    const lines = other === undefined ? undefined : findConflict(cellsOf(other), cells);
    if (lines !== undefined)
      throw new TableProblem(
        `${lines} have the same "${column}" but differ in "${other}"; choose the column "${pair?.join("+")}" to join them, or delete the column "${other}" to count them as one`,
      );
  }

  for (const column of amounts) {
    const cells = cellsOf(column);
    const units = cells.map((cell) => numberIn(cell)?.unit);
    // The program gets 5% as 5, which can't be compared with a plain 0.05.
    const plain = rows[cells.findIndex((cell, at) => units[at] === "" && /[1-9]/.test(cell))];
    if (plain !== undefined && units.includes("%"))
      throw new TableProblem(
        `the column "${column}" has percentages, but line ${plain.line} has none; write all of them alike`,
      );
    const lines = findConflict(units.map((unit) => unit ?? ""));
    if (lines !== undefined)
      throw new TableProblem(
        `${lines} have different units in the column "${column}"; convert all to one, and write it alike`,
      );
  }

  if (amounts.length === 0) return;
  const hasSigns = amounts.some((column) => cellsOf(column).some((cell) => /^[-−(]|-$/.test(cell)));
  // A list of several tokens may give each one's value in dollars.
  const isConverted = amounts.every(
    (column) => namesOneCurrency(column) || cellsOf(column).some((cell) => /\p{Sc}/u.test(cell)),
  );
  for (const column of unused) {
    const cells = cellsOf(column);
    const isAll = (test: (cell: string) => boolean): boolean => cells.every((cell) => cell === "" || test(cell));
    const hasUnits = isAll(isMoney) || (!isConverted && hasTokens(column, cells));
    // Among token addresses, an empty cell stands for the chain's own coin.
    const blank = hasUnits && cells.some((cell) => cell.startsWith("0x")) ? "native" : "";
    const currencies = hasUnits ? findConflict(cells.map((cell) => cell || blank)) : undefined;
    if (currencies !== undefined)
      throw new TableProblem(
        `${currencies} have different currencies in the column "${column}"; convert the amounts to one currency, and delete that column`,
      );
    const isDirection = !hasSigns && DIRECTIONS.some((words) => isAll((cell) => words.test(cell)));
    const directions = isDirection
      ? findConflict(cells, names[0] === undefined ? undefined : cellsOf(names[0]))
      : undefined;
    if (directions !== undefined)
      throw new TableProblem(
        `by the column "${column}", one of ${directions} is a debit and one a credit; give the amounts their signs, or delete that column to count all as positive`,
      );
  }
}

/** Whether a heading such as `Value (USD)` or `ValueUSD` says that all of its amounts are in one currency. */
export function namesOneCurrency(heading: string): boolean {
  const words = heading.replace(/(?<=\p{Ll})(?=\p{Lu})|(?<=USD|EUR)(?=\p{Lu}\p{Ll})/gu, " ").toUpperCase();
  const found = words.match(/(?<!\p{L})(?:USD|EURO?)(?!\p{L})|\p{Sc}/gu) ?? [];
  return new Set(found).size === 1;
}

function isMoney(cell: string): boolean {
  return isCurrency(cell) || /^\p{Sc}$/u.test(cell);
}

/** Whether a column says which token each row is about. */
function hasTokens(heading: string, cells: readonly string[]): boolean {
  const isAll = (test: (cell: string) => boolean): boolean => cells.every((cell) => cell === "" || test(cell));
  const isAboutTokens = TOKEN_HEADING.test(heading);
  if (isAll((cell) => /^0x[\da-f]{40}$/i.test(cell))) return isAboutTokens || CONTRACT_HEADING.test(heading);

  if (isAboutTokens) {
    const values = [...new Set(cells)].filter((cell) => cell !== "");
    return values.filter((cell) => TOKEN_NAME.test(cell)).length > values.length / 2;
  }

  const hasSymbols = isAll((cell) => SYMBOL.test(cell) || KNOWN_TOKEN.test(cell));
  return hasSymbols && (SYMBOL_HEADING.test(heading) || cells.some((cell) => KNOWN_TOKEN.test(cell)));
}
