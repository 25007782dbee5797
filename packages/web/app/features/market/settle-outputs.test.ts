import assert from "node:assert/strict";
import { it } from "node:test";
import { utf8, Verdict } from "@quorate/core";
import { settleOutputs } from "./settle-outputs.ts";
import { falsify, findLeader } from "./totals.ts";

const groups = Object.entries({ East: "265", North: "260", South: "255" }).map(([group, total]) => ({ group, total }));
const honest = utf8(JSON.stringify({ groups }));
const falsified = falsify(honest);

const settle = (...outputs: readonly Uint8Array[]) =>
  settleOutputs(outputs, 100n).map(({ verdict, paid, heldBond }) => [verdict, paid, heldBond]);
const PAID = [Verdict.Aligned, 100n, 0n];
const OUTVOTED = [Verdict.Fault, 0n, 100n];

it("a falsified result makes the runner-up win", () => {
  assert.deepEqual([findLeader(honest)?.group, findLeader(falsified)], ["East", { group: "North", total: "275" }]);
});

it("pays those whose bytes agree, and holds the other's bond, whoever is right", () => {
  assert.deepEqual(settle(honest, honest, falsified), [PAID, PAID, OUTVOTED]);
  assert.deepEqual(settle(honest, falsified, falsified), [OUTVOTED, PAID, PAID]);
  assert.deepEqual(settle(honest, honest, honest), [PAID, PAID, PAID]);
});
