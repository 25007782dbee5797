import assert from "node:assert/strict";
import { globSync, mkdtempSync, readdirSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { utf8 } from "@quorate/core";
import { buildManifest, testHash } from "@quorate/testkit";
import { forgetRun, takeRunNote } from "./run-note.ts";

const jobId = testHash(1);
const packageOf = (data: string) => ({ manifest: buildManifest(), files: new Map([["data", utf8(data)]]) });

/** A state folder in which a command noted its job, and was stopped. */
function stopped(t: TestContext) {
  const home = mkdtempSync(join(tmpdir(), "quorate-runs-"));
  t.after(() => rmSync(home, { recursive: true, force: true }));
  const note = takeRunNote(home, packageOf("1"), [5n]);
  note?.write(jobId);
  note?.close();
  const found = (data = "1", price = 5n) => {
    const again = takeRunNote(home, packageOf(data), [price]);
    again?.close();
    return again?.earlier;
  };
  return { home, found, file: globSync(join(home, "runs", "*.job"))[0] ?? "" };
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

test("two commands at the same time don't share a job", (t) => {
  const { home } = stopped(t);
  const first = takeRunNote(home, packageOf("1"), [5n]);
  assert.equal(takeRunNote(home, packageOf("1"), [5n]), undefined);
  first?.close();
});

test("yesterday's note, and a damaged one, name no job", (t) => {
  const { found, file } = stopped(t);
  const yesterday = new Date(Date.now() - 23 * 3_600_000);
  utimesSync(file, yesterday, yesterday);
  assert.equal(found(), undefined);
  writeFileSync(file, "../../keys/user");
  assert.equal(found(), undefined);
});
