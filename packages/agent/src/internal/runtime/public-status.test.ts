import assert from "node:assert/strict";
import { test } from "node:test";
import { silentLogger } from "@quorate/core/internal";
import { fakeClock, testAddress, testHash } from "@quorate/testkit";
import { buildPolicy, fakeReader } from "../../testing/ports.ts";
import type { ChainReader } from "./chain-reader.ts";
import { PublicStatus } from "./public-status.ts";
import { readReadiness } from "./readiness.ts";

const shortages: Readonly<Record<string, Partial<ChainReader>>> = {
  gas: { gasBalance: async () => 0n },
  bond: { free: async () => 0n, locked: async () => 0n },
  authorization: { authorization: async () => ({ maxBond: 1n, minCommitWindow: 0, validUntil: 99 }) },
  chain: { gasBalance: () => Promise.reject(new Error("down")) },
};

for (const [cause, shortage] of Object.entries(shortages)) {
  test(`after a refusal, an agent says "${cause}" until that's fixed`, async () => {
    const accounts = { policy: buildPolicy(), provider: testAddress(1), account: testAddress(2) };
    const jobs = { offered: 0, committing: 0, revealing: 0, settleable: 0, settled: 0 };
    const counts: Record<string, number> = {};
    const clock = fakeClock();
    let reader = fakeReader();
    const status = new PublicStatus({
      ...accounts,
      getAgentStatus: () => ({ head: { number: 1, timestamp: 100 }, jobs, refusals: { counts, recent: [] } }),
      readReadiness: (now) => readReadiness(reader, accounts, now),
      listReferences: () => [],
      isLeaving: () => false,
      hasSandbox: () => true,
      clock,
      logger: silentLogger,
    });
    const passAMinute = async (): Promise<string | undefined> => {
      for (let tick = 0; tick < 6; tick++) {
        clock.advance(10_000);
        await status.update();
      }
      return status.current.notReady;
    };

    assert.equal(await passAMinute(), undefined);

    reader = fakeReader(shortage);
    counts.GAS_RESERVE = 1;
    assert.equal(await passAMinute(), cause);

    reader = fakeReader();
    assert.equal(await passAMinute(), undefined);
  });
}

test("an agent publishes its lack of room at most every 15 seconds, and never whom it denies", async () => {
  const jobs = { offered: 0, committing: 0, revealing: 0, settleable: 0, settled: 0 };
  const codes = ["STRANGER_BONDS", "REQUESTER_DENIED"];
  const recent = codes.map((code, index) => ({ jobId: testHash(index), at: 0, reasons: [{ code, message: "" }] }));
  const clock = fakeClock();
  let shortage: string | undefined = "STRANGER_BONDS";
  const status = new PublicStatus({
    policy: buildPolicy(),
    provider: testAddress(1),
    getAgentStatus: () => ({ jobs, shortage, refusals: { counts: {}, recent } }),
    readReadiness: async () => ({ minCommitWindow: 0 }),
    listReferences: () => [],
    isLeaving: () => false,
    hasSandbox: () => true,
    clock,
    logger: silentLogger,
  });

  await status.update();
  assert.deepEqual(status.current.refused, [{ jobId: testHash(0), code: "STRANGER_BONDS" }]);

  shortage = undefined;
  await status.update();
  assert.equal(status.current.shortage, "STRANGER_BONDS");

  clock.advance(15_000);
  await status.update();
  assert.equal(status.current.shortage, undefined);
});
