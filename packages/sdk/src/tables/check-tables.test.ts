import assert from "node:assert/strict";
import { test } from "node:test";
import { type Package, readDataNote, utf8, withDataNote } from "@quorate/core";
import type { CertificateAccepts } from "../certificates/accepts.ts";
import type { CertificateShows } from "../certificates/certificate.ts";
import { checkCertificate } from "../certificates/check-certificate.ts";
import type { JobClient } from "../jobs/client.ts";
import { identifyBatch, identifyJob } from "../jobs/engine/identity.ts";
import { loadProgram } from "../load/load-program.ts";
import type { TableOptions } from "../load/types.ts";
import { mockJobMarket } from "../mock/index.ts";
import { resolveJobOptions } from "../requester/request/job-options.ts";
import { makePackage } from "../requester/request/make-package.ts";
import { hashRules } from "../rules/hash-rules.ts";

const market = mockJobMarket();
const GIFTS = "Shop,Net,Status,Remark\nNorth,60,Paid,a\nNorth,400,Refunded,b\nSouth,45,Paid,c\n";
const mapping = {
  version: 1,
  columns: { group: "Shop", amount: "Net" },
  where: { Status: { keep: ["Paid"], skip: ["Refunded"] } },
  ignore: ["Remark"],
} as const;

const load = (table: TableOptions, text = GIFTS) =>
  loadProgram({ program: "totals@1.2", files: { "t.csv": text }, table });
const announce = async (table: TableOptions) => hashRules(await loadProgram({ program: "totals@1.2", table })).hash;

function check(pkg: Package, accepts: Partial<CertificateAccepts> = {}, shows?: CertificateShows) {
  return checkCertificate(market.certificate("1\n", { prepared: makePackage(pkg), shows }), {
    client: market.client,
    accepts: { ...market.accepts, providers: market.providers, ...accepts },
  });
}

/** The caveats of an accepted job, or else the verdict's sentence. */
async function judge(...parameters: Parameters<typeof check>): Promise<string> {
  const { verdict, sentence, caveats } = await check(...parameters);
  return verdict === "accepted" ? caveats.map(({ id, reason }) => reason ?? id).join() : sentence;
}

test("a certificate with the data says which columns and how many rows were left out", async () => {
  const checked = await check(await load({ mapping }));
  const facts = Object.fromEntries(checked.ruleFacts?.map(({ label, text }) => [label, text]) ?? []);
  assert.match(checked.sentence, /Totals by group 1\.2, but the requester chose how the table was read\.$/);
  assert.match(facts["Original table"] ?? "", /says the requester/);
  assert.deepEqual(
    [facts["Columns left out"], facts["Only rows with"], facts.Rows],
    ['"Remark"', '"Status" = "Paid"', "2 counted, 1 left out"],
  );
  assert.doesNotMatch(JSON.stringify(checked), /Refunded/);
});

test("a certificate says if nobody confirmed the mapping", async () => {
  assert.equal(await judge(await load({ columns: { group: "Shop" } })), "tableGuessed");
});

