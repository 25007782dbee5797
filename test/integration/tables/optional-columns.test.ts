// Holds a link's verdict against what each ready program really reads, however its table was saved.
import assert from "node:assert/strict";
import { test } from "node:test";
import { type Package, utf8, withDataNote } from "@quorate/core/internal";
import { findProgram, type Program, programs } from "@quorate/programs";
import { runPackage } from "@quorate/sandbox";
import type { TableMapping } from "@quorate/tables/internal";
import { type PublicClient, sha256 } from "viem";
import { getDrawDigest } from "../../../packages/sdk/src/chain/draws/registry.ts";
import { loadProgram } from "../../../packages/sdk/src/load/load-program.ts";
import { NO_ORIGINAL, serializeRecord } from "../../../packages/sdk/src/programs/tables/record.ts";
import { toFixedDraw } from "../../../packages/sdk/src/programs/to-fixed-draw.ts";
import { examplePackage } from "../../../packages/sdk/src/testing/example-package.ts";
import {
  BY_BEACON,
  COMMITTED_AT,
  createDrawChain,
  DRAW,
  getDrawArguments,
  SEED_TIME,
} from "../../../packages/sdk/src/testing/locked-draw.ts";
import { buildLink, buildResult, ELECTION, market } from "../../../packages/sdk/src/testing/opened-link.ts";
import { checkCertificate } from "../../../packages/sdk/src/verify/check-certificate.ts";
import { checkLinkResult } from "../../../packages/sdk/src/verify/check-link.ts";

type Rows = readonly (readonly string[])[];

const [ONE, TWO, THREE, FOUR] = ["1", "2", "3", "4"].map((digit) => `0x${digit.repeat(40)}`);

/** Each program's optional column comes last. */
const TABLES: Readonly<Record<string, string>> = {
  draw: "name,tickets|Ada,1|Bela,2|Chidi,900",
  stv: "1,2,ballots|Ada,Bela,1|Ada,Chidi,4|Bela,Daria,2|Bela,Ada,9|Bela,Chidi,1",
  "reward-root": `account,amount,beneficiary|${ONE},12,${THREE}|${TWO},30,${FOUR}`,
  tender: "bidder,quality,price|Harbor,75,1200|Pier,80,1000",
  "price-index": "period,item,price,quantity|2026,Bread,3,100|2026,Milk,1,200|2027,Bread,4,90|2027,Milk,2,220",
  totals: "group,amount|Ada,7|Bela,8|Ada,6",
  chart: "name,amount|Monday,120|Tuesday,95",
};

const join = (rows: Rows, mark = ",", end = "\n"): string => rows.map((cells) => cells.join(mark) + end).join("");
const quote = (rows: Rows): Rows => rows.map((cells) => cells.map((cell) => `"${cell}"`));
const rename = ([heading = [], ...rows]: Rows, change: (name: string) => string): Rows => [
  heading.with(-1, change(heading.at(-1) ?? "")),
  ...rows,
];
const toFullWidth = (name: string): string =>
  name.replace(/./g, (letter) => String.fromCharCode(letter.charCodeAt(0) + 0xfee0));

/** Ways in which spreadsheets save a table. */
const USUAL: Readonly<Record<string, (rows: Rows) => string>> = {
  plain: (rows) => join(rows),
  "with a BOM and CRLF": (rows) => `\ufeff${join(rows, ",", "\r\n")}`,
  "with semicolons and quotes": (rows) => join(quote(rows), ";"),
  "below sep=,": (rows) => `sep=,\n${join(rows)}`,
};

const WAYS: typeof USUAL = {
  ...USUAL,
  "with tabs and CR": (rows) => join(rows, "\t", "\r"),
  "with bars": (rows) => `sep=|\n${join(rows, "|")}`,
  "below a BOM and a quoted SEP=;": (rows) => `\ufeff"SEP=;" \r\n${join(rows, ";", "\r\n")}`,
  "below a comma": (rows) => `,\n${join(rows)}`,
  "below empty quotes": (rows) => `"";" "\n${join(rows, ";")}`,
  "below many empty lines": (rows) => "\n".repeat(70_000) + join(rows),
  "below a heading without it": (rows) => `${rows[0]?.slice(0, -1).join()}\n${join(rows)}`,
  "above a heading without it": ([heading = [], ...rows]) => join([heading, heading.with(-1, "1"), ...rows]),
  "in capitals": (rows) => join(rename(rows, (name) => ` ${name.toUpperCase()} `)),
  "with a line break in its name": (rows) => join(rename(rows, (name) => `"${name.replace(/./, "$&\n")}"`)),
  "with an invisible letter": (rows) => join(rename(rows, (name) => name.replace(/./, "$&\u200b"))),
  "in wide letters": (rows) => join(rename(rows, toFullWidth)),
  "under another name": (rows) => join(rename(rows, () => "Weight")),
};

