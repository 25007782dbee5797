// A provider's code on macOS, with the system's tools replaced by ones that behave as they do there.
import assert from "node:assert/strict";
import childProcess from "node:child_process";
import fs from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { test } from "node:test";
import { availableIsolations, checkHost } from "@quorate/sandbox/internal/node";
import { readRunning, recordRunning } from "../../../packages/cli/src/provider/settings.ts";
import { getNodePin } from "../../../packages/sandbox/src/node/pinned-node.ts";
import { root } from "../../../scripts/lib/workspace.ts";
import { mockNodeVersion, mockPlatform, replaceBuiltin, systemError } from "./pretend.ts";

const { accessSync } = fs;
const { execFileSync, spawn } = childProcess;

test("programs run without Linux's tools, in bash with macOS's limits", async (t) => {
  replaceBuiltin(t, fs, "accessSync", (file: string, mode: number) => {
    if (["bwrap", "prlimit", "setpriv"].includes(basename(file))) throw systemError("ENOENT");
    accessSync(file, mode);
  });
  const limits = 'ulimit -s 65520; ulimit() { case "$1" in -d | -v) return 1;; esac; builtin ulimit "$@"; }';
  replaceBuiltin(t, childProcess, "spawn", (_shell: string, [flag = "", script, ...rest]: string[], options: object) =>
    spawn("/bin/bash", ["--norc", flag, `${limits}\n${script}`, ...rest], options),
  );
  // Linux's command fails under these rules, so they do take effect.
  await assert.rejects(checkHost({ isolation: "process" }), { message: /ulimit -H -d/ });

  mockPlatform(t, "darwin");
  // macOS has its own pinned version, and this binary stands in for it.
  mockNodeVersion(t, getNodePin().version);
  assert.deepEqual(await availableIsolations(), ["process"]);
  await checkHost({ isolation: "process" });
});

test("a process that has reused a killed agent's ID isn't taken for the agent", (t) => {
  const home = fs.mkdtempSync(join(tmpdir(), "quorate-macos-"));
  t.after(() => fs.rmSync(home, { recursive: true, force: true }));
  mockPlatform(t, "darwin");
  let started = "Mon Mar  2 09:00:00 2026\n";
  replaceBuiltin(t, childProcess, "execFileSync", (file: string, args: string[]) => {
    assert.deepEqual([file, ...args], ["/bin/ps", "-o", "lstart=", "-p", String(process.pid)]);
    return started;
  });
  recordRunning(home, "http://127.0.0.1:9");
  assert.equal(readRunning(home)?.pid, process.pid);
  started = "Tue Mar  3 10:00:00 2026\n";
  assert.equal(readRunning(home), undefined);
});

test("no two files or folders of the repository differ only by case, with or without their extension", () => {
  const files = execFileSync("git", ["ls-files", "-z"], { cwd: root, encoding: "utf8" }).split("\0");
  const paths = files.flatMap((file) => file.split("/").map((_, n, parts) => parts.slice(0, n + 1).join("/")));
  const names = new Set(paths.flatMap((each) => [each, each.replace(/(?<=[^/])\.[^./]+$/, "")]));
  const clashes = [...Map.groupBy(names, (name) => name.toLowerCase()).values()].filter(({ length }) => length > 1);
  assert.deepEqual(clashes, []);
});
