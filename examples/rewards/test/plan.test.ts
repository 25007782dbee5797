import assert from "node:assert/strict";
import { test } from "node:test";
import type { Proposal, State } from "../src/distributor.ts";
import type { List, ListFile } from "../src/lists.ts";
import { findWrongRoot, plan, sortLists } from "../src/plan.ts";

const january: ListFile = { path: "lists/01.csv", id: "0x01" };
const february: ListFile = { path: "lists/02.csv", id: "0x02" };
const list = { ...january, root: "0xaa", total: 100n, prepared: { contentHash: "0xcc" } } as unknown as List;
const proposal: Proposal = { jobId: "0x11", root: "0xaa", total: 100n, countsFrom: 2_000, objection: undefined };

const empty: State = {
  now: 1_000,
  batches: [],
  agreedContent: undefined,
  proposal: undefined,
  root: undefined,
  total: 0n,
  paid: 0n,
  funds: 0n,
  concludedAt: undefined,
  claimableUntil: 0,
};
const agreed: State = {
  ...empty,
  batches: [{ list: january.id, executedAt: 500 }],
  agreedContent: "0xcc",
  funds: 100n,
};
const active: State = { ...agreed, agreedContent: undefined, root: "0xaa", concludedAt: 900, claimableUntil: 5_000 };

const facts = { agreed: list, next: february, isCorrection: false };
const noLists = { agreed: undefined, next: undefined, isCorrection: false };
const propose = (changes: Partial<Proposal>, now = 1_000): State => ({
  ...agreed,
  now,
  proposal: { ...proposal, ...changes },
});

test("takes lists in order, and each once", () => {
  const files = [january, february];
  assert.deepEqual(sortLists(files, empty), { concluded: undefined, agreed: undefined, next: january });
  assert.deepEqual(sortLists(files, agreed), { concluded: undefined, agreed: january, next: february });
  assert.deepEqual(sortLists(files, active), { concluded: { file: january }, agreed: undefined, next: february });
  assert.equal(sortLists([january], active).next, undefined);
});

test("offers no new list or take-back while a list is agreed or pending", () => {
  assert.equal(plan(agreed, facts).type, "propose");
  assert.equal(plan(propose({}), facts).type, "objectionPeriod");
  assert.equal(plan({ ...agreed, root: "0xbb", claimableUntil: 1 }, { ...facts, next: undefined }).type, "propose");
});

test("stops if the agreed list is gone, or gives another content hash", () => {
  assert.throws(() => plan(agreed, { ...facts, agreed: undefined }), /no longer in lists/);
  assert.throws(() => plan({ ...agreed, agreedContent: "0xdd" }, facts), /another content hash/);
});

test("concludes a matching root once the objection period is over", () => {
  assert.deepEqual(plan(propose({}, 1_999), facts), { type: "objectionPeriod", until: 2_000 });
  assert.deepEqual(plan(propose({}, 2_000), facts), { type: "conclude", drops: false });
});

test("offers to object to a wrong root or total, and never concludes it", () => {
  const canObject = (state: State): boolean | string => {
    const step = plan(state, facts);
    return step.type === "wrongRoot" ? step.canObject : step.type;
  };

  assert.equal(canObject(propose({ root: "0xbb" })), true);
  assert.equal(canObject(propose({ total: 99n })), true);
  assert.equal(canObject(propose({ root: "0xbb" }, 2_000)), false);
  assert.equal(canObject(propose({ root: "0xbb", objection: { isOpen: false, decideBy: 1_500 } })), false);
});

test("finds a wrong root whatever else is due, but only by the list that the Safe agreed on", () => {
  const wrong = propose({ root: "0xbb" });
  assert.equal(findWrongRoot(wrong, list)?.canObject, true);
  assert.equal(findWrongRoot(propose({}), list), undefined);
  assert.equal(findWrongRoot({ ...wrong, agreedContent: "0xdd" }, list), undefined);
});

test("answers an objection until its deadline, and then drops the proposal", () => {
  const objection = { isOpen: true, decideBy: 3_000 };
  assert.equal(plan(propose({ objection }, 2_999), facts).type, "answer");
  assert.deepEqual(plan(propose({ objection }, 3_000), facts), { type: "conclude", drops: true });
});

test("corrects only a list that has changed, or a wrong root", () => {
  const correction = { ...facts, isCorrection: true };
  assert.throws(() => plan(propose({}), correction), /nothing to correct/);
  assert.deepEqual(plan(propose({}), { ...correction, agreed: undefined }), { type: "sign", list: february });
  assert.deepEqual(plan(propose({ root: "0xbb" }), correction), { type: "sign", list });
});

test("takes back the rest only after the claim period, and without a next list", () => {
  const late = { ...active, now: 5_000 };
  assert.deepEqual(plan(active, noLists), { type: "claimPeriod", until: 5_000 });
  assert.deepEqual(plan(late, noLists), { type: "sign", list: undefined });
  assert.deepEqual(plan(late, { ...noLists, next: february }), { type: "sign", list: february });
  assert.deepEqual(plan({ ...late, funds: 0n }, noLists), { type: "idle" });
});
