import assert from "node:assert/strict";
import { test } from "node:test";
import { Verdict } from "@quorate/core/internal";
import { testAddress } from "@quorate/testkit";
import { buildPolicy, memoryDb } from "../../testing/ports.ts";
import { World } from "../../testing/world.ts";
import { GasLedger, judgeGasLosses, readGasLosses } from "./gas-losses.ts";

const [agent, requester, friend] = [testAddress(1), testAddress(2), testAddress(3)];

/** Plays jobs that each cost 100,000 gas. One without an ending is declined. */
function sumLosses(perMegagas: bigint, endings: readonly ({ paid: bigint; carrier: string } | undefined)[], later = 0) {
  const db = memoryDb();
  let now = 0;
  for (const [index, ending] of endings.entries()) {
    const world = new World({ nonce: BigInt(index) });
    const { jobId } = world;
    const ledger = new GasLedger(db, world.settings.provider, agent);
    ledger.noteOffer({ jobId, requester, perMegagas, settlementFee: 30n });

    const results = [{ paid: ending?.paid, verdict: ending?.paid ? Verdict.Aligned : Verdict.Reported }];
    const settled = ending === undefined ? [] : [{ eventName: "JobSettled" as const, args: { ...ending, results } }];
    for (const entry of world.mine([world.opened(), ...settled])) ledger.note(entry);

    now = world.now;
    const duty = ending === undefined ? "decline" : "reveal";
    ledger.note({ kind: "transaction-ended", jobId, at: now, duty, attempt: 1, result: "mined", gasUsed: 100_000n });
    ledger.note({ kind: "job-closed", jobId, at: now, why: "not-chosen" });
  }
  return readGasLosses(db, now + later).get(requester) ?? 0;
}

test("counts the gas that a requester's jobs left unpaid, for a day", () => {
  assert.equal(sumLosses(1_000n, [undefined, undefined]), 200_000);
  assert.equal(sumLosses(1_000n, [undefined], 86_400), 0);
  assert.equal(sumLosses(1_000n, [{ paid: 10n, carrier: agent }]), 60_000);
  assert.equal(sumLosses(1_000n, [{ paid: 10n, carrier: requester }]), 90_000);
  assert.equal(sumLosses(1_000n, [undefined, { paid: 500n, carrier: agent }]), 0);
});

test("without a coin rate, only a job that paid its price counts as covered", () => {
  assert.equal(sumLosses(0n, [{ paid: 1n, carrier: agent }]), 0);
  assert.equal(sumLosses(0n, [{ paid: 0n, carrier: agent }]), 100_000);
});

test("one stranger can't shut out the others, and all of them can't shut out a known requester", () => {
  const policy = buildPolicy({ requesters: { mode: "any", allow: [friend] } });
  const listRefused = (losses: readonly (readonly [typeof friend, number])[]) =>
    [requester, testAddress(4), friend].map(
      (each) => judgeGasLosses(policy, new Map(losses), each, true) !== undefined,
    );
  const sybils = [16, 17, 18, 19, 20, 21].map((n) => [testAddress(n), 900_000] as const);

  assert.deepEqual(listRefused([[requester, 1_000_000]]), [false, false, false]);
  assert.deepEqual(listRefused([[requester, 9_000_000]]), [true, false, false]);
  assert.deepEqual(listRefused(sybils), [true, true, false]);
  assert.equal(judgeGasLosses(policy, new Map(sybils), requester, true, [requester]), undefined, "a member is known");
  assert.deepEqual(listRefused([[friend, 5_000_001]]), [false, false, true]);
});

test("credits the pay of the provider's own place, and forgets a job that was never opened", () => {
  const db = memoryDb();
  assert.deepEqual(readGasLosses(db, 0), new Map(), "a database without the table has no losses");

  const [paid, unpaid, untracked, unopened] = [1n, 2n, 3n, 4n].map((nonce) => new World({ nonce, own: 1 })) as [
    World,
    World,
    World,
    World,
  ];
  const ledger = new GasLedger(db, paid.settings.provider, agent);
  for (const { jobId } of [paid, unpaid, unopened])
    ledger.noteOffer({ jobId, requester, perMegagas: 1_000n, settlementFee: 0n });

  for (const world of [paid, unpaid, untracked]) {
    const results = world === unpaid ? [] : [{ paid: 1n }, { paid: 2n }];
    const settled = { eventName: "JobSettled", args: { carrier: agent, results } } as const;
    for (const entry of world.mine([world.opened(), settled])) ledger.note(entry);
  }
  ledger.note({
    kind: "transaction-handed-over",
    jobId: unopened.jobId,
    at: unopened.now,
    duty: "decline",
    attempt: 1,
    key: "",
  });
  ledger.note({ kind: "job-closed", jobId: unopened.jobId, at: unopened.now, why: "offer-expired" });

  const rows = db.prepare("SELECT job_id, earned FROM job_gas ORDER BY earned").all();
  assert.deepEqual(rows.map(Object.values), [
    [unpaid.jobId, 0],
    [paid.jobId, 2_000],
  ]);
});
