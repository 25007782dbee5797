import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { test } from "node:test";
import { MAX_BLOCK_BYTES, utf8, withDataNote } from "@quorate/core/internal";
import { findProgram } from "@quorate/programs";
import { seededRandom, testAddress, testHash } from "@quorate/testkit";
import { getDrawDigest } from "../chain/draws/registry.ts";
import { MAX_RESULTS } from "../chain/result-registry.ts";
import { PLACEHOLDERS } from "../programs/seed-placeholders.ts";
import { toFixedDraw } from "../programs/to-fixed-draw.ts";
import { examplePackage } from "../testing/example-package.ts";
import { BY_BEACON, DRAW, getDrawArguments } from "../testing/locked-draw.ts";
import { buildLink, buildResult, COUNT, ELECTION, type FoundResult, market } from "../testing/opened-link.ts";
import { scriptPackage } from "../testing/script-package.ts";
import { deflate, MAX_INFLATED_BYTES } from "../verify/parse/seal.ts";
import { organizerWording as warnings } from "./organizer-wording.ts";
import { isDataPublic, planResult, requireLockedList } from "./plan-result.ts";

const TEST_BEACON = warnings.caveat("the seed is from a test beacon, which anybody can predict");
const { requester } = market;
const pkg = await examplePackage(COUNT, { text: "1,2\nAda,Bela\nBela,\n" });
const more = await examplePackage(COUNT, { text: "1,2\nAda,Bela\nBela,\nBela,Ada\n" });

const RAFFLE = { ...ELECTION, program: DRAW, settings: { seats: "2" } };
const options = { seats: "2", seed: PLACEHOLDERS.number, from: PLACEHOLDERS.source };
const buildTrial = (names: string) => examplePackage(DRAW, { text: `name\n${names}\n`, options });
const planDraw = async (names: string, showsData?: boolean) =>
  planResult(buildLink(RAFFLE), {
    requester,
    pkg: await buildTrial(names),
    showsData,
  });

test("a first count shows its ballots, without a warning", async () => {
  assert.deepEqual(await planResult(buildLink(ELECTION), { requester, pkg }), { showsData: true, warnings: [] });
});

test("another account is stopped before it pays", async () => {
  await assert.rejects(planResult(buildLink(ELECTION), { requester: testAddress(5), pkg }), {
    code: "LINK_RULES_DIFFER",
  });
});

test("ballots that the link has counted need no payment, and others warn of the recount", async () => {
  const first = buildResult(pkg);
  const opened = buildLink(ELECTION, [first]);

  assert.equal((await planResult(opened, { requester, pkg })).published, first);
  assert.deepEqual(await planResult(opened, { requester, pkg: more }), {
    showsData: true,
    warnings: [warnings.ballotRecount],
  });
});

test("a count with hidden ballots is recognized by its result", async () => {
  const first = buildResult(pkg, "program", "Ada\n");
  const plan = (output: string) => planResult(buildLink(ELECTION, [first]), { requester, pkg, output: utf8(output) });

  assert.equal((await plan("Ada\n")).published, first);
  assert.equal((await plan("Bela\n")).published, undefined);
});

test("nothing is paid while a silent server may have the result, but a lost one can be counted again", async () => {
  const plan = (isCertain: boolean) => {
    const lost = { state: "missing", isCertain, hash: testHash(1), recordedAt: 1 } as const;
    return planResult(buildLink(ELECTION, [buildResult(more), lost]), { requester, pkg });
  };

  await assert.rejects(plan(false), { code: "LINK_NOT_FOUND" });
  assert.deepEqual((await plan(true)).warnings, [
    warnings.ballotRecount,
    warnings.caveat("the account recorded another result under this name, which this link can't show"),
  ]);
});

test("a draw that no beacon decides is stopped before payment", async () => {
  const trial = await buildTrial("Ada\nBela");
  const lockDigest = getDrawDigest(toFixedDraw(trial, ["seed", "from"]), "block");
  const differs = { code: "LINK_RULES_DIFFER", message: /with a beacon/ };

  await assert.rejects(planResult({ ...buildLink(RAFFLE), lockDigest }, { requester, pkg: trial }), differs);
  await assert.rejects(planResult(buildLink(RAFFLE), { requester, pkg: await examplePackage(DRAW) }), differs);
});

test("a full link takes no further result", async () => {
  const opened = buildLink(ELECTION, Array(MAX_RESULTS).fill(buildResult(pkg)));
  await assert.rejects(planResult(opened, { requester, pkg: more }), { code: "LINK_FULL" });
});

test("weighted ballots stay hidden, whatever a front end asks for", async () => {
  const weighted = await examplePackage(COUNT, { text: "1,ballots\nAda,176.3\nBela,2\n" });

  assert.deepEqual(await planResult(buildLink(ELECTION), { requester, pkg: weighted, showsData: true }), {
    showsData: false,
    warnings: [warnings.caveat("the data is hidden")],
  });
});

test("a list with contact details is hidden, unless the organizer says otherwise", async () => {
  assert.equal((await planDraw("Ada\nBela")).showsData, true);
  assert.equal((await planDraw("ada@club.example\nBela")).showsData, false);
  assert.equal((await planDraw("ada@club.example\nBela", true)).showsData, true);
});

