import assert from "node:assert/strict";
import { cpSync, existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { it, type TestContext } from "node:test";
import { setImmediate } from "node:timers/promises";
import { systemClock } from "@quorate/core/internal";
import { createMetrics } from "@quorate/service/internal";
import {
  getPapers,
  openEndedIncome,
  type PayRow,
  PayrollFiles,
  PayrollService,
} from "../../testing/payroll-service.ts";
import { papers } from "../../testing/world.ts";
import { registerFreshnessMetrics } from "../metrics.ts";
import { openState } from "../open-state.ts";
import { createRecords } from "../storage/records.ts";
import type { State } from "../storage/state.ts";
import { createSubjects } from "../storage/subjects.ts";

const PEOPLE = 60;
const staff = (pay: number) => Array.from({ length: PEOPLE }, (_, n): PayRow => [`P${n}`, n, pay]);
const changes = { mapping: { lists: "changes" } } as const;

/** Calls a function at every turn of the event loop, while each step of an import uses up its time slice. */
async function atEachPause(t: TestContext, work: () => Promise<unknown>, look: () => unknown) {
  let nowMs = 0;
  const clock = t.mock.method(performance, "now", () => (nowMs += 1_000));
  let isDone = false;
  const done = work().finally(() => {
    isDone = true;
  });
  for (; !isDone; await setImmediate()) await look();
  clock.mock.restore();
  await done;
}

function listPay(state: State) {
  const records = createRecords(state);
  const pay = Array.from({ length: PEOPLE }, (_, n) => records.of(n + 2, 1).map(({ body }) => body.values[0]));
  return [...new Set(pay.map(String))].sort().join(" and ");
}

for (const source of [undefined, "a"]) {
  const name = source === undefined ? "an import" : "a source's import";

  it(`${name} that is killed at any point is whole or absent at the next start`, async (t) => {
    const service = await PayrollService.start(t);
    const { dataDir, state, account } = service.world;
    await service.take(source, staff(1), changes);
    const folder = mkdtempSync(join(tmpdir(), "quorate-killed-"));
    t.after(() => rmSync(folder, { recursive: true }));
    const selectStaged = state.db.prepare("SELECT coalesce(group_concat(line), '') AS lines FROM staged");

    const outcomes = new Map<string, string>();
    const copyAndOpen = () => {
      const staged = `${selectStaged.get()?.lines}`;
      if (outcomes.has(staged)) return;

      const copy = join(folder, `${outcomes.size}`);
      cpSync(dataDir, copy, { recursive: true, filter: (path) => !path.includes("draft-") });
      const restarted = openState(copy, account);
      outcomes.set(staged, `${listPay(state)}, then ${listPay(restarted)}`);
      restarted.close();
      assert.equal(existsSync(join(copy, "domain.db.draft")), false);
    };
    await atEachPause(t, () => service.take(source, staff(2), changes), copyAndOpen);

    const expected = ["100, then 100", "100 and 200, then 200", "200, then 200"];
    assert.deepEqual([...new Set(outcomes.values())], expected);
    assert.ok(outcomes.has("1,2"), "it was also killed between staging and committing");
  });

  it(`${name} keeps a key that someone enrolls meanwhile, and gives it their new record`, async (t) => {
    const service = await PayrollService.start(t);
    const { world } = service;
    await service.take(source, staff(1), changes);
    const subjects = createSubjects(world.state);
    const isStaged = world.state.db.prepare("SELECT 1 FROM staged");
    const enroll = () => isStaged.get() && !subjects.byId(2).keys && subjects.enroll(2, [1n, 2n], 3n);

    const renewed: PayRow = ["P0", { ...getPapers(0), documentNumber: "NEW 1" }, 2];
    await atEachPause(t, () => service.take(source, [renewed], changes), enroll);

    const [record] = createRecords(world.state).of(2, 1);
    const { keys, papers } = subjects.byId(2);
    assert.deepEqual([keys?.nk, papers?.documentNumber, record?.body.values], [3n, "NEW 1", [200n]]);
    assert.equal(typeof record?.leaf, "bigint");
  });
}

it("monthly imports leave no rows behind, and the counts stay true", async (t) => {
  const service = await PayrollService.start(t);
  const { world } = service;
  const countRows = () => world.state.db.prepare("SELECT count(*) AS n FROM record").get()?.n;

  for (const pay of [1, 2, 3]) {
    await service.take(undefined, [["E1", papers, pay], ...staff(pay).slice(pay)], { allowEnding: 1 });
    world.publish();
    world.domain.collect();
    service.wait(30);
  }
  const { datasets, subjects } = world.domain.status();
  assert.deepEqual([countRows(), datasets[0]?.records], [PEOPLE - 2, PEOPLE - 2]);
  assert.deepEqual(subjects, { subjects: PEOPLE, enrolled: 1 });
});

it("a mapping's fixed last day is announced a month ahead, and until an import moves it", async (t) => {
  const service = PayrollFiles.open(t);
  const take = (validUntil: string) =>
    service.take(undefined, staff(1), { mapping: { lists: "changes", records: [{ ...openEndedIncome, validUntil }] } });
  const countEnding = () => service.status().unconfirmed.ending?.records;
  await take("2026-12-31");
  service.wait(70);
  assert.equal(countEnding(), undefined);

  service.wait(1);
  assert.equal(countEnding(), PEOPLE);
  const ownDates = [{ ...openEndedIncome, validUntil: { column: "last day" } }];
  await service.take(undefined, staff(1).slice(0, 1), { mapping: { lists: "changes", records: ownDates } });
  assert.equal(countEnding(), PEOPLE);

  const metrics = createMetrics({ defaults: false });
  registerFreshnessMetrics(metrics, service.state, undefined, systemClock);
  assert.match(await metrics.registry.metrics(), /^quorate_domain_records_ending\{dataset="payroll"\} 60$/m);

  service.wait(35);
  assert.deepEqual([(await take("2026-12-31")).isNobodyCurrent, countEnding()], [true, PEOPLE]);
  assert.deepEqual([(await take("2027-12-31")).isNobodyCurrent, countEnding()], [undefined, undefined]);
});
