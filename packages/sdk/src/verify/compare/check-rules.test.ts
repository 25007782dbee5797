import assert from "node:assert/strict";
import { test } from "node:test";
import { withDataNote } from "@quorate/core/internal";
import { testAddress, testDomain, testHash } from "@quorate/testkit";
import type { IdentifiedJob } from "../../programs/rules/coverage.ts";
import { addTableRules, getRulesHash } from "../../programs/rules/hash-rules.ts";
import { buildJob } from "../../testing/identified-job.ts";
import { BY_BEACON, getDrawArguments } from "../../testing/locked-draw.ts";
import type { CertificateAccepts } from "../parse/accepts.ts";
import { rulesWording as wording } from "../verdict/rules-wording.ts";
import type { VerifiedDraw } from "../verify-draw.ts";
import { type CheckRulesParameters, checkRules, type RuleFindings } from "./check-rules.ts";

const { unmet, table } = wording;
const requester = testAddress(1);
const partly = { isWhole: false };

function check(
  job: IdentifiedJob,
  required: Partial<CertificateAccepts> = {},
  changes: Partial<CheckRulesParameters> = {},
) {
  const accepts = { ...testDomain, ...required };
  return checkRules({
    accepts,
    pkg: job,
    program: job.program,
    isWhole: true,
    requester,
    wording,
    locale: "en",
    ...changes,
  });
}

function accept(...given: Parameters<typeof check>): RuleFindings {
  const found = check(...given);
  return typeof found === "string" ? assert.fail(found) : found;
}

const script = buildJob("print(1)", {}, { args: ["a"] });
const election = buildJob("stv@1.1", {}, { args: ["seats=2", "total-line=data"] });
const draw = buildJob("draw", {}, { args: getDrawArguments(BY_BEACON) });
const announced = { ...testDomain, requester, name: "May raffle" };

const choices = { where: { Status: { keep: ["Paid"] } }, skipHashes: { Status: ["00"] } };
const plain = buildJob("totals");
const mapped = { ...plain, ...withDataNote(plain, JSON.stringify({ version: 2, options: choices, tables: [] })) };
const mappedHash = addTableRules(getRulesHash(plain), choices);

for (const [what, found, expected] of [
  ["a hidden program", () => check(script, { args: ["a"] }, { program: { kind: "hidden" } }), unmet.unknown],
  [
    "an unidentified program",
    () => check(script, { args: ["a"] }, { program: { kind: "unidentified", reason: "files" } }),
    unmet.unknown,
  ],
  ["a job without its package", () => check(script, { args: ["a"] }, { pkg: undefined }), unmet.unknown],
  ["another engine", () => check(script, { engine: "quickjs@1" }), unmet.engine],
  ["other arguments", () => check(script, { args: ["b"] }), unmet.args],
  [
    "arguments that tasks add to",
    () => check(buildJob("1", {}, { tasks: [{ args: ["b"] }] }), { args: [] }),
    unmet.args,
  ],
  ["a script where settings are required", () => check(script, { settings: {} }), unmet.notReady],
  [
    "another setting about the table",
    () => check(election, { settings: { seats: "2", "total-line": "" } }),
    unmet.settings("total-line"),
  ],
  ["another seed", () => check(draw, { settings: { seats: "1", seed: "1" } }), unmet.settings("seed")],
  ["a script that hides files", () => check(script, { rules: getRulesHash(script) }, partly), unmet.hiddenFiles],
  ["a script with other rules", () => check(script, { rules: testHash(1) }), unmet.rules],
  ["another mapping", () => check(mapped, { rules: addTableRules(getRulesHash(plain), { header: 2 }) }), table.differs],
  ["hidden data without a mapping", () => check(plain, { rules: mappedHash }, partly), table.differs],
  ["a hidden mapping", () => check(mapped, { rules: mappedHash }, partly), table.hidden],
  ["a hidden mapping with other rules", () => check(mapped, { rules: testHash(1) }, partly), unmet.rules],
  [
    "a draw of another name",
    () => check(draw, { rules: getRulesHash(draw, { ...announced, name: "June" }) }),
    unmet.rules,
  ],
  [
    "another account's draw",
    () => check(draw, { rules: getRulesHash(draw, announced) }, { requester: testAddress(2) }),
    unmet.rules,
  ],
] as const) {
  test(`refuses ${what}`, () => assert.equal(found(), expected));
}

test("a hidden program is no refusal if nothing is required", () => {
  assert.deepEqual(accept(script, {}, { program: { kind: "hidden" } }).describe([]).met, []);
});

