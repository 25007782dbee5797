import assert from "node:assert/strict";
import { test } from "node:test";
import { withDataNote } from "@quorate/core/internal";
import { testAddress, testDomain, testHash } from "@quorate/testkit";
import type { IdentifiedJob } from "../../programs/rules/coverage.ts";
import { addTableRules, getRulesHash } from "../../programs/rules/hash-rules.ts";
import { buildJob } from "../../testing/identified-job.ts";
import { BY_BEACON, getDrawArguments } from "../../testing/locked-draw.ts";
import { isFailure, type TableDoubt } from "../findings.ts";
import type { CertificateAccepts } from "../parse/accepts.ts";
import type { ShownJob } from "../parse/parse-job.ts";
import { describeCaveat } from "../verdict/describe-caveat.ts";
import { listMet, listRuleFacts } from "../verdict/describe-job.ts";
import { certificateWording as wording } from "../wording/wording.ts";
import type { ComparedJob } from "./compare-job.ts";
import { type ComparedRules, compareRules, listRuleCaveats } from "./rules.ts";

const requester = testAddress(1);
const partly = { isWhole: false };

function compare(job: IdentifiedJob, required: Partial<CertificateAccepts> = {}, changes: Partial<ShownJob> = {}) {
  const shown = { ...testDomain, requester, pkg: job, program: job.program, isWhole: true, ...changes };
  return compareRules({ ...testDomain, ...required }, shown);
}

/** The failure's code, with the settings that it names. */
function check(...given: Parameters<typeof compare>): string {
  const found = compare(...given);
  return isFailure(found) ? [found.code, ...("names" in found ? found.names : [])].join(" ") : "";
}

function accept(...given: Parameters<typeof compare>): ComparedRules {
  const found = compare(...given);
  return isFailure(found) ? assert.fail(found.code) : found;
}

function describeRules(rules: ComparedRules, doubts: readonly TableDoubt[] = []) {
  const job = { rules, tables: { tables: [], doubts } } as Partial<ComparedJob> as ComparedJob;
  return { met: listMet(job, wording), facts: listRuleFacts(job, wording) };
}

function listCodes(job: IdentifiedJob, required: Partial<CertificateAccepts>, isLocked = false): string {
  return Array.from(listRuleCaveats(accept(job, required), isLocked), ({ code }) => code).join();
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
  ["a hidden program", () => check(script, { args: ["a"] }, { program: { kind: "hidden" } }), "rulesUnprovable"],
  [
    "an unidentified program",
    () => check(script, { args: ["a"] }, { program: { kind: "unidentified", reason: "files" } }),
    "rulesUnprovable",
  ],
  ["a job without its package", () => check(script, { args: ["a"] }, { pkg: undefined }), "rulesUnprovable"],
  ["another engine", () => check(script, { engine: "quickjs@1" }), "otherEngine"],
  ["other arguments", () => check(script, { args: ["b"] }), "otherArgs"],
  [
    "arguments that tasks add to",
    () => check(buildJob("1", {}, { tasks: [{ args: ["b"] }] }), { args: [] }),
    "otherArgs",
  ],
  ["a script where settings are required", () => check(script, { settings: {} }), "notReady"],
  [
    "another setting about the table",
    () => check(election, { settings: { seats: "2", "total-line": "" } }),
    "otherSettings total-line",
  ],
  ["another seed", () => check(draw, { settings: { seats: "1", seed: "1" } }), "otherSettings seed"],
  ["a script that hides files", () => check(script, { rules: getRulesHash(script) }, partly), "rulesHiddenFiles"],
  ["a script with other rules", () => check(script, { rules: testHash(1) }), "otherRules"],
  [
    "another mapping",
    () => check(mapped, { rules: addTableRules(getRulesHash(plain), { header: 2 }) }),
    "otherTableRules",
  ],
  ["hidden data without a mapping", () => check(plain, { rules: mappedHash }, partly), "otherTableRules"],
  ["a hidden mapping", () => check(mapped, { rules: mappedHash }, partly), "tableRulesHidden"],
  ["a hidden mapping with other rules", () => check(mapped, { rules: testHash(1) }, partly), "otherRules"],
  [
    "a draw of another name",
    () => check(draw, { rules: getRulesHash(draw, { ...announced, name: "June" }) }),
    "otherRules",
  ],
  [
    "another account's draw",
    () => check(draw, { rules: getRulesHash(draw, announced) }, { requester: testAddress(2) }),
    "otherRules",
  ],
] as const) {
  test(`refuses ${what}`, () => assert.equal(found(), expected));
}

test("a hidden program is no refusal if nothing is required", () => {
  assert.deepEqual(describeRules(accept(script, {}, { program: { kind: "hidden" } })).met, []);
});

