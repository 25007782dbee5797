// A file's order can tell who cast which ballot, as when it's sorted by name or time. A count doesn't depend on it.
import { equalBytes, type Package, utf8 } from "@quorate/core/internal";
import { settingsOf } from "@quorate/programs/internal";
import { normalizeSetting } from "../rules/coverage.ts";
import { hasOriginalHash } from "./record.ts";

const MIN_ORDER_BITS = 64;

/**
 * Sorts the rows of the copy that `prepareTable` made for `stv`.
 *
 * @returns The sorted copy, and for each of its rows the index that it had. Undefined unless all columns are choices:
 *   a weight can identify its voter in any order.
 */
export function sortBallots(
  copy: Uint8Array,
): { readonly bytes: Uint8Array; readonly order: readonly number[] } | undefined {
  const [heading = "", ...rows] = new TextDecoder().decode(copy).replace(/\n$/, "").split("\n");
  const hasLineBreakInCell = rows.some((row) => row.split('"').length % 2 === 0);
  if (!/^1(,\d+)*$/.test(heading) || hasLineBreakInCell) return undefined;

  const sorted = [...rows.entries()].sort(([, a], [, b]) => Number(a > b) - Number(a < b));
  return {
    bytes: utf8(`${[heading, ...sorted.map(([, row]) => row)].join("\n")}\n`),
    order: sorted.map(([index]) => index),
  };
}

/** Whether a file has only choices, in an order that says nothing about the voters. */
export function areBallotsSorted(bytes: Uint8Array): boolean {
  const sorted = sortBallots(bytes);
  return sorted !== undefined && equalBytes(sorted.bytes, bytes);
}

/**
 * Whether a certificate may show an `stv` job's ballots by default: nothing traces them to voters, or its rules say that
 * weighted ballots are public.
 */
export function canShowBallots(pkg: Package): boolean {
  const { "weighted-ballots": weighted } = settingsOf(pkg.manifest.args);
  if (normalizeSetting("weighted-ballots", weighted) === "public") return true;

  const data = [...pkg.files].flatMap(([file, bytes]) => (file === pkg.manifest.program ? [] : [bytes]));
  return data.every(areBallotsSorted) && !(hasOriginalHash(pkg) && data.some(canGuessOrder));
}

/** A stored job may name its original's hash. Whoever knows the other columns can try each ballot order against it. */
function canGuessOrder(sorted: Uint8Array): boolean {
  const ballots = new TextDecoder().decode(sorted).trimEnd().split("\n").slice(1);

  let bits = 0;
  let repeats = 0;
  for (const [at, ballot] of ballots.entries()) {
    repeats = ballot === ballots[at - 1] ? repeats + 1 : 1;
    bits += Math.log2((at + 1) / repeats);
  }
  return bits < MIN_ORDER_BITS;
}
