import assert from "node:assert/strict";
import { it } from "node:test";
import { createDataset, createPay, createRecord, payrollHistory } from "../../testing/careers.ts";
import { listStaff, MAX_AGE_S, openEndedIncome, PayrollFiles } from "../../testing/payroll-service.ts";
import { startS } from "../../testing/world.ts";
import { countUnconfirmed, countUnsourced, isExpired } from "./freshness.ts";

const [present, withHistory] = [createDataset(), createDataset(payrollHistory)];
const today = startS - (startS % 86_400);
const confirmed = createRecord(1, createPay(1, 0, 200), { confirmedAt: 10 });

it("a record expires one second after its maximum age, whatever time the question names", () => {
  assert.equal(isExpired(confirmed, present, 100, { asOf: 111, now: 110 }), false);
  assert.equal(isExpired(confirmed, present, 100, { asOf: 110, now: 111 }), true);
  assert.equal(isExpired(confirmed, present, undefined, { asOf: 111, now: 111 }), false);
});

it("with history, an expired record still answers about the time before that", () => {
  assert.equal(isExpired(confirmed, withHistory, 100, { asOf: 110, now: 300 }), false);
  assert.equal(isExpired(confirmed, withHistory, 100, { asOf: 111, now: 300 }), true);
});

it("a record from an earlier release is exempt only as history that has ended", () => {
  const old = { ...confirmed, confirmedAt: 0 };
  assert.equal(isExpired(old, withHistory, 100, { asOf: 150, now: 201 }), false);
  assert.equal(isExpired(old, withHistory, 100, { asOf: 150, now: 200 }), true);
  assert.equal(isExpired(old, present, 100, { asOf: 150, now: 201 }), true);
});

it("records count as expiring in the last third of their age, unless they end before that", async (t) => {
  const files = PayrollFiles.open(t);
  const ending = [{ ...openEndedIncome, validUntil: { column: "last day" } }];
  await files.take(undefined, [...listStaff(2), ["3", 3, 1, "2026-11-18"]], { mapping: { records: ending } });
  const count = (ageS: number) => countUnconfirmed(files.state, 1, MAX_AGE_S, today + ageS);
  const none = { expiring: 0, expired: 0 };
  const expiring = { ...none, expiring: 2, expiresAt: today + MAX_AGE_S };

  assert.deepEqual(count(40 * 86_400), { ...none, expiresAt: undefined });
  assert.deepEqual([count(40 * 86_400 + 1), count(MAX_AGE_S)], [expiring, expiring]);
  assert.deepEqual(count(MAX_AGE_S + 1), { ...none, expired: 2, expiresAt: undefined });
  assert.deepEqual(countUnconfirmed(files.state, 1, undefined, today + MAX_AGE_S + 1), none);
  assert.deepEqual(
    [countUnsourced(files.state, 1, startS), countUnsourced(files.state, 1, startS + MAX_AGE_S)],
    [3, 2],
  );
});

it("a mapping's fixed last day is announced 31 days ahead", async (t) => {
  const files = PayrollFiles.open(t);
  await files.take(undefined, listStaff(2), {
    mapping: { records: [{ ...openEndedIncome, validUntil: "2027-03-31" }] },
  });
  const at = Date.UTC(2027, 3, 1) / 1_000 - 1;
  const findEnding = (now: number) => countUnconfirmed(files.state, 1, undefined, now).ending;
  assert.deepEqual([findEnding(at - 31 * 86_400), findEnding(at - 31 * 86_400 + 1)], [undefined, { records: 2, at }]);
});
