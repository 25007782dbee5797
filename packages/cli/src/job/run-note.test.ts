import assert from "node:assert/strict";
import { globSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { utf8 } from "@quorate/core";
import { buildManifest, testHash } from "@quorate/testkit";
import { forgetRun, takeRunNote } from "./run-note.ts";

const jobId = testHash(1);
const packageOf = (data: string) => ({
  manifest: buildManifest(),
  files: new Map([[buildManifest().program, utf8(data)]]),
});

/** A state folder in which a command noted its job, and was stopped. */
function stopped(t: TestContext) {
  const home = mkdtempSync(join(tmpdir(), "quorate-runs-"));
  t.after(() => rmSync(home, { recursive: true, force: true }));
  const note = takeRunNote(home, packageOf("1"), [5n]);
  note.write(jobId);
  note.close();
  const found = (data = "1", price = 5n) => {
    const again = takeRunNote(home, packageOf(data), [price]);
    again.close();
    return again.earlier;
  };
  return { home, found, file: globSync(join(home, "runs", "*.json"))[0] ?? "" };
}

test("the same command finds the job of one that was stopped, and other data or terms don't", (t) => {
  const { found } = stopped(t);
  assert.deepEqual([found("2"), found("1", 6n), found(), found()], [undefined, undefined, jobId, jobId]);
});

test("a job whose result was seen leaves nothing behind", (t) => {
  const { home, found } = stopped(t);
  forgetRun(home, testHash(2));
  assert.equal(found(), jobId);
  forgetRun(home, jobId);
  assert.equal(found(), undefined);
  assert.deepEqual(readdirSync(join(home, "runs")), []);
});

test("commands at the same time have a job each, and each is found again, whichever ends first", (t) => {
  const { home, found } = stopped(t);
  const take = () => takeRunNote(home, packageOf("1"), [5n]);
  const [first, second] = [take(), take()];
  assert.deepEqual([first.earlier, second.earlier], [jobId, undefined]);
  second.write(testHash(2));
  second.close();
  assert.equal(found(), testHash(2));
  forgetRun(home, jobId);
  first.close();
  assert.equal(found(), testHash(2));
});

test("yesterday's note, and a damaged one, name no job", (t) => {
  const { home, found, file } = stopped(t);
  const tomorrow = takeRunNote(home, packageOf("1"), [5n], Date.now() + 23 * 3_600_000);
  tomorrow.close();
  assert.equal(tomorrow.earlier, undefined);
  for (const text of ["{", JSON.stringify({ jobId: "../keys/user", at: Date.now() })]) {
    writeFileSync(file, text);
    assert.equal(found(), undefined);
  }
});
