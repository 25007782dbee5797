import assert from "node:assert/strict";
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { silentLogger } from "@quorate/core/internal";
import { openCollector, openWithReserve } from "./collector.ts";

const diskFull = Object.assign(new Error("database or disk is full"), { code: "ERR_SQLITE_ERROR", errcode: 13 });

test("removes everything expired in batches, using the reserve on a full disk", async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-collector-"));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  const reserve = join(folder, "reserve");
  let left = 2_500;
  let isDiskFull = false;
  const { collect, isFull } = await openCollector(
    reserve,
    async (max) => {
      // SQLite needs to write in order to delete.
      if (isDiskFull && existsSync(reserve)) throw diskFull;
      const messages = Math.min(max, left);
      left -= messages;
      return { messages, blocks: 0, profiles: 0 };
    },
    silentLogger,
  );
  assert.ok(existsSync(reserve));
  assert.deepEqual(await collect(), { messages: 2_500, blocks: 0, profiles: 0 });
  left = 10;
  isDiskFull = true;
  assert.equal((await collect()).messages, 10);
  assert.ok(existsSync(reserve), "room is kept again for the next time");
  assert.equal(isFull(), false);
});

test("reopens on a full disk using the reserve, and says so if there is none", (t) => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-reserve-"));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  const reserve = join(folder, "reserve");
  writeFileSync(reserve, "room");
  const open = (): string => {
    if (existsSync(reserve)) throw diskFull;
    return "open";
  };
  assert.equal(openWithReserve(reserve, open), "open");
  const fail = (): never => {
    throw diskFull;
  };
  assert.throws(() => openWithReserve(reserve, fail), diskFull);
});
