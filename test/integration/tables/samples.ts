// A small table for each ready program, in which every column and row changes the result.
import type { Package } from "@quorate/core";
import type { Program } from "@quorate/programs";
import { runPackage } from "@quorate/sandbox";

export type Rows = readonly (readonly string[])[];
export type Settings = Readonly<Record<string, string>>;

/** Another `SEED` tries other cases. */
export const SEED: number = Number(process.env.SEED ?? 113);

const [ZERO, ONE, TWO, THREE, FOUR] = ["0", "1", "2", "3", "4"].map((digit) => `0x${digit.repeat(40)}`);

/** An optional column comes last. */
const TABLES: Readonly<Record<string, string>> = {
  draw: "name,tickets|Ada,1|Bela,2|Chidi,900",
  stv: "1,2,ballots|Ada,Bela,1|Ada,Chidi,4|Bela,Daria,2|Bela,Ada,9|Bela,Chidi,1",
  "quadratic-funding": "project,donor,amount|Park,Ada,5|Park,Bela,7|Well,Chidi,20|Well,Ada,2",
  "retro-funding": "voter,project,amount|Ada,Park,500|Bela,Park,700|Ada,Well,300|Bela,Well,450",
  "reward-root": `account,amount,beneficiary|${ONE},12,${THREE}|${TWO},30,${FOUR}`,
  "holder-rewards": `block,from,to,value|1,${ZERO},${ONE},400|2,${ONE},${TWO},100|4,${TWO},${THREE},30`,
  tender: "bidder,quality,price|Harbor,75,1200|Pier,80,1000",
  settlement: "meter,reading|North,1040|South,880|North,1150|South,925",
  "price-index": "period,item,price,quantity|2026,Bread,3,100|2026,Milk,1,200|2027,Bread,4,90|2027,Milk,2,220",
  totals: "group,amount|Ada,7|Bela,8|Ada,6",
  compare: "first,second|Ada,Bela|Bela,Chidi|Daria,Emil",
  statistics: "value|2|4|5|13",
  chart: "name,amount|Monday,120|Tuesday,95",
};

/** With the heading first. */
export function getRows({ name, columns }: Program): Rows {
  const rows = (TABLES[name] ?? "").split("|").map((line) => line.split(","));
  return name === "draw" ? rows.map((cells) => cells.slice(0, columns.length)) : rows;
}

export function getSettings({ example, options }: Program): Settings {
  // Only that tree has beneficiaries.
  return options.some(({ name }) => name === "tree") ? { ...example.options, tree: "packed" } : example.options;
}

export function joinRows(rows: Rows, mark = ",", end = "\n"): string {
  return rows.map((cells) => cells.join(mark) + end).join("");
}

const quote = (rows: Rows): Rows => rows.map((cells) => cells.map((cell) => `"${cell}"`));
const rename = ([heading = [], ...rows]: Rows, change: (name: string) => string): Rows => [
  heading.with(-1, change(heading.at(-1) ?? "")),
  ...rows,
];
const toFullWidth = (name: string): string =>
  name.replace(/./g, (letter) => String.fromCharCode(letter.charCodeAt(0) + 0xfee0));

/** Ways in which spreadsheets save a table. */
export const USUAL_WAYS: Readonly<Record<string, (rows: Rows) => string>> = {
  plain: (rows) => joinRows(rows),
  "with a BOM and CRLF": (rows) => `\ufeff${joinRows(rows, ",", "\r\n")}`,
  "with semicolons and quotes": (rows) => joinRows(quote(rows), ";"),
  "below sep=,": (rows) => `sep=,\n${joinRows(rows)}`,
};

/** Those, and ways to hide the heading or its last column. */
export const WAYS: typeof USUAL_WAYS = {
  ...USUAL_WAYS,
  "with tabs and CR": (rows) => joinRows(rows, "\t", "\r"),
  "with bars": (rows) => `sep=|\n${joinRows(rows, "|")}`,
  "below a BOM and a quoted SEP=;": (rows) => `\ufeff"SEP=;" \r\n${joinRows(rows, ";", "\r\n")}`,
  "below a comma": (rows) => `,\n${joinRows(rows)}`,
  "below empty quotes": (rows) => `"";" "\n${joinRows(rows, ";")}`,
  "below many empty lines": (rows) => "\n".repeat(70_000) + joinRows(rows),
  "in capitals": (rows) => joinRows(rename(rows, (name) => ` ${name.toUpperCase()} `)),
  "with a line break in its name": (rows) => joinRows(rename(rows, (name) => `"${name.replace(/./, "$&\n")}"`)),
  "with an invisible letter": (rows) => joinRows(rename(rows, (name) => name.replace(/./, "$&\u200b"))),
  "in wide letters": (rows) => joinRows(rename(rows, toFullWidth)),
  "under another name": (rows) => joinRows(rename(rows, () => "Weight")),
};

const outputs = new Map<string, Promise<string | undefined>>();

const toLatin1 = (bytes: Uint8Array): string => Buffer.from(bytes).toString("latin1");

/** Runs a package in the sandbox, and returns its result with a character for each byte. Undefined if it fails. */
export function run({ manifest, files }: Package): Promise<string | undefined> {
  const key = JSON.stringify([manifest.args, ...[...files].map(([name, bytes]) => [name, toLatin1(bytes)])]);
  return outputs.getOrInsertComputed(key, async () => {
    const result = await runPackage({ manifest, files });
    return result.kind === "ok" ? toLatin1(result.output) : undefined;
  });
}
