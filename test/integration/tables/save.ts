import { type Cell, ods, xlsx } from "./workbooks.ts";

/** A table whose content is known. Numbers have a decimal point, and days are `YYYY-MM-DD`. */
export type Known = {
  readonly columns: readonly string[];
  /** Headings that an office might use instead. */
  readonly foreign: readonly string[];
  readonly rows: readonly (readonly string[])[];
};

/** A table as somebody saved it, and what they would answer about it. */
export type Saved = {
  readonly bytes: Uint8Array;
  /** For messages. */
  readonly how: string;
  /** Nothing in it is ambiguous. */
  readonly isClear: boolean;
  /** Lines that aren't blank. */
  readonly lines: number;
  isTrue(flag: string, value: string): boolean;
};

type Row = {
  readonly role: "title" | "heading" | "data" | "blank" | "footer" | "hidden";
  readonly cells: readonly Cell[];
};

const isNumber = (text: string): boolean => /^-?\d+(\.\d+)?$/.test(text);
const isDay = (text: string): boolean => /^\d{4}-\d\d-\d\d$/.test(text);

/**
 * Saves a table in an ordinary way.
 *
 * @param random - Gives a number from 0 up to 1.
 */
export function save({ columns, foreign, rows }: Known, random: () => number): Saved {
  const pick = <const T>(...items: readonly T[]): T => items[Math.floor(random() * items.length)] as T;
  const how = {
    format: pick("csv", "csv", "csv", "xlsx", "ods"),
    encoding: pick("utf-8", "utf-8", "bom", "utf-16le", "windows-1252"),
    delimiter: pick(",", ";", "\t"),
    lineEnd: pick("\n", "\r\n"),
    quotes: pick("needed", "needed", "all"),
    isPadded: pick(true, false),
    heading: pick("own", "own", "own", "capitals", "foreign", "none"),
    title: pick<readonly string[]>(
      [],
      [],
      ["List for the spring meeting"],
      ["Spring Meeting", ""],
      ["Report of 2026", "Second version, for review", ""],
    ),
    total: pick("", "", "Total", "Summe", "Grand total", "TOTAL:"),
    remark: pick("", "", "", "Printed by the office", "Please check all entries."),
    blanks: pick(0, 0, 0.25),
    mark: pick(".", ","),
    group: pick("", "", "marks", " "),
    unit: pick("", "", " €"),
    days: pick("iso", "dots", "dmy", "mdy"),
    isTyped: pick(true, true, false),
    hasNotes: pick(false, false, true),
    hasHidden: pick(false, false, false, true),
  };
  const isSheet = how.format !== "csv";
  const numeric = columns.map((_, n) => rows.every((row) => isNumber(row[n] ?? "")));
  const spell = (text: string, n: number): Cell => {
    if (numeric[n]) {
      if (isSheet && how.isTyped) return { number: text };
      const [whole = "", part] = text.split(".");
      const otherMark = how.mark === "." ? "," : ".";
      const group = how.group === "marks" ? otherMark : how.group;
      const unit = columns[n] === "amount" ? how.unit : "";
      return whole.replace(/\B(?=(\d{3})+$)/g, group) + (part === undefined ? "" : how.mark + part) + unit;
    }
    if (!isDay(text)) return text;
    if (isSheet && how.isTyped) return { day: text };
    const [y, m, d] = text.split("-");
    return { iso: text, dots: `${d}.${m}.${y}`, dmy: `${d}/${m}/${y}`, mdy: `${m}/${d}/${y}` }[how.days];
  };
  const names = { own: columns, capitals: columns.map((name) => name.toUpperCase()), foreign, none: undefined }[
    how.heading
  ];
  const notes = how.hasNotes ? [""] : [];
  const width = columns.length + notes.length;
  const lone = (role: Row["role"], text: string): Row => ({
    role: text === "" ? "blank" : role,
    cells: how.isPadded ? [text, ...Array<string>(width - 1).fill("")] : [text],
  });
  const all: Row[] = how.title.map((text) => lone("title", text));
  if (names !== undefined) all.push({ role: "heading", cells: [...names, ...notes.map(() => "Comment")] });
  const hasHidden = isSheet && how.hasHidden;
  for (const [at, row] of rows.entries()) {
    if (at > 0 && random() < how.blanks) all.push(lone("blank", ""));
    all.push({
      role: "data",
      cells: [...row.map(spell), ...notes.map(() => (at % 2 === 0 ? `see memo ${at} for details` : ""))],
    });
    if (hasHidden && at === 1) all.push({ role: "hidden", cells: [...row.map(spell), ...notes] });
  }
  const labelAt = numeric.indexOf(false);
  const hasTotal = how.total !== "" && numeric.includes(true) && labelAt >= 0;
  if (hasTotal) {
    const sum = (n: number): string =>
      String(Number(rows.reduce((total, row) => total + Number(row[n]), 0).toFixed(6)));
    const label = (n: number): string => (n === labelAt ? how.total : "");
    const cells = columns.map((_, n) => (numeric[n] ? spell(sum(n), n) : label(n)));
    all.push({ role: "footer", cells: [...cells, ...notes] });
  }
  if (how.remark !== "") all.push(lone("blank", ""), lone("footer", how.remark));

  const sheet = {
    rows: all.map(({ cells }) => cells),
    hiddenLines: all.flatMap(({ role }, n) => (role === "hidden" ? n + 1 : [])),
  };
  const quote = (cell: Cell): string =>
    how.quotes === "all" || String(cell).includes(how.delimiter) ? `"${cell}"` : String(cell);
  const text = sheet.rows.map((cells) => cells.map(quote).join(how.delimiter) + how.lineEnd).join("");
  const encoded = {
    "utf-8": () => Buffer.from(text),
    bom: () => Buffer.from(`\ufeff${text}`),
    "utf-16le": () => Buffer.from(`\ufeff${text}`, "utf16le"),
    "windows-1252": () => Buffer.from(text.replaceAll("€", "\x80"), "latin1"),
  }[how.encoding];

  const data = all.filter(({ role }) => role === "data");
  const textsOf = (n: number): readonly string[] =>
    data.flatMap(({ cells }) => (typeof cells[n] === "string" ? cells[n] : []));
  const hasTwoReadings = columns.some((_, n) => {
    const texts = textsOf(n);
    const isOpen = (one: string): boolean => /^-?[1-9]\d{0,2}[.,]\d{3}( €)?$/.test(one);
    return (
      texts.some((one) => /^\d\d\/\d\d\//.test(one)) ||
      (numeric[n] && texts.some(isOpen) && texts.every((one) => isOpen(one) || !/[.,]/.test(one)))
    );
  });
  const headerLine = all.findIndex(({ role }) => role === "heading") + 1;
  const roleOf = (lines: string): string | undefined => all[Number.parseInt(lines, 10) - 1]?.role;
  const fileNames = [...(names ?? columns.map((_, n) => `Column ${n + 1}`))];
  return {
    bytes: { xlsx, ods, csv: encoded }[how.format](sheet),
    how: `${JSON.stringify(how)}\n${isSheet ? JSON.stringify(sheet) : text}`,
    isClear:
      (how.heading === "own" || how.heading === "capitals") &&
      !hasTwoReadings &&
      !hasHidden &&
      !how.remark.startsWith("Please") &&
      (isSheet || how.encoding !== "windows-1252"),
    lines: all.filter(({ role }) => role !== "blank").length,
    isTrue(flag, value) {
      const [own = "", column] = value.split("=");
      // Without a heading, a list of one column begins below its title.
      const lastTitle = all.findLastIndex(({ role }) => role === "title") + 1;
      const truths: Readonly<Record<string, boolean>> = {
        "--encoding": value === how.encoding,
        "--delimiter": width === 1 ? !text.includes(value) : value.replace("\\t", "\t") === how.delimiter,
        "--header": Number(value) === (headerLine || (width === 1 ? lastTitle : 0)),
        "--decimal": value === how.mark,
        "--dates": value === (how.days === "mdy" ? "mdy" : "dmy"),
        "--hidden-rows": value === "skip",
        "--keep-lines": roleOf(value) === "data",
        "--skip-lines": roleOf(value) !== "data",
        "--column": column === (fileNames[columns.indexOf(own)] ?? ""),
      };
      return truths[flag] === true;
    },
  };
}
