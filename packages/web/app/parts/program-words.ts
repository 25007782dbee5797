import type { Program } from "@quorate/programs";

/** A ready program as people choose it. */
export type ProgramWords = {
  readonly name: string;
  /** The task that the program does for the user. */
  readonly title: string;
  readonly note: string;
  /** Whether its result is meant to convince other people. */
  readonly isForOthers: boolean;
};

const forOthers: readonly (readonly [name: string, title: string, note: string])[] = [
  ["draw", "Draw winners", "A draw that others can check."],
  ["stv", "Elect people", "Count ballots that rank the candidates."],
  ["tender", "Compare bids", "Rank them by weights you published."],
  ["quadratic-funding", "Share a fund", "Many small gifts count more than one large one."],
  ["retro-funding", "Reward finished work", "Voters say what each project was worth."],
  ["reward-root", "Prepare reward claims", "A Merkle root and proofs. To pay out, use “quorate create rewards”."],
  ["settlement", "Share a bill", "What each meter has to pay."],
  ["price-index", "Follow prices", "How the price of a basket changes."],
];

const everyday: typeof forOthers = [
  ["totals", "Totals by group", "Add up one column for each value of another."],
  ["compare", "Compare two lists", "What's on both, and what's on only one."],
  ["statistics", "Statistics", "Average, median and spread of a column."],
  ["chart", "Chart", "One bar for each name."],
];

/** Titles and descriptions of the ready programs. */
export const programWords: readonly ProgramWords[] = [
  ...forOthers.map(([name, title, note]) => ({ name, title, note, isForOthers: true })),
  ...everyday.map(([name, title, note]) => ({ name, title, note, isForOthers: false })),
];

// The build doesn't translate the value of a member named `from`.
const sourceTitle = "Source of the number";

/** What settings are called where the program's own name for them isn't plain, by program. */
const settingTitles: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  draw: { seats: "Winners", seed: "Random number", from: sourceTitle, twice: "Names in several rows" },
  stv: {
    candidates: "Candidates",
    seats: "People to elect",
    withdrawn: "Withdrawn candidates",
    ties: "Order for ties",
    "equal-ranks": "Equal ranks",
    "skipped-ranks": "Skipped ranks allowed in a row",
    "other-text": "Choices that aren't candidates",
    "weighted-ballots": "Ballots with weights",
  },
  tender: { weights: "Weights" },
  "quadratic-funding": { pool: "Money to share", cap: "Maximum per project" },
  "retro-funding": { total: "Money to share", quorum: "Minimum votes", least: "Minimum median" },
  settlement: { price: "Price per unit", total: "Total bill" },
  "reward-root": { tree: "Merkle tree" },
  chart: { most: "Maximum bars" },
};

/** The same for settings that several programs have. */
const sharedTitles: ReadonlyMap<string, string> = new Map([
  ["total-line", "Rows that look like totals"],
  ["method", "Method"],
  ["places", "Decimal places"],
  ["decimal", "Decimal mark"],
  ["twice", "Accounts listed twice"],
  ["lower", "Amounts lower than before"],
  ["for", "Proofs"],
]);

/** The values of settings that have only a few. The first is the default. */
const CHOICES: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  "draw/twice": { refuse: "Stop with an error", add: "Add up their tickets" },
  "stv/method": { meek: "Meek's method", scottish: "Scottish council rules" },
  "stv/equal-ranks": { end: "End the ballot there", skip: "Go on to the next choice" },
  "stv/other-text": { skip: "Go on to the next choice", end: "End the ballot there" },
  "stv/weighted-ballots": { hidden: "Keep them hidden", public: "Make them public" },
  "price-index/method": { laspeyres: "Laspeyres", paasche: "Paasche", fisher: "Fisher" },
  "reward-root/tree": {
    standard: "OpenZeppelin's standard tree",
    merkletreejs: "merkletreejs, in the list's order",
    "merkletreejs-sorted": "merkletreejs, with sorted leaves",
    uniswap: "Uniswap's distributor",
    packed: "Packed, with a beneficiary",
  },
  "total-line": { refuse: "Don't count them", data: "Count them as data" },
  twice: { refuse: "Stop with an error", add: "Add up their amounts" },
  lower: { refuse: "Stop with an error", allow: "Allow them" },
};

/** The labels of a setting's values, if it has only a few. */
export function listChoices(program: string, setting: string): Readonly<Record<string, string>> | undefined {
  return CHOICES[`${program}/${setting}`] ?? CHOICES[setting];
}

/** The label of a setting's field. */
export function settingTitle(program: string, setting: string): string {
  return (
    settingTitles[program]?.[setting] ??
    sharedTitles.get(setting) ??
    setting.replace(/^./, (letter) => letter.toUpperCase())
  );
}

/**
 * Which field still has to be filled in, by its label. The programs' own messages are for the command line.
 *
 * @param isBlt - Whether the ballots are a BLT file, which has the number of seats in it.
 */
export function missingSetting(
  { name, options }: Pick<Program, "name" | "options">,
  settings: Readonly<Record<string, string>>,
  isBlt = false,
): string | undefined {
  const has = (setting: string): boolean => Boolean(settings[setting]?.trim());
  const needsSeats = name === "stv" && !isBlt;
  const missing = options.find(
    (option) => (option.otherwise === undefined || (needsSeats && option.name === "seats")) && !has(option.name),
  );
  if (missing !== undefined) return `Fill in “${settingTitle(name, missing.name)}” to see the result.`;
  const either = options.filter((option) => name === "settlement" && ["price", "total"].includes(option.name));
  return either.length === 2 && has("price") === has("total")
    ? `Fill in either “${settingTitle(name, "price")}” or “${settingTitle(name, "total")}”, not both.`
    : undefined;
}
