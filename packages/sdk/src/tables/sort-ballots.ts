// A file's order can tell who cast which ballot, as when it's sorted by name or time. A count doesn't depend on it.
import { equalBytes, utf8 } from "@quorate/core";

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
