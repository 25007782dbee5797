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
import { SHARED, writeWhole } from "./write-whole.ts";

const folder = mkdtempSync(join(tmpdir(), "quorate-write-"));
after(() => rmSync(folder, { recursive: true, force: true }));

test("a file is its owner's alone unless it is to be shared, and nothing is left beside it", () => {
  writeWhole(join(folder, "new", "private"), "1");
  writeWhole(join(folder, "new", "shared"), "2", SHARED);
  assert.equal(statSync(join(folder, "new", "private")).mode & 0o777, 0o600);
  assert.notEqual(statSync(join(folder, "new", "shared")).mode & 0o044, 0);
  assert.deepEqual(readdirSync(join(folder, "new")).sort(), ["private", "shared"]);
});

test("a link stays a link, and the file that it names gets the content", () => {
  const [file, link] = [join(folder, "file"), join(folder, "link")];
  writeFileSync(file, "old");
  symlinkSync(file, link);
  writeWhole(link, "new");
  assert.ok(lstatSync(link).isSymbolicLink());
  assert.equal(readFileSync(file, "utf8"), "new");
});

test("a pipe stays a pipe, and whoever reads it gets the content", async () => {
  const pipe = join(folder, "pipe");
  execFileSync("mkfifo", [pipe]);
  const reader = spawn("cat", [pipe], { stdio: ["ignore", "pipe", "inherit"] });
  const read = reader.stdout.toArray();
  writeWhole(pipe, "through");
  assert.equal(Buffer.concat(await read).toString(), "through");
  assert.ok(statSync(pipe).isFIFO());
});

test("a folder is refused, and stays", () => {
  assert.throws(() => writeWhole(folder, "x"), { code: "EISDIR" });
  assert.ok(statSync(folder).isDirectory());
});

test("a name may be as long as the file system allows", () => {
  const file = join(folder, "n".repeat(255));
  writeWhole(file, "1");
  assert.equal(readFileSync(file, "utf8"), "1");
});
