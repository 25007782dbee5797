import assert from "node:assert/strict";
import { test } from "node:test";
import { warnOfSharedDatabase } from "./workers-file.ts";

test("warns if workers share a server's database, without printing the password", async () => {
  const warnings: string[] = [];
  const output = { warn: (text: string) => void warnings.push(text) };
  const queue = "postgres://work:secret@db.example/work";
  await warnOfSharedDatabase(output, queue, [undefined, "postgres://data@db.example/data"]);
  await warnOfSharedDatabase(output, undefined, [queue]);
  assert.equal(warnings.length, 0);
  await warnOfSharedDatabase(output, queue, [undefined, "postgres://data@db.example/work?sslmode=require"]);
  assert.match(warnings.join(), /share the database db\.example\/work\./);
  assert.doesNotMatch(warnings.join(), /secret/);
});
