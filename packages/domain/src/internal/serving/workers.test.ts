import assert from "node:assert/strict";
import { test } from "node:test";
import { silentLogger } from "@quorate/core/internal";
import type { ProverPort } from "./answer-context.ts";
import { createWorkerProver, proofTasks } from "./workers.ts";

test("proves on workers that have its keys, and falls back to the local prover", async ({ signal }) => {
  const proverOf = (mark: bigint): ProverPort => ({
    getKeyHash: () => "ours",
    prove: async (_, inputs) => ({ proof: [mark], signals: [inputs as never] }),
  });
  const tasks = proofTasks(proverOf(1n));
  const working = async (kind: string, input: unknown) => tasks[kind]?.(input as never, signal);
  const failing = () => Promise.reject(new Error("no free worker"));
  for (const [slots, run, mark] of [
    [4, working, 1n],
    [4, failing, 2n],
    [4, async () => ({ proof: [1n], signals: [7n], keyHash: "theirs" }), 2n],
    [4, async () => ({ proof: [1n], signals: [7n] }), 2n],
    [0, working, 2n],
  ] as const) {
    const prover = createWorkerProver({ slots: () => slots, run }, proverOf(2n), silentLogger);
    assert.deepEqual(await prover.prove("scorecard", 7n as never, { signal }), { proof: [mark], signals: [7n] });
    assert.equal(prover.slots?.(), slots || 1);
  }
});
