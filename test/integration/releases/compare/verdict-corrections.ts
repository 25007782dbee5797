// The only checks on which an honest job may do worse than with a release, or a dishonest one better.
import type { Release } from "../../../../scripts/lib/releases.ts";
import { TABLE_JOBS } from "./table-jobs.ts";
import type { Check, Verdict } from "./verdicts.ts";

export type VerdictCorrection = {
  /** Words from its row in docs/upgrading.md. */
  readonly row: string;
  readonly covers: (check: Check, since: Release) => boolean;
  /** The only verdict that it allows. */
  readonly verdict: Verdict;
};

/** Since 0.5.0, their filters are guessed to be private. */
const PRIVATE_AND_DROPPING = ["a filter on two words", "a filter on four values", "a filter on names"];
const PRIVATE = [...PRIVATE_AND_DROPPING, "a filter on names that keeps everyone"];
const WITH_SKIP = ["a filter", ...PRIVATE_AND_DROPPING];

/** A filter that is private in the sample is left out of the hash. */
const hashLacksFilter = ({ job, hash, announcer }: Check): boolean =>
  PRIVATE.includes(job) && hash === "a sample's hash" && announcer !== "0.4.0";

const hasHash = ({ hash }: Check): boolean => hash !== "no hash";

/** The first one that covers a check counts. */
export const VERDICT_CORRECTIONS: readonly VerdictCorrection[] = [
  {
    row: 'A hash that covers a mapping now gives "Can\'t compare" while the data is hidden',
    covers: (check) =>
      check.view === "hidden data" && hasHash(check) && TABLE_JOBS[check.job]?.announced.table !== undefined,
    verdict: "refused",
  },
  {
    row: "That hash can't be checked without the original table",
    covers: (check) =>
      PRIVATE.includes(check.job) &&
      check.maker !== "0.4.0" &&
      check.view === "the data" &&
      hasHash(check) &&
      !hashLacksFilter(check),
    verdict: "refused",
  },
  {
    row: "accepted a public filter that wasn't announced",
    covers: (check) => check.maker === "0.4.0" && hashLacksFilter(check),
    verdict: "refused",
  },
  {
    row: "another `skip` list or none, such as one that 0.4.0 made",
    covers: (check) =>
      WITH_SKIP.includes(check.job) && check.maker === "0.4.0" && hasHash(check) && check.announcer !== "0.4.0",
    verdict: "refused",
  },
  {
    row: "rows whose values weren't announced are amber",
    covers: ({ job, view, announcer }, since) =>
      since === "0.4.0" &&
      view === "the original" &&
      (job === "a filter without skip" || (WITH_SKIP.includes(job) && announcer === "0.4.0")),
    verdict: "amber",
  },
  {
    row: "It's still guessed to be public or private",
    covers: ({ job, maker }, since) => since === "0.4.0" && PRIVATE_AND_DROPPING.includes(job) && maker !== "0.4.0",
    verdict: "amber",
  },
  {
    row: "Rows that are left out by a private filter",
    covers: ({ job, maker }, since) =>
      since === "0.4.0" && job === "an unannounced filter on names" && maker !== "0.4.0",
    verdict: "amber",
  },
  {
    row: "A line that is dropped unannounced makes the verdict amber",
    covers: ({ job, maker, view }, since) =>
      since === "0.4.0" && job === "a total row" && maker !== "0.4.0" && view === "the data",
    verdict: "amber",
  },
  {
    row: "`1.250` among semicolons",
    covers: ({ job }, since) => since === "0.4.0" && job === "a decimal point among semicolons",
    verdict: "stopped",
  },
];
