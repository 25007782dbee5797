import assert from "node:assert/strict";
import { describe, it, type TestContext } from "node:test";
import { assertCode } from "@quorate/testkit";
import { createDataset, createPay, createRecord, createScore, payrollHistory } from "../../testing/careers.ts";
import { listStaff, openEndedIncome, PayrollFiles } from "../../testing/payroll-service.ts";
import { startS } from "../../testing/world.ts";
import { createPacer } from "../pacer.ts";
import type { StoredRecord } from "../storage/records.ts";
import type { Draft } from "./draft.ts";
import { getLastSecond, requireUsualCount, settleMissingPeople } from "./missing-people.ts";
import type { Import } from "./report.ts";

type Listing = Parameters<typeof settleMissingPeople>[2];

const DAY_S = 86_400;
const today = startS - (startS % DAY_S);
const LISTED = 9;
const pay = createRecord(1, createPay(100));
const unsettled = { mapping: { lists: undefined } };

/** Settles a draft with some records, of which the file has those with the ID `LISTED`. */
function createSettler(t: TestContext, lists: "everyone" | undefined, pacer = createPacer()) {
  const { state } = PayrollFiles.open(t);
  const mapping = { lists, records: [openEndedIncome] };
  const input = { state, dataset: createDataset(), mapping, pacer, allowEnding: 9 } as unknown as Import;

  return async (stored: readonly StoredRecord[], changes: Partial<Listing> = {}) => {
    const endedRecords: StoredRecord[] = [];
    const records = {
      listLasting: (time: number) => stored.filter(({ body }) => body.validUntil >= time),
      of: (id: number) => stored.filter(({ subjectId }) => subjectId === id),
      end: (record: StoredRecord) => endedRecords.push(record),
    };
    const draft = { subjects: { byId: (id: number) => ({ reference: `E${id}` }) }, records } as unknown as Draft;
    const outcome = await settleMissingPeople(input, draft, {
      isListed: ({ id }) => id === LISTED,
      skipped: new Set(),
      withBlankRow: new Set(),
      lastEnd: 0,
      staying: 1,
      stayingTimes: new Set([0]),
      hasOnlyStrangers: false,
      manyAbsent: undefined,
      ...changes,
    });
    return { ...outcome, endedRecords, warns: /another employer/.test(`${outcome.notes}`) };
  };
}

describe("a file of everyone", () => {
  it("ends every current or future record of its topics that it doesn't list", async (t) => {
    const settle = createSettler(t, "everyone");
    const lasting = [createPay(1, 0, today), createPay(2, today + 1)].map((body) => createRecord(1, body));
    const others = [createRecord(1, createPay(3, 0, today - 1)), createRecord(1, createScore())];
    const second = createRecord(2, createPay(4));

    const { ended, missing, endedRecords } = await settle([...others, ...lasting, second]);
    assert.deepEqual([ended, missing, endedRecords], [2, undefined, [...lasting, second]]);
    assert.equal((await settle(others)).ended, undefined);
    assert.deepEqual((await settle([pay, second], { skipped: new Set(["E1"]) })).endedRecords, [second]);
  });

  it("keeps the pay before a raise, but not before a break or beside a blank row", async (t) => {
    const settle = createSettler(t, "everyone");
    const listEnded = async (from: number, changes?: Partial<Listing>) =>
      (await settle([pay, createRecord(1, createPay(200, from), { id: LISTED })], changes)).endedRecords;
    const blank = { withBlankRow: new Set([1]) };

    assert.deepEqual([await listEnded(today + 45 * DAY_S - 1), await listEnded(today + 45 * DAY_S)], [[], [pay]]);
    assert.deepEqual([await listEnded(today + DAY_S - 1, blank), await listEnded(today + DAY_S, blank)], [[], [pay]]);
  });

  it("can be aborted while it looks for missing people", async (t) => {
    const settle = createSettler(t, "everyone", {
      isDue: () => true,
      pause: () => Promise.reject(new Error("aborted")),
    });
    await assert.rejects(settle([{ ...pay, id: LISTED }]), /aborted/);
  });

  it("warns if several leavers came from another file than those who stay", async (t) => {
    const settle = createSettler(t, "everyone");
    const two = [pay, createRecord(2, createPay(1))];
    const apart = { stayingTimes: new Set([5]) };
    assert.equal((await settle(two, apart)).warns, true);
    assert.equal((await settle(two)).warns, false);
    assert.equal((await settle([pay], apart)).warns, false);
    assert.equal((await settle(two, { ...apart, staying: 0, hasOnlyStrangers: true })).warns, false);

    (await settle([])).onCommit();
    assert.equal((await settle(two)).warns, false);
    const strangers = await settle([], { hasOnlyStrangers: true });
    strangers.onCommit();
    assert.deepEqual([strangers.warns, (await settle(two)).warns], [true, true]);
  });

  it("stops answers for each person without a row or a value, unless it seems truncated", async (t) => {
    const files = PayrollFiles.open(t);
    await files.take(undefined, listStaff(7));
    await assertCode(files.take(undefined, listStaff(3), { allowEnding: 3 }), "IMPORT_ENDS_MANY");

    assert.equal((await files.take(undefined, [...listStaff(4), ["5", 5, ""]])).ended, 3);
    assert.deepEqual(
      ["4", "5", "6", "7"].map((reference) => files.read(reference)),
      [100, "none", "none", "none"],
    );
  });
});

