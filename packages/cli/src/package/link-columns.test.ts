import assert from "node:assert/strict";
import { test } from "node:test";
import { readTableRecord } from "@quorate/sdk/internal";
import { loadPackage } from "./load-package.ts";

const mapping = { version: 1, columns: { 1: "First" }, ignore: ["Comments"] } as const;

function load(text: string, isAnnounced: boolean) {
  const options = { set: ["candidates=Ada;Bo", "winners=1"], files: { "t.csv": text }, mapping };
  return loadPackage("stv@1.2", { ...options, isAnnounced, announcedMapping: mapping }, "no-such-folder");
}

test("only a link's table may have a new column, and it needs those that count", async () => {
  const extra = "First,Comments,Score\nAda,,\n";

  assert.deepEqual(readTableRecord(await load(extra, true))?.tables[0]?.newColumns, [{ column: "Score" }]);
  await assert.rejects(load(extra, false), { message: /update the mapping/ });
  await assert.rejects(load("Top,Comments\nAda,\n", true), { message: /"First" is missing; .* announced heading/ });
});
