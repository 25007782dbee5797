import "fake-indexeddb/auto";
import assert from "node:assert/strict";
import { test } from "node:test";
import { type TaskResult, utf8 } from "@quorate/core/internal";
import { buildManifest, testAddress } from "@quorate/testkit";
import { addRun, changeRun, getResultCache, readRun, type TaskRun } from "../../../data/task-runs.ts";
import { allResults } from "./all-results.ts";

const NETWORK = "31337-test";
const failed: TaskResult = { kind: "failed", cause: "NonZeroExit", exitCode: 1 };
const ok = (text: string): TaskResult => ({ kind: "ok", output: utf8(text) });

async function keep(id: string, values: readonly string[], again?: TaskRun["again"]): Promise<void> {
  const wishes = { token: testAddress(1), priceCeiling: 1n };
  const fixed = { label: id, createdAt: 0, owner: testAddress(2), wishes, jobs: {}, opened: [], costs: {} };
  const rows = values.map((rate) => ({ rate }));
  const tasks = values.map((rate) => ({ args: [rate] }));
  const work = { manifest: buildManifest(), files: new Map(), rows, tasks, form: {} };
  await addRun(NETWORK, { id, ...fixed, count: values.length, perJob: 2, again }, work);
}

async function keepResults(
  network: string,
  id: string,
  { number, results, cost }: { number: number; results: readonly TaskResult[]; cost: bigint },
): Promise<void> {
  await getResultCache(id).put(number, results);
  await changeRun(network, id, ({ costs }) => ({ costs: { ...costs, [number]: cost } }));
}

async function look(id: string): Promise<unknown> {
  const run = await readRun(NETWORK, id);
  assert.ok(run !== undefined);
  const all = await allResults(
    NETWORK,
    run,
    new AbortController().signal,
    async (_, numbers) => new Map(numbers.map((number) => [number, `${id} ${number}`])),
  );
  const words = all?.results.map((result) =>
    result?.kind === "ok" ? String.fromCharCode(...result.output) : result?.kind,
  );
  return [all?.rows.map(({ rate }) => rate), words, Object.fromEntries(all?.reasons ?? [])];
}

test("what is tried again stands in the place of what failed, also the second time", async () => {
  await keep("first", ["1", "x", "3", "y"]);
  await keepResults(NETWORK, "first", { number: 1, results: [ok("c"), failed], cost: 5n });
  assert.deepEqual(await look("first"), [
    ["1", "x", "3", "y"],
    [undefined, undefined, "c", "failed"],
    { 3: "first 3" },
  ]);
  await keepResults(NETWORK, "first", { number: 0, results: [ok("a"), failed], cost: 5n });
  await keep("second", ["2", "z"], { id: "first", numbers: [1, 3] });
  await keepResults(NETWORK, "second", { number: 0, results: [ok("b"), failed], cost: 5n });
  assert.deepEqual(await look("second"), [["1", "2", "3", "z"], ["a", "b", "c", "failed"], { 3: "second 1" }]);
  await keep("third", ["4"], { id: "second", numbers: [3] });
  await keepResults(NETWORK, "third", { number: 0, results: [ok("d")], cost: 5n });
  assert.deepEqual(await look("third"), [["1", "2", "3", "4"], ["a", "b", "c", "d"], {}]);
});
