import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { it } from "node:test";
import { silentLogger } from "@quorate/core";
import { assertCode, until } from "@quorate/testkit";
import { mapping, World } from "../../testing/world.ts";
import { type AdminHandlers, serveAdmin } from "../admin.ts";
import { importRecords } from "../offline.ts";
import { applyImport, type ImportCommand } from "../operations.ts";
import { createMaintenanceWindow } from "./maintenance-window.ts";

it("a large import waits for open questions and blocks new ones, while a small one doesn't wait", async (t) => {
  using world = await World.start();
  const { dataDir, account, state, domain } = world;
  let waits = (): void => {};
  const maintenance = createMaintenanceWindow(domain, state, { ...silentLogger, info: () => waits() });
  const handlers = {
    import: (order: ImportCommand, signal: AbortSignal) => applyImport(state, order, signal, maintenance),
  };
  const served = { dataDir, account, handlers: handlers as unknown as AdminHandlers, now: Date.now };
  const admin = await serveAdmin({ ...served, logger: silentLogger });
  t.after(() => admin?.close());
  const take = (name: string, rows: number, signal?: AbortSignal): ReturnType<typeof importRecords> => {
    const path = join(dataDir, "more.csv");
    const lines = Array.from({ length: rows }, (_, n) => `${name}${n},5,2026-01-01,2026-12-31,3\n`);
    writeFileSync(path, `employee,income,from,until,budget\n${lines.join("")}`);
    return importRecords({ dataDir, account, source: { format: "csv", path }, mapping }, signal);
  };
  const waiting = (): Promise<void> => new Promise((resolve) => (waits = resolve));
  const { quote } = await world.quote();
  assert.equal((await take("few", 2)).added, 2);

  // If the caller aborts, nothing is imported and quoting resumes.
  const stop = new AbortController();
  const stopped = take("gone", 2_001, stop.signal);
  await waiting();
  const { message } = await world.prepare();
  await assertCode(maintenance.question(message), "DOMAIN_BUSY");
  stop.abort();
  await assert.rejects(stopped);
  const second = await until(() => maintenance.question(message).catch(() => undefined), {
    timeoutMs: 10_000,
    what: "a quote",
  });

  const many = take("many", 2_001);
  await waiting();
  for (const one of [quote, second.quote]) world.ask(one);
  assert.equal(domain.status().subjects.subjects, 3);
  await world.work();
  assert.equal((await many).added, 2_001);
  const { questions, subjects } = domain.status();
  assert.deepEqual([questions.answered, subjects.subjects], [2, 2_004]);
});
