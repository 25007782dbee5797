import assert from "node:assert/strict";
import { test } from "node:test";
import { loadPackage } from "./load-package.ts";

const mapping = { version: 1, columns: { 1: "First" }, ignore: ["Comments"] } as const;

function load(text: string, isAnnounced: boolean) {
  const options = { set: ["candidates=Ada;Bo", "winners=1"], files: { "t.csv": text }, mapping, isAnnounced };
  return loadPackage("stv@1.2", options, "no-such-folder");
}

test("a table with other columns than its link's has to change, and not the mapping", async () => {
  const extra = "First,Comments,Score\nAda,,\n";

  await assert.rejects(load(extra, true), {
    code: "USAGE_FILE",
    message: /"Score" is new; .* copy of the file, delete/,
  });
  await assert.rejects(load("First\nAda\n", true), { message: /"Comments" is missing; .* restore/ });
  await assert.rejects(load(extra, false), { message: /update the mapping/ });
});
