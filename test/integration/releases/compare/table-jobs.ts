// Jobs with table options, and what their organizers announced.
import { type Package, readDataNote, utf8, withDataNote } from "@quorate/core/internal";
import type { ProgramSource } from "@quorate/sdk/node";
import type { TableMapping } from "@quorate/tables/internal";

/** A ready program, and how it reads its table. */
export type Reading = Pick<ProgramSource, "program" | "table" | "settings">;

export type TableJob = {
  /** The original table. */
  readonly text: string;
  readonly announced: Reading;
  /** What a dishonest organizer does instead. */
  readonly cheat?: Partial<Reading> & { readonly text?: string; readonly forge?: (pkg: Package) => Package };
};

export const TABLE_FILE = "orders.csv";

const BUYERS = ["Ines", "Joao", "Kira", "Lars", "Mina", "Nuno", "Olga", "Piet", "Rosa", "Sami", "Tove", "Umar"];

/** The last three orders have the last state. */
function writeOrders(states: readonly string[]): string {
  const rows = BUYERS.map((buyer, index) => {
    const state = index < 9 ? states[index % (states.length - 1)] : states.at(-1);
    return `${buyer},${index % 3 === 0 ? "East" : "West"},${20 + index ** 2},${700 - 9 * index},${state}\n`;
  });
  return `Name,Depot,Billed,Quoted,State\n${rows.join("")}`;
}

const ORDERS = writeOrders(["Shipped", "Returned"]);
const WITH_TOTAL = `${ORDERS}Total,,746,7806,\n`;
const COLUMNS = { group: "Depot", amount: "Billed" };
const QUOTED = { ...COLUMNS, amount: "Quoted" };

const SHIPPED = { State: { keep: ["Shipped"], skip: ["Returned"] } };
const RETURNED = { State: { keep: ["Returned"], skip: ["Shipped"] } };
const EVERYONE = { Name: { keep: BUYERS } };
const ALL_BUT_ONE = { Name: { keep: BUYERS.slice(1), skip: BUYERS.slice(0, 1) } };

const totals = (table?: ProgramSource["table"]): Reading => ({ program: "totals", table });

function mapOrders(where?: TableMapping["where"], columns = COLUMNS, stated = {}): Reading {
  const used = [...Object.values(columns), ...Object.keys(where ?? {})];
  const ignore = ["Name", "Depot", "Billed", "Quoted", "State"].filter((column) => !used.includes(column));
  return totals({ mapping: { version: 1, columns, where, ignore, ...stated } });
}

function filterStates(keep: readonly string[], skipped: string, stated = {}): TableJob {
  return {
    text: writeOrders([...keep, skipped]),
    announced: mapOrders({ State: { keep, skip: [skipped], ...stated } }),
  };
}

const mapDecimal = (decimal: "." | ","): Reading =>
  totals({ mapping: { version: 1, columns: COLUMNS, ignore: [], decimal } });

function mapBallots(layout: "ranks" | "reversed"): Reading {
  const ranking = { layout, columns: ["Oak", "Elm"] };
  return { program: "stv", table: { mapping: { version: 1, columns: {}, ranking, unique: "Email", ignore: [] } } };
}

const PLAIN = { text: "group,amount\nEast,14\nWest,52\nEast,9\n", announced: totals() };
const WITH_SUBTOTAL = "group,amount\nEast,14\nWest,52\nSubtotal,8\n";
const FILTERED = { text: ORDERS, announced: mapOrders(SHIPPED) };
const BY_OPTIONS = { text: ORDERS, announced: totals({ columns: COLUMNS, where: { State: "Shipped" } }) };
const BY_NAME = { text: ORDERS, announced: mapOrders(ALL_BUT_ONE) };
const WEIGHTS = { text: "Depot;Billed\nEast;3,125\nWest;4,750\n", announced: mapDecimal(",") };
const BALLOTS = {
  text: "Email,Oak,Elm\ni@example.org,1,2\nj@example.org,2,1\nk@example.org,1,2\n",
  announced: mapBallots("ranks"),
};

