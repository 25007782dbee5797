// A requester's code on Windows. The system calls that differ there are replaced by ones that fail as Windows does.

import assert from "node:assert/strict";
import childProcess from "node:child_process";
import fs from "node:fs";
import promises from "node:fs/promises";
import { tmpdir } from "node:os";
import path, { join } from "node:path";
import { type TestContext, test } from "node:test";
import { shellWord } from "@quorate/core/internal";
import { toPackageName, writeFileAtomic } from "@quorate/core/internal/node";
import { availableIsolations } from "@quorate/sandbox/internal/node";
import { cacheFolder } from "@quorate/sdk/internal/node";
import { backupState, createKeystore, loadKeystore, restoreState } from "@quorate/service/internal";
import { testHash } from "@quorate/testkit";
import { toLocalName } from "../../../packages/cli/src/job/result/file-names.ts";
import { saveResult } from "../../../packages/cli/src/job/result/save-result.ts";
import { preview, previewIsolated } from "../../../packages/cli/src/package/preview.ts";
import { safeWriteFile } from "../../../packages/cli/src/state/atomic-write.ts";
import { quickjsPackage } from "../../../packages/sandbox/src/testing/build.ts";
import { sealedFiles } from "../../../packages/sdk/src/store/sealed-files.ts";
import { repositoryFiles } from "../../../scripts/lib/files.ts";
import { mockPlatform, replaceBuiltin, replaceEnv, systemError } from "./pretend.ts";

const { open, rename } = promises;
const { renameSync } = fs;
const { signal } = new AbortController();

/** Returns an empty folder. */
function mockWindows(t: TestContext): string {
  const folder = fs.mkdtempSync(join(tmpdir(), "quorate-windows-"));
  t.after(() => fs.rmSync(folder, { recursive: true, force: true }));
  mockPlatform(t, "win32");
  replaceBuiltin(t, promises, "open", async (file: string, flags: string, mode?: number) => {
    const handle = await open(file, flags, mode);
    if (flags === "r") handle.sync = () => Promise.reject(systemError("EPERM"));
    return handle;
  });
  return folder;
}

test("job records are saved and read", async (t) => {
  const folder = mockWindows(t);
  const files = sealedFiles({ directory: folder, what: "job", key: async () => new Uint8Array(32) });
  await files.put(testHash(1), '{"version":1}');
  assert.equal(await files.get(testHash(1)), '{"version":1}');
});

test("a key file opens although its mode says that everybody can read it", async (t) => {
  const folder = mockWindows(t);
  const { address } = await createKeystore(folder, { name: "a.json", passphrase: "secret", scrypt: { N: 1_024 } });
  fs.chmodSync(join(folder, "a.json"), 0o666);
  assert.equal((await loadKeystore(join(folder, "a.json"), "secret")).address, address);
});

test("a backup is made, and restored into an existing empty folder", async (t) => {
  const folder = mockWindows(t);
  replaceBuiltin(t, promises, "rename", async (from: string, to: string) => {
    if (fs.statSync(to, { throwIfNoEntry: false })?.isDirectory()) throw systemError("EPERM");
    await rename(from, to);
  });
  safeWriteFile(join(folder, "home", "keys", "a.json"), "key", 0o400);
  const { files } = await backupState(join(folder, "home"), join(folder, "backup"));
  assert.deepEqual(Object.keys(files), ["keys/a.json"]);
  fs.mkdirSync(join(folder, "restored"));
  await restoreState(join(folder, "backup"), join(folder, "restored"));
  assert.equal(fs.readFileSync(join(folder, "restored", "keys", "a.json"), "utf8"), "key");
});

test("replacing a file waits for a reader to close it, but not forever", async (t) => {
  const file = join(mockWindows(t), "file");
  let refusals = 0;
  const busyRename = (from: string, to: string): void => {
    if (refusals-- > 0) throw systemError("EPERM");
    renameSync(from, to);
  };
  replaceBuiltin(t, fs, "renameSync", busyRename);
  replaceBuiltin(t, promises, "rename", async (from: string, to: string) => busyRename(from, to));
  refusals = 2;
  safeWriteFile(file, "first");
  assert.equal(fs.readFileSync(file, "utf8"), "first");
  refusals = 2;
  await writeFileAtomic(file, "second");
  refusals = Number.POSITIVE_INFINITY;
  await assert.rejects(writeFileAtomic(file, "third"), { code: "EPERM" });
  assert.equal(fs.readFileSync(file, "utf8"), "second");
});

test("a preview runs in a thread and saves its files under valid names; isolation points to WSL 2", async (t) => {
  const folder = mockWindows(t);
  replaceBuiltin(t, childProcess, "spawn", () => assert.fail("started a process"));
  const pkg = quickjsPackage('import { writeFileSync } from "node:fs"; writeFileSync("aux.txt", "42");');
  const result = await preview(pkg, signal);
  assert.ok(result.kind === "ok", JSON.stringify(result));
  saveResult(folder, result.output);
  assert.equal(fs.readFileSync(join(folder, "_aux.txt"), "utf8"), "42");
  assert.deepEqual(await availableIsolations(), []);
  await assert.rejects(previewIsolated(pkg, signal), { code: "ISOLATION_UNAVAILABLE", message: /WSL 2/ });
});

test("names are adapted in both directions", (t) => {
  assert.equal(toLocalName("nul/12:00."), "nul/12:00.");
  assert.equal(toPackageName("a\\b"), "a\\b");
  mockWindows(t);
  const names = ["a/b.csv", "NUL/com1.tar.gz", "console.txt", "12:00*.csv", "end."];
  assert.deepEqual(names.map(toLocalName), ["a/b.csv", "_NUL/_com1.tar.gz", "console.txt", "12_00_.csv", "end._"]);
  const separator = t.mock.property(path, "sep", "\\");
  assert.equal(toPackageName("lib\\util\\a.py"), "lib/util/a.py");
  separator.mock.restore();
});

test("printed commands are quoted for cmd and PowerShell", (t) => {
  mockWindows(t);
  const words = ["a.csv", "C:\\Users\\Ada L\\.quorate", "it's", "@list", "it's $5", ""];
  assert.deepEqual(words.map(shellWord), [
    "a.csv",
    '"C:\\Users\\Ada L\\.quorate"',
    '"it\'s"',
    '"@list"',
    "'it''s $5'",
    '""',
  ]);
});

test("interpreters are cached in LOCALAPPDATA", (t) => {
  const folder = mockWindows(t);
  replaceEnv(t, "LOCALAPPDATA", folder);
  assert.equal(cacheFolder(), join(folder, "quorate", "interpreters"));
});

test("git for Windows can check out every file of the repository", () => {
  const invalid = /[<>:"\\|?*]|[. ](\/|$)|(^|\/)(con|prn|aux|nul|com\d|lpt\d)(\.|\/|$)/i;
  assert.deepEqual(
    repositoryFiles().filter((file) => invalid.test(file)),
    [],
  );
});
