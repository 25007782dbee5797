import assert from "node:assert/strict";
import { it } from "node:test";
import { attributeOf } from "@quorate/proofs/internal";
import { createDataset, createPay, createRecord, createScore } from "../testing/careers.ts";
import { askIncome, askScore } from "../testing/payroll-service.ts";
import { income, payroll } from "../testing/world.ts";
import { findOnlyRecord, listSeveralRecords } from "./several-records.ts";
import type { StoredRecord } from "./storage/records.ts";
import type { StoredSubject } from "./storage/subjects.ts";

const debt = payroll.scorecards[0]?.fields[0] ?? income;
const dataset = createDataset({ ...payroll, attributes: [income, debt] });
const subject: StoredSubject = { id: 1, reference: "E1", person: 1n };
const group = [subject, { ...subject, id: 2, reference: "E2" }];
const pay = createRecord(1, createPay(100));
const score = createRecord(1, createScore());
const createDebt = (subjectId: number) => createRecord(subjectId, { ...createPay(5), topic: attributeOf(debt) });

function createStores(records: readonly StoredRecord[]) {
  return {
    subjects: { withIdentity: () => group, listSharedIdentities: () => [group] },
    records: { of: (id: number) => records.filter(({ subjectId }) => subjectId === id) },
  } as unknown as Parameters<typeof findOnlyRecord>[0];
}

const findPay = (...records: StoredRecord[]) => findOnlyRecord(createStores(records), dataset, subject, askIncome(50));

it("a question is answered from the one record of its topic and time, under any reference", () => {
  const other = createRecord(2, createPay(7, 50, 50));
  assert.equal(findPay(score, other), other);
  assert.equal(findPay(pay, createRecord(2, createPay(7, 0, 49)), createRecord(2, createPay(7), { leaf: 0n })), pay);
  assert.equal(findPay(score, createRecord(1, createPay(7, 51))), undefined);
});

it("two current records give no answer", () => {
  assert.equal(findPay(pay, createRecord(2, createPay(7))), "several");
  assert.equal(findPay(pay, createRecord(1, createPay(7))), "several");
});

it("a scorecard gives no answer while another reference has one of its fields", () => {
  const findScore = (other: StoredRecord) =>
    findOnlyRecord(createStores([score, other]), dataset, subject, askScore(50));
  assert.deepEqual([findScore(createDebt(1)), findScore(createDebt(2))], [score, "several"]);
});

it("the status lists people who have an attribute under several references", () => {
  const list = (...records: StoredRecord[]) => listSeveralRecords(createStores(records), [dataset], 50);
  assert.deepEqual(list(pay, createRecord(2, createPay(7))), [["E1", "E2"]]);
  assert.deepEqual(list(score, createDebt(2)), [["E1", "E2"]]);
  assert.deepEqual(list(pay, createDebt(2)), []);
});
