// The web app's build translates this file, so each sentence is written whole.
import { toMagnitude } from "./amounts.ts";
import { programOfHash } from "./catalog.ts";
import { readDrawSource } from "./draw-note.ts";
import { getLeafFormula, getRewardTree } from "./reward-trees.ts";
import { describeRounds, type Round } from "./rounds.ts";
import { parseSeedSource } from "./seed-source.ts";

/** A ready program's result for people. Every string may contain text from the input, so show it as text. */
export type ResultSummary = {
  /** The outcome, in a sentence or two. */
  readonly headline: string;
  /** The headline in two parts, for large and small print. Never show the answer without its note. */
  readonly lead?: { readonly answer: string; readonly note: string };
  /** For a Merkle root, its leaf's formula in Solidity, which the headline has too. It needs the option `args`. */
  readonly leaf?: string;
  readonly table?: {
    readonly columns: readonly string[];
    /** Numbers are as the program wrote them. */
    readonly rows: readonly (readonly string[])[];
    /** One for each column. The name is the same in every language. */
    readonly fields: readonly { readonly name: string; readonly isNumber: boolean }[];
  };
  /** Names of the table's fields that make a bar chart, if one makes sense. */
  readonly chart?: { readonly x: string; readonly y: string };
  /** A vote count's votes, with a row for each candidate. A cell is empty once they're out. */
  readonly votes?: ResultSummary["table"];
  /** Its rounds, each with its field in `votes`, and what happened in plain words. */
  readonly rounds?: readonly { readonly field: string; readonly event: string; readonly quota: string }[];
};

type SummaryOptions = {
  /** The job's arguments. A Merkle root alone doesn't say which tree it's from. */
  readonly args?: readonly string[];
  /** For lists of names. Default `en-US`. */
  readonly locale?: string;
  /** Formats a decimal number in a sentence. By default it stays as the program wrote it. */
  readonly formatNumber?: (decimal: string) => string;
};

type Fields = Readonly<Record<string, unknown>>;
type Table = NonNullable<ResultSummary["table"]>;
type Format = {
  readonly number: (value: unknown) => string;
  readonly names: (values: readonly unknown[]) => string;
  readonly count: (value: unknown, one: string, many?: string) => string;
};

/** More names than this are only counted in a sentence. */
const MAX_NAMES = 10;

/** Columns that hold labels, even where these look like numbers. */
const TEXT_FIELDS = /^(place|rank|round|name|event|project|hash|bidder|meter|period|group|entry|found)$/;

/**
 * Summarizes the result of a ready program.
 *
 * @param sha256 Of a program that `identifyProgram` found to be `ready`. A hash alone doesn't say that the file ran
 *   unchanged.
 * @returns Undefined for other programs, and for bytes that don't have the shape of this program's result.
 */
export function summarizeResult(
  sha256: string,
  result: Uint8Array,
  options: SummaryOptions = {},
): ResultSummary | undefined {
  const found = programOfHash(sha256)?.name;
  if (found === undefined) return undefined;
  // Their results have the same shapes.
  const name = found === "holder-rewards" ? "reward-root" : found;
  const format = createFormat(options);
  if (name === "reward-root" && result.length === 64) return withLeaf(summarizeRoot(result, format), options);
  try {
    const summary = summaries[name]?.(JSON.parse(new TextDecoder("utf-8", { fatal: true }).decode(result)), format);
    return summary && name === "reward-root" ? withLeaf(summary, options) : summary;
  } catch {
    // Providers that collude can return anything.
    return undefined;
  }
}

