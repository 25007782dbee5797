import assert from "node:assert/strict";
import { it } from "node:test";
import { type Package, utf8 } from "@quorate/core";
import { adviseSharing } from "./choose-shown.ts";

it("shares data by default only if it has no contact details, and can't be traced to voters", () => {
  const [ada, ben] = ["Ada,Ben\n".repeat(40), "Ben,Ada\n".repeat(40)];
  const cases = [
    ["draw", "name\nAda\nBen\n", "everything"],
    ["draw", "name\nada@club.example\n", "program"],
    ["draw", "name\n(555) 010-0199\n", "program"],
    ["stv", `1,2\n${ada}${ben}`, "everything"],
    ["stv", `1,2\n${ben}${ada}`, "program"],
    ["stv", `1,2\n${ada}${ada}Ben,Ada\n`, "program"],
    ["stv", `1,ballots\n${"Ada,17\n".repeat(40)}${"Ben,3\n".repeat(40)}`, "program"],
    ["totals", "group,amount\nAda,1\n", "program"],
  ] as const;

  for (const [name, text, shows] of cases) {
    const manifest = { program: "main.js" } as Package["manifest"];
    assert.equal(adviseSharing(name, { manifest, files: new Map([["data.csv", utf8(text)]]) }).shows, shows, text);
  }
});
