// What a ready program's name tells the compiler. The settings are generated from the catalog.
import type { SettingNames } from "./generated/setting-names.ts";

/** A ready program, such as `stv` or `stv@1.1`. */
export type ReadyProgramName = keyof SettingNames;

/** The settings that a program takes. A script takes none, and a name that is only known at run time any. */
export type ProgramSettings<Name extends string> = string extends Name
  ? Readonly<Record<string, string | number | undefined>>
  : Name extends ReadyProgramName
    ? { readonly [Setting in SettingNames[Name]]?: string | number | undefined }
    : never;

/** A program's output as a value. It's known for the version that a ready program's name alone means. */
export type ProgramResult<Name extends string> = Name extends keyof Results ? Results[Name] : unknown;

/** An exact decimal number, such as `"12.50"`. */
type Decimal = string;

/** One account's proof, for an address in the setting `for`. A root alone is 64 bytes, and no JSON. */
type RewardProof = { account: string; amount: Decimal; proof: string[]; root: string };

type Results = {
  draw: {
    names: number;
    tickets?: number;
    listHash: string;
    seedNote: string;
    seedFrom: string;
    seed: string;
    key: string;
    winners: { place: number; number: number; of: number; name: string; tickets?: number }[];
  };
  stv: {
    method: string;
    weights?: "summed" | "hidden";
    ballots: number;
    validBallots: number;
    kinds: Record<"blank" | "invalid" | "otherText" | "equalRanks" | "skippedRanks" | "repeatedCandidate", number>;
    seats: number;
    elected: string[];
    rounds: {
      round: number;
      event: string;
      quota: Decimal;
      votes: Record<string, Decimal>;
      nonTransferable?: Decimal;
    }[];
  };
  "quadratic-funding": {
    pool: Decimal;
    notGiven: Decimal;
    projects: { project: string; donors: number; given: Decimal; matched: Decimal }[];
  };
  "retro-funding": {
    total: Decimal;
    quorum: number;
    least: Decimal;
    projects: { project: string; votes: number; median: Decimal; gets: Decimal }[];
  };
  "reward-root":
    | RewardProof
    | { root: string; total: Decimal; claims: Record<string, Pick<RewardProof, "amount" | "proof">> }
    | undefined;
  "holder-rewards": RewardProof | undefined;
  tender: {
    weights: string[];
    bids: { rank: number; bidder: string; points: Decimal; for: Record<string, Decimal> }[];
  };
  settlement: {
    used: Decimal;
    price?: Decimal;
    total: Decimal;
    meters: { meter: string; first: Decimal; last: Decimal; used: Decimal; pays: Decimal }[];
  };
  "price-index": { method: string; items: number; periods: { period: string; index: Decimal }[] };
  /** Without amounts, it has no totals. Those of durations are written like `7:30`. */
  totals: { lines: number; total?: string; note?: string; groups: { group: string; lines: number; total?: string }[] };
  compare: {
    inBoth: number;
    onlyInFirst: number;
    onlyInSecond: number;
    entries: { entry: string; found: string; timesInFirst: number; timesInSecond: number }[];
  };
  statistics: Record<
    "sum" | "average" | "median" | "lowest" | "highest" | "lowerQuartile" | "upperQuartile",
    Decimal
  > & {
    count: number;
    standardDeviation?: Decimal;
  };
  chart: { chart: { name: string; amount: Decimal }[] };
};