const summaries: Readonly<Record<string, (result: Fields, format: Format) => ResultSummary>> = {
  draw: ({ winners, names: total, seedFrom }, { names, count }) => {
    const won = list(winners).map(({ name }) => name);
    const who = won.length > MAX_NAMES ? count(won.length, "name") : names(won);
    const source = text(seedFrom).replace(/, signature \w+$/, "");
    const isTyped = (parseSeedSource(text(seedFrom)) ?? readDrawSource(text(seedFrom))) === undefined;
    return {
      headline: `${who} won, out of ${count(total, "name")}. Stated source of the seed: ${source}`,
      lead: {
        answer: `${who} ${won.length === 1 ? "wins" : "win"}.`,
        note: isTyped
          ? `Drawn from ${count(total, "name")}. The random number was typed in, so the certificate can't prove a fair draw.`
          : `Drawn from ${count(total, "name")}. Stated source of the random number: ${source}`,
      },
      table: table(winners, { place: "Place", name: "Name", tickets: "Tickets" }),
    };
  },
  stv: (result, format) => {
    const { elected, kinds } = result;
    const all = list(elected);
    if (kinds !== undefined && all.length === 0) return describeElection(result, format);

    const events = describeRounds(list(result.rounds).map(toRound), format.names);
    const rounds = list(result.rounds).map((round, n) => ({ ...round, event: events[n] }));
    return {
      ...describeElection(result, format),
      table:
        all.length > MAX_NAMES
          ? table(
              all.map((name) => ({ name })),
              { name: "Elected" },
            )
          : table(rounds, { round: "Round", event: "Outcome" }),
      ...tabulateVotes(rounds, all.map(text)),
    };
  },
  "quadratic-funding": ({ pool, notGiven, projects }, { number, count }) => {
    const { length } = list(projects);
    return {
      headline: /[1-9]/.test(text(notGiven))
        ? `A pool of ${number(pool)} for ${count(length, "project")}. ${number(notGiven)} of it isn't paid out.`
        : `A pool of ${number(pool)} for ${count(length, "project")}.`,
      table: table(projects, { project: "Project", donors: "Donors", given: "Donated", matched: "From the pool" }),
      chart: { x: "project", y: "matched" },
    };
  },
  "retro-funding": ({ total, projects }, { number, count }) => ({
    headline: `A total of ${number(total)} for ${count(list(projects).length, "project")}.`,
    table: table(projects, { project: "Project", votes: "Votes", median: "Median", gets: "Gets" }),
    chart: { x: "project", y: "gets" },
  }),
  "reward-root": ({ account, index, amount, root, proof, total, claims }, { number, count }) => {
    if (claims !== undefined) {
      const { length } = Object.keys(claims as Fields);
      return {
        headline: `Proofs for ${count(length, "account")} under the Merkle root ${text(root)}, for a total of ${number(total)} base units.`,
      };
    }

    const earned = `${text(account)} has earned ${number(amount)} base units under the Merkle root ${text(root)}.`;
    return {
      headline: index === undefined ? earned : [earned, `Its index is ${text(index)}.`].join(" "),
      table: table(
        list(proof).map((hash) => ({ hash })),
        { hash: "Merkle proof" },
      ),
    };
  },
  tender: ({ bids }, { number, names, count }) => {
    const best = list(bids).filter(({ rank }) => rank === 1);
    const who = best.length > MAX_NAMES ? count(best.length, "bidder") : names(best.map(({ bidder }) => bidder));
    const points = number(best[0]?.points);
    // The prefix keeps a criterion named "points" apart from the sum.
    const prefixed = (values: unknown, pick: (name: string, value: unknown) => unknown): Fields =>
      Object.fromEntries(Object.entries(values as Fields).map(([name, value]) => [`for.${name}`, pick(name, value)]));
    return {
      headline: `${who} ${best.length === 1 ? "ranks first" : "tie for first place"}, with ${points} points.`,
      table: table(
        list(bids).map((bid) => ({ ...bid, ...prefixed(bid.for, (_, value) => value) })),
        { rank: "Rank", bidder: "Bidder", points: "Points", ...prefixed(best[0]?.for, (name) => name) },
      ),
      chart: { x: "bidder", y: "points" },
    };
  },
  settlement: ({ used, total, meters }, { number, count }) => ({
    headline: `${count(list(meters).length, "meter")} used ${number(used)}, for a total of ${number(total)}.`,
    table: table(meters, { meter: "Meter", first: "First reading", last: "Last reading", used: "Used", pays: "Pays" }),
    chart: { x: "meter", y: "pays" },
  }),
  "price-index": ({ method, items, periods }, { number, count }) => {
    const [first, last] = [list(periods)[0], list(periods).at(-1)];
    return {
      headline: `The index is ${number(last?.index)} in ${text(last?.period)}, with ${text(first?.period)} as 100 (${count(items, "item")}, method ${text(method)}).`,
      table: table(periods, { period: "Period", index: "Index" }),
      chart: { x: "period", y: "index" },
    };
  },
  totals: ({ lines, total, groups }, format) => ({
    ...describeTotals({ lines, total, groups }, format),
    table: table(groups, { group: "Group", lines: "Lines", total: "Total" }),
    chart: { x: "group", y: total === undefined ? "lines" : "total" },
  }),
  compare: ({ inBoth, onlyInFirst, onlyInSecond, entries }, { number }) => ({
    headline: `${number(inBoth)} on both lists, ${number(onlyInFirst)} only on the first, and ${number(onlyInSecond)} only on the second.`,
    table: table(entries, { entry: "Entry", found: "Found", timesInFirst: "In first", timesInSecond: "In second" }),
  }),
  statistics: (result, { number, count }) => ({
    headline: `${count(result.count, "number")}, with an average of ${number(result.average)} and a median of ${number(result.median)}.`,
    table: table(
      Object.entries({
        sum: "Sum",
        lowest: "Lowest",
        lowerQuartile: "Lower quartile",
        upperQuartile: "Upper quartile",
        highest: "Highest",
        standardDeviation: "Standard deviation",
      }).flatMap(([field, name]) => (field in result ? [{ name, value: result[field] }] : [])),
      { name: "Statistic", value: "Value" },
    ),
  }),
  chart: ({ chart }, { count }) => ({
    headline: `A chart with ${count(list(chart).length, "bar")}.`,
    table: table(chart, { name: "Name", amount: "Amount" }),
    chart: { x: "name", y: "amount" },
  }),
};