test("a job is only said to have a hash that covers all of it", () => {
  const base = getRulesHash(plain);
  const withoutSkips = addTableRules(base, { where: choices.where });
  const [has, label] = [wording.met.rules, wording.facts.rules];

  for (const [job, rules, isWhole, reasons, expected] of [
    [mapped, mappedHash, true, [], [has, label, mappedHash]],
    [mapped, withoutSkips, true, [], [has, label, withoutSkips]],
    [plain, base, false, [], [has, label, base]],
    [mapped, base, true, [], [wording.met.partOfRules, wording.facts.fullerRules, mappedHash]],
    [mapped, base, false, [], [wording.met.partOfRules, wording.facts.partOfRules, base]],
    [mapped, undefined, false, [], [wording.facts.partOfRules, base]],
    [mapped, mappedHash, true, ["tableUnsafe"], [wording.met.partOfRules, wording.facts.partOfRules, mappedHash]],
    [mapped, undefined, true, ["tableChosen"], [label, mappedHash]],
    [mapped, undefined, true, ["tableRows", "tableChosen"], [wording.facts.partOfRules, mappedHash]],
  ] as const) {
    const { met, facts } = describeRules(accept(job, { rules, requester }, { isWhole }), reasons);
    assert.deepEqual([...met, facts.at(-1)?.label, facts.at(-1)?.text], expected);
  }
  assert.deepEqual(describeRules(accept(mapped, { settings: {} }, partly)).met, [wording.met.settings]);
});

test("a hash that names no account is a caveat, until the reader names one", () => {
  assert.equal(listCodes(election, { rules: getRulesHash(election) }), "anyAccount");
  assert.equal(listCodes(draw, { rules: getRulesHash(draw) }), "anyAccount");
  assert.equal(listCodes(election, { rules: getRulesHash(election), requester }), "");
  assert.equal(listCodes(draw, { rules: getRulesHash(draw, announced) }), "");
});

test("a private filter excuses no other hash", () => {
  const options = { privateFilters: { Name: { action: "skip", lines: [] } } };
  const job = { ...plain, ...withDataNote(plain, JSON.stringify({ version: 2, options, tables: [] })) };
  assert.equal(check(job, { rules: mappedHash }), "privateFilter");
});

test("a hash that names a draw requires that draw", () => {
  const required = [announced, undefined].map(
    (named) => accept(draw, { rules: getRulesHash(draw, named) }).accepts.draw,
  );
  assert.deepEqual(required, ["May raffle", undefined]);
});

test("the facts have a script's limits, and a hash only if all that it covers is shown", () => {
  const list = (...given: Parameters<typeof check>) =>
    Object.fromEntries(describeRules(accept(...given)).facts.map(({ id, text }) => [id, text]));
  const imitation = buildJob("print(1)", {}, { args: draw.manifest.args });
  const unnamed = buildJob("draw", {}, { args: getDrawArguments({ ...BY_BEACON, id: { unnamed: "0".repeat(16) } }) });
  for (const job of [imitation, unnamed]) assert.equal(list(job).rules, getRulesHash(job));

  assert.deepEqual([list(mapped).rules, list(mapped, {}, partly).rules], [mappedHash, getRulesHash(plain)]);
  assert.deepEqual(Object.keys(list(script, {}, partly)), ["engine", "limits"]);
  assert.match(`${list(script).limits}`, /^(\S+=\d+ ?)+$/);
});

test("caveats name what is open about a trusted program", () => {
  const loader = buildJob("require(name)", { "v.txt": "" });
  const required = { rules: getRulesHash(loader), requester };
  assert.deepEqual([listCodes(loader, {}), listCodes(loader, required)], ["", "dataAsCode"]);
  assert.deepEqual([listCodes(election, {}), listCodes(election, {}, true)], ["rulesUnconfirmed", ""]);
});

test("a value that reads like a default's description isn't the default", () => {
  // A candidate may be called "nobody".
  const withdrawing = buildJob("stv@1.1", {}, { args: ["withdrawn=nobody"] });
  assert.equal(check(withdrawing, { settings: { withdrawn: "" } }), "otherSettings withdrawn");
  assert.equal(check(buildJob("stv@1.1"), { settings: { withdrawn: "nobody" } }), "otherSettings withdrawn");
});

test("a ready program's open choice is called a setting only if it is one", () => {
  const [caveat = assert.fail()] = listRuleCaveats(
    accept(buildJob("stv@1.1", { "votes.blt": "1,2\nAda,Bela\n" })),
    false,
  );
  assert.equal(describeCaveat(caveat, wording).clause, wording.caveats.rulesUnconfirmed(wording.topics.files).clause);
});
