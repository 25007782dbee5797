import assert from "node:assert/strict";
import { test } from "node:test";
import type { OutboxItem } from "@quorate/service/internal";
import { decideNextAction, type NextAction } from "./after-transaction.ts";

const inTime = { finalBlock: 10, isLate: false };

function ended(status: OutboxItem["status"], changes: Partial<OutboxItem> = {}): OutboxItem {
  return { status, ...changes } as OutboxItem;
}

function refused(errorName: string): OutboxItem {
  return ended("reverted", { reason: { code: "REVERTED", message: "", errorName } });
}

test("resends a question that a batch skipped, once the block is final", () => {
  const proven = { phase: "proven" } as const;
  assert.equal(decideNextAction(proven, ended("mined", { blockNumber: 10 }), inTime), "send-now");
  assert.equal(decideNextAction(proven, ended("mined", { blockNumber: 11 }), inTime), "wait");
  assert.equal(decideNextAction({ phase: "expiring" }, ended("mined", { blockNumber: 10 }), inTime), "wait");
});

test("decides the next action from the revert reason, and never forfeits a bond early", () => {
  const moves: readonly (readonly [cause: string, inTime: NextAction, late: NextAction, expiring: NextAction])[] = [
    ["QuestionNotPending", "wait", "wait", "wait"],
    ["NullifierUsed", "turn-use", "give-up", "send-later"],
    ["ProofRefused", "prove", "give-up", "send-later"],
    ["EXPIRED", "give-up", "give-up", "send-later"],
    ["anything else", "send-later", "give-up", "send-later"],
  ];
  for (const [cause, ...expected] of moves) {
    const item = refused(cause);
    const found = [
      decideNextAction({ phase: "proven" }, item, inTime),
      decideNextAction({ phase: "proven" }, item, { ...inTime, isLate: true }),
      decideNextAction({ phase: "expiring" }, item, { ...inTime, isLate: true }),
    ];
    assert.deepEqual(found, expected, cause);
  }
  assert.equal(decideNextAction({ phase: "proven" }, ended("broadcast"), { ...inTime, isLate: true }), "wait");
});
