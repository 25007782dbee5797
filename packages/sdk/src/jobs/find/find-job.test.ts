import assert from "node:assert/strict";
import { test } from "node:test";
import type { Package } from "@quorate/core";
import { buildRequest, testAddress, testHash } from "@quorate/testkit";
import { loadProgram } from "../../load/load-program.ts";
import type { ProgramSource } from "../../load/types.ts";
import { memoryRunStore } from "../../store/run-store.ts";
import type { JobClient } from "../client.ts";
import { getRunKey, identifyBatch } from "../engine/identity.ts";
import { saveState } from "../engine/saved-state.ts";
import type { RunState } from "../engine/state.ts";
import { withLimits } from "../fit-limits.ts";
import { adoptJob } from "../job-session.ts";
import { completeJobOptions } from "../steps/request/build-request.ts";
import { memoryKeyStore } from "../steps/storage/key-store.ts";
import type { JobRecord } from "../steps/storage/record.ts";
import { indexCall } from "../storage/run-index.ts";
import { getIdentities, toDraft, toDraftBatch } from "../to-draft.ts";
import { withSavedBatch } from "./find-batch.ts";
import { findJobRuns, identifyDraft } from "./find-job.ts";

const options = { token: testAddress(3), priceCeiling: 5n };

const toSource = (row = "North;12;rent") => ({
  program: "totals",
  files: { "costs.csv": `group;amount;memo\n${row}\n` },
});

/** A store with the run that a source made as another package. */
async function setUp(source: ProgramSource = toSource()) {
  const account = { client: { chainId: 1, market: testAddress(1) }, contract: { address: testAddress(2) } };
  const client = { ...account, runStore: memoryRunStore(), keyStore: memoryKeyStore() } as JobClient;

  const save = async (identity: Pick<RunState, "key" | "fingerprint" | "callHash">) => {
    const record = { jobId: testHash(1), createdAt: Date.now(), request: buildRequest() } as JobRecord;
    await saveState(client.runStore, { ...adoptJob(record), ...identity });
    await indexCall(client.runStore, identity);
  };
  const finds = async (pkg: Package, changes: object = {}) =>
    !(await findJobRuns(client, { ...toDraft(client, { package: pkg, options, ...changes }), ...changes }).next()).done;

  const { callHash } = toDraft(client, { package: await loadProgram(source), options });
  await save({ key: "job-0", fingerprint: "", callHash });
  return { client, save, finds };
}

test("a loaded program and its shallow copies find the run of its source", async () => {
  const { finds } = await setUp();
  const pkg = await loadProgram(toSource());

  for (const copy of [pkg, { ...pkg }, { ...pkg, files: new Map(pkg.files) }, withLimits(pkg, {})])
    assert.equal(await finds(copy), true);
  assert.equal(await finds(withLimits(pkg, { fuel: 7 }), { autoLimits: pkg.manifest.limits }), true);
  assert.deepEqual(structuredClone(pkg), pkg);
});

test("a modified program doesn't", async () => {
  const { finds } = await setUp();
  const pkg = await loadProgram(toSource());
  assert.equal(await finds({ ...pkg, manifest: { ...pkg.manifest, args: ["other"] } }), false);

  pkg.files.get("costs.csv")?.fill(0x39, -2, -1);
  assert.equal(await finds(pkg), false);
});

test("a source that changes after loading doesn't lead to the run of its new content", async () => {
  const { finds } = await setUp();
  const source = toSource("South;99;food");
  const pkg = await loadProgram(source);

  Object.assign(source, toSource());
  assert.equal(await finds(pkg), false);
});

test("a source that changes during a prompt gets no hash", async () => {
  const source = toSource("North;1,250;rent");
  const pkg = await loadProgram(source, { ask: async () => Object.assign(source, toSource()) && "," });
  assert.partialDeepStrictEqual(getIdentities(pkg), { inputsHash: undefined });
});

test("the answers to prompts are part of a source", async () => {
  const source = toSource("North;1,250;rent");
  const comma = await loadProgram(source, { ask: async () => "," });
  const point = await loadProgram(source, { ask: async () => "." });
  assert.notEqual(getIdentities(comma)?.inputsHash, getIdentities(point)?.inputsHash);
});

test("a run with a call hash is found by that, whatever its package", async () => {
  const { client, save, finds } = await setUp();
  const pkg = await loadProgram(toSource("East;3;tea"));
  await save({ key: "job-other", fingerprint: "", callHash: toDraft(client, { package: pkg, options }).callHash });

  assert.equal(await finds(await loadProgram(toSource("East;3;tea"))), true);
  assert.equal(await finds(pkg, { options: { ...options, quorum: 3 } }), false);
});

test("a run isn't found by a source that only differs in a Map, an inherited member or the loader's options", async () => {
  const script = { program: "a.js", files: { "a.js": "" } };
  const loads = [
    (n: number) => loadProgram({ ...script, files: new Map([["a.js", `print(${n})`]]) as never }),
    (n: number) => loadProgram({ ...script, limits: Object.create({ outputBytes: n }) }, { preview: false }),
    (n: number) => loadProgram(toSource("East;3;tea"), n === 1 ? {} : { preview: false }),
  ];

  for (const load of loads) {
    const { client, save, finds } = await setUp();
    await save({
      key: "job-1",
      fingerprint: "",
      callHash: toDraft(client, { package: await load(1), options }).callHash,
    });
    assert.equal(await finds(await load(2)), false);
  }
});

test("a loaded program finds its source's batch, unless the caller has their own fingerprint", async () => {
  const { client, save } = await setUp();
  const batch = { package: await loadProgram(toSource()), options, tasks: [{ args: [] }] };
  const identity = identifyBatch(client, { ...batch, package: await loadProgram(toSource("East;3;tea")) });
  const find = async (fingerprint?: string) =>
    (await withSavedBatch(client, toDraftBatch(client, { ...batch, fingerprint }))).fingerprint;

  await save({ ...identity, callHash: toDraftBatch(client, batch).callHash });
  assert.deepEqual([await find(), await find("own")], [identity.fingerprint, "own"]);
});

test("a run with an id is found with or without a maximum price, but not with a lower one", async () => {
  const { client, save } = await setUp();
  const draft = { ...toDraft(client, { package: await loadProgram(toSource()), options }), id: "7" };
  const withPrice = (priceCeiling?: bigint) => ({
    ...draft,
    options: { token: options.token, ...(priceCeiling && { priceCeiling }) },
  });
  const request = buildRequest(completeJobOptions(options));
  const record = {
    jobId: testHash(1),
    chainId: 1,
    market: testAddress(1),
    request,
    packageKey: testHash(2),
  } as JobRecord;
  const paid = { ...client, keyStore: { ...client.keyStore, get: async () => record } };

  for (const first of [undefined, 5n]) {
    const [fingerprint] = identifyDraft(client, withPrice(first)).fingerprints;
    await save({ key: getRunKey(client, "7"), fingerprint });

    const found = [undefined, 5n, 9n, 4n].map(
      async (later) => !(await findJobRuns(paid, withPrice(later)).next()).done,
    );
    assert.deepEqual(await Promise.all(found), [true, true, true, false]);
  }
});
