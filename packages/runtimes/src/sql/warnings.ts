import { ownFiles, type Package } from "@quorate/core/internal";
import { readSqlColumns, type SqlColumn } from "./columns.ts";

/** Quoted names, and then what holds no code: strings, comments and dot commands. */
const LITERALS = /("[^"]*"|`[^`]*`|\[[^\]]*\])|'[^']*'|--.*|\/\*[\s\S]*?\*\/|^[.#].*/gm;
/** A cast of one column. Around a quotient or a minimum, it comes too late. */
const CAST = /\bcast\s*\(\s*(?:\w+\.)?(?:\w+|"[^"]*")\s+as\s+(\w+)\s*\)/gi;
/** Each of these makes a product or quotient a float. */
const FLOAT = /\b\d+\.|\b(?:avg|total)\s*\(|\bas_(?:real|float|double)\b|\sas\s+(?:real|float|double)\s*\)\s*[*/]/i;

/** Names each column of a script whose guessed type can give a wrong result, with the remedy. */
export function findSqlWarnings(pkg: Package): readonly string[] {
  const { program, args } = pkg.manifest;
  if (!/^sqlite-|\.sql$/.test(program)) return [];

  const read = (name: string): string => new TextDecoder().decode(pkg.files.get(name));
  const names = ownFiles(pkg);
  const script = names.flatMap((name) => (name === args[0] || /\.sql$/i.test(name) ? read(name) : [])).join(";\n");
  const code = script.replace(LITERALS, (_, name?: string) => name ?? "''").toLowerCase();

  return names
    .filter((name) => /\.[ct]sv$/i.test(name))
    .flatMap((name) => {
      const text = read(name);
      // Such a script declares its own tables.
      const problems = /^\.import/m.test(script) ? [] : findTypeProblems(readSqlColumns(text), code, script);
      return [...findGrouping(name, text), ...problems.map((problem) => `${name}: ${problem}`)];
    });
}

function findGrouping(name: string, text: string): readonly string[] {
  const grouped = /^.*[;\t]/.test(text)
    ? /(^|[;\t])"?-?[1-9]\d{0,2}([.,' ]\d{3})+([.,]\d+)?"?([;\t]|$)/m
    : /"-?\d+(,\d{3})+(\.\d+)?"/;
  const warning =
    `${name} has numbers that may have a thousands separator. ` +
    "SQL reads 1.200 as 1.2, so sums would be wrong. Save them without one.";
  return grouped.test(text) ? [warning] : [];
}

function findTypeProblems(columns: readonly SqlColumn[], code: string, script: string): readonly string[] {
  const casts =
    code
      .match(CAST)
      ?.filter((cast) => !/text\s*\)$/.test(cast))
      .join() ?? "";
  const uncast = code.replace(CAST, " as_$1 ");
  const untyped = uncast.replace(/(?:"[^"]*"|\w+)\s*(?:=|<>|!=|(?:not )?like)\s*''/g, "");
  const sortsByPlace = /select\s+\*[^;]*order\s+by\s+\d/.test(code);

  const isFloat = (term: string): boolean =>
    FLOAT.test(term) || columns.some((column) => column.hasDecimals && !column.hasIntegers && mentions(term, column));
  const terms = uncast.split(/[,;+<=>]|\b(?:from|where|and|or|by)\b/);
  const quotients = terms.filter((term) => term.includes("/") && !isFloat(toFirstQuotient(term)));

  return columns.flatMap((column) => {
    const { name, odd, hasIntegers, hasDecimals, isRounded } = column;
    const lost = column.miscast ?? [...column.words].find((word) => !script.includes(`'${word}'`));
    if (odd !== undefined && lost !== undefined && mentions(casts, column))
      return `CAST reads ${JSON.stringify(lost.slice(0, 30))} in "${name}" as ${Number.parseFloat(lost) || 0}. Make such cells plain numbers, or leave them empty.`;

    if (!sortsByPlace && !mentions(untyped, column)) return [];
    if (odd !== undefined) return describeText(column, odd);
    if (isRounded) return `SQL rounds "${name}" to about 15 digits. For exact amounts, use Python's decimal.`;

    // An alias can carry a column into any quotient, but dividing integers is often intended.
    const isDivided = quotients.some((term) => hasDecimals || mentions(term.slice(0, term.lastIndexOf("/")), column));
    if (!hasIntegers || !isDivided) return [];
    return `SQL takes the whole numbers in "${name}" for integers, so 10.00 / 4 is 2. To keep the fraction, write 1.0 * "${name}" / ….`;
  });
}

/** A float that comes later is too late, as in `a / b * 100.0`. */
function toFirstQuotient(term: string): string {
  return term.replace(/(\/[^*/(]*(?:\([^)]*\))?)[\s\S]*/, "$1");
}

function describeText(
  { name, numbers, filled, words, lengths }: SqlColumn,
  odd: NonNullable<SqlColumn["odd"]>,
): string[] {
  const isNumeric = numbers > 0 && (2 * numbers >= filled || words.size < 3);
  const isCode = odd.text.startsWith("0") && lengths.size === 1 && !lengths.has(0);
  if (!isNumeric || isCode) return [];

  const remedy = /^\d{19}/.test(odd.text)
    ? `Write CAST("${name}" AS REAL) for 15 digits, or use Python for all of them.`
    : `Leave such cells empty or make them plain numbers, or filter them out and write CAST("${name}" AS REAL).`;
  const cell = JSON.stringify(odd.text.slice(0, 30));
  return [`SQL reads "${name}" as text, because row ${odd.row} has ${cell}. So 10 sorts before 9. ${remedy}`];
}

function mentions(code: string, { name }: SqlColumn): boolean {
  const escaped = name.toLowerCase().replace(/[$()*+.?[\\\]^{|}]/g, "\\$&");
  return name !== "" && new RegExp(`(?<!\\w)${escaped}(?!\\w)`).test(code);
}