test("a list that is too large for a link is hidden, with a warning", async () => {
  const names = randomBytes(1_100_000).toString("base64url");
  assert.deepEqual(await planDraw(names, true), { showsData: false, warnings: [warnings.tooLarge, TEST_BEACON] });
});

test("a result that is too large for a link is stopped before payment", async () => {
  const output = new Uint8Array(MAX_INFLATED_BYTES / 2);
  await assert.rejects(planResult(buildLink(ELECTION), { requester, pkg, output }), { code: "LINK_FULL" });
});

test("a job is found among all of a link's results, but not by a hidden one alone", async () => {
  const [hidden, own] = [buildResult(more, "result"), buildResult(pkg)];
  const bare = buildResult({ ...pkg, files: new Map([...pkg.files, ["more.csv", utf8("")]]) });
  const plan = (...results: FoundResult[]) => planResult(buildLink(ELECTION, results), { requester, pkg });

  assert.equal((await plan(hidden, buildResult(more), own)).published, own);
  assert.equal((await plan(hidden, bare)).published, undefined);
});

test("a draw is paid for once, whatever its list", async () => {
  const first = buildResult(await buildTrial("Ada\nBela"));
  const { published } = await planResult(buildLink(RAFFLE, [first]), { requester, pkg: await buildTrial("Cy\nDev") });
  assert.equal(published, first);
});

test("a draw that has its seed needs the link's name", async () => {
  const { manifest, files } = await buildTrial("Ada\nBela");
  const drawn = { manifest: { ...manifest, args: getDrawArguments(BY_BEACON, { seats: "2" }) }, files };
  const plan = (name: string) => planResult(buildLink({ ...RAFFLE, name }), { requester, pkg: drawn });

  assert.equal((await plan(BY_BEACON.id.name)).showsData, true);
  await assert.rejects(plan("June raffle"), { code: "LINK_RULES_DIFFER" });
});

test("warns of tickets that a link doesn't announce, and stops them if it has a mapping", async () => {
  const job = { requester, pkg: await examplePackage(DRAW, { text: "name,tickets\nAda,9\nBela,1\n", options }) };
  const mapping = { version: 1, columns: { name: "name" }, ignore: [] } as const;

  assert.deepEqual((await planResult(buildLink(RAFFLE), job)).warnings, [
    warnings.caveat("the data has the column tickets, which wasn't announced"),
    TEST_BEACON,
  ]);
  await assert.rejects(planResult(buildLink({ ...RAFFLE, mapping }), job), { code: "LINK_RULES_DIFFER" });
});

test("a job whose record no reader could check is stopped before payment", async () => {
  const noted = withDataNote(pkg, JSON.stringify({ version: 99 }));

  await assert.rejects(planResult(buildLink(ELECTION), { requester, pkg: noted }), { code: "LINK_RULES_DIFFER" });
});

test("only the data of a count or a draw is public by default", async () => {
  const totals = await examplePackage(findProgram("totals") ?? assert.fail());
  assert.deepEqual([totals, scriptPackage("")].map(isDataPublic), [false, false]);
});

test("data is hidden if it only fits a link without the result", async () => {
  const half = randomBytes(600_000);
  const job = { requester, pkg: await buildTrial(half.toString("base64url")), output: half, showsData: true };
  assert.deepEqual(await planResult(buildLink(RAFFLE), job), {
    showsData: false,
    warnings: [warnings.tooLarge, TEST_BEACON],
  });
});

test("a link's winners only answer a call with the list that was locked", async () => {
  const [locked, other] = [await buildTrial("Ada\nBela"), await buildTrial("Cy\nDev")];
  const lockDigest = getDrawDigest(toFixedDraw(locked, ["seed", "from"]), "drand quicknet");
  const opened = { ...buildLink(RAFFLE), lockDigest };

  requireLockedList(opened, locked);
  assert.throws(() => requireLockedList(opened, other), { code: "LINK_RULES_DIFFER" });
});

test("an organizer is warned of other draws, and of data that a link hides by default", async () => {
  const { warnings: list } = await planResult(
    { ...buildLink(RAFFLE), otherDraws: 2 },
    { requester, pkg: await buildTrial("ada@club.example\nBela") },
  );

  const clauses = ["the data is hidden", "this account has also locked 2 other draws"];
  assert.deepEqual(
    list.filter((warning) => warning !== TEST_BEACON),
    clauses.map(warnings.caveat),
  );
});

test("a list in another alphabet is measured as its link would hold it", async () => {
  const random = seededRandom(113);
  const toName = (): string =>
    Array.from({ length: 16 }, () => String.fromCodePoint(0x430 + random.integer(0, 31))).join("");
  const list = Array.from({ length: 62_000 }, toName).join("\n");
  const trial = await buildTrial("Ada\nBela");
  const [file = ""] = [...trial.files.keys()].filter((name) => name !== trial.manifest.program);
  const bytes = utf8(`name\n${list}\n`);

  const pkg = { ...trial, files: new Map(trial.files).set(file, bytes) };
  const { showsData } = await planResult(buildLink(RAFFLE), { requester, pkg });
  assert.deepEqual([(await deflate(bytes)).length < MAX_BLOCK_BYTES - 65_536, showsData], [true, false]);
});
