import assert from "node:assert/strict";
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { after, type TestContext, test } from "node:test";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { lockFile } from "@quorate/core/internal/node";
import { lockState } from "../database/open.ts";

const root = mkdtempSync(join(tmpdir(), "quorate-lock-"));
after(() => rmSync(root, { recursive: true, force: true }));
const newPath = (): string => join(mkdtempSync(join(root, "case-")), "state");
const child = fileURLToPath(new URL("../testing/file-lock-child.ts", import.meta.url));
const busy = { code: "ALREADY_RUNNING" };

/** Starts a process that holds the lock, and returns a function that kills it. */
async function holdElsewhere(t: TestContext, kind: string, path: string): Promise<() => Promise<unknown>> {
  const holder = spawn(process.execPath, [child, kind, "hold", path], { stdio: ["pipe", "pipe", "inherit"] });
  const exited = once(holder, "exit");
  t.after(() => holder.kill("SIGKILL"));
  await once(holder.stdout, "data");
  return () => {
    holder.kill("SIGKILL");
    return exited;
  };
}

for (const kind of ["with-sqlite", "without-sqlite", "released"]) {
  test(`another process (${kind}) keeps the lock until it's killed`, async (t) => {
    const path = newPath();
    const kill = await holdElsewhere(t, kind, path);
    assert.throws(() => lockFile(path), busy);
    await kill();
    lockFile(path).close();
  });
}

test("an earlier release can't take a held lock", () => {
  const path = newPath();
  const lock = lockFile(path);
  assert.throws(() => lockState(path), busy);
  lock.close();
  lockState(path).close();
});

test("without SQLite, neither a refused attempt nor a second close releases the holder's lock", (t) => {
  t.mock.method(process, "getBuiltinModule", () => undefined);
  const path = newPath();
  const first = lockFile(path);
  first.close();
  const second = lockFile(path);
  assert.throws(() => lockFile(path), busy);
  first.close({ remove: true });
  assert.throws(() => lockFile(path), busy);
  second.close();
});

test("competing processes that delete the lock files never overlap, and leave none behind", async () => {
  const path = newPath();
  writeFileSync(path, "0");
  const count = () => promisify(execFile)(process.execPath, [child, "without-sqlite", "count", path, "25"]);
  await Promise.all([count(), count(), count()]);
  assert.equal(readFileSync(path, "utf8"), "75");
  assert.deepEqual(readdirSync(dirname(path)), ["state"]);
});

test("a lock file that can't be opened is STATE_NOT_WRITABLE, and leaves nothing locked", () => {
  const path = newPath();
  mkdirSync(`${path}.os.lock`);
  assert.throws(() => lockFile(path), { code: "STATE_NOT_WRITABLE" });
  lockState(path).close();
});
