import assert from "node:assert/strict";
import { it } from "node:test";
import { type Package, utf8, withDataNote } from "@quorate/core/internal";
import { adviseSharing } from "./choose-shown.ts";

it("shares data by default only if it has no contact details, and can't be traced to voters", () => {
  const [ada, ben] = ["Ada,Ben\n".repeat(40), "Ben,Ada\n".repeat(40)];
  const cases = [
    ["draw", "name\nAda\nBen\n", "everything"],
    ["draw", "name\nada@club.example\n", "program"],
    ["draw", "name\n(555) 010-0199\n", "program"],
    ["stv", `1,2\n${ada}${ben}`, "everything"],
    ["stv", `1,2\n${ben}${ada}`, "program"],
    ["stv", `1,2\n${ada}${ada}Ben,Ada\n`, "everything"],
    ["stv", `1,ballots\n${"Ada,17\n".repeat(40)}${"Ben,3\n".repeat(40)}`, "program"],
    ["totals", "group,amount\nAda,1\n", "program"],
  ] as const;

  for (const [name, text, shows] of cases) {
    const manifest = { program: "main.js", args: [], env: {} } as unknown as Package["manifest"];
    assert.equal(adviseSharing(name, { manifest, files: new Map([["data.csv", utf8(text)]]) }).shows, shows, text);
  }
});

it("hides a few ballots only if their job has the original's hash, as those up to 0.5.0 do", () => {
  const advise = (original: string, ballots: string): string => {
    const tables = [{ file: "data.csv", original, choices: {}, isConfirmed: true, rows: 2, leftOut: 0 }];
    const manifest = { program: "main.js", args: [], env: {} } as unknown as Package["manifest"];
    const pkg = { manifest, files: new Map([["data.csv", utf8(`1\n${ballots}`)]]) };
    return adviseSharing("stv", withDataNote(pkg, JSON.stringify({ version: 1, options: {}, tables }))).shows;
  };

  assert.equal(advise("0".repeat(64), "Ada\nBen\n"), "everything");
  assert.equal(advise("7".repeat(64), "Ada\nBen\n"), "program");
  assert.equal(advise("7".repeat(64), "Ada\n".repeat(40) + "Ben\n".repeat(40)), "everything");
});
