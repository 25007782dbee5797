// What an organizer may add after the announcement, and what readers are then told.
import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { type Package, readDataNote, utf8, withDataNote } from "@quorate/core/internal";
import { findProgram, type Program } from "@quorate/programs";
import type { TableMapping } from "@quorate/tables/internal";
import { type LinkTableOptions, packageLinkJob } from "../../links/package-link-job.ts";
import { identifyProgram } from "../../programs/identify/identify-program.ts";
import { hashAnnouncement } from "../../programs/rules/announcement.ts";
import { ELECTION } from "../../testing/opened-link.ts";
import { isFailure } from "../findings.ts";
import { encodeAnnouncement, type LinkAnnouncement } from "../parse/announcement.ts";
import { describeCaveat } from "../verdict/describe-caveat.ts";
import { listTableFacts } from "../verdict/describe-tables.ts";
import { certificateWording } from "../wording/wording.ts";
import { compareJob } from "./compare-job.ts";

const MAPPING: TableMapping = { version: 1, columns: { 1: "First" }, unique: "ID", ignore: ["Notes"] };
const LINK: LinkAnnouncement = { ...ELECTION, settings: { candidates: "Ada; Bo; Zoé", seats: "1" }, mapping: MAPPING };
const UNMAPPED: LinkAnnouncement = { ...LINK, mapping: undefined };
const VOTES = "ID,First,Notes\na,Ada,\nb,Ada,\nc,Bo,\n";

const AMBIGUOUS = /can also be read in another way$/;

type Table = string | Uint8Array;

const toBytes = (table: Table): Uint8Array => (typeof table === "string" ? utf8(table) : table);
const latin1 = (text: string): Uint8Array => Uint8Array.from(text, (letter) => letter.charCodeAt(0));
const announce = (changes: Partial<TableMapping>): LinkAnnouncement => ({
  ...LINK,
  mapping: { ...MAPPING, ...changes },
});
const add = (changes: Partial<TableMapping>): LinkTableOptions => ({ mapping: { ...MAPPING, ...changes } });
const forge = (pkg: Package, from: string | RegExp, to: string): Package =>
  withDataNote(pkg, readDataNote(pkg)?.replace(from, to));

/** @returns The refusal's code, or the caveats' clauses and the lines about the table. */
async function check(
  pkg: Package,
  announcement: LinkAnnouncement,
  table?: Table,
  by: "link" | "hash" = "link",
  encoding?: string,
) {
  const { chainId, market, requester } = announcement;
  const job = { chainId, market, requester, pkg, program: identifyProgram(pkg), isWhole: true };
  const accepts = { chainId, market, table: table === undefined ? undefined : toBytes(table), encoding };
  const found = await compareJob(
    job,
    by === "link"
      ? { accepts, link: { announcement, results: [], place: "planned" } }
      : { accepts: { ...accepts, rules: hashAnnouncement(announcement).rules } },
  );
  if (isFailure(found)) return { verdict: found.code, facts: {} as Record<string, string> };

  const clauses = found.tableCaveats.map((caveat) => describeCaveat(caveat, certificateWording).clause);
  const facts = found.tables.tables.flatMap((one) => listTableFacts(one, certificateWording.tables));
  return { verdict: clauses.join("; ") || "green", facts: Object.fromEntries(facts.map(({ id, text }) => [id, text])) };
}

/** Runs a link. The verdict must be the same with and without the original. */
async function run(link: LinkAnnouncement, table: Table, added?: LinkTableOptions, by?: "hash") {
  const pkg = await packageLinkJob(link, toBytes(table), added);
  const [stated, proven] = [await check(pkg, link, undefined, by), await check(pkg, link, table, by)];
  assert.equal(proven.verdict, stated.verdict);
  return { ...stated, pkg };
}

