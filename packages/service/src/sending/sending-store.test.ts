import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { fileURLToPath } from "node:url";
import { fileSendingStore } from "../index.ts";

const folder = mkdtempSync(join(tmpdir(), "quorate-sending-"));
after(() => rmSync(folder, { recursive: true, force: true }));

test("runs one task per account at a time, without blocking other accounts", async () => {
  const stores = [fileSendingStore(folder), fileSendingStore(folder)] as const;
  let inside = 0;
  const work = async (): Promise<number> => {
    inside += 1;
    await new Promise((resolve) => setTimeout(resolve, 10));
    return inside--;
  };
  assert.deepEqual(await Promise.all([...stores, ...stores].map((store) => store.alone("1-0xa", work))), [1, 1, 1, 1]);
  await stores[0].alone("1-0xa", () => stores[1].alone("1-0xb", async () => {}));
});

test("returns the last written note to any reader", async () => {
  const store = fileSendingStore(folder);
  assert.equal(await store.read("1-0xc"), undefined);
  await store.alone("1-0xc", () => store.write("1-0xc", "one"));
  await store.write("1-0xc", "two");
  assert.equal(await fileSendingStore(folder).read("1-0xc"), "two");
});

test("releases a killed process's lock, and stops waiting on abort", async () => {
  const child = spawn(
    process.execPath,
    [fileURLToPath(new URL("../testing/sending-child.ts", import.meta.url)), folder],
    { stdio: ["ignore", "pipe", "inherit"] },
  );
  const exited = once(child, "exit");
  await once(child.stdout, "data");
  const store = fileSendingStore(folder);
  const stopped = new AbortController();
  const waiting = store.alone("1-0xd", async () => "mine", stopped.signal);
  stopped.abort(new Error("stopped"));
  await assert.rejects(waiting, /stopped/);
  const next = store.alone("1-0xd", async () => "mine");
  child.kill("SIGKILL");
  await exited;
  assert.equal(await next, "mine");
});
