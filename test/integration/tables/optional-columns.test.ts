// What a link's verdict says about a column that a program reads whenever a table has it.
import assert from "node:assert/strict";
import { test } from "node:test";
import { type Package, utf8, withDataNote } from "@quorate/core/internal";
import { findProgram, type Program } from "@quorate/programs";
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
import {
  buildLink,
  buildResult,
  checkLinkResult,
  ELECTION,
  market,
} from "../../../packages/sdk/src/testing/opened-link.ts";
import { checkCertificate } from "../../../packages/sdk/src/verify/check-certificate.ts";
import { getRows, getSettings } from "./samples.ts";

function toMapping(names: readonly string[]): TableMapping {
  return { version: 1, columns: Object.fromEntries(names.map((name) => [name, name])), ignore: [] };
}

async function buildPackage(program: Program, text: string): Promise<Package> {
  const pkg = await examplePackage(program, { text, options: getSettings(program) });
  return program.name === "draw" ? { ...pkg, manifest: { ...pkg.manifest, args: getDrawArguments(BY_BEACON) } } : pkg;
}

/** Adds a record that says which columns were read, whether or not that's true. */
function withRecord(program: Program, pkg: Package, { columns }: TableMapping, isCopy: boolean): Package {
  const { file } = program.example;
  const original = isCopy ? NO_ORIGINAL : sha256(pkg.files.get(file) as Uint8Array).slice(2);
  const rows = getRows(program).length - 1;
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
