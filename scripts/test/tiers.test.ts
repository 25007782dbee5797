import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, it } from "node:test";
import { checkAlwaysRun, checkBudgets, checkCosts, checkPrerequisites, checkTestFiles } from "../check-tiers.ts";
import { root } from "../lib/workspace.ts";
import { type Costs, readCosts, sortByCriticalPath, updateCosts } from "./costs.ts";
import { describeOtherShards, findCiSteps, findTier } from "./select.ts";
import { getCommitShard, listShards, parseShard, takeShard } from "./shards.ts";
import { commands, type Step, type Tier, type Work } from "./step.ts";
import { listSteps } from "./steps.ts";

const step = (name: string, tier: Tier = "extended", ...after: string[]): Step => ({
  name,
  tier,
  after,
  work: commands(),
});
const getNames = (steps: readonly Step[]) => steps.map(({ name }) => name);

function toCosts(seconds: Record<string, number>): Costs {
  return Object.fromEntries(
    Object.entries(seconds).map(([name, each]) => [name, { cpuSeconds: each, wallSeconds: each }]),
  );
}

describe("shards", () => {
  const halve = (steps: readonly Step[], costs: Costs) =>
    listShards(2).map((shard) => getNames(takeShard(steps, shard, costs)));

  it("run every step that npm test leaves out exactly once, however many there are", () => {
    const all = listSteps();
    for (const count of [1, 3, 4, 200]) {
      const sharded = listShards(count).flatMap((shard) => takeShard(findTier(all, "full"), shard, readCosts()));
      assert.deepEqual(getNames([...findTier(all, "quick"), ...sharded]).sort(), getNames(all).sort());
    }
  });

  it("are balanced by cost, and by count where none is recorded", () => {
    const steps = [step("a"), step("b"), step("c"), step("d")];
    assert.deepEqual(halve(steps, toCosts({ a: 1, b: 6, c: 2, d: 3 })), [["b"], ["a", "c", "d"]]);
    assert.deepEqual(
      halve(steps, {}).map(({ length }) => length),
      [2, 2],
    );
  });

  it("keep a step with its prerequisite", () => {
    const steps = [step("keys"), step("proofs", "extended", "keys"), step("other")];
    assert.deepEqual(halve(steps, toCosts({ keys: 5, proofs: 5, other: 1 })), [["keys", "proofs"], ["other"]]);
  });

  it("have the same extended steps in test:full as in CI", () => {
    const all = listSteps();
    for (const shard of listShards()) {
      const inFull = takeShard(findTier(all, "full"), shard, readCosts());
      assert.deepEqual(findTier(inFull, "extended"), findTier(findCiSteps(all, shard, readCosts()), "extended"));
    }
  });

  it("are picked by the commit's hash", () => {
    const picked = [..."012345678"].map((last) => getCommitShard(last.padStart(40, "f")));
    assert.deepEqual(picked, listShards());
  });

  it("that CI leaves out are named, with their command", () => {
    const all = [step("quick", "quick"), step("core", "core"), step("a"), step("b"), step("c")];
    const costs = toCosts({ a: 3, b: 2, c: 1 });
    assert.deepEqual(getNames(findCiSteps(all, parseShard("1/2"), costs)), ["core", "a"]);
    assert.deepEqual(describeOtherShards(all, parseShard("1/2"), costs), [
      "  npm run test:full -- --tier extended --shard 2/2\n    b, c",
    ]);
  });

  it("are all in the GitHub workflow's matrix", () => {
    const workflow = readFileSync(join(root, ".github/workflows/test.yml"), "utf8");
    const [, matrix = ""] = /^ +shard: (\[.*\])$/m.exec(workflow) ?? [];
    const [, count] = /run: npm run test:full -- --shard .*matrix\.shard.*\/(\d+)$/m.exec(workflow) ?? [];
    assert.deepEqual(
      JSON.parse(matrix).map((index: number) => parseShard(`${index}/${count}`)),
      listShards(),
    );
  });

  it("and tiers that don't exist are rejected", () => {
    for (const shard of ["0/3", "4/3", "2", "a/b"]) assert.throws(() => parseShard(shard), /such as 2\/3/);
    assert.throws(() => findTier([], "ful"), /no tier "ful"\. Choose from: quick/);
  });
});