test("a job is only said to have a hash that covers all of it", () => {
  const base = getRulesHash(plain);
  const withoutSkips = addTableRules(base, { where: choices.where });
  const [has, label] = [wording.met.rules, wording.facts.rules];

  for (const [job, rules, isWhole, reasons, expected] of [
    [mapped, mappedHash, true, [], [has, label, mappedHash]],
    [mapped, withoutSkips, true, [], [has, label, withoutSkips]],
    [plain, base, false, [], [has, label, base]],
    [mapped, base, true, [], [table.partly, label, mappedHash]],
    [mapped, base, false, [], [table.partly, table.partialHash, base]],
    [mapped, undefined, false, [], [table.partialHash, base]],
    [mapped, mappedHash, true, ["tableUnsafe"], [table.partly, table.partialHash, mappedHash]],
    [mapped, undefined, true, ["tableChosen"], [label, mappedHash]],
    [mapped, undefined, true, ["tableRows", "tableChosen"], [table.partialHash, mappedHash]],
  ] as const) {
    const { met, facts } = accept(job, { rules, requester }, { isWhole }).describe(
      reasons.map((reason) => ({ reason })),
    );
    assert.deepEqual([...met, facts.at(-1)?.label, facts.at(-1)?.text], expected);
  }
  assert.deepEqual(accept(mapped, { settings: {} }, partly).describe([]).met, [wording.met.settings]);
});

test("a hash says that it names no account, unless it's a draw's or the reader requires one", () => {
  const saysSo = (...given: Parameters<typeof check>): boolean =>
    accept(...given)
      .describe([])
      .met.includes(wording.anyAccount);

  assert.ok(saysSo(election, { rules: getRulesHash(election) }));
  assert.ok(!saysSo(election, { rules: getRulesHash(election), requester }));
  assert.ok(!saysSo(draw, { rules: getRulesHash(draw, announced) }));
});

test("a private filter excuses no other hash", () => {
  const options = { privateFilters: { Name: { action: "skip", lines: [] } } };
  const job = { ...plain, ...withDataNote(plain, JSON.stringify({ version: 2, options, tables: [] })) };
  assert.equal(check(job, { rules: mappedHash }), table.privateFilter);
});

test("a hash that names a draw requires that draw", () => {
  const required = [announced, undefined].map(
    (named) => accept(draw, { rules: getRulesHash(draw, named) }).accepts.draw,
  );
  assert.deepEqual(required, ["May raffle", undefined]);
});

test("the facts have a script's limits, and a hash only if all that it covers is shown", () => {
  const list = (...given: Parameters<typeof check>) =>
    Object.fromEntries(
      accept(...given)
        .describe([])
        .facts.map(({ id, text }) => [id, text]),
    );
  const imitation = buildJob("print(1)", {}, { args: draw.manifest.args });
  const unnamed = buildJob("draw", {}, { args: getDrawArguments({ ...BY_BEACON, id: { unnamed: "0".repeat(16) } }) });
  for (const job of [imitation, unnamed]) assert.equal(list(job).rules, getRulesHash(job));

  assert.deepEqual([list(mapped).rules, list(mapped, {}, partly).rules], [mappedHash, getRulesHash(plain)]);
  assert.deepEqual(Object.keys(list(script, {}, partly)), ["engine", "limits"]);
  assert.match(`${list(script).limits}`, /^(\S+=\d+ ?)+$/);
});

test("caveats name what is open about a trusted program, and a required draw's time", () => {
  const list = (job: IdentifiedJob, required: Partial<CertificateAccepts>, verified?: Partial<VerifiedDraw>): string =>
    accept(job, required)
      .listCaveats(verified as VerifiedDraw)
      .map(({ reason }) => reason)
      .join();

  const loader = buildJob("require(name)", { "v.txt": "" });
  assert.deepEqual([list(loader, {}), list(loader, { rules: getRulesHash(loader) })], ["", "dataAsCode"]);

  const passed = { state: "passed", committedAt: 10 } as const;
  assert.deepEqual([list(election, {}, { state: "skipped" }), list(election, {}, passed)], ["rulesUnconfirmed", ""]);
  assert.deepEqual(
    [10, undefined].map((notBefore) => list(draw, { draw: "May raffle", notBefore }, passed)),
    ["", "drawDate"],
  );
});

test("a value that reads like a default's description isn't the default", () => {
  // A candidate may be called "nobody".
  const withdrawing = buildJob("stv@1.1", {}, { args: ["withdrawn=nobody"] });
  assert.equal(check(withdrawing, { settings: { withdrawn: "" } }), unmet.settings("withdrawn"));
  assert.equal(check(buildJob("stv@1.1"), { settings: { withdrawn: "nobody" } }), unmet.settings("withdrawn"));
});

test("a ready program's open choice is called a setting only if it is one", () => {
  const [caveat] = accept(buildJob("stv@1.1", { "votes.blt": "1,2\nAda,Bela\n" })).listCaveats(undefined);
  assert.equal(caveat?.clause, wording.unconfirmed(wording.topics.files).clause);
});
