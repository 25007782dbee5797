import assert from "node:assert/strict";
import { test } from "node:test";
import type { ConfirmMapping } from "@quorate/sdk/node";
import { type Inputs, loadAndTrack } from "./track-inputs.ts";

/** Loads a table whose amount is 1.25 or 1250. */
async function answer(decimalMark: string, whileAsking?: (files: Record<string, string>) => void): Promise<Inputs> {
  const files = { "sales.csv": "group;amount\nNorth;1,250\n" };
  const ask = async () => {
    whileAsking?.(files);
    return decimalMark;
  };

  const { promise, resolve } = Promise.withResolvers<Inputs>();
  await loadAndTrack({ program: "totals", files }, { ask }, resolve);
  return promise;
}

test("the answers to a command's prompts are among its inputs", async () => {
  const { inputsHash } = await answer(",");
  assert.equal((await answer(",")).inputsHash, inputsHash);
  assert.notEqual((await answer(".")).inputsHash, inputsHash);
});

test("inputs that change while they're loaded get no hash", async () => {
  const { inputsHash } = await answer(",", (files) => Object.assign(files, { "sales.csv": "" }));
  assert.equal(inputsHash, undefined);
});

test("the releases' packages are still rebuilt after a mapping was confirmed", async (t) => {
  const rows = [10, 20].map((amount) => `North,${amount},Paid\n`);
  const files = { "gifts.csv": `group,amount,Status\n${rows.join("")}` };
  const confirmMapping = t.mock.fn<ConfirmMapping>(async (_, { proposal }) => proposal);

  const { promise, resolve } = Promise.withResolvers<Inputs>();
  await loadAndTrack({ program: "totals", files }, { confirmMapping }, resolve);

  const released = await (await promise).loadReleased?.();
  assert.deepEqual([released?.length, confirmMapping.mock.callCount()], [2, 1]);
});
