import { parseUnits } from "viem";

/** A provider on the local market. Amounts are in test dollars. */
export type Organization = {
  readonly name: string;
  /** Folder and process name. */
  readonly slug: string;
  /** Its price per seat. */
  readonly price: number;
  /** How many of its first runs get a corrupted result. */
  readonly corruptRuns: number;
};

/** The five providers, cheapest first. The corrupt one differs from the others only by a wrapper around its sandbox. */
export const organizations: readonly Organization[] = [
  { name: "Dune Data", slug: "dune", price: 0.08, corruptRuns: 1 },
  { name: "Ember Grid", slug: "ember", price: 0.09, corruptRuns: 0 },
  { name: "Aurora Compute", slug: "aurora", price: 0.1, corruptRuns: 0 },
  { name: "Borealis Labs", slug: "borealis", price: 0.11, corruptRuns: 0 },
  { name: "Cirrus Cloud", slug: "cirrus", price: 0.12, corruptRuns: 0 },
];

/** Test dollars that each provider deposits for bonds. */
export const DEPOSIT = 1_000;

/** Test dollars that each provider locks in a demo job. */
export const BOND = 2;

/** Test dollars that each agent deposits for its stakes as a keeper. */
export const KEEPER_STAKE = 5_000;

/** Test dollars that the requester deposits. */
export const BUDGET = 5_000;

/** The decimals of every test token. */
export const DECIMALS = 6;

/** Tokens that anyone can mint and every provider accepts. The scenarios pay in the first. */
export const TEST_TOKENS = [{ name: "Quorate Test Dollar", symbol: "tUSD" }] as const;

/** Converts test dollars to base units. */
export function dollars(amount: number): bigint {
  return parseUnits(amount.toFixed(DECIMALS), DECIMALS);
}
