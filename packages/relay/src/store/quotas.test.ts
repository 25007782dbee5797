import assert from "node:assert/strict";
import { test } from "node:test";
import { openTestStorage } from "../testing/quotas.ts";
import { findShareSlack, Ledger, type Unit } from "./quotas.ts";

test("an address's slack is room that others can take without changing the decision", () => {
  const quota = { most: 100, mostOfSource: 25 };
  assert.deepEqual(
    [10, 24, 25].map((own) => findShareSlack(quota, own, own, 1)),
    [6, 0, undefined],
  );
});

test("a transaction leaves a margin for the other lanes, or locks them all if there's no room for one", async (t) => {
  const { db } = await openTestStorage(t);
  const guard = (unit: Unit, amount: number, isLocked = false) => {
    const ledger = new Ledger([{ key: "all", items: 100, bytes: 100 }]);
    ledger.add(["all"], 1, [
      { key: "all", unit, amount },
      { key: "all", unit, amount: amount + 5 },
    ]);

    const { locks, check } = ledger.guard(db, () => isLocked, { items: 1, bytes: 1 });
    const [, items, bytes] = /\(\?, (\d+), (\d+)\)/.exec(check.compile().sql) ?? [];
    return { lanes: locks.length, ceiling: Number({ items, bytes }[unit]) };
  };

  for (const unit of ["items", "bytes"] as const) {
    assert.deepEqual(guard(unit, 14), { lanes: 1, ceiling: 107 });
    assert.deepEqual(guard(unit, 13), { lanes: 8, ceiling: 113 });
    assert.deepEqual(guard(unit, 13, true), { lanes: 1, ceiling: 113 });
  }
});
