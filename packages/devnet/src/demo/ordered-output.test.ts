import assert from "node:assert/strict";
import { test } from "node:test";
import { orderOutput } from "./ordered-output.ts";

function setUp() {
  const printed: unknown[] = [];
  return { printed, ...orderOutput({ write: (text: unknown) => printed.push(text) > 0 }) };
}

test("prints the first job and the first query as they happen, and then the rest", () => {
  const { printed, jobs, queries } = setUp();
  queries.out.write("query 1");
  jobs.out.write("job 1");
  assert.deepEqual(printed.splice(0), ["job 1"]);

  jobs.endFirst();
  jobs.out.write("job 2");
  queries.out.write("its answer");
  assert.deepEqual(printed.splice(0), ["query 1", "its answer"]);

  queries.endFirst();
  queries.out.write("query 2");
  assert.deepEqual(printed.splice(0), ["job 2"]);

  jobs.end();
  assert.deepEqual(printed, ["query 2"]);
});

test("queries that are skipped or fail hold up no job", () => {
  const { printed, jobs, queries } = setUp();
  queries.end();
  jobs.endFirst();
  jobs.out.write("job 2");
  assert.deepEqual(printed, ["job 2"]);
});
