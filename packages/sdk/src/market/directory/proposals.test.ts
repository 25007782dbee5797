import assert from "node:assert/strict";
import { test } from "node:test";
import { testAddress } from "@quorate/testkit";
import { decodeVote, directoryCalls } from "./proposals.ts";

test("a vote is only read from the very bytes that it's encoded as", () => {
  const vote = {
    market: testAddress(1),
    base: testAddress(2),
    roster: { founders: [], members: [testAddress(3)], amendments: [] },
  };
  const { data } = directoryCalls.vote(vote.market, vote.base, vote.roster);

  assert.deepEqual(decodeVote(data), vote);
  for (const other of [`${data}00`, directoryCalls.withdrawVote(vote.market).data, "0x"] as const)
    assert.equal(decodeVote(other), undefined);
});
