import assert from "node:assert/strict";
import { test } from "node:test";
import { isQuorateError } from "@quorate/core";
import { findProgram } from "@quorate/programs";
import { testAddress, testHash } from "@quorate/testkit";
import { toPackage } from "../../common/encode-files.ts";
import { CALL_HASH, DRAFT, OTHER_PACKAGE, setUpRuns } from "../../testing/saved-runs.ts";
import { scriptPackage } from "../../testing/script-package.ts";
import { JOB, OTHER_JOB, Phase } from "../../testing/unpaid-jobs.ts";
import { claimNewRun } from "../engine/claim.ts";
import { getBatchKey, getRunKey, toSavedId } from "../engine/identity.ts";
import type { RunState } from "../engine/state.ts";
import { indexCall } from "../storage/run-index.ts";
import { stopForUnhashedRuns } from "./unhashed-runs.ts";

const DAY_MS = 86_400_000;
const fingerprint = "f".repeat(64);

/** Its runs have no entry in the index, and the first job is paid for. */
async function setUp() {
  const runs = await setUpRuns();
  const { client, phases } = runs;
  const { runStore } = client;
  phases.set(JOB.jobId, Phase.Open);
  const requester = JOB.record.request.requester;
  const own = { ...client, contract: { address: requester } } as typeof client;

  const save = async (changes: Parameters<typeof runs.save>[0] = {}): Promise<RunState> => {
    const run = await runs.save(changes);
    for (const key of [...(await runStore.keys("known-")), ...(await runStore.keys("call-"))])
      if (key.endsWith(run.key)) await runStore.delete(key);
    return run;
  };
  const saveBatch = (changes: Partial<RunState> = {}) =>
    save({
      key: getBatchKey(client, { fingerprint: changes.fingerprint ?? fingerprint }),
      fingerprint,
      split: { token: testAddress(3), taskCount: 2, perJob: 1, leftOut: {}, lostEarlier: 0n },
      ...changes,
    });

  /** The IDs that the stop names. */
  const stop = (
    kind: "job" | "batch",
    caller = own,
    signal?: AbortSignal,
    call: Partial<Parameters<typeof stopForUnhashedRuns>[2]> = {},
  ) =>
    stopForUnhashedRuns(caller, kind, { ...DRAFT, callHash: CALL_HASH, calledAt: Date.now(), ...call }, signal).catch(
      (error: unknown) => {
        if (!isQuorateError(error, "RUN_UNMATCHED")) throw error;
        const ids = String(error.details?.ids);
        for (const id of ids.split(" ")) assert.ok(error.message.includes(`id: "${id}"`));
        return ids;
      },
    );
  return { ...runs, client: own, save, saveBatch, stop };
}

test("paid jobs stop the calls that have begun, which name them all, and no later one", async () => {
  const { client, save, stop, phases } = await setUp();
  phases.set(OTHER_JOB.jobId, Phase.Accepted);
  const runs = [await save({ createdAt: Date.now() - 29 * DAY_MS }), await save({ job: OTHER_JOB })];

  const begun = { calledAt: Date.now() - 1_000 };
  const stopBegun = () => stop("job", client, undefined, begun);
  // The last one was slow to load.
  const stops = [...(await Promise.all([stopBegun(), stopBegun()])), await stopBegun()];
  assert.deepEqual(stops, Array(3).fill(runs.map(({ key }) => toSavedId(key)).join(" ")));
  assert.equal(await stop("job"), undefined);
});

test("an earlier loader's hash stops custom code that could be its call, until its package is gone, and no other work", async (t) => {
  const { client, save, saveBatch, stop, update } = await setUp();
  const released = { callHash: "d".repeat(32), loader: undefined };
  const [job, batch] = [await save(released), await saveBatch(released)];
  const { manifest, files } = DRAFT.package;
  await update({ label: "May", requirements: { ...JOB.record.requirements, engine: manifest.engine } });

  const ready = scriptPackage((await findProgram("totals")?.source()) ?? "");
  const wasm = { manifest: { ...manifest, engine: { name: "wasi-p1", version: "1.5.0" } }, files } as const;
  const task = { args: [] };

  for (const [kind, own, other, { key }] of [
    ["job", { label: "May" }, { label: "June" }, job],
    ["batch", { tasks: [task, task] }, { tasks: [task] }, batch],
  ] as const) {
    for (const unrelated of [other, { ...own, package: ready }, { ...own, package: wasm }])
      assert.equal(await stop(kind, client, undefined, unrelated), undefined);

    const fetching = t.mock.method(client.requester, "fetchPackage", async () => DRAFT.package);
    const withData = { manifest, files: new Map([...toPackage(DRAFT.package).files, ["a.csv", Uint8Array.of(1)]]) };
    assert.equal(await stop(kind, client, undefined, { ...own, package: withData }), undefined);
    for (const _ of [1, 2]) assert.equal(await stop(kind, client, undefined, own), toSavedId(key));

    fetching.mock.mockImplementation(() => Promise.reject(new Error("gone")));
    assert.equal(await stop(kind, client, undefined, own), toSavedId(key));
    assert.equal(await stop(kind, client, undefined, own), undefined);
    fetching.mock.restore();
  }
});