/** From 1.2 on, a count has the kinds of its ballots, and may elect nobody. */
function describeElection(result: Fields, format: Format): ResultSummary {
  const { elected, weights, ballots, validBallots, kinds, rounds } = result;
  const { number, names, count } = format;
  const all = list(elected);

  const describeWinners = (): string => {
    if (kinds !== undefined && all.length === 0) return "Nobody is elected, because no ballot is valid.";

    const who = all.length > MAX_NAMES ? count(all.length, "candidate") : names(all);
    if (weights === "hidden")
      return `${who} ${all.length === 1 ? "is" : "are"} elected, from ${count(ballots, "ballot")} with weights.`;

    return weights === "summed" || /\./.test(text(ballots))
      ? `${who} ${all.length === 1 ? "is" : "are"} elected, from ballots with a total weight of ${number(ballots)}.`
      : `${who} ${all.length === 1 ? "is" : "are"} elected, from ${count(ballots, "ballot")}.`;
  };
  const answer = describeWinners();
  if (kinds === undefined) return { headline: answer };

  const { blank, invalid, otherText, equalRanks, skippedRanks, repeatedCandidate } = kinds as Fields;
  const hasTie = list(rounds).some(({ tied }) => tied !== undefined);
  const note = [
    validBallots !== ballots && `${number(validBallots)} valid, ${number(blank)} blank and ${number(invalid)} invalid.`,
    otherText !== 0 && `With other text: ${number(otherText)}.`,
    equalRanks !== 0 && `With equal ranks: ${number(equalRanks)}.`,
    skippedRanks !== 0 && `With skipped ranks: ${number(skippedRanks)}.`,
    repeatedCandidate !== 0 && `With a repeated candidate: ${number(repeatedCandidate)}.`,
    hasTie && "The order for ties settled a tie.",
  ]
    .filter(Boolean)
    .join(" ");
  return note === "" ? { headline: answer } : { headline: [answer, note].join(" "), lead: { answer, note } };
}

function toRound({ event, votes, tied = [] }: Fields): Round {
  return { event: text(event), votes: new Map(Object.entries(votes as Fields)), tied: list(tied).map(text) };
}

