import assert from "node:assert/strict";
import { test } from "node:test";
import type { BlockSource } from "@quorate/chain/internal";
import { countFirstVisitBlocks } from "./first-visit.ts";

function count(chainId: number, blockMs: number, logRange = 10_000, firstVisitBlocks = 20_000): Promise<number> {
  const header = async (number: number) => ({ number, timestamp: (number * blockMs) / 1_000 });
  const source = { latest: () => header(1e6), header, logRange: () => logRange } as unknown as BlockSource;
  return countFirstVisitBlocks({ chainId, firstVisitBlocks }, source, 1e6, new AbortController().signal);
}

test("a first visit reads 11 hours or 20,000 blocks, whichever is more, also after a chain gets faster", async () => {
  assert.deepEqual([await count(8_453, 200), await count(10, 500), await count(1, 12_000)], [200_000, 80_000, 20_000]);
});

test("a first visit reads no more than an operator chose, or than the endpoint can search in time", async () => {
  assert.deepEqual([await count(8_453, 200, 10_000, 500), await count(8_453, 200, 10)], [500, 20_000]);
});
