import assert from "node:assert/strict";
import { test } from "node:test";
import { drawSeed, fixDraw } from "../jobs/draws/index.ts";
import { estimateJob, resumeRun, runBatch, runJob, runSeries, startRun } from "../jobs/index.ts";
import { keepOrder, placeOrder, publishOrderProgram } from "../orders/index.ts";
import { requestConsent, runQuery } from "../queries/index.ts";
import { checkArguments } from "./check-arguments.ts";

const confirm = (): boolean => false;
const NAMES = { id: true, maxTotal: true, timeoutMs: true };

const MISTAKES: readonly (readonly [workflow: (...given: never[]) => unknown, option: string, ...given: unknown[]])[] =
  [
    [runJob, "confirm", { confirm }],
    [runJob, "maxTotal", { options: { maxTotal: 1n } }],
    [startRun, "quorum", { options: {}, quorum: 3 }],
    [resumeRun, "confrim", "0x01", { confrim: confirm }],
    [runBatch, "maxTotal", {}, { maxTotal: 1n }],
    [runSeries, "confirm", { confirm }, {}],
    [estimateJob, "seats", { package: {}, seats: 5 }],
    [runQuery, "confirm", { confirm }],
    [runQuery, "asOf", {}, { asOf: "2026-01-01" }],
    [requestConsent, "asOf", { statement: {}, asOf: "2026-01-01" }],
    [requestConsent, "confirm", { confirm }],
    [drawSeed, "confirm", { confirm }],
    [fixDraw, "confirm", { confirm }],
    [placeOrder, "confirm", { confirm }],
    [publishOrderProgram, "confirm", { confirm }],
    [keepOrder, "exclude", {}, { exclude: [] }],
  ];

for (const [workflow, option, ...given] of MISTAKES) {
  test(`${workflow.name} refuses a stray ${option} before it uses the client`, async () => {
    const call = async (): Promise<unknown> => Reflect.apply(workflow, undefined, [{}, ...given]);
    await assert.rejects(call, { code: "INVALID_OPTIONS", details: { option } });
  });
}

test("a near miss is refused with the right spelling", () => {
  for (const typo of ["maxtotal", "max_total", "maxTotl", "maxTotals", "maxTotel", "maxToatl", "timeout"])
    assert.throws(
      () => checkArguments("run", { options: [{ [typo]: 1 }, NAMES] }),
      /Pass (maxTotal|timeoutMs) in its options/,
    );
});

test("a program's own members get one warning, and copies and undefined ones get none", (t) => {
  const warn = t.mock.method(console, "warn", () => {});
  const parameters = { cid: "bafy", maxTotl: undefined, confirm };
  const check = (): void =>
    checkArguments("run", { parameters: [parameters, NAMES], options: [{ confirm }, { confirm: true }] });

  check();
  check();

  const warnings = warn.mock.calls.flatMap((call) => call.arguments);
  assert.deepEqual(warnings, ["quorate: run doesn't take cid in its parameters. It's ignored."]);
});
