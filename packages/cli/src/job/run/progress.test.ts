import assert from "node:assert/strict";
import { test } from "node:test";
import type { JobView } from "@quorate/sdk";
import { testAddress, testHash } from "@quorate/testkit";
import type { Token } from "../../chain/token.ts";
import type { Context } from "../../framework/context.ts";
import { showEvents, showViews } from "./progress.ts";

test("a settlement and its cost are shown once while they wait for confirmations", () => {
  const lines: string[] = [];
  const show = (text: string) => lines.push(text);
  const network = () => ({ network: { chainId: 1, confirmations: 2 } });
  const context = { output: { step: show, progress: show }, network } as unknown as Context;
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

test("a log says when a provider commits and reveals", () => {
  const lines: string[] = [];
  const context = { output: { step: (text: string) => lines.push(text), progress() {} } } as unknown as Context;
  const provider = testAddress(1);

  const onView = showViews(context);
  for (const state of ["waiting", "committed", "opened", "opened"]) {
    const panel = [{ place: 0, provider, role: "seat", state }];
    onView({ jobId: testHash(1), statusName: "revealing", panel, tally: [], money: {} } as unknown as JobView);
  }

  assert.deepEqual(lines, [`seat ${provider}: committed`, `seat ${provider}: revealed`]);
});
