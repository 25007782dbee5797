import assert from "node:assert/strict";
import { it } from "node:test";
import { doubtfulColumns, matchColumns } from "./columns.ts";
import { readTable } from "./read-table.ts";

const table = (text: string): ReturnType<typeof readTable> => readTable(Buffer.from(text));
const needed = [{ name: "name" }, { name: "amount", isOptional: true }];

it("matches a column by name, then by content, and reports a doubt if others fit too", async () => {
  const sure = await table("Punkte;Schüler\n5;Mia\n");
  const choice = matchColumns(needed, sure);
  assert.deepEqual(choice, { name: "Schüler", amount: "Punkte" });
  assert.deepEqual(doubtfulColumns(choice, sure), {});
  const open = await table("Klasse;Schüler;NAME \n5a;Mia;x\n");
  assert.deepEqual(matchColumns(needed, open), { name: "NAME" });
  const two = await table("Klasse;Schüler\n5a;Mia\n");
  assert.deepEqual(doubtfulColumns(matchColumns(needed, two), two), { name: ["Klasse", "Schüler"] });
  assert.deepEqual(matchColumns(needed, two, { name: "Schüler" }), { name: "Schüler" });
});
