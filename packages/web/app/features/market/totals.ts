import { utf8 } from "@quorate/core/internal";

/** A team and what it raised. */
export type Total = { readonly group: string; readonly total: string };

/** The largest total in a result of the program `totals`. */
export function findLeader(output: Uint8Array): Total | undefined {
  return rank(parseTotals(output).groups)[0];
}

/** Alters a result of the program `totals`, so that the runner-up wins. */
export function falsify(output: Uint8Array): Uint8Array {
  const result = parseTotals(output);
  const [leader, runnerUp] = rank(result.groups);

  const total = String(Number(leader?.total) + 10);
  const groups = result.groups.map((each) => (each === runnerUp ? { ...each, total } : each));
  return utf8(JSON.stringify({ ...result, groups }, null, 2));
}

function parseTotals(output: Uint8Array): { readonly groups: readonly Total[] } {
  return JSON.parse(new TextDecoder().decode(output));
}

function rank(groups: readonly Total[]): readonly Total[] {
  return [...groups].sort((a, b) => Number(b.total) - Number(a.total));
}
