import assert from "node:assert/strict";
import fs from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { it } from "node:test";
import { acquireLock } from "./lock.mjs";

const O_EXLOCK = 0x20;

it("makes a second setup on macOS wait for the first, and names it", async (t) => {
  const folder = fs.mkdtempSync(join(tmpdir(), "quorate-lock-"));
  const { platform } = process;
  t.after(() => {
    Object.defineProperty(process, "platform", { value: platform });
    fs.rmSync(folder, { recursive: true });
  });
  if (platform !== "darwin") {
    // What the macOS kernel does with O_EXLOCK | O_NONBLOCK.
    const { openSync, closeSync } = fs;
    let holder: number | undefined;
    Object.defineProperty(process, "platform", { value: "darwin" });
    t.mock.method(fs, "openSync", (path: string, flags: string | number, mode?: number) => {
      if (typeof flags !== "number" || (flags & O_EXLOCK) === 0) return openSync(path, flags, mode);
      assert.ok(flags & fs.constants.O_NONBLOCK);
      if (holder !== undefined) throw Object.assign(new Error("locked"), { code: "EAGAIN" });
      holder = openSync(path, flags & ~O_EXLOCK);
      return holder;
    });
    t.mock.method(fs, "closeSync", (descriptor: number) => {
      if (descriptor === holder) holder = undefined;
      closeSync(descriptor);
    });
  }
  const events: string[] = [];
  const releaseFirst = await acquireLock(folder, "npm test", assert.fail);
  const releaseSecond = await acquireLock(folder, "npm start", (line) => {
    events.push(line.replace(/since \S+\)/, "since …)"));
    releaseFirst();
  });
  releaseSecond();
  assert.deepEqual(events, [`Waiting for "npm test" (pid ${process.pid}, since …): it is setting up this folder.`]);
});