/** A row for each candidate, and a column for each round. The elected come first, then those who lasted longest. */
function tabulateVotes(rounds: readonly Fields[], elected: readonly string[]): Pick<ResultSummary, "votes" | "rounds"> {
  const trim = (votes: unknown): string => text(votes).replace(/\.0*$|(\.\d*[1-9])0+$/, "$1");
  const tallies = rounds.map(({ votes }) => new Map(Object.entries(votes as Fields)));
  const ranked = tallies.toReversed().flatMap((tally) => [...tally].sort(([, a], [, b]) => Number(b) - Number(a)));
  const toField = (n: number): string => `round_${n + 1}`;
  const byRound = (getCell: (n: number) => string): Fields =>
    Object.fromEntries(rounds.map((_, n) => [toField(n), getCell(n)]));

  const rows = [...new Set([...elected, ...ranked.map(([name]) => name)])].map((name) => ({
    name,
    // The headline only counts that many.
    ...(elected.length > MAX_NAMES && { event: elected.includes(name) ? "Elected" : "" }),
    ...byRound((n) => trim(tallies[n]?.get(name) ?? "")),
  }));
  return {
    votes: table(rows, { name: "Candidate", event: "Outcome", ...byRound((n) => `Round ${n + 1}`) }),
    rounds: rounds.map(({ event, quota }, n) => ({ field: toField(n), event: text(event), quota: trim(quota) })),
  };
}

/** Groups without a grand total may be different currencies, so none of them is the largest. */
function describeTotals({ lines, total, groups }: Fields, { number, count }: Format): ResultSummary {
  if (total === undefined) return { headline: `${count(lines, "line")} in ${count(list(groups).length, "group")}.` };

  const note = `${count(lines, "line")} in ${count(list(groups).length, "group")}, with a total of ${number(total)}.`;
  const getSize = (group: Fields | undefined): number => toMagnitude(String(group?.total));
  const [first, second] = list(groups).toSorted((a, b) => getSize(b) - getSize(a));

  // Rounding can make two totals look tied, but can't swap them.
  const hasLargest = getSize(first) > getSize(second);
  if (!hasLargest) return { headline: note };

  const answer = `${text(first?.group)} has the most, with ${number(first?.total)}.`;
  return { headline: [answer, note].join(" "), lead: { answer, note } };
}

/** The root and the total are two ABI words. */
function summarizeRoot(result: Uint8Array, { number }: Format): ResultSummary {
  const hex = Array.from(result, (byte) => byte.toString(16).padStart(2, "0")).join("");
  const [root, total] = [`0x${hex.slice(0, 64)}`, BigInt(`0x${hex.slice(64)}`)];
  return { headline: `The Merkle root is ${root}, for a total of ${number(String(total))} base units.` };
}

/** A contract that hashes another leaf can't pay from the root. */
function withLeaf(summary: ResultSummary, { args }: SummaryOptions): ResultSummary {
  const leaf = args && getLeafFormula(getRewardTree(args));
  if (leaf === undefined) return summary;

  const lead = { answer: summary.headline, note: `Each leaf is ${leaf}.` };
  return { ...summary, headline: [lead.answer, lead.note].join(" "), lead, leaf };
}

function createFormat({ locale = "en-US", formatNumber = String }: SummaryOptions): Format {
  const number = (value: unknown): string => (text(value).includes(":") ? text(value) : formatNumber(text(value)));
  return {
    number,
    names(values) {
      if (values.length === 0) throw new TypeError("Expected a name.");
      const listFormat = new Intl.ListFormat(locale);
      const all = values.map(text);
      // Without quotes, a name such as "Lovelace, Ada" reads as two.
      const isAmbiguous = all.some((name) => name.includes(",") || name.includes(listFormat.format(["", ""])));
      return listFormat.format(isAmbiguous ? all.map((name) => `“${name}”`) : all);
    },
    count: (value, one, many = `${one}s`) => `${number(value)} ${value === 1 ? one : many}`,
  };
}

/** Columns that no row has are left out. */
function table(items: unknown, titles: Fields): Table {
  const names = Object.keys(titles).filter((name) => list(items).some((item) => name in item));
  return {
    columns: names.map((name) => text(titles[name])),
    rows: list(items).map((item) => names.map((name) => text(item[name]))),
    fields: names.map((name) => ({ name, isNumber: !TEXT_FIELDS.test(name) })),
  };
}

function text(value: unknown): string {
  if (typeof value !== "string" && typeof value !== "number") throw new TypeError("Expected a string or a number.");
  return String(value);
}

function list(value: unknown): readonly Fields[] {
  if (!Array.isArray(value)) throw new TypeError("Expected an array.");
  return value;
}
