import assert from "node:assert/strict";
import { test } from "node:test";
import { testAddress } from "@quorate/testkit";
import type { Base } from "./base.ts";
import { describeVoterChanges } from "./describe-voters.ts";

const toFounders = (names: readonly string[]) =>
  names.map((name, index) => ({ provider: testAddress(index + 1), name }));

function describeVotes(voters: readonly number[], isHandedOver: boolean, ...names: readonly string[]): string {
  const listing = { founders: toFounders(["A", "B", "C"]), voters: voters.map((number) => testAddress(number)) };
  const lines = describeVoterChanges({ listing, isHandedOver } as unknown as Base, toFounders(names));
  return lines.join("; ").replace(/0x0+(\d) /g, "$1");
}

test("a proposal shows who gains or loses a vote, and the majority before and after", () => {
  const propose = (...names: string[]): string => describeVotes([1, 2, 3], true, ...names);
  assert.equal(propose("A", "B", "C", "C"), "keeps the majority at 2 of 3");
  assert.equal(propose("A", "B", "C", "D"), "gives a vote to 4 D; changes the majority from 2 of 3 to 3 of 4");
  assert.equal(propose("A", "A", "C"), "takes the vote from 2 B; changes the majority from 2 of 3 to 2 of 2");
  for (const lookalike of ["c", "C\ufe00"]) assert.match(propose("A", "B", "C", lookalike), /EXTRA vote.* 4 .*3 of 4$/);
});

test("the launcher keeps the only vote until there are three founders", () => {
  assert.equal(describeVotes([9], false, "A", "B"), "keeps the majority at 1 of 1");
  assert.match(describeVotes([9], false, "A", "B", "C"), /to 3 C; takes the vote from 9 the launcher; .* to 2 of 3$/);
});
