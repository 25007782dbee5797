import assert from "node:assert/strict";
import { it } from "node:test";
import { utf8, Verdict } from "@quorate/core/internal";
import { settleOutputs } from "./settle-outputs.ts";

const settle = (...outputs: readonly string[]) =>
  settleOutputs(outputs.map(utf8), 100n).map(({ verdict, paid, heldBond }) => [verdict, paid, heldBond]);
const PAID = [Verdict.Aligned, 100n, 0n];
const OUTVOTED = [Verdict.Fault, 0n, 100n];

it("pays those whose bytes agree, and holds the other's bond, whoever is right", () => {
  assert.deepEqual(settle("right", "right", "wrong"), [PAID, PAID, OUTVOTED]);
  assert.deepEqual(settle("right", "wrong", "wrong"), [OUTVOTED, PAID, PAID]);
  assert.deepEqual(settle("right", "right", "right"), [PAID, PAID, PAID]);
});