describe("recorded costs", () => {
  it("change only for steps that did all their work", () => {
    const test = { name: "t", file: "f", ms: 0 };
    const result = { ms: 8_200, cpuMs: 4_100, passed: [test], failures: [] };
    const results = [
      { ...result, step: "passed" },
      { ...result, step: "failed", failures: [{ ...test, detail: "" }] },
      { ...result, step: "cached", passed: [test, { ...test, isCached: true }] },
    ];
    const all = [step("passed"), step("failed"), step("cached"), step("other")];

    assert.deepEqual(updateCosts(toCosts({ passed: 1, failed: 2, cached: 3, other: 4, gone: 5 }), all, results), {
      passed: { cpuSeconds: 5, wallSeconds: 9 },
      ...toCosts({ failed: 2, cached: 3, other: 4 }),
    });
  });

  it("start long steps first, and their prerequisites before them", () => {
    const steps = [step("short"), step("medium"), step("build"), step("long", "extended", "build")];
    const sorted = sortByCriticalPath(steps, toCosts({ short: 2, medium: 5, build: 1, long: 9 }));
    assert.deepEqual(getNames(sorted), ["build", "long", "medium", "short"]);
  });
});

describe("the check of the tiers", () => {
  const getCauses = (findings: readonly string[]) => findings.map((finding) => finding.split(/[:.] /)[0]);

  it("finds tests of every kind that have no step, or two, and files that are gone", () => {
    const works: Work[] = [
      { kind: "node-test", files: ["a.test.ts", "twice.test.ts"], isolation: "none" },
      { kind: "node-test", files: ["twice.test.ts"], isolation: "none" },
      { kind: "playwright", files: ["a.spec.ts", "gone.spec.ts"], shard: "1/2" },
      { kind: "playwright", files: ["a.spec.ts", "gone.spec.ts"], shard: "2/2" },
      { kind: "solidity" },
    ];
    const steps = works.map((work) => ({ ...step("any"), work }));
    const strays = ["b.test.tsx", "b.spec.ts", "test/B.t.sol"];
    const files = ["a.test.ts", "twice.test.ts", "a.spec.ts", "test/contracts/A.t.sol", "helper.ts", ...strays];

    assert.deepEqual(getCauses(checkTestFiles(steps, files)), [
      ...strays.map((file) => `${file} belongs to no tier`),
      "twice.test.ts is in two steps",
      "gone.spec.ts has a step, but isn't in the repository",
    ]);
  });

  it("finds a payment's test that only one shard runs, and a pattern that matches none", () => {
    const work = (file: string): Work => ({ kind: "node-test", files: [file], isolation: "none" });
    const steps = [
      { ...step("always", "core"), work: work("pay-once.test.ts") },
      { ...step("sometimes"), work: work("pay-twice.test.ts") },
      { ...step("unrelated"), work: work("fonts.test.ts") },
      step("chaos refunds"),
    ];

    assert.deepEqual(getCauses(checkAlwaysRun(steps, [], { payments: [/^pay/, /refunds/, /escrow/] })), [
      "pay-twice.test.ts tests payments, but runs in only one shard",
      "chaos refunds tests payments, but runs in only one shard",
      "No test of payments matches /escrow/",
    ]);
  });

  it("finds a step that needs a later tier", () => {
    const steps = [step("packed", "core"), step("smoke", "quick", "packed"), step("launch", "extended", "packed")];
    assert.deepEqual(checkPrerequisites(steps), ['"smoke" is in the quick tier, but needs "packed" of the core tier']);
  });

  it("finds repeated names, and missing and leftover costs", () => {
    assert.deepEqual(getCauses(checkCosts([step("a"), step("a"), step("new")], toCosts({ a: 1, old: 1 }))), [
      'Two steps are named "a"',
      '"new" has no recorded cost',
      'There is no step "old"',
    ]);
  });

  it("accepts costs up to each budget, and none above", () => {
    const steps = [step("quick", "quick"), step("check", "check"), step("core", "core"), step("a"), step("b")];
    const seconds = { quick: 432, check: 168, core: 1_000, a: 2_000, b: 1_999 };

    assert.deepEqual(checkBudgets(steps, toCosts(seconds)), []);
    assert.deepEqual(getCauses(checkBudgets(steps, toCosts({ ...seconds, quick: 433 }))), [
      "npm test costs 433 CPU seconds, over its budget of 432",
      ".ci/run with shard 1/9 costs 3601 CPU seconds, over its budget of 3600",
    ]);
  });
});
