import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { test } from "node:test";
import { Verdict } from "@quorate/core/internal";
import { testAddress, testHash } from "@quorate/testkit";
import { settledJob } from "../../testing/agent.ts";
import { World } from "../../testing/world.ts";
import { listJobIncome } from "../journal/job-totals.ts";
import type { JournalEntry } from "../journal/journal-entry.ts";
import { createAgentStore } from "../journal/store.ts";
import { readIncomeSince } from "../runtime/offline.ts";
import { sumEarnings } from "./earnings.ts";

const MONDAY = Date.parse("2026-12-21T00:00:00Z");
const world = new World({ own: 1 });
const { provider } = world.settings;
const entries = settledJob(world);
const { token, bond, carrierFee } = world.request;
const price = world.places[1]?.price as bigint;
const nothing = { settlementFees: 0n, lost: 0n, onHold: 0n };

/** The same job with another ID, settlement time and settlement result. */
function job(number: number, ms: number, changes: Record<string, unknown> = {}): readonly JournalEntry[] {
  return entries.map((entry) => {
    const moved = { ...entry, jobId: testHash(number), at: ms / 1_000 } as JournalEntry;
    if (moved.kind !== "chain-fact" || moved.fact.event.eventName !== "JobSettled") return moved;
    const args = { ...moved.fact.event.args, ...changes };
    return { ...moved, fact: { ...moved.fact, event: { ...moved.fact.event, args } } } as JournalEntry;
  });
}

test("groups earnings by settlement week, and gas by payment week", () => {
  const gas = [
    { at: MONDAY - 1, wei: 5n },
    { at: MONDAY, wei: 7n },
  ];
  const jobs = [job(1, MONDAY - 1_000), job(2, MONDAY), job(3, MONDAY + 6 * 86_400_000)];
  const found = sumEarnings(jobs.flatMap(listJobIncome), gas, { provider });
  assert.deepEqual(found, [
    { week: "2026-12-14", tokens: [{ token, jobs: 1, paid: price, ...nothing }], gas: 5n },
    { week: "2026-12-21", tokens: [{ token, jobs: 2, paid: 2n * price, ...nothing }], gas: 7n },
  ]);
});

test("lists lost bonds, bonds on hold and settlement fees separately", () => {
  const agent = testAddress(77);
  const results = (verdict: number): Record<string, unknown> => ({
    results: world.places.map(() => ({ verdict, paid: 0n })),
  });
  const [week] = sumEarnings(
    [
      job(1, MONDAY, { ...results(Verdict.Late), burnt: bond }),
      job(2, MONDAY, results(Verdict.Fault)),
      // Nobody answered, so the bonds were returned.
      job(3, MONDAY, results(Verdict.Late)),
      job(4, MONDAY, { carrier: agent }),
    ].flatMap(listJobIncome),
    [],
    { provider, agent },
  );
  assert.deepEqual(week?.tokens, [
    { token, jobs: 4, paid: price, settlementFees: carrierFee, lost: bond, onHold: bond },
  ]);
});

test("doesn't count a settlement that was reorged out", () => {
  const settled = job(1, MONDAY);
  const head = world.blocks.at(-1)?.number ?? 0;
  const back = { kind: "chain-rolled-back", jobId: testHash(1), at: MONDAY / 1_000, toBlock: head - 1 } as const;
  assert.deepEqual(sumEarnings(listJobIncome([...settled, back]), [], { provider }), []);
});

test("recent income includes the settlement fees of a replaced key", (t) => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-income-"));
  t.after(() => rmSync(folder, { recursive: true }));
  const replaced = testAddress(77);
  const db = new DatabaseSync(join(folder, "agent.db"));
  createAgentStore(db).append([...job(1, MONDAY - 1_000), ...job(2, MONDAY, { carrier: replaced })]);
  db.exec(`CREATE TABLE outbox_item AS SELECT '${replaced}' AS signer`);
  db.close();

  const at = MONDAY / 1_000;
  const income = readIncomeSince(folder, { provider, agent: testAddress(78) }, at);
  assert.deepEqual(income, [
    { at, token, jobs: 1, paid: price, ...nothing },
    { at, token, jobs: 0, paid: 0n, ...nothing, settlementFees: carrierFee },
  ]);
});
