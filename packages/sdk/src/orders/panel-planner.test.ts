import assert from "node:assert/strict";
import { test } from "node:test";
import { testAddress } from "@quorate/testkit";
import { PanelPlanner } from "./panel-planner.ts";

const [self, second, third] = [testAddress(1), testAddress(2), testAddress(3)];
const everyone = { seats: 3, candidates: [self, second, third] };
const createPlanner = () => new PanelPlanner(everyone.candidates, 3, self);

test("asks for every seat first, then only those who offered", () => {
  const planner = createPlanner();
  assert.deepEqual(planner.plan(2), everyone);

  planner.noteShortage([self, third]);
  assert.deepEqual(planner.plan(2), { seats: 2, candidates: [self, third] });
});

test("asks everyone again when too few are left for the contract", () => {
  const planner = createPlanner();
  planner.noteShortage([self, third]);

  assert.equal(planner.hasFallback(3), false);
  assert.deepEqual(planner.plan(3), everyone);
});

test("leaves out another provider after each unexplained revert", () => {
  const planner = createPlanner();
  planner.noteRevert(everyone.candidates, []);
  assert.deepEqual(planner.plan(2).candidates, [self, third]);

  planner.noteRevert([self, third], []);
  assert.deepEqual(planner.plan(2).candidates, [self, second]);
});

test("first suspects whoever failed a job last", () => {
  const planner = createPlanner();
  planner.noteRevert(everyone.candidates, [second, third]);

  assert.deepEqual(planner.plan(2).candidates, [self, second]);
});
