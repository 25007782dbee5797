import assert from "node:assert/strict";
import { test } from "node:test";
import { judgeAuthorizations } from "./authorizations.ts";

const NOW = Date.UTC(2027, 0, 1) / 1_000;

function judge(...daysLeft: readonly number[]) {
  const providers = daysLeft.map((days, index) => ({ name: "ABCD".charAt(index), validUntil: NOW + days * 86_400 }));
  return judgeAuthorizations(providers, 3, NOW)[0];
}

test("names the day on which a panel's last provider is missing, and who has to renew by then", () => {
  const finding = judge(90, 5, 40, 60);

  assert.equal(finding?.status, "ok");
  assert.match(`${finding?.text}`, /^From 2027-02-10, in 40 d, .* B and C must run this in the last 28 days/);
});

test("warns once that day is near", () => {
  const finding = judge(90, 27, 90);

  assert.equal(finding?.status, "warning");
  assert.match(`${finding?.text}`, /B must run this now: quorate provider setup$/);
});

test("says nothing if a panel signs with its own keys, or if there's no panel today", () => {
  const never = Number.POSITIVE_INFINITY;
  assert.deepEqual([judge(never, never, 1, never), judge(90, 90)], [undefined, undefined]);
  assert.equal(judge(never, never, 1)?.status, "warning");
});