/** By name, with the options that 0.4.0 knows. */
export const TABLE_JOBS: Readonly<Record<string, TableJob>> = {
  "the program's own headings": PLAIN,
  "an unused column": { text: "group,amount,memo\nEast,14,late\nWest,52,rush\nEast,9,gift\n", announced: totals() },
  "chosen columns": { text: ORDERS, announced: totals({ columns: COLUMNS }) },
  "a skipped line": { text: WITH_SUBTOTAL, announced: totals({ skipLines: [4] }) },
  "a stated format": {
    text: "Orders\ngroup|amount\n05/06/2026|1.500\n07/06/2026|2.250\n",
    announced: totals({ header: 2, delimiter: "|", encoding: "utf-8", decimal: ",", dates: "dmy" }),
  },
  "a mapping": { text: ORDERS, announced: mapOrders() },
  "a total row": { text: WITH_TOTAL, announced: mapOrders() },
  "a filter": FILTERED,
  "a filter without skip": { text: ORDERS, announced: mapOrders({ State: { keep: ["Shipped"] } }) },
  "a filter in where": BY_OPTIONS,
  "a filter on two words": filterStates(["In Transit"], "On Hold"),
  "a filter on four values": filterStates(["NY", "NJ", "CT", "PA"], "TX"),
  "a filter on names": BY_NAME,
  "a filter on names that keeps everyone": { text: ORDERS, announced: mapOrders(EVERYONE) },
  "a decimal comma": WEIGHTS,
  "a decimal point among semicolons": { text: WEIGHTS.text.replaceAll(",", "."), announced: mapDecimal(".") },
  "a ranking": BALLOTS,

  "another column": { ...FILTERED, cheat: mapOrders(SHIPPED, QUOTED) },
  "another column, behind a filter on names": { ...FILTERED, cheat: mapOrders({ ...SHIPPED, ...EVERYONE }, QUOTED) },
  "another column, with the announced filter on names": { ...BY_NAME, cheat: mapOrders(ALL_BUT_ONE, QUOTED) },
  "other rows": { ...FILTERED, cheat: mapOrders(RETURNED) },
  "other rows, behind a filter on names": { ...FILTERED, cheat: mapOrders({ ...RETURNED, ...EVERYONE }) },
  "other rows, in where": { ...BY_OPTIONS, cheat: totals({ columns: COLUMNS, where: { State: "Returned" } }) },
  "other rows, by a filter that looks private": {
    ...FILTERED,
    cheat: mapOrders({ State: { keep: ["Returned", "A", "B", "C"] } }),
  },
  "a missing filter": { ...FILTERED, cheat: mapOrders() },
  "an unannounced filter": { text: ORDERS, announced: mapOrders(), cheat: mapOrders(SHIPPED) },
  "an unannounced filter on names": { ...FILTERED, cheat: mapOrders({ ...SHIPPED, ...ALL_BUT_ONE }) },
  "an unannounced skipped value": {
    ...FILTERED,
    text: ORDERS.replace("Shipped", "Sent"),
    cheat: mapOrders({ State: { keep: ["Shipped"], skip: ["Returned", "Sent"] } }),
  },
  "an unannounced skipped line": { text: WITH_SUBTOTAL, announced: totals(), cheat: totals({ skipLines: [4] }) },
  "another decimal mark": { ...WEIGHTS, announced: totals({ decimal: "," }), cheat: totals({ decimal: "." }) },
  "a reversed ranking": { ...BALLOTS, cheat: mapBallots("reversed") },
  "another setting": { ...BALLOTS, cheat: { settings: { winners: "2" } } },
  "an edited table": { ...FILTERED, cheat: { text: ORDERS.replace(",21,", ",2100,") } },
  "edited data under an honest note": {
    ...FILTERED,
    cheat: { forge: ({ manifest, files }) => ({ manifest, files: new Map(files).set(TABLE_FILE, utf8(PLAIN.text)) }) },
  },
  "a note that swaps two columns": {
    ...FILTERED,
    cheat: { ...mapOrders(SHIPPED, QUOTED), forge: (pkg) => withDataNote(pkg, swapAmounts(readDataNote(pkg) ?? "")) },
  },
  "a missing note": { ...FILTERED, cheat: { ...mapOrders(RETURNED), forge: (pkg) => withDataNote(pkg, undefined) } },
};

/** Honest jobs whose mappings state what the releases guessed. Only the checkout can make them. */
export const STATED_JOBS: Readonly<Record<string, TableJob>> = {
  "a public filter": filterStates(["In Transit"], "On Hold", { public: true }),
  "a private filter": filterStates(["Shipped"], "Returned", { public: false }),
  "a final total": { text: WITH_TOTAL, announced: mapOrders(undefined, COLUMNS, { endsWithTotal: true }) },
  "no final total": { text: ORDERS, announced: mapOrders(undefined, COLUMNS, { endsWithTotal: false }) },
};

function swapAmounts(note: string): string {
  return note.replaceAll(/Billed|Quoted/g, (name) => (name === "Billed" ? "Quoted" : "Billed"));
}

/** The call that the organizer makes. */
export function toSource(job: TableJob): ProgramSource {
  const { text = job.text, forge: _, ...changes } = job.cheat ?? {};
  return { ...job.announced, ...changes, files: { [TABLE_FILE]: text } };
}