describe("a file whose mapping doesn't say whom it lists", () => {
  it("names the missing people of its own time, or only counts them if they're many", async (t) => {
    const settle = createSettler(t, undefined);
    const past = createRecord(2, createPay(1, 0, 50));
    assert.match(`${(await settle([pay, past])).notes}`, /^1 person has .* stay valid: E1\./);
    assert.match(`${(await settle([pay, past], { lastEnd: 50 })).notes}`, /^2 people have .* stay valid: E1, E2\./);
    assert.match(`${(await settle([pay], { manyAbsent: 5_000 })).notes}`, /^5000 people have .* stay valid\./);
    assert.deepEqual((await settle([past])).notes, []);
  });

  it("ends nothing, and the status counts them until it does", async (t) => {
    const files = PayrollFiles.open(t);
    await files.take(undefined, listStaff(3));
    assert.equal((await files.take(undefined, [["2", 2, ""], ...listStaff(1, 3)], unsettled)).missing, 2);
    assert.equal(files.status().unconfirmed.missing, 2);

    assert.equal((await files.take(undefined, listStaff(1, 3), { mapping: { lists: "changes" } })).notes, undefined);
    assert.deepEqual([files.status().unconfirmed.missing, files.read("1")], [0, 100]);
  });
});

it("up to five people or a tenth may leave at once, but never most, unless that many are allowed", () => {
  const end = (ending: number, staying: number, allowed?: number) => () =>
    requireUsualCount(Array(ending).fill("E1"), staying, allowed, "");

  for (const [size, usual] of [
    [4, 2],
    [20, 5],
    [100, 10],
  ] as const) {
    end(usual, size - usual)();
    end(usual + 1, size - usual - 1, usual + 1)();
    assert.throws(end(usual + 1, size - usual - 1, usual), { code: "IMPORT_ENDS_MANY" });
  }
});

it("a missing person keeps only history that an import confirmed, and none that passes for today", (t) => {
  t.mock.timers.enable({ apis: ["Date"], now: startS * 1_000 });
  const body = createPay(1, 10);
  const withHistory = (confirmedAt: number) => getLastSecond(createDataset(payrollHistory), { body, confirmedAt });

  assert.equal(getLastSecond(createDataset(), { body, confirmedAt: 50 }), 9);
  assert.deepEqual([50, startS, 0].map(withHistory), [50, startS - DAY_S - 1, startS - DAY_S - 1]);
});
