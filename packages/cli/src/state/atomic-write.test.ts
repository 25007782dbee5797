import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import {
  lstatSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { SHARED, safeWriteFile } from "./atomic-write.ts";

const folder = mkdtempSync(join(tmpdir(), "quorate-write-"));
after(() => rmSync(folder, { recursive: true, force: true }));

test("a file is private unless it's marked shared, and no temporary file is left", () => {
  safeWriteFile(join(folder, "new", "private"), "1");
  safeWriteFile(join(folder, "new", "shared"), "2", SHARED);
  assert.equal(statSync(join(folder, "new", "private")).mode & 0o777, 0o600);
  assert.notEqual(statSync(join(folder, "new", "shared")).mode & 0o044, 0);
  assert.deepEqual(readdirSync(join(folder, "new")).sort(), ["private", "shared"]);
});

test("writes through a symlink without replacing it", () => {
  const [file, link] = [join(folder, "file"), join(folder, "link")];
  writeFileSync(file, "old");
  symlinkSync(file, link);
  safeWriteFile(link, "new");
  assert.ok(lstatSync(link).isSymbolicLink());
  assert.equal(readFileSync(file, "utf8"), "new");
});

test("writes to a pipe without replacing it", async () => {
  const pipe = join(folder, "pipe");
  execFileSync("mkfifo", [pipe]);
  const reader = spawn("cat", [pipe], { stdio: ["ignore", "pipe", "inherit"] });
  const read = reader.stdout.toArray();
  safeWriteFile(pipe, "through");
  assert.equal(Buffer.concat(await read).toString(), "through");
  assert.ok(statSync(pipe).isFIFO());
});

test("refuses to replace a folder", () => {
  assert.throws(() => safeWriteFile(folder, "x"), { code: "EISDIR" });
  assert.ok(statSync(folder).isDirectory());
});

test("a name may be as long as the file system allows", () => {
  const file = join(folder, "n".repeat(255));
  safeWriteFile(file, "1");
  assert.equal(readFileSync(file, "utf8"), "1");
});
