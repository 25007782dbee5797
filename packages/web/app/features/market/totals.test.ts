import assert from "node:assert/strict";
import { it } from "node:test";
import { utf8 } from "@quorate/core/internal";
import { falsify, findLeader } from "./totals.ts";

it("a falsified result makes the runner-up win", () => {
  const groups = Object.entries({ South: "255", East: "265", North: "260" }).map(([group, total]) => ({
    group,
    total,
  }));
  const honest = utf8(JSON.stringify({ groups }));

  assert.deepEqual(findLeader(honest), { group: "East", total: "265" });
  assert.deepEqual(findLeader(falsify(honest)), { group: "North", total: "275" });
});