function listOptional({ columns }: Program): readonly string[] {
  return columns.flatMap(({ name, isOptional, seriesUpTo }) => (isOptional && seriesUpTo === undefined ? name : []));
}

function toMapping(names: readonly string[]): TableMapping {
  return { version: 1, columns: Object.fromEntries(names.map((name) => [name, name])), ignore: [] };
}

function getSettings({ example, options }: Program): Readonly<Record<string, string>> {
  // Only that tree has beneficiaries.
  return options.some(({ name }) => name === "tree") ? { ...example.options, tree: "packed" } : example.options;
}

async function buildPackage(program: Program, text: string): Promise<Package> {
  const pkg = await examplePackage(program, { text, options: getSettings(program) });
  return program.name === "draw" ? { ...pkg, manifest: { ...pkg.manifest, args: getDrawArguments(BY_BEACON) } } : pkg;
}

/** Adds a record that says which columns were read, whether or not that's true. */
function withRecord(program: Program, pkg: Package, { columns }: TableMapping, isCopy: boolean): Package {
  const { file } = program.example;
  const original = isCopy ? NO_ORIGINAL : sha256(pkg.files.get(file) as Uint8Array).slice(2);
  const rows = (TABLES[program.name] as string).split("|").length - 1;
  const table = { file, original, choices: { columns }, isConfirmed: true, rows, leftOut: 0 };
  return withDataNote(pkg, serializeRecord({ options: { columns }, tables: [table] }));
}

/** A chain on which the package's list is the account's only draw. */
function lockList(pkg: Package): PublicClient {
  const chain = createDrawChain(BY_BEACON, {}, market.client);
  const commitment = [getDrawDigest(toFixedDraw(pkg, ["seed", "from"]), BY_BEACON.beacon), COMMITTED_AT, SEED_TIME, 1n];
  const readContract = async (call: { functionName: string }) =>
    call.functionName === "commitments" ? commitment : await chain.readContract(call as never);
  return { ...chain, readContract } as PublicClient;
}

/** Empty if the verdict is green. */
async function listObjections(program: Program, pkg: Package, mapping?: TableMapping): Promise<readonly string[]> {
  const isDraw = program.name === "draw";
  const settings = isDraw ? {} : getSettings(program);
  const result = buildResult(pkg);
  const link = buildLink({ ...ELECTION, name: BY_BEACON.id.name, program, settings, mapping }, [result]);
  const client = isDraw ? lockList(pkg) : market.client;
  const reader = { client, accepts: market.accepts, knownProviders: market.providers };

  const { verdict, caveats } = await checkLinkResult(link, result, reader);
  return verdict === "accepted" ? caveats.map(({ id, reason }) => reason ?? id) : [verdict];
}

async function succeeds(pkg: Package): Promise<boolean> {
  return (await runPackage(pkg)).kind === "ok";
}

