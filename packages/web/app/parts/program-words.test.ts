import assert from "node:assert/strict";
import { it } from "node:test";
import { findProgram } from "@quorate/programs";
import { missingSetting } from "./program-words.ts";

it("names a missing setting by the label of its field", () => {
  const missing = (name: string, settings: Record<string, string>): string | undefined =>
    missingSetting(findProgram(name) ?? assert.fail(name), settings);
  assert.equal(missing("stv@1.1", { seats: " " }), "Fill in “People to elect” to see the result.");
  assert.equal(missing("stv@1.1", { seats: "2" }), undefined);
  const either = "Fill in either “Price per unit” or “Total bill”, not both.";
  assert.equal(missing("settlement", {}), either);
  assert.equal(missing("settlement", { price: "1", total: "9" }), either);
  assert.equal(missing("settlement", { total: "9" }), undefined);
  assert.equal(missing("totals", {}), undefined);
});
