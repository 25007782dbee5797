import assert from "node:assert/strict";
import { test } from "node:test";
import { Flag } from "@quorate/core/internal";
import { testAddress } from "@quorate/testkit";
import { completeJobOptions } from "./build-request.ts";
import { type JobOptions, resolveJobOptions } from "./job-options.ts";

const options = { token: testAddress(0x70ce), priceCeiling: 200n };

const cases: readonly (readonly [string, Partial<JobOptions>, boolean])[] = [
  ["no options", {}, true],
  ["two seats", { seats: 2, spares: 0 }, true],
  ["a callback", { callback: testAddress(1) }, true],
  ["a shadow", { shadows: 1 }, false],
  ["a spare and a bond below the maximum price", { bond: 199n }, false],
  ["a low bond and no spare", { bond: 0n, spares: 0 }, true],
  ["a commit window of five minutes", { commitWindow: 300 }, true],
  ["a shorter commit window", { commitWindow: 299 }, false],
];

for (const [name, changes, expected] of cases) {
  test(`set votes are ${expected ? "on" : "off"} with ${name}, unless the caller says otherwise`, () => {
    assert.equal(resolveJobOptions({ ...options, ...changes }).setVotes, expected);
    assert.equal(resolveJobOptions({ ...options, ...changes, setVotes: !expected }).setVotes, !expected);
  });
}

test("the low-level request has set votes only if its options say so", () => {
  assert.equal(completeJobOptions(options).flags, 0);
  assert.equal(completeJobOptions(resolveJobOptions(options)).flags, Flag.SetVotes);
});
