import { programOfHash } from "./catalogue.ts";

/** A ready program's result for people. Every string may contain text from the input, so show it as text. */
export type ResultSummary = {
  /** The outcome, in a sentence or two. */
  readonly headline: string;
  readonly table?: { readonly columns: readonly string[]; readonly rows: readonly (readonly string[])[] };
};

type Fields = Readonly<Record<string, unknown>>;

/** More names than this are only counted in a sentence. */
const MAX_NAMES = 10;

/**
 * Summarizes the result of a ready program. Numbers stay as the program wrote them.
 *
 * @param sha256 Of a program that `identifyProgram` found to be `ready`. A hash alone doesn't say that the file ran unchanged.
 * @returns Undefined for other programs, and for bytes that don't have the shape of this program's result.
 */
export function summarizeResult(sha256: string, result: Uint8Array): ResultSummary | undefined {
  const name = programOfHash(sha256)?.name;
  if (name === undefined) return undefined;
  if (name === "reward-root" && result.length === 64) return summarizeRoot(result);
  try {
    return summaries[name]?.(JSON.parse(new TextDecoder("utf-8", { fatal: true }).decode(result)));
  } catch {
    // Providers that collude can return anything.
    return undefined;
  }
}

const summaries: Readonly<Record<string, (result: Fields) => ResultSummary>> = {
  draw: ({ winners, names, seedFrom }) => {
    const won = list(winners).map(({ name }) => name);
    return {
      headline: `${join(won, "names")} won, out of ${count(names, "name")}. Stated source of the seed: ${text(seedFrom).replace(/, signature \w+$/, "")}`,
      table: table(winners, { place: "Place", name: "Name", tickets: "Tickets" }),
    };
  },
  stv: ({ elected, ballots, rounds }) => ({
    headline: `${join(list(elected), "candidates")} ${list(elected).length === 1 ? "is" : "are"} elected, from ${count(ballots, "ballot")}.`,
    table:
      list(elected).length > MAX_NAMES
        ? { columns: ["Elected"], rows: list(elected).map((name) => [text(name)]) }
        : table(rounds, { round: "Round", event: "Outcome" }),
  }),
  "quadratic-funding": ({ pool, notGiven, projects }) => ({
    headline: `A pool of ${text(pool)} for ${count(list(projects).length, "project")}.${/[1-9]/.test(text(notGiven)) ? ` ${text(notGiven)} of it isn't paid out.` : ""}`,
    table: table(projects, { project: "Project", donors: "Donors", given: "Donated", matched: "From the pool" }),
  }),
  "retro-funding": ({ total, projects }) => ({
    headline: `A total of ${text(total)} for ${count(list(projects).length, "project")}.`,
    table: table(projects, { project: "Project", votes: "Votes", median: "Median", gets: "Gets" }),
  }),
  "reward-root": ({ account, amount, root, proof }) => ({
    headline: `${text(account)} has earned ${text(amount)} base units under the Merkle root ${text(root)}.`,
    table: { columns: ["Merkle proof"], rows: list(proof).map((hash) => [text(hash)]) },
  }),
  tender: ({ bids }) => {
    const best = list(bids).filter(({ rank }) => rank === 1);
    const bidders = best.map(({ bidder }) => bidder);
    const criteria = Object.keys(best[0]?.for as Fields);
    return {
      headline: `${join(bidders, "bidders")} ${best.length === 1 ? "ranks first" : "tie for first place"}, with ${text(best[0]?.points)} points.`,
      table: {
        columns: ["Rank", "Bidder", "Points", ...criteria],
        rows: list(bids).map((bid) =>
          [bid.rank, bid.bidder, bid.points, ...criteria.map((name) => (bid.for as Fields)[name])].map(text),
        ),
      },
    };
  },
  settlement: ({ used, total, meters }) => ({
    headline: `${count(list(meters).length, "meter")} used ${text(used)}, for a total of ${text(total)}.`,
    table: table(meters, { meter: "Meter", first: "First reading", last: "Last reading", used: "Used", pays: "Pays" }),
  }),
  "price-index": ({ method, items, periods }) => {
    const [first, last] = [list(periods)[0], list(periods).at(-1)];
    return {
      headline: `The index is ${text(last?.index)} in ${text(last?.period)}, with ${text(first?.period)} as 100 (${count(items, "item")}, method ${text(method)}).`,
      table: table(periods, { period: "Period", index: "Index" }),
    };
  },
  totals: ({ lines, total, groups }) => ({
    headline: `${count(lines, "line")} in ${count(list(groups).length, "group")}${total === undefined ? "" : `, with a total of ${text(total)}`}.`,
    table: table(groups, { group: "Group", lines: "Lines", total: "Total" }),
  }),
  compare: ({ inBoth, onlyInFirst, onlyInSecond, entries }) => ({
    headline: `${text(inBoth)} on both lists, ${text(onlyInFirst)} only on the first, and ${text(onlyInSecond)} only on the second.`,
    table: table(entries, { entry: "Entry", found: "Found", timesInFirst: "In first", timesInSecond: "In second" }),
  }),
  statistics: (result) => ({
    headline: `${count(result.count, "number")}, with an average of ${text(result.average)} and a median of ${text(result.median)}.`,
    table: {
      columns: ["Statistic", "Value"],
      rows: Object.entries({
        sum: "Sum",
        lowest: "Lowest",
        lowerQuartile: "Lower quartile",
        upperQuartile: "Upper quartile",
        highest: "Highest",
        standardDeviation: "Standard deviation",
      }).flatMap(([field, title]) => (field in result ? [[title, text(result[field])]] : [])),
    },
  }),
  chart: ({ chart }) => ({
    headline: `A chart with ${count(list(chart).length, "bar")}.`,
    table: table(chart, { name: "Name", amount: "Amount" }),
  }),
};

/** The root and the total are two ABI words. */
function summarizeRoot(result: Uint8Array): ResultSummary {
  const hex = Array.from(result, (byte) => byte.toString(16).padStart(2, "0")).join("");
  return {
    headline: `The Merkle root is 0x${hex.slice(0, 64)}, for a total of ${BigInt(`0x${hex.slice(64)}`)} base units.`,
  };
}

/** Columns that no row has are left out. */
function table(items: unknown, titles: Readonly<Record<string, string>>): NonNullable<ResultSummary["table"]> {
  const columns = Object.entries(titles).filter(([field]) => list(items).some((item) => field in item));
  return {
    columns: columns.map(([, title]) => title),
    rows: list(items).map((item) => columns.map(([field]) => text(item[field]))),
  };
}

function join(names: readonly unknown[], plural: string): string {
  if (names.length === 0) throw new TypeError("Expected a name.");
  return names.length > MAX_NAMES ? `${names.length} ${plural}` : new Intl.ListFormat("en-US").format(names.map(text));
}

function count(number: unknown, noun: string): string {
  return `${text(number)} ${noun}${number === 1 ? "" : "s"}`;
}

function text(value: unknown): string {
  if (typeof value !== "string" && typeof value !== "number") throw new TypeError("Expected a string or a number.");
  return String(value);
}

function list(value: unknown): readonly Fields[] {
  if (!Array.isArray(value)) throw new TypeError("Expected an array.");
  return value;
}