describe("spellings", () => {
  const coded = `${VOTES}d,Bo (7),\ne,Bo (7),\n`;
  const spellings = { Bo: ["Bo (7)"] };

  test("an open question stops the link's job, and its error has a mapping that goes on", async () => {
    const error = await packageLinkJob(LINK, utf8(coded)).catch((thrown) => thrown);
    assert.equal(error.code, "USAGE_PROGRAM");

    const { verdict } = await run(LINK, coded, { mapping: JSON.parse(error.details.mapping) });
    assert.equal(verdict, `the organizer chose rules that weren't announced ("Bo (7)" counts as "Bo")`);
  });

  test("one that was announced, or that changes no ballot, is green", async () => {
    assert.equal((await run(announce({ spellings }), coded)).verdict, "green");
    assert.equal((await run(LINK, VOTES, add({ spellings }))).verdict, "green");
  });

  test("only the one that was added is named", async () => {
    const added = add({ spellings: { Bo: ["Bo (7)", "B."], overvote: ["over"] } });
    const { verdict } = await run(announce({ spellings }), `${coded}f,over,\n`, added);
    assert.match(verdict, /announced \("over" counts as several choices at one rank\)$/);
  });

  test("a confirmed text is green, and neither the job nor a link has it", async () => {
    const { verdict, pkg } = await run(LINK, coded, add({ confirmed: ["Bo (7)"] }));
    assert.equal(verdict, "green");
    assert.doesNotMatch(
      JSON.stringify([readDataNote(pkg), encodeAnnouncement(announce({ confirmed: ["Bo (7)"] }))]),
      /\(7/,
    );
  });

  test("an announced one can't be dropped or changed", async () => {
    for (const changes of [{ confirmed: ["Bo (7)"] }, { spellings: { Ada: ["Bo (7)"] } }])
      assert.equal((await run(announce({ spellings }), coded, add(changes))).verdict, "linkTable");
  });

  test("a rules hash without any gets the same verdicts", async () => {
    assert.match((await run(LINK, coded, add({ spellings }), "hash")).verdict, /"Bo \(7\)" counts as "Bo"/);
    assert.equal((await run(LINK, VOTES, add({ spellings }), "hash")).verdict, "green");
  });

  test("the original refutes a claim that one changed nothing", async () => {
    const { pkg } = await run(LINK, coded, add({ spellings }));
    const forged = forge(pkg, '"isConfirmed"', '"idleRules":["Bo (7)"],"isConfirmed"');
    assert.equal((await check(forged, LINK, coded)).verdict, "otherTableClaims");
  });
});

describe("IDs", () => {
  const shared = `${VOTES}${"nobody,Bo,\n".repeat(6)}`;
  const exemptIds = ["nobody"];

  test("readers see how many rows share one, but not which", async () => {
    const { verdict, facts, pkg } = await run(LINK, shared, add({ confirmed: ["nobody"] }));
    assert.equal(verdict, "green");
    assert.match(facts.tableSharedId ?? "", /^6 of 9 rows have the same ID/);
    assert.doesNotMatch(readDataNote(pkg) ?? "nobody", /nobody/);

    assert.equal((await check(forge(pkg, '"count":6', '"count":5'), LINK, shared)).verdict, "otherTableClaims");
  });

  test("exempting one is amber, unless that was announced", async () => {
    const { verdict, facts, pkg } = await run(LINK, shared, add({ exemptIds }));
    assert.match(verdict, /every row with the ID "nobody" counts/);
    assert.equal(facts.tableExemptRows, "6");
    assert.equal((await run(announce({ exemptIds }), shared)).verdict, "green");

    const forged = forge(pkg, '"exemptRows":6', '"exemptRows":1');
    assert.equal((await check(forged, LINK, shared)).verdict, "otherTableClaims");
  });

  test("an idle spelling doesn't excuse an ID with the same text", async () => {
    const { verdict } = await run(LINK, shared, add({ exemptIds, spellings: { Ada: exemptIds } }));
    assert.match(verdict, /every row with the ID "nobody" counts/);
  });

  test("an announced column always applies", async () => {
    const { verdict } = await run(LINK, shared, add({ unique: undefined, ignore: ["Notes", "ID"] }));
    assert.equal(verdict, "linkTable");
  });

  test("a stored count that couldn't read its times fits its original, with a caveat", async () => {
    const link = announce({ time: "Notes", ignore: [] });
    const write = (half: string) => `${VOTES}d,Ada,2027-01-05 3:04:05 ${half}\nd,Bo,2027-01-05 4:04:05 ${half}\n`;
    const stored = await packageLinkJob(
      link,
      utf8(write("?")),
      add({ time: "Notes", ignore: [], confirmed: ["Notes"] }),
    );

    const { verdict, facts } = await check(stored, link, write("p. m."));
    assert.match(verdict, AMBIGUOUS);
    assert.equal(facts.tableSecondVotes, "0 replaced and 2 void, as in your table.");
    assert.equal((await check(stored, link, write("?"))).verdict, "green");
  });
});

describe("unused columns", () => {
  const weighted = "ID,First,Notes,Shares\na,Ada,,1\nb,Ada,,2\nc,Bo,,90\n";

  test("one that is renamed or deleted is green, and readers see the new heading", async () => {
    const renamed = await run(LINK, VOTES.replace("Notes", "Remarks"));
    assert.deepEqual([renamed.verdict, renamed.facts.tableNewColumns], ["green", '"Remarks"']);
    assert.equal((await run(LINK, "ID,First\na,Ada\n")).verdict, "green");
  });

  test("a new one that could be a weight is named", async () => {
    assert.match((await run(LINK, weighted)).verdict, /\("Shares" could be a weight\)$/);
  });

  test("a job can't call it harmless, or pass over it", async () => {
    const { pkg } = await run(LINK, weighted);
    assert.equal((await check(forge(pkg, ',"couldBe":"weight"', ""), LINK, weighted)).verdict, "otherTableClaims");
    assert.equal((await check(forge(pkg, /"newColumns":\[.*?\]/, '"newColumns":[]'), LINK)).verdict, "linkTable");
  });

  test("a draw's list may have a new one too", async () => {
    const mapping = { version: 1, columns: { name: "Who" }, ignore: [] } as const;
    const draw = { ...LINK, program: findProgram("draw") as Program, settings: {}, mapping };
    assert.equal((await run(draw, "Who,Mail\nAda,a@x.org\nBo,b@x.org\n")).verdict, "green");
    assert.match((await run(draw, "Who,tickets\nAda,1\nBo,9\n")).verdict, /"tickets" could be a weight/);
  });
});

describe("a link without a mapping", () => {
  test("counts every row under the program's own headings", async () => {
    const { verdict, facts } = await run(UNMAPPED, "Email,1\na@x.org,Ada\nb@x.org,Bo\nb@x.org,Bo\n");
    assert.match(verdict, /\("Email" could identify voters\)$/);
    assert.match(facts.tableRows ?? "", /3 counted/);
  });

  test("needs a mapping for a grid, and the verdict names its direction", async () => {
    const grid = "Ada,Bo,Zoé\n1,2,3\n";
    await assert.rejects(packageLinkJob(UNMAPPED, utf8(grid)), { code: "USAGE_PROGRAM", message: /best rank/ });

    const ranking = { layout: "reversed", columns: ["Ada", "Bo", "Zoé"] } as const;
    const { verdict } = await run(UNMAPPED, grid, { mapping: { version: 1, columns: {}, ranking, ignore: [] } });
    assert.match(verdict, /\(1 is the worst rank\)/);
  });
});

describe("a stored count without an encoding", () => {
  const store = (link: LinkAnnouncement, ...names: readonly string[]): Promise<Package> =>
    packageLinkJob(link, utf8(write(...names)));
  const write = (...names: readonly string[]): string => VOTES + names.map((name, n) => `v${n},${name},\n`).join("");

  test("is green with an original in any single one", async () => {
    const stored = await store(LINK, "Zoé", "Zoé");
    const withRemark = (name: string): string => `${write(name, name).trimEnd()}${name.at(-1)}\n`;
    for (const name of ["Zo\xe9", "Zo\x8e"])
      assert.equal((await check(stored, LINK, latin1(withRemark(name)))).verdict, "green");
  });

  test("fits an original that mixes several, with a caveat", async () => {
    const link = { ...LINK, settings: { candidates: "Ada; Bo; Zoé; Иван", seats: "1" } };
    const stored = await store(link, "Zoé", "Zoé", "Zoé", "Иван");
    const mixed = ["Zo\xe9", "Zo\xc3\xa9", "Zo\x8e", "\xc8\xe2\xe0\xed"];

    assert.match((await check(stored, link, latin1(write(...mixed)))).verdict, AMBIGUOUS);
    assert.equal((await check(stored, link, latin1(write(...mixed.slice(1))))).verdict, "tableEncoding");
  });

  test("has that caveat for one ID in two encodings, or if it doesn't follow its link's", async () => {
    const twice = await packageLinkJob(LINK, utf8(`${VOTES}rené,Bo,\nrené,Bo,\n`));
    assert.match((await check(twice, LINK, latin1(`${VOTES}ren\xe9,Bo,\nren\xc3\xa9,Bo,\n`))).verdict, AMBIGUOUS);

    const link = announce({ encoding: "windows-1252" });
    assert.match((await check(await store(link, "Zoé"), link, latin1(write("Zo\x8e")))).verdict, AMBIGUOUS);
  });

  test("can't name an idle private filter so as to garble a candidate", async () => {
    const link = { ...LINK, settings: { candidates: "Ada; Bo; Ščur; Dvořák", seats: "1" } };
    const job = await packageLinkJob(link, utf8(write("Who", "Dvořák")), add({ confirmed: ["Who"] }));
    const forged = forge(job, /"unique":/g, '"privateFilters":{"Šèur":{"action":"skip","lines":[]}},"unique":');
    assert.equal((await check(forged, link, latin1(write("\x8a\xe8ur", "Dvo\xf8\xe1k")))).verdict, "tableEncoding");
  });

  test("is no excuse for a job to lose the votes of a spelling", async () => {
    const spellings = { Bo: ["Бо"] };
    const link = announce({ spellings });
    const job = await packageLinkJob(link, utf8(write("Who")), add({ spellings, confirmed: ["Who"] }));
    const original = latin1(write("\xc1\xee"));
    assert.equal((await check(job, link, original)).verdict, "tableEncoding");
    assert.match((await check(job, link, original, "link", "windows-1252")).verdict, AMBIGUOUS);
  });
});

describe("an encoding that wasn't announced", () => {
  const votes = latin1(`${VOTES}d,Zoé,\n`);

  test("is green if it gives the candidates' names", async () => {
    for (const by of [undefined, "hash"] as const)
      assert.equal((await run(LINK, votes, { encoding: "windows-1252" }, by)).verdict, "green");
  });

  test("is named if it takes a candidate's votes", async () => {
    const { verdict } = await run(LINK, votes, { ...add({ confirmed: ["Zoй"] }), encoding: "windows-1251" });
    assert.match(verdict, /\(the file's text encoding is "windows-1251"\)$/);
  });

  test("is named if it takes only some of them, or is UTF-8 for a file that isn't", async () => {
    const mixed = Buffer.concat([Buffer.from(`${VOTES}d,Zoé,\n`), latin1("e,Zoé,\n")]);
    for (const [table, encoding] of [
      [mixed, "windows-1252"],
      [mixed, "utf-8"],
      [votes, "utf-8"],
    ] as const) {
      const { verdict } = await run(LINK, table, { ...add({ confirmed: ["ZoÃ©", "Zo\ufffd"] }), encoding });
      assert.match(verdict, /text encoding/);
    }
  });

  test("is named if it replaces the link's", async () => {
    const { verdict } = await run(announce({ encoding: "macintosh" }), votes, { encoding: "windows-1252" });
    assert.match(verdict, /text encoding is "windows-1252"/);
  });

  test("stays green beside a write-in with an accent", async () => {
    const table = latin1(`${VOTES}d,Zoé,\ne,Jérôme,\n`);
    assert.equal(
      (await run(LINK, table, { ...add({ confirmed: ["Jérôme"] }), encoding: "windows-1252" })).verdict,
      "green",
    );
  });

  test("is named if it could hide a value that a filter keeps", async () => {
    const link = announce({ where: { Notes: { keep: ["Ja", "Gültig"], public: true } }, ignore: [] });
    const table = latin1("ID,First,Notes\na,Ada,Ja\nb,Bo,Gültig\n");

    assert.equal((await run(link, table, { encoding: "windows-1252" })).verdict, "green");
    assert.match((await run(link, table, { encoding: "windows-1251" })).verdict, /text encoding/);
  });

  test("is named if it drops some of the rows with a filter's only value", async () => {
    const link = announce({ where: { Notes: { keep: ["payé"], skip: ["refusé"], public: true } }, ignore: [] });
    const table = "ID,First,Notes\na,Ada,pay\xe9\nb,Bo,refus\xe9\n";
    assert.equal((await run(link, latin1(table), { encoding: "windows-1252" })).verdict, "green");

    for (const encoding of ["windows-1252", "utf-8"])
      assert.match((await run(link, latin1(`${table}c,Bo,pay\xc3\xa9\n`), { encoding })).verdict, /text encoding/);
  });

  test("is named if the original shows that it merges two voters' IDs", async () => {
    const table = latin1("ID,First,Notes\nÀ,Bo,\nà,Bo,\nb,Ada,\nc,Ada,\nd,Ada,\n");
    const pkg = await packageLinkJob(LINK, table, { encoding: "windows-1251" });
    assert.match((await check(pkg, LINK, table)).verdict, /text encoding/);
  });
});