test("a slow call is still stopped by its run after another run has stopped other work", async () => {
  const { client, saveBatch, stop } = await setUp();
  const parts = [[{ jobId: testHash(1), panel: "first", maxCost: 1n, isOpened: true } as const]];
  const saveSized = (taskCount: number) => {
    const split = { token: testAddress(3), taskCount, perJob: 9, leftOut: {}, lostEarlier: 0n };
    return saveBatch({
      fingerprint: String(taskCount).repeat(64),
      callHash: CALL_HASH,
      loader: undefined,
      parts,
      split,
    });
  };
  const runs = [await saveSized(1), await saveSized(2)];

  const calledAt = Date.now() - 1_000;
  for (const count of [1, 2, 1]) {
    const tasks = Array(count).fill({ args: [] });
    assert.equal(await stop("batch", client, undefined, { calledAt, tasks }), toSavedId(runs[count - 1]?.key ?? ""));
  }
});

test("a call with an id or its own package is neither stopped, nor uses up the stop", async () => {
  const { client, save, stop } = await setUp();
  const { key } = await save();
  for (const call of [{ id: "May" }, { callHash: undefined }])
    assert.equal(await stop("job", client, undefined, call), undefined);
  assert.equal(await stop("job"), toSavedId(key));
});

test("a batch stops one batch at any age, and a job doesn't use that up", async () => {
  const { saveBatch, stop } = await setUp();
  const { key } = await saveBatch({ createdAt: 0, finishedAt: 0 });
  assert.deepEqual(
    [await stop("job"), await stop("batch"), await stop("batch")],
    [undefined, toSavedId(key), undefined],
  );
});

test("an unpaid run stops nothing until it's paid for", async () => {
  const { save, saveBatch, stop, phases } = await setUp();
  const [job, batch] = [await save(), await saveBatch()];
  phases.set(JOB.jobId, Phase.None);
  assert.deepEqual([await stop("job"), await stop("batch")], [undefined, undefined]);

  phases.set(JOB.jobId, Phase.Open);
  assert.deepEqual([await stop("job"), await stop("batch")], [toSavedId(job.key), toSavedId(batch.key)]);
});

test("a run whose payment is unknown counts as paid", async () => {
  const { save, stop } = await setUp();
  const { key } = await save({ parts: [[{ jobId: testHash(1), panel: "first", maxCost: 1n }]] });
  assert.equal(await stop("job"), toSavedId(key));
});

test("a job that no call without an id could continue stops nothing", async () => {
  for (const changes of [
    { finishedAt: 1 },
    { createdAt: Date.now() - 31 * DAY_MS },
    { key: `job-id-${CALL_HASH}` },
    { fingerprint: "" },
    { callHash: CALL_HASH },
  ]) {
    const { save, stop } = await setUp();
    await save(changes);
    assert.equal(await stop("job"), undefined, JSON.stringify(changes));
  }
});

test("a batch with an id, its own fingerprint, a call hash or no jobs stops nothing, nor does a damaged one", async () => {
  const { client, saveBatch, stop } = await setUp();
  await saveBatch({ key: getBatchKey(client, { id: "May" }) });
  await saveBatch({ fingerprint: "mine" });
  await saveBatch({ fingerprint: "a".repeat(64), callHash: CALL_HASH });
  await saveBatch({ parts: [[], []] });
  await client.runStore.put("batch-0", "{}");
  assert.equal(await stop("batch"), undefined);
});

test("a run that was indexed without a call hash stops nothing", async () => {
  const { client, save, stop } = await setUp();
  await indexCall(client.runStore, await save());
  assert.equal(await stop("job"), undefined);
});

test("neither another account's call nor an aborted one uses up the stop", async () => {
  const { client, save, stop } = await setUp();
  const { key } = await save();

  assert.equal(await stop("job", { ...client, contract: { address: testAddress(77) } } as typeof client), undefined);
  await assert.rejects(stop("job", client, AbortSignal.abort()), { name: "AbortError" });
  assert.equal(await stop("job"), toSavedId(key));
});

test("with its id, a call that loads another package is told of a paid run, and replaces an unpaid one", async () => {
  const { client, save, phases } = await setUp();
  const key = getRunKey(client, "May");
  const saved = await save({ key, callHash: "d".repeat(32), loader: undefined });
  const reservation = { key, saved, requireActive: async () => {} };
  const claim = () => claimNewRun(client, { ...DRAFT, package: OTHER_PACKAGE, callHash: CALL_HASH, reservation });

  await assert.rejects(claim(), { code: "RUN_ID_REUSED", message: new RegExp(toSavedId(key)) });
  phases.set(JOB.jobId, Phase.None);
  assert.deepEqual(await claim(), { key, saved });
});
