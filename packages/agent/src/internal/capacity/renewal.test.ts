import assert from "node:assert/strict";
import { test } from "node:test";
import { testAddress } from "@quorate/testkit";
import { buildHolding } from "../../testing/holdings.ts";
import { buildPolicy } from "../../testing/ports.ts";
import type { Holding } from "./holdings.ts";
import { judgeRenewal } from "./renewal.ts";
import type { Capacity } from "./shares.ts";

type Changes = Partial<Holding>;

const [member, listed, otherListed] = [testAddress(1), testAddress(2), testAddress(3)];
const lists = { policy: buildPolicy({ requesters: { mode: "any", allow: [listed, otherListed] } }), members: [member] };

/** Strangers get a bond of 400, or 500 with first jobs of up to 25. */
const CAPACITY: Capacity = { deposit: 1_000n, gas: 2_000n, disk: undefined, small: { bond: 0n, gas: 0n, bytes: 0n } };

const stranger = (requester: string, bond = 0n, changes: Changes = {}): Changes => ({
  requester,
  isStranger: true,
  bond,
  ...changes,
});

/** Whether an offer gives way to a request that was refused with these codes. */
function givesWay(
  offer: Changes,
  waiting: Changes,
  codes: readonly string[],
  holdings: readonly Changes[] = [],
  capacity: Capacity = CAPACITY,
): boolean {
  const waiter = { job: buildHolding(waiting), reasons: codes.map((code) => ({ code, message: "" })) };
  const reason = judgeRenewal(lists, buildHolding(offer), holdings.map(buildHolding), capacity, [waiter]);
  if (reason !== undefined) assert.equal(reason.code, "OTHERS_WAITING");
  return reason !== undefined;
}

test("a stranger's offer gives way to other strangers, and an allow-listed one's to other known requesters", () => {
  const requesters = ["one", "other", member, listed, otherListed];
  const listWinners = (requester: string): string[] =>
    requesters.filter((waiting) => givesWay({ requester }, { requester: waiting }, ["TOO_MANY_OFFERS"]));

  assert.deepEqual(listWinners("one"), ["other"]);
  assert.deepEqual(listWinners(listed), [member, otherListed]);
  assert.deepEqual(listWinners(member), []);
});

test("an offer stays if the request is also refused for something that it can't help", () => {
  const judge = (...codes: readonly string[]): boolean =>
    givesWay(stranger("one", 300n), stranger("other", 300n), codes);

  assert.equal(judge("STRANGER_BONDS"), true);
  assert.equal(judge("STRANGER_BONDS", "REQUESTER_UNFUNDED"), false);
  assert.equal(judge("STRANGER_BONDS", "STRANGER_GAS"), true);
  assert.equal(judge("STRANGER_GAS"), false);
});

test("a stranger's offer gives way only if both don't fit, and the request fits alone", () => {
  const judge = (bond: bigint): boolean => givesWay(stranger("one", 300n), stranger("other", bond), ["STRANGER_BONDS"]);

  assert.deepEqual([100n, 101n, 400n, 401n].map(judge), [false, true, true, false]);
});

test("open jobs and the waiting requester's own offers stay, so they must leave room for the request", () => {
  const judge = (held: Changes): boolean =>
    givesWay(stranger("one", 300n), stranger("other", 300n), ["STRANGER_BONDS"], [held]);

  assert.equal(judge(stranger("third", 101n)), true);
  assert.equal(judge(stranger("third", 101n, { stage: "idle" })), false);
  assert.equal(judge(stranger("other", 101n)), false);
});

test("an open job counts once against the request", () => {
  const open = stranger("third", 100n, { stage: "idle" });

  assert.equal(givesWay(stranger("one", 100n), stranger("other", 200n), ["STRANGER_BONDS"], [open]), false);
});

test("larger offers give way first, and equal ones together", () => {
  const judge = (bond: bigint): boolean =>
    givesWay(stranger("one", 150n), stranger("other", 200n), ["STRANGER_BONDS"], [stranger("third", bond)]);

  assert.deepEqual([149n, 150n, 151n].map(judge), [true, true, false]);
});

test("an offer in another token gives way for gas, whatever the bonds are", () => {
  const offer = stranger("one", 0n, { token: "another", gas: 600n });
  const waiting = stranger("other", 401n, { gas: 600n });

  assert.equal(givesWay(offer, waiting, ["STRANGER_BONDS", "STRANGER_GAS"]), true);
  assert.equal(givesWay({ ...offer, token: "token" }, waiting, ["STRANGER_BONDS", "STRANGER_GAS"]), false);
});

test("a small first job's offer gives way only to another small first job", () => {
  const judge = (bond: bigint, open: bigint): boolean =>
    givesWay(
      stranger("one", 25n),
      stranger("other", bond),
      ["STRANGER_BONDS"],
      [stranger("third", open, { stage: "idle" })],
    );

  assert.equal(judge(25n, 475n), true);
  assert.equal(judge(26n, 374n), false);
});

test("an allow-listed requester's offer, however small, gives way if the deposit doesn't cover both", () => {
  const judge = (bond: bigint): boolean =>
    givesWay({ requester: listed, bond: 10n }, { requester: member, bond }, ["BOND_NOT_COVERED"]);

  assert.deepEqual([990n, 991n, 1_000n, 1_001n].map(judge), [false, true, true, false]);
});

test("an allow-listed requester's offer gives way if the gas doesn't cover both, unless gas is free", () => {
  const judge = (gas: bigint, capacity: Capacity = CAPACITY): boolean =>
    givesWay({ requester: listed, gas: 500n }, { requester: member, gas }, ["GAS_RESERVE"], [], capacity);

  assert.deepEqual([judge(1_500n), judge(1_501n)], [false, true]);
  assert.equal(judge(1_501n, { ...CAPACITY, gas: undefined }), false);
});
