import assert from "node:assert/strict";
import { it } from "node:test";
import { readDataNote, utf8 } from "@quorate/core/internal";
import { findProgram, type Program } from "@quorate/programs";
import { engines } from "@quorate/sandbox/internal";
import { checkCertificate } from "@quorate/sdk";
import { writeAnnouncement } from "@quorate/sdk/internal";
import { loadProgram } from "@quorate/sdk/node";
import { makePackage } from "@quorate/sdk/steps";
import { mockJobMarket } from "@quorate/sdk/testing";
import type { TableMapping } from "@quorate/tables/internal";
import { buildParts } from "../build-parts.ts";
import { emptyDraft } from "../draft.ts";
import { openSheet } from "./sheet.ts";

const market = mockJobMarket();
const program = findProgram("stv@1.1") as Program;
const args = "seats=1";

const VOTES =
  "Email,First,Second\nann@x.example,Tower,\nbo@x.example,Park,Tower\ncy@x.example,Harbor,\ndi@x.example,Park,\n";
const mapping: TableMapping = { version: 1, columns: { 1: "First", 2: "Second" }, ignore: ["Email"] };

/** Fills in the form, and checks its job against its announcement, without and with the original. */
async function count(text: string, given?: TableMapping) {
  const sheet = await openSheet({ name: "votes.csv", bytes: utf8(text) }, { example: "stv@1.1" });
  const key = sheet.prepare({}, args, []).shown?.key ?? "";
  const { sent, shown, locate } = sheet.prepare({}, args, [], given && { key, mapping: given, isAccepted: true });
  assert.ok(sent);

  const files = { ...sent, program: { name: "stv.js", bytes: utf8(await program.source()) } };
  const parts = buildParts({ ...emptyDraft, args }, files, engines);
  assert.ok(parts.problems === undefined);

  const announcement = writeAnnouncement({ program, settings: { seats: "1" }, ...shown?.announced });
  const certificate = market.certificate("1\n", {
    prepared: makePackage({ manifest: parts.manifest, files: parts.files }),
  });
  const check = async (table: Uint8Array | undefined): Promise<string> => {
    const accepts = {
      ...market.accepts,
      providers: market.providers,
      requester: market.requester,
      rules: announcement.slice(-66),
      table,
    };
    const { verdict, caveats } = await checkCertificate(certificate, { client: market.client, accepts });
    return [verdict, ...caveats.map(({ id, reason }) => reason ?? id)].join();
  };

  const verdicts = [await check(undefined), await check(utf8(text))];
  return { key, announcement, verdicts, locate, note: sent.note, copy: new TextDecoder().decode(sent.data[0]?.bytes) };
}

it("sends ballots sorted, and still meets the announcement and the original", async () => {
  const plain = "1,2\nTower,\nPark,Tower\nHarbor,\nPark,\n";
  for (const { copy, verdicts, locate } of [await count(VOTES, mapping), await count(plain)]) {
    assert.equal(copy, "1,2\nHarbor,\nPark,\nPark,Tower\nTower,\n");
    assert.deepEqual(verdicts, ["accepted", "accepted"]);
    assert.equal(locate?.("line 2 and line 5"), "line 4 and line 2");
  }
});

it("applies a mapping and its announcement to headings in other letter case", async () => {
  const [first, next] = [
    await count(VOTES, mapping),
    await count(VOTES.replace("Email,First", "EMAIL,first"), mapping),
  ];
  assert.deepEqual([next.key, next.announcement, next.verdicts], [first.key, first.announcement, first.verdicts]);
});

it("leaves out one voter without naming anyone, and readers are warned", async () => {
  const Email = { keep: ["ann@x.example", "bo@x.example", "di@x.example"], skip: ["cy@x.example"] };
  const { announcement, note, copy, verdicts } = await count(VOTES, { ...mapping, where: { Email }, ignore: [] });

  assert.doesNotMatch(announcement + note + copy, /example|Harbor/);
  assert.deepEqual(verdicts, ["accepted,tableRows", "accepted,tableRows"]);
});

it("a private filter changes no announcement, even if the headings are in other letter case", async () => {
  const where = { Email: { keep: ["ann@x.example", "bo@x.example"], public: false } };
  const picked = await count(VOTES.replace("Email,First", "EMAIL,first"), { ...mapping, where, ignore: [] });

  assert.equal(picked.announcement, (await count(VOTES, mapping)).announcement);
  assert.deepEqual(picked.verdicts, ["accepted,tableRows", "accepted,tableRows"]);
});

it("announces a stated total instead of the line that the user was asked about", async () => {
  const file = { name: "t.csv", bytes: utf8("Shop,Net\nNorth,60\nSouth,45\n,105\n") };
  const sheet = await openSheet(file, { example: "totals", reading: { skipLines: [4] } });
  const { key, mapping: proposal, view } = sheet.prepare({}, "", []).shown ?? assert.fail();
  const mapped = { key, mapping: { ...proposal, endsWithTotal: true }, isAccepted: true };
  const { sent, shown } = sheet.prepare({}, "", [], mapped);

  assert.deepEqual([view.totalLine, shown?.announced.skipLines, shown?.view.counted], [4, undefined, 2]);
  assert.doesNotMatch(sent?.note ?? "skipLines", /skipLines/);
});

it("a count with candidates sends what the SDK sends, and reads its table again when they change", async () => {
  const text = `${VOTES}ann@x.example,Total,=1/0\n`;
  const sheet = await openSheet({ name: "votes.csv", bytes: utf8(text) }, { example: "stv@1.2" });
  const settings = { candidates: "Harbor; Park; Tower", seats: "1" };
  const stated = `candidates=${settings.candidates}\nseats=1`;
  assert.notEqual(sheet.keyOf(stated), sheet.keyOf(args));

  const unique = { ...mapping, unique: "Email", ignore: [] };
  const key = sheet.prepare({}, stated, []).shown?.key ?? "";
  const { sent, shown } = sheet.prepare({}, stated, [], { key, mapping: unique, isAccepted: true });
  assert.equal(shown?.view.counted, 3);

  const loaded = await loadProgram({
    program: "stv",
    settings,
    files: { "votes.csv": text },
    table: { mapping: unique },
  });
  assert.deepEqual(sent?.data[0]?.bytes, loaded.files.get("votes.csv"));
  assert.deepEqual(JSON.parse(sent?.note ?? "").tables, JSON.parse(readDataNote(loaded) ?? "").tables);
});
