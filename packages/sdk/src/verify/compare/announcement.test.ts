import assert from "node:assert/strict";
import { test } from "node:test";
import { type Package, utf8, withDataNote } from "@quorate/core/internal";
import type { TableMapping } from "@quorate/tables/internal";
import { listAnnouncedSettings, listTableRules } from "../../links/describe-rules.ts";
import { identifyProgram } from "../../programs/identify/identify-program.ts";
import { encodeTableRecord } from "../../programs/tables/write-record.ts";
import { examplePackage } from "../../testing/example-package.ts";
import { buildJob } from "../../testing/identified-job.ts";
import { BY_BEACON, BY_BLOCK, DRAW, getDrawArguments } from "../../testing/locked-draw.ts";
import { COUNT, ELECTION } from "../../testing/opened-link.ts";
import { isFailure } from "../findings.ts";
import type { LinkAnnouncement } from "../parse/announcement.ts";
import { compareJob } from "./compare-job.ts";
import { hasAnnouncedName } from "./link.ts";
import { compareColumns } from "./optional-columns.ts";

const RAFFLE = { ...ELECTION, name: BY_BEACON.id.name, program: DRAW, settings: { seats: "2" } };
const Status = { keep: ["Paid"], skip: ["Test"], public: true };
const MAPPING: TableMapping = { version: 1, columns: { 1: "First" }, unique: "ID", where: { Status }, ignore: [] };

const { manifest, files } = await examplePackage(COUNT);
const program = { manifest, files: new Map([[manifest.program, files.get(manifest.program) as Uint8Array]]) };
const withMapping = (changes: Partial<TableMapping>): Package =>
  withDataNote(program, encodeTableRecord({ mapping: { ...MAPPING, ...changes } }, []));

function compare(pkg: Package, announcement: LinkAnnouncement = { ...ELECTION, mapping: MAPPING }) {
  const { chainId, market, requester } = announcement;
  const job = { chainId, market, requester, pkg, program: identifyProgram(pkg), isWhole: true };
  return compareJob(job, { accepts: { chainId, market }, link: { announcement, results: [], place: 0 } });
}

test("a job with the announced mapping follows its link", async () => {
  assert.ok(!isFailure(await compare(withMapping({}))));
});

for (const [what, changes, topic] of [
  ["keeps other values", { where: { Status: { ...Status, keep: ["Paid", "Test"] } } }, "filters"],
  ["skips other values", { where: { Status: { ...Status, skip: ["Late"] } } }, "filters"],
  ["has no filter", { where: {} }, "filters"],
  ["lets a voter's latest ballot count", { time: "At" }, "columns"],
  ["identifies voters otherwise", { unique: "Email" }, "columns"],
] as const) {
  test(`a job that ${what} differs in its ${topic}`, async () => {
    assert.deepEqual(await compare(withMapping(changes)), { state: "refused", code: "linkTable", topics: [topic] });
  });
}

test("a job has to keep and skip the announced lines", async () => {
  for (const lines of [{ keepLines: [2] }, { skipLines: [2] }])
    assert.partialDeepStrictEqual(await compare(program, { ...ELECTION, ...lines }), { topics: ["lines"] });
});

test("the table isn't blamed if other rules differ too", async () => {
  const pkg = withMapping({ time: "At" });
  const engine = { ...manifest.engine, version: "0.32.0+99" };
  assert.partialDeepStrictEqual(await compare({ ...pkg, manifest: { ...pkg.manifest, engine } }), {
    code: "linkOther",
  });
});

test("the announced program doesn't count if something could change it", async () => {
  const altered = { ...program, manifest: { ...manifest, env: { A: "1" } } };
  assert.partialDeepStrictEqual(await compare(altered), { code: "linkProgram", title: COUNT.title });
});

test("a draw has the announced name only with a beacon", () => {
  const sources = [BY_BEACON, { ...BY_BEACON, id: { name: "June raffle" } }, BY_BLOCK, "dice"];
  const hasName = (source: (typeof sources)[number]) =>
    hasAnnouncedName(RAFFLE, { manifest: { ...manifest, args: getDrawArguments(source) }, files });
  assert.deepEqual(sources.map(hasName), [true, false, false, false]);
});

test("lists every setting that a link fixes, and no seed", () => {
  assert.deepEqual(listAnnouncedSettings(RAFFLE), [
    { name: "seats", value: "2", isDefault: false },
    { name: "total-line", value: "refuse", isDefault: true },
    { name: "twice", value: "refuse", isDefault: true },
  ]);
});

test("shows what each filter keeps and skips", () => {
  const where = { Status, Shop: { keep: ["North"], public: true } };
  const rules = listTableRules({ ...ELECTION, mapping: { ...MAPPING, where } });

  assert.deepEqual(
    rules.map(({ id }) => id),
    ["tableTies", "tableColumns", "tableVoters", "tableFilter", "tableSkipped"],
  );
  assert.match(rules.at(-1)?.text ?? "", /^.Status. = .Test.$/);
  assert.deepEqual(listTableRules(RAFFLE), []);
});

test("says which ballot counts, who leaves first, and how ballots are read", () => {
  const describe = (changes?: Partial<TableMapping>): string =>
    listTableRules({ ...ELECTION, mapping: changes && { ...MAPPING, ...changes } })
      .map(({ text }) => text)
      .join("\n");

  assert.match(describe(), /leaves first\.\nEvery row counts, even a voter's second one\.$/);
  assert.match(describe({}), /"ID" identifies voters\. .* conflicting ones are all void/);
  assert.match(describe({ time: "At" }), /latest ballot counts, going by "At"/);
  assert.match(describe({ ranking: { layout: "reversed", columns: ["Ada"] } }), /1 is the worst rank: "Ada"/);
  assert.match(
    describe({ spellings: { Ada: ["A."], overvote: ["over"] } }),
    /"A\." counts as "Ada"; "over" counts as several choices at one rank/,
  );
});

test("only a link without a mapping leaves weights open by saying how they're shown", async () => {
  const list = async (announcement: LinkAnnouncement, heading: string, source = "") => {
    const job = buildJob(announcement.program.name, {
      "t.csv": `${heading}\n${heading.includes(",") ? "Ada,2" : "Ada"}\n`,
    });
    const settings = { "weighted-ballots": "hidden" };
    const { differing } = await compareColumns(
      { ...announcement, settings },
      { ...job, files: new Map(job.files).set("main.js", utf8(source)) },
    );
    return differing;
  };

  assert.deepEqual(await list(ELECTION, "1,ballots"), []);
  assert.deepEqual(await list({ ...ELECTION, mapping: MAPPING }, "1,ballots"), ["ballots"]);
  assert.deepEqual(await list(RAFFLE, "name,tickets"), ["tickets"]);
  assert.deepEqual(await list(RAFFLE, "name", "tickets"), []);
});
