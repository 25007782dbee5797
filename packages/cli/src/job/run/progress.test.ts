import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import type { JobView } from "@quorate/sdk/internal/steps";
import { testAddress, testHash } from "@quorate/testkit";
import type { Token } from "../../chain/token.ts";
import type { Context } from "../../framework/context.ts";
import { showEvents, showViews } from "./progress.ts";

test("a settlement and its cost are shown once while they wait for confirmations", () => {
  const lines: string[] = [];
  const show = (text: string) => lines.push(text);
  const network = () => ({ network: { chainId: 1, confirmations: 2 } });
  const context = { output: { step: show, progress: show }, options: { verbose: true }, network } as unknown as Context;
  const jobId = testHash(1);
  const money = { escrow: 10n, paid: 6n, refunded: 3n };
  const view = { jobId, statusName: "accepted", panel: [], tally: [], money } as unknown as JobView;

  const onEvent = showEvents(context, { format: String } as unknown as Token);
  for (let block = 0; block < 3; block++) onEvent({ type: "status", jobId, view });

  assert.deepEqual(lines, [
    "settled: accepted",
    "You paid 7: 6 to providers and 1 settlement fee. 3 came back.",
    "waiting about 24 s for the chain to confirm the settlement",
  ]);
});

test("--json says when a provider commits and reveals", () => {
  const lines: string[] = [];
  const context = {
    output: { json: true, step: (text: string) => lines.push(text), progress() {} },
  } as unknown as Context;
  const provider = testAddress(1);

  const onView = showViews(context);
  for (const state of ["waiting", "committed", "opened", "opened"]) {
    const panel = [{ place: 0, provider, role: "seat", state }];
    onView({ jobId: testHash(1), statusName: "revealing", panel, tally: [], money: {} } as unknown as JobView);
  }

  assert.deepEqual(lines, [`seat ${provider}: committed`, `seat ${provider}: revealed`]);
});

test("a log gets one line per stage or setback, with the providers' names", (t) => {
  const home = mkdtempSync(join(tmpdir(), "quorate-progress-"));
  t.after(() => rmSync(home, { recursive: true }));
  const allow = ["Aurora", "Borealis"].map((organization, index) => ({
    provider: testAddress(index + 1),
    organization,
  }));
  writeFileSync(join(home, "trust.json"), JSON.stringify({ version: 1, allow }));

  const lines: string[] = [];
  const show = (text: string) => lines.push(text);
  const context = { home, options: {}, output: { step: show, progress: show } } as unknown as Context;
  const onEvent = showEvents(context, { format: String } as unknown as Token);
  const jobId = `0x${"ab".repeat(32)}`;
  const emit = (event: object) => onEvent({ jobId, ...event } as never);

  emit({ type: "requested", missingRelays: [] });
  for (const { provider } of allow) {
    const offer = { kind: "offer", offer: { provider, price: 1n }, judgement: { accepted: true, reasons: [] } };
    emit({ type: "offer", offer, selection: { missing: ["found 0 of 1 spare providers"] } });
  }
  emit({ type: "opened", opened: { hash: testHash(2), escrow: 3n } });

  const views = [
    ["committing", "waiting", "waiting"],
    ["committing", "committed", "waiting"],
    ["revealing", "committed", "declined"],
    ["revealing", "opened", "declined"],
  ];
  for (const [timestamp, [statusName, ...states]] of views.entries()) {
    const panel = allow.map(({ provider }, place) => ({ place, provider, role: "seat", state: states[place] }));
    const times = { head: { timestamp }, revealAt: 30, revealDeadline: 52 };
    emit({ type: "status", view: { jobId, statusName, panel, ...times, messages: { commitments: [] }, money: {} } });
  }

  assert.deepEqual(lines, [
    `requested job ${jobId}`,
    "started. The contract holds 3",
    "job 0xabababab: running at Aurora and Borealis, at most 30 s left",
    "Borealis declined the job",
    "job 0xabababab: comparing the results, at most 50 s left",
  ]);
});
