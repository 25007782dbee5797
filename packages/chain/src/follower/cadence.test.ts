import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { Cadence } from "./cadence.ts";

const BLOCKS = 200;

/**
 * Polls a simulated chain whose block `n` arrives at `arrivalOf(n)`. Returns the mean lag behind a block and the polls
 * per block.
 */
function follow(chain: {
  readonly blockMs: number;
  readonly intervalMs: number;
  readonly roundTripMs?: number;
  readonly arrivalOf?: (number: number) => number;
}): { readonly lagMs: number; readonly polls: number; readonly longestDelayMs: number } {
  const { blockMs, intervalMs, roundTripMs = 5, arrivalOf = (number) => number * blockMs + 137 } = chain;
  const cadence = new Cadence();
  let [now, number, polls, lagMs, longestDelayMs] = [0, 0, 0, 0, 0];
  while (number < BLOCKS) {
    for (; arrivalOf(number + 1) <= now; number += 1) lagMs += now - arrivalOf(number + 1);
    cadence.observe({ number, timestamp: Math.floor((number * blockMs) / 1_000) }, now);
    now += roundTripMs;
    const delayMs = cadence.getDelayMs(now, intervalMs, intervalMs);
    longestDelayMs = Math.max(longestDelayMs, delayMs);
    now += delayMs;
    polls += 1;
  }
  return { lagMs: lagMs / number, polls: polls / number, longestDelayMs };
}

describe("Cadence", () => {
  for (const [blockMs, intervalMs] of [
    [1_000, 1_000],
    [2_000, 1_000],
    [12_000, 4_000],
  ] as const) {
    it(`sees ${blockMs} ms blocks sooner than a ${intervalMs} ms interval, for less than one more poll per block`, () => {
      const { lagMs, polls, longestDelayMs } = follow({ blockMs, intervalMs });
      assert.ok(lagMs < intervalMs / 4, `lag ${lagMs}`);
      assert.ok(polls < blockMs / intervalMs + 1, `polls ${polls}`);
      assert.ok(longestDelayMs <= intervalMs);
    });
  }

  it("keeps up with blocks that drift or arrive unevenly", () => {
    for (const arrivalOf of [(n: number) => n * 1_020, (n: number) => n * 1_000 + ((n * 7_919) % 200)]) {
      const { lagMs, polls } = follow({ blockMs: 1_000, intervalMs: 1_000, arrivalOf });
      assert.ok(lagMs < 250 && polls < 2, `lag ${lagMs}, polls ${polls}`);
    }
  });

  it("adds no polls where blocks come faster than the interval", () => {
    assert.ok(follow({ blockMs: 250, intervalMs: 1_000 }).polls <= 0.26);
    assert.ok(follow({ blockMs: 2_000, intervalMs: 10_000 }).polls <= 0.21);
  });

  it("returns to the normal interval while the chain is stalled", () => {
    const cadence = new Cadence();
    cadence.observe({ number: 1, timestamp: 1 }, 1_000);
    let [now, polls] = [2_000, 0];
    for (; now < 62_000; polls += 1) {
      cadence.observe({ number: 2, timestamp: 2 }, now);
      now += cadence.getDelayMs(now, 1_000, 1_000);
    }
    assert.ok(polls <= 64, `${polls} polls in a minute`);
  });

  it("waits no longer than usual after the local clock was set back", () => {
    const cadence = new Cadence();
    for (const number of [1, 2]) cadence.observe({ number, timestamp: number }, 3_600_000 + number * 1_000);
    assert.equal(cadence.getDelayMs(0, 1_000, 900), 900);
  });
});