test("a certificate that hides the data hides the mapping, and still proves the other rules", async () => {
  const pkg = await load({ mapping });
  const [one, other] = [await check(pkg, {}, "program"), await check(pkg, {}, "program")];
  const plain = await check(await load({}, "group,amount\nA,1\n"), {}, "program");
  assert.deepEqual([one.sentence, one.facts, one.ruleFacts], [plain.sentence, plain.facts, plain.ruleFacts]);
  assert.match(readDataNote(one.package as Package) ?? "", /^sealed:/);
  assert.notEqual(readDataNote(one.package as Package), readDataNote(other.package as Package));

  const rules = await announce({ mapping });
  const changed = { ...pkg, manifest: { ...pkg.manifest, args: ["decimal=comma"] } };
  assert.equal(await judge(pkg, { rules }, "program"), "dataHidden");
  assert.match(await judge(changed, { rules }, "program"), /^Not accepted/);
  assert.match(await judge(pkg, { table: utf8(GIFTS) }, "program"), /can't be compared with your table/);
});

test("the rules hash covers the mapping and every table option, and never changes", async () => {
  const all: Required<TableOptions> = {
    mapping,
    columns: { amount: "Net" },
    where: { Status: "Paid" },
    encoding: "cp850",
    delimiter: ";",
    sheet: "May",
    header: 0,
    decimal: ",",
    dates: "dmy",
    hiddenRows: "skip",
    keepLines: [4],
    skipLines: [4],
  };
  const hashes = await Promise.all(Object.entries(all).map(([name, value]) => announce({ [name]: value })));
  const noTotals = hashRules(await loadProgram({ program: "totals@1.2", settings: { "total-line": "data" } })).hash;
  assert.equal(new Set([...hashes, noTotals, await announce({})]).size, hashes.length + 2);
  assert.equal(hashes[0], "0xa7aa88355d665c4b058ba5071851d9f2870ccae1ef506459cf0ac93ad121956f");
});

test("a hash that leaves choices open is accepted with a caveat, and other choices are refused", async () => {
  const options = { columns: { group: "Shop" } };
  const [pkg, rules] = [await load(options), await announce(options)];
  assert.equal(await judge(await load({ mapping }), { rules: await announce({ mapping }) }), "");
  assert.equal(await judge(await load({ mapping }), { rules: await announce({}) }), "tableChosen");
  assert.equal(await judge(pkg, { rules }), "tableGuessed");
  assert.match(await judge(await load({ columns: { group: "Status" } }), { rules }), /^Not accepted/);
});

test("only a table that yields the job's data is accepted", async () => {
  const [pkg, rules] = [await load({ mapping }), await announce({ mapping })];
  assert.equal(await judge(pkg, { rules, table: utf8(GIFTS) }), "");
  assert.match(await judge(pkg, { table: utf8(GIFTS.replace("Refunded", "Paid")) }), /doesn't yield the job's data/);
  assert.match(await judge(withDataNote(pkg, "sealed:AAAA")), /note about its table is damaged/);
});

test("says so if a table yields the job's data, but isn't its original", async () => {
  const pkg = await load({ mapping });
  const isRemarked = async (text: string) =>
    JSON.stringify(await check(pkg, { table: utf8(text) })).includes("names another file");
  assert.deepEqual([await isRemarked(GIFTS), await isRemarked(GIFTS.replace("Refunded", "Pending"))], [false, true]);
});

test("a job without a note, as earlier releases made it, has its data checked by the reader", async () => {
  const rules = await announce({});
  const copy = async (text: string, table: TableOptions = {}) => withDataNote(await load(table, text), undefined);
  for (const pkg of [
    await copy(GIFTS, { mapping }),
    await copy("Token,amount\nETH,2\nUSDC,500\n"),
    await copy("group;amount\nA;1.250\nB;1.125\n", { decimal: "." }),
  ])
    assert.equal(await judge(pkg, { rules }), "");

  const { manifest, files } = await copy(GIFTS, { mapping });
  const send = (text: string, args: readonly string[] = []) =>
    judge({ manifest: { ...manifest, args }, files: new Map(files).set("t.csv", utf8(text)) }, { rules });
  assert.equal(await send("group,amount,token\nA,2,ETH\nA,500,USDC\n"), "tableUnsafe");
  assert.equal(await send("group,amount,Net\nA,120,100\n"), "tableGuessed");
  assert.equal(await send("group,amount\nA,60\nB,40\nTotal,100\n", ["total-line=data"]), "tableTotals");
});

test("a note that claims kept lines doesn't hide a total in the data", async () => {
  const honest = await load({ mapping });
  const files = new Map(honest.files).set("t.csv", utf8("group,amount\nA,60\nB,40\nC,13\nEveryone,113\n"));
  const note = readDataNote(honest)?.replace('"choices":{', '"choices":{"keepLines":[99],');
  assert.equal(await judge({ ...honest, files }), "tableUnsafe");
  assert.equal(await judge(withDataNote({ ...honest, files }, note)), "tableTotals");
});

test("a run is the same with and without its note, so an update doesn't pay for it again", async () => {
  const client = { client: market.accepts, contract: { address: market.requester } } as unknown as JobClient;
  const terms = resolveJobOptions({ token: market.requester, priceCeiling: 1n });
  const identify = (pkg: Package) => [
    identifyJob(client, pkg, terms, {}),
    identifyBatch(client, { package: pkg, tasks: [] }),
  ];

  const pkg = await load({ mapping });
  assert.deepEqual(identify(pkg), identify(withDataNote(pkg, undefined)));
});
