import assert from "node:assert/strict";
import { test } from "node:test";
import { defaultWindowLimits, type ProviderTerms } from "@quorate/core/internal";
import { fitWindows } from "./windows.ts";

function accepting(seconds: number): { terms: ProviderTerms } {
  return { terms: { windows: { leastCommitSeconds: seconds, leastRevealSeconds: seconds } } as ProviderTerms };
}

function getMinutes(changes: Partial<Parameters<typeof fitWindows>[0]>): readonly number[] {
  const job = { chainId: 8_453, wallTimeMs: 60_000, packageBytes: 1_000, limits: defaultWindowLimits };
  const { commitWindow, revealWindow } = fitWindows({ ...job, providers: [accepting(300)], ...changes });
  return [commitWindow / 60, revealWindow / 60];
}

test("windows follow the time limit, the package and the chain", () => {
  assert.deepEqual(getMinutes({}), [24, 31]);
  assert.deepEqual(getMinutes({ wallTimeMs: 5_000 }), [21, 31]);
  assert.deepEqual(getMinutes({ wallTimeMs: 3_600_000 }), [120, 31]);
  assert.deepEqual(getMinutes({ packageBytes: 50_000_000 }), [41, 31]);
  assert.deepEqual(getMinutes({ chainId: 1 }), [24, 35]);
});

test("no provider that takes an hour's windows is lost, and none can make them longer", () => {
  assert.deepEqual(getMinutes({ providers: [accepting(300), accepting(2_400)] }), [40, 40]);
  for (const providers of [[], [accepting(300), {}], [accepting(86_400)]])
    assert.deepEqual(getMinutes({ providers }), [60, 60]);
});
