// Each system's branch of the file lock. Linux runs for real; the calls of macOS and Windows are replaced.
import assert from "node:assert/strict";
import childProcess from "node:child_process";
import fs from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { lockFile, lockState } from "@quorate/service/internal";
import { mockPlatform, replaceBuiltin, systemError } from "./pretend.ts";

const { openSync } = fs;
const { spawnSync } = childProcess;
const busy = { code: "ALREADY_RUNNING" };

function newPath(t: TestContext): string {
  const folder = fs.mkdtempSync(join(tmpdir(), "quorate-lock-"));
  t.after(() => fs.rmSync(folder, { recursive: true, force: true }));
  return join(folder, "state");
}

function hideSqlite(t: TestContext): void {
  t.mock.method(process, "getBuiltinModule", () => undefined);
}

for (const [platform, flag, code] of [
  ["darwin", 0x20, "EAGAIN"],
  ["win32", 0x1000_0000, "EBUSY"],
] as const) {
  test(`${platform} locks by opening the file, and ${code} means that it's held`, (t) => {
    const path = newPath(t);
    mockPlatform(t, platform);
    hideSqlite(t);
    replaceBuiltin(t, childProcess, "spawnSync", () => assert.fail("started a program"));
    let failure: string | undefined;
    replaceBuiltin(t, fs, "openSync", (file: string, flags: number, mode: number) => {
      assert.equal(flags & flag, flag);
      if (failure !== undefined) throw systemError(failure);
      return openSync(file, flags & ~flag, mode);
    });
    lockFile(path).close({ remove: true });
    assert.equal(fs.existsSync(`${path}.os.lock`), false);
    failure = code;
    assert.throws(() => lockFile(path), busy);
    failure = "EACCES";
    assert.throws(() => lockFile(path), { code: "STATE_NOT_WRITABLE" });
  });
}

test("Linux without SQLite sees the lock of an earlier release", (t) => {
  const path = newPath(t);
  hideSqlite(t);
  const released = lockState(path);
  assert.throws(() => lockFile(path), busy);
  released.close();
  lockFile(path).close();
});

test("a lock file that's deleted between opening and locking is opened again", (t) => {
  const path = newPath(t);
  hideSqlite(t);
  let calls = 0;
  replaceBuiltin(t, childProcess, "spawnSync", (...parameters: Parameters<typeof spawnSync>) => {
    if (calls++ === 0) fs.rmSync(`${path}.os.lock`);
    return spawnSync(...parameters);
  });
  const lock = lockFile(path);
  assert.throws(() => lockFile(path), busy);
  lock.close();
});

test("Linux without flock uses SQLite's lock, and says what to install if it has neither", (t) => {
  const path = newPath(t);
  replaceBuiltin(t, childProcess, "spawnSync", () => ({ status: null, error: systemError("ENOENT") }));
  const lock = lockFile(path);
  assert.throws(() => lockFile(path), busy);
  lock.close({ remove: true });
  // Another process may have opened it already, and would lock a deleted file.
  assert.ok(fs.existsSync(`${path}.lock`));
  hideSqlite(t);
  assert.throws(() => lockFile(path), { code: "LOCK_UNAVAILABLE", message: /util-linux/ });
});

test("a failing flock is an error, not a reason to wait", (t) => {
  replaceBuiltin(t, childProcess, "spawnSync", () => ({ status: 1, stderr: "flock: No locks available\n" }));
  assert.throws(() => lockFile(newPath(t)), { code: "LOCK_UNAVAILABLE", message: /No locks available/ });
});
