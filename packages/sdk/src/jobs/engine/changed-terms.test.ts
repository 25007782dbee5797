import assert from "node:assert/strict";
import { test } from "node:test";
import { buildRequest, testAddress } from "@quorate/testkit";
import { completeJobOptions } from "../steps/request/build-request.ts";
import type { JobRecord } from "../steps/storage/record.ts";
import { findChangedTerm } from "./changed-terms.ts";

const paid = { token: testAddress(3), priceCeiling: 100n, seats: 5, quorum: 4 };
const record = { chainId: 1, market: testAddress(1), request: buildRequest(completeJobOptions(paid)) } as JobRecord;

const compare = (changes: object) =>
  Promise.all(
    (["exact", "sufficient"] as const).map((mode) =>
      findChangedTerm(record, { options: { ...paid, ...changes } }, mode),
    ),
  );

test("a job never stands in for a safer one, or one with another token or callback", async () => {
  assert.deepEqual(await compare({ quorum: 5 }), ["quorum: 4, not 5", "quorum: 4, not 5"]);
  for (const changes of [{ bond: 101n }, { token: testAddress(4) }, { callback: testAddress(5) }])
    for (const found of await compare(changes)) assert.match(found ?? "", new RegExp(`^${Object.keys(changes)}:`));
});

test("a safer job, or one at another price, is sufficient but not exact", async () => {
  for (const changes of [
    { quorum: 3 },
    { bond: 99n },
    { acceptProbation: true },
    { priceCeiling: 200n },
    { spares: 0 },
  ])
    assert.deepEqual((await compare(changes)).map(Boolean), [true, false], String(Object.keys(changes)));
});

test("the way of voting and the offer window make no difference", async () => {
  assert.deepEqual(await compare({ setVotes: true, offerWindow: 60 }), [undefined, undefined]);
});
