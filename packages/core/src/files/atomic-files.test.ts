import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { writeFileAtomic, writeFileAtomicSync } from "./atomic-files.ts";

const root = mkdtempSync(join(tmpdir(), "quorate-atomic-"));
after(() => rmSync(root, { recursive: true, force: true }));

test("concurrent writes leave one complete private file", async () => {
  const folder = mkdtempSync(join(root, "case-"));
  const file = join(folder, "file");
  const texts = ["a", "b", "c"].map((letter) => letter.repeat(1_000_000));
  await Promise.all(texts.map((text) => writeFileAtomic(file, text)));
  assert.ok(texts.includes(readFileSync(file, "utf8")));
  assert.equal(statSync(file).mode & 0o777, 0o600);
  assert.deepEqual(readdirSync(folder), ["file"]);
});

test("a refused write keeps what was there and leaves no temporary file", async () => {
  const folder = mkdtempSync(join(root, "case-"));
  const file = join(folder, "file");
  await writeFileAtomic(file, [Buffer.from("o"), Buffer.from("ld")], { replace: false });
  await assert.rejects(writeFileAtomic(file, "new", { replace: false }), { code: "EEXIST" });
  assert.equal(readFileSync(file, "utf8"), "old");
  mkdirSync(join(folder, "folder"));
  await assert.rejects(writeFileAtomic(join(folder, "folder"), "new"), { code: "EISDIR" });
  assert.deepEqual(readdirSync(folder).sort(), ["file", "folder"]);
});

test("the blocking write replaces a file, applies the mode, and cleans up after a failure", () => {
  const folder = mkdtempSync(join(root, "case-"));
  const file = join(folder, "f".repeat(255));
  writeFileAtomicSync(file, "old", 0o400);
  assert.equal(statSync(file).mode & 0o777, 0o400);
  writeFileAtomicSync(file, Buffer.from("new"));
  assert.equal(statSync(file).mode & 0o777, 0o600);
  assert.equal(readFileSync(file, "utf8"), "new");
  mkdirSync(join(folder, "folder"));
  assert.throws(() => writeFileAtomicSync(join(folder, "folder"), "new"), { code: "EISDIR" });
  assert.equal(readdirSync(folder).length, 2);
});