for (const program of programs.filter((each) => listOptional(each).length > 0)) {
  const title = `${program.name}@${program.version}`;
  const rows = (TABLES[program.name] ?? "").split("|").map((line) => line.split(","));
  const [heading = []] = rows;
  const [announced, unannounced] = [toMapping(heading), toMapping(heading.slice(0, -1))];

  test(`a link to ${title} is only green if it announces the columns that the program read`, async () => {
    assert.deepEqual(listOptional(program), heading.slice(-1));
    const spoiled = rows.map((cells) => (cells === heading ? cells : cells.with(-1, "x")));

    const read: string[] = [];
    for (const [way, save] of Object.entries(WAYS)) {
      const pkg = await buildPackage(program, save(rows));
      if (!(await succeeds(pkg))) continue;

      // Only a program that reads the column minds what's in it.
      const isRead = !(await succeeds(await buildPackage(program, save(spoiled))));
      if (isRead) read.push(way);

      const wrong = isRead ? unannounced : announced;
      for (const job of [pkg, withRecord(program, pkg, wrong, true), withRecord(program, pkg, wrong, false)]) {
        assert.notDeepEqual(await listObjections(program, job, wrong), [], way);
        if (isRead) assert.notDeepEqual(await listObjections(program, job), [], way);
      }
    }
    assert.deepEqual(read.slice(0, 4), Object.keys(USUAL));
  });

  test(`an honest link to ${title} is green`, async () => {
    const [{ file }, settings] = [program.example, getSettings(program)];
    for (const [way, save] of Object.entries(USUAL)) {
      for (const name of [heading.at(-1) as string, "Other"]) {
        const mapping = { ...announced, columns: { ...announced.columns, [heading.at(-1) as string]: name } };
        const files = { [file]: utf8(save(rename(rows, () => name))) };
        const loaded = await loadProgram({ program: title, settings, files, table: { mapping } });
        const { args } = (await buildPackage(program, "")).manifest;
        const pkg = { files: loaded.files, manifest: { ...loaded.manifest, args } };
        assert.deepEqual(await listObjections(program, pkg, mapping), [], `${name} ${way}`);
      }
    }
  });
}

test("a list without tickets is green without a mapping", async () => {
  for (const [way, save] of Object.entries(USUAL))
    assert.deepEqual(
      await listObjections(DRAW, await buildPackage(DRAW, save([["name"], ["Ada"], ["Bela"]]))),
      [],
      way,
    );
});

test("tickets below a line that the program skips are named", async () => {
  for (const line of ["sep=,", ","]) {
    const pkg = await buildPackage(DRAW, `${line}\nname,tickets\nAda,1\nBela,900\n`);
    assert.ok((await listObjections(DRAW, pkg)).includes("otherColumns"), line);
    assert.deepEqual(await listObjections(DRAW, pkg, toMapping(["name"])), ["refused"], line);
  }
});

test("a mapping's encoding doesn't hide the tickets of a list that is saved as UTF-8", async () => {
  const [announced, unannounced] = [["name", "tickets"], ["name"]].map(
    (names): TableMapping => ({ ...toMapping(names), encoding: "utf-16le" }),
  );
  const { args } = (await buildPackage(DRAW, "")).manifest;

  // Only an even number of bytes can be mistaken for UTF-16.
  for (const end of ["\n", "\n\n"]) {
    const files = { "list.csv": utf8(`name,tickets\nÄda,1\nBéla,900${end}`) };
    const loaded = await loadProgram({
      program: "draw",
      settings: getSettings(DRAW),
      files,
      table: { mapping: announced },
    });
    const pkg = { files: loaded.files, manifest: { ...loaded.manifest, args } };
    assert.deepEqual(await listObjections(DRAW, pkg, announced), []);
    assert.deepEqual(await listObjections(DRAW, pkg, unannounced), ["refused"]);
  }
});

test("a BLT file in Windows-1252 is green", async () => {
  const program = findProgram("stv@1.1") ?? assert.fail();
  const ballots = Buffer.from('3 1\n4 1 2 0\n2 2 3 0\n0\n"Ada"\n"Béla"\n"Chidi"\n"Board"\n', "latin1");
  const pkg = await loadProgram({ program: "stv@1.1", settings: getSettings(program), files: { "a.blt": ballots } });
  assert.deepEqual(await listObjections(program, pkg), []);
});

test("a record can't stand in for announced tickets that the list lacks", async () => {
  const mapping = toMapping(["name", "tickets"]);
  const pkg = withRecord(DRAW, await buildPackage(DRAW, "name\nAda\nBela\nChidi\n"), mapping, true);
  assert.deepEqual(await listObjections(DRAW, pkg, mapping), ["refused"]);
});

test("a certificate's check prints an optional column that the job's record leaves out", async () => {
  const pkg = await buildPackage(DRAW, "sep=,\nname,tickets\nAda,1\nBela,2\nChidi,900\n");
  const copy = await buildPackage(DRAW, "name,tickets\nAda,1\nBela,2\nChidi,900\n");

  for (const job of [pkg, withRecord(DRAW, copy, toMapping(["name"]), true)]) {
    const reader = { client: lockList(job), accepts: market.accepts, knownProviders: market.providers };
    const { ruleFacts = [] } = await checkCertificate(buildResult(job).certificate, reader);
    assert.equal(ruleFacts.find(({ id }) => id === "tableColumns")?.text, '"name" → name; "tickets" → tickets');
  }
});
