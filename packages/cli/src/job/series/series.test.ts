import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { utf8 } from "@quorate/core/internal";
import { testHash } from "@quorate/testkit";
import { previewResult, writeSeries } from "./series.ts";

test("the page previews a result as lines of text, or a few bytes", () => {
  assert.equal(previewResult(utf8("a,b\r\n1,2\r\n")), "a,b\n1,2");
  assert.equal(previewResult(Uint8Array.of(0xff, 1)), "0xff01");
  assert.equal(previewResult(new Uint8Array(1_000).fill(0xff)), undefined);
  const long = previewResult(utf8("line\n".repeat(100))) ?? "";
  assert.equal(long.split("\n").length, 31);
  assert.match(long, /The certificate has all of it\.$/);
});

test("the page escapes text, and its links stay inside the folder", (t) => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-series-"));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  const text = '</pre></title><script>"\u202e';
  const certificate = { file: "javascript:alert(1)", sentence: text, program: text, result: text };
  const runs = { "2027-05": { jobId: testHash(1), cost: "0", state: "accepted", certificate } } as const;
  writeSeries(folder, { title: text, every: "month", from: "2027-05", runs }, "2027-05", [text]);
  const page = readFileSync(join(folder, "index.html"), "utf8");
  assert.doesNotMatch(page, /<script|javascript:|\u202e/);
  assert.match(page, /href="2027-05\.json"/);
});
