import assert from "node:assert/strict";
import { test } from "node:test";
import { warnOfSharedDatabase } from "./workers-file.ts";

test("warns if workers share a server's database, without printing the password", async () => {
  const said: string[] = [];
  const output = { warn: (text: string) => void said.push(text) };
  const queue = "postgres://work:secret@db.example/work";
  await warnOfSharedDatabase(output, queue, [undefined, "postgres://data@db.example/data"]);
  await warnOfSharedDatabase(output, undefined, [queue]);
  assert.equal(said.length, 0);
  await warnOfSharedDatabase(output, queue, [undefined, "postgres://data@db.example/work?sslmode=require"]);
  assert.match(said.join(), /share the database db\.example\/work\./);
  assert.doesNotMatch(said.join(), /secret/);
});
