import assert from "node:assert/strict";
import { test } from "node:test";
import { chains } from "./chains.ts";
import { getChainTimeouts } from "./timeouts.ts";

test("finality takes as long as each chain's preset says", () => {
  const seconds = [11_155_111, 11_155_420, 84_532, 421_614, 31_337].map(
    (id) => getChainTimeouts(id).finalityMs / 1_000,
  );
  assert.deepEqual(seconds, [144, 30, 30, 15, 2]);
});

test("every timeout outlasts what it waits for, with any number of confirmations", () => {
  for (const { chainId, blockMs, name } of chains) {
    for (const confirmations of [1, 3, 64, 1_000]) {
      const { receiptMs, offersMs, finalityMs, stuckMs } = getChainTimeouts(chainId, confirmations);
      const confirmedMs = confirmations * blockMs;
      assert.ok(receiptMs > stuckMs + confirmedMs && offersMs > confirmedMs && finalityMs >= confirmedMs, name);
    }
  }
});

test("an unknown chain gets Ethereum's timeouts", () => {
  const { finality: _unknown, ...unknown } = getChainTimeouts(987_654, 2);
  const { finality: _ethereum, ...ethereum } = getChainTimeouts(1, 2);
  assert.deepEqual(unknown, ethereum);
});
