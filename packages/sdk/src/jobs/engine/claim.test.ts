import assert from "node:assert/strict";
import { test } from "node:test";
import { findProgram } from "@quorate/programs";
import { assertCode } from "@quorate/testkit";
import { hangUp, signPayment } from "../../testing/fake-chain.ts";
import { CALL_HASH, DRAFT, OTHER_PACKAGE, setUpRuns } from "../../testing/saved-runs.ts";
import { scriptPackage } from "../../testing/script-package.ts";
import { JOB, OTHER_JOB, Phase } from "../../testing/unpaid-jobs.ts";
import { claimJobRun, claimNewRun, findJobOfId, hasPaid, requireLock, tryClaim } from "./claim.ts";
import { getRunKey } from "./identity.ts";
import type { Attempt, RunState } from "./state.ts";

const other = { ...DRAFT, package: OTHER_PACKAGE };

test("a run that can't be read isn't left locked", async () => {
  const { client, isLocked } = await setUpRuns();
  await client.runStore.put("job-1", "{}");

  await assertCode(tryClaim(client, "job-1"), "RUN_DAMAGED");
  assert.equal(await isLocked("job-1"), false);
});

test("a run is locked by one call at a time", async () => {
  const { client } = await setUpRuns();
  await requireLock(client, "job-1");

  await assertCode(requireLock(client, "job-1"), "RUN_LOCKED");
  assert.equal(await tryClaim(client, "job-1"), undefined);
});

test("a run has paid if its job is open or may still be, has ended, or has a successor", async () => {
  const { client, save, phases, update } = await setUpRuns();
  const run = await save();
  const first = run.parts[0]?.[0] as Attempt;
  const end = { outcome: "result", cost: 1n, panel: [], dishonest: [], unable: [] } as const;
  const check = (...attempts: Attempt[]) => hasPaid(client, { ...run, parts: [attempts] }, undefined);

  assert.deepEqual(
    [await check(first), await check({ ...first, end }), await check(first, first)],
    [false, true, true],
  );

  phases.set(JOB.jobId, Phase.Open);
  assert.equal(await check(first), true);

  phases.clear();
  await update({ selection: JOB.stored, transactions: [signPayment()] });
  assert.equal(await check(first), true);
});

test("a paid run is claimed before an older unpaid one, which stays free", async () => {
  const { client, save, phases, isLocked } = await setUpRuns();
  const unpaid = await save({ createdAt: Date.now() - 1_000 });
  const paid = await save({ job: OTHER_JOB });
  phases.set(OTHER_JOB.jobId, Phase.Open);

  assert.partialDeepStrictEqual(await claimJobRun(client, DRAFT, undefined), { run: paid, isPaid: true });
  assert.deepEqual([await isLocked(paid.key), await isLocked(unpaid.key)], [true, false]);
});

test("each call without an id claims another unpaid run", async () => {
  const { client, save } = await setUpRuns();
  const runs = [await save({ createdAt: Date.now() - 1_000 }), await save({ job: OTHER_JOB })];

  for (const run of runs)
    assert.partialDeepStrictEqual(await claimJobRun(client, DRAFT, undefined), { run, isPaid: false });
  assert.equal(await claimJobRun(client, DRAFT, undefined), undefined);
});

test("a run of another package is only continued if it has paid", async () => {
  const load = async (name: string) => ({
    ...DRAFT,
    package: scriptPackage((await findProgram(name)?.source()) ?? ""),
  });

  for (const [started, call] of [
    [
      { draft: other, callHash: CALL_HASH },
      { ...DRAFT, callHash: CALL_HASH },
    ],
    [{ draft: await load("totals@1.1") }, await load("totals@1.2")],
  ] as const) {
    const { client, save, phases } = await setUpRuns();
    const run = await save(started);
    assert.equal(await claimJobRun(client, call, undefined), undefined);

    phases.set(JOB.jobId, Phase.Open);
    assert.partialDeepStrictEqual(await claimJobRun(client, call, undefined), { run, isPaid: true });
  }
});

for (const [what, changes] of Object.entries<Partial<RunState>>({
  finished: { finishedAt: 1 },
  "given other terms": { fingerprint: "other" },
})) {
  test(`a run that its holder has ${what} since the lookup isn't claimed`, async (t) => {
    const { client, save, phases, isLocked } = await setUpRuns();
    const { key } = await save();
    phases.set(JOB.jobId, Phase.Open);

    const { lock } = client.runStore;
    const locking = t.mock.method(client.runStore, "lock", (name: string) => save(changes).then(() => lock(name)));
    assert.equal(await claimJobRun(client, DRAFT, undefined), undefined);

    locking.mock.restore();
    assert.equal(await isLocked(key), false);
  });
}

test("a call with an id gets its run under the lock that it has", async () => {
  const { client, save, phases } = await setUpRuns();
  const run = await save({ key: getRunKey(client, "May") });
  await requireLock(client, run.key);
  const claim = () => claimJobRun(client, { ...DRAFT, id: "May" }, undefined);

  assert.partialDeepStrictEqual(await claim(), { run, isPaid: false });
  phases.set(JOB.jobId, Phase.Open);
  assert.partialDeepStrictEqual(await claim(), { run, isPaid: true });
});

test("a new run without an id is locked, under a key that its repeated call finds", async () => {
  const { client, save, isLocked } = await setUpRuns();
  const { key, unlock } = await claimNewRun(client, DRAFT);
  assert.equal(await isLocked(key), true);

  await save({ key });
  await unlock?.();
  assert.equal((await claimJobRun(client, DRAFT, undefined))?.run.key, key);
});

test("an id is only free for other work once its request is canceled and known to be unpaid", async () => {
  const { client, save, chain, phases, update } = await setUpRuns();
  const key = getRunKey(client, "May");
  const claim = (saved?: RunState) =>
    claimNewRun(client, { ...other, reservation: { key, saved, requireActive: async () => {} } });
  assert.deepEqual([await claim(), await findJobOfId(client, "May")], [{ key, saved: undefined }, undefined]);

  const saved = await save({ key });
  const assertTaken = async (): Promise<void> => {
    await assert.rejects(claim(saved), { code: "RUN_ID_REUSED", details: { jobId: JOB.jobId } });
    assert.equal(await findJobOfId(client, "May"), JOB.jobId);
  };
  await assertTaken();

  await update({ canceledAt: 1 });
  assert.deepEqual([await claim(saved), await findJobOfId(client, "May")], [{ key, saved }, undefined]);

  phases.set(JOB.jobId, Phase.Open);
  await assertTaken();

  chain.views.jobState = hangUp;
  await assertTaken();
});
