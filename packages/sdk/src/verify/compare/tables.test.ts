import assert from "node:assert/strict";
import { test } from "node:test";
import { type Package, readDataNote, utf8, withDataNote } from "@quorate/core/internal";
import { mockJobMarket } from "../../client/mock/index.ts";
import type { JobClient } from "../../jobs/client.ts";
import { identifyBatch, identifyJob } from "../../jobs/engine/identity.ts";
import { resolveJobOptions } from "../../jobs/steps/request/job-options.ts";
import { loadProgram } from "../../load/load-program.ts";
import type { TableOptions } from "../../load/types.ts";
import { makePackage } from "../../programs/make-package.ts";
import { hashRules } from "../../programs/rules/hash-rules.ts";
import { type RecordedTable, readTableRecord, serializeRecord } from "../../programs/tables/record.ts";
import { checkCertificate } from "../check-certificate.ts";
import type { CertificateAccepts } from "../parse/accepts.ts";
import type { CertificateShows } from "../parse/certificate.ts";

const market = mockJobMarket();
const GIFTS = "Shop,Net,Status,Remark\nNorth,60,Paid,a\nNorth,400,Refunded,b\nSouth,45,Paid,c\n";
const mapping = {
  version: 1,
  columns: { group: "Shop", amount: "Net" },
  where: { Status: { keep: ["Paid"], skip: ["Refunded"], public: true } },
  ignore: ["Remark"],
} as const;

const withSkip = (skip: string[] | undefined) => ({
  ...mapping,
  where: { Status: { keep: ["Paid"], skip, public: true } },
});
/** The hash of that mapping in a version 1 record, which doesn't cover what it skips. */
const V1_HASH = "0xa7aa88355d665c4b058ba5071851d9f2870ccae1ef506459cf0ac93ad121956f";

const load = (table: TableOptions, text = GIFTS) =>
  loadProgram({ program: "totals@1.2", files: { "t.csv": text }, table });
const announce = async (table: TableOptions) => hashRules(await loadProgram({ program: "totals@1.2", table })).hash;

function check(pkg: Package, accepts: Partial<CertificateAccepts> = {}, shows?: CertificateShows) {
  return checkCertificate(market.certificate("1\n", { prepared: makePackage(pkg), shows }), {
    client: market.client,
    accepts: { ...market.accepts, providers: market.providers, requester: market.requester, ...accepts },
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
  assert.match(
    checked.sentence,
    /Totals by group 1\.2, but you haven't compared how the table was read with an announcement\. Account /,
  );
  assert.match(facts["Original table"] ?? "", /says the requester/);
  assert.deepEqual(
    [facts["Columns left out"], facts["Only rows with"], facts.Rows],
    ['"Remark"', '"Status" = "Paid"', "3 in the file: 2 counted + 1 left out (1 by a filter)"],
  );
  assert.doesNotMatch(JSON.stringify(checked), /Refunded/);
});

test("a stored certificate says if nobody confirmed the mapping", async () => {
  const pkg = await load({ mapping });
  const note = readDataNote(pkg)?.replaceAll('"isConfirmed":true', '"isConfirmed":false');
  assert.equal(await judge(withDataNote(pkg, note)), "tableGuessed");
});

test("a certificate that hides the data hides the mapping, and still proves the other rules", async () => {
  const pkg = await load({ mapping });
  const [one, other] = [await check(pkg, {}, "program"), await check(pkg, {}, "program")];
  const plain = await check(await load({}, "group,amount\nA,1\n"), {}, "program");
  const [ownRules, plainRules] = [one, plain].map(({ ruleFacts }) => ruleFacts?.map(({ id, text }) => [id, text]));
  assert.deepEqual([one.sentence, one.facts, ownRules], [plain.sentence, plain.facts, plainRules]);
  assert.match(readDataNote(one.package as Package) ?? "", /^sealed:/);
  assert.notEqual(readDataNote(one.package as Package), readDataNote(other.package as Package));

  const rules = await announce({ mapping });
  const changed = { ...pkg, manifest: { ...pkg.manifest, args: ["decimal=comma"] } };
  assert.equal(await judge(pkg, { rules: await announce({}) }, "program"), "dataHidden");
  assert.match(await judge(changed, { rules }, "program"), /^Not accepted/);
  assert.match(await judge(pkg, { table: utf8(GIFTS) }, "program"), /can't be compared with your table/);
});

test("the rules hash covers the mapping and every table option, and never changes", async () => {
  // A filter without a mapping is private, so no hash covers it.
  const all: Required<Omit<TableOptions, "where">> = {
    mapping,
    columns: { amount: "Net" },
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
  assert.equal(await announce({ mapping: withSkip(undefined) }), V1_HASH);
  assert.equal(hashes[0], "0x251621eb8bd0438fb60da4721851d9f2870ccae1ef506459cf0ac93ad121956f");
});

test("a hash that leaves choices open is accepted with a caveat, and other choices are refused", async () => {
  const rules = await announce({ columns: { group: "Shop" } });
  const other = { ...mapping, columns: { group: "Remark", amount: "Net" }, ignore: ["Shop"] };
  assert.equal(await judge(await load({ mapping }), { rules: await announce({ mapping }) }), "");
  assert.equal(await judge(await load({ mapping }), { rules: await announce({}) }), "tableChosen");
  assert.equal(await judge(await load({ mapping }), { rules }), "tableChosen");
  assert.match(await judge(await load({ mapping: other }), { rules }), /^Not accepted/);
});

test("a stored hash of a single filter is met by a mapping that has it", async () => {
  const announceFilter = (keep: string[]) =>
    announce({ mapping: { version: 1, columns: {}, ignore: [], where: { Status: { keep, public: true } } } });
  const pkg = await load({ mapping });

  assert.equal(await judge(pkg, { rules: await announceFilter(["Paid"]) }), "tableChosen");
  assert.match(await judge(pkg, { rules: await announceFilter(["Paid", "Refunded"]) }), /^Not accepted/);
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
    JSON.stringify(await check(pkg, { table: utf8(text) })).includes("made from another file");
  assert.deepEqual([await isRemarked(GIFTS), await isRemarked(`${GIFTS}South,9,Refunded,d\n`)], [false, true]);
});

test("a job without a note has its data checked by the reader", async () => {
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

async function getLeftOut(pkg: Package, table: string): Promise<string | undefined> {
  return (await check(pkg, { table: utf8(table) })).ruleFacts?.find(({ id }) => id === "tableLeftOut")?.text;
}

test("rows with a value that wasn't announced are never green, however the job words its filter", async () => {
  const text = `${GIFTS}South,70,P\u0430id,d\nSouth,5,P\u0430id,e\n`;
  const [rules, table] = [await announce({ mapping }), utf8(text)];
  const open = await load({ mapping: withSkip(undefined) }, text);
  const longer = await load({ mapping: withSkip(["Refunded", "P\u0430id"]) }, text);

  assert.match(await judge(open, { rules, table }), /^Not accepted/);
  assert.match(await judge(longer, { rules, table }), /^Not accepted/);
  assert.equal(await judge(await load({ mapping }), { rules, table }), "tableRows");
  assert.equal(await judge(longer, { rules: V1_HASH, table }), "tableRows");
  assert.equal(await getLeftOut(open, text), '"Status" = "P\\u{430}id" (2); "Status" = "Refunded" (1)');
});

test("an announced hash of a version 1 record still fits its mapping", async () => {
  assert.equal(await judge(await load({ mapping }), { rules: V1_HASH }), "");
});

test("an invisible character doesn't make another value", async () => {
  const pkg = await load({ mapping }, GIFTS.replace("45,Paid", "45,Paid\u200b"));
  assert.equal(pkg.tables?.[0]?.rows, 2);
});

test("a row that is dropped as a total is only green if its line was announced", async () => {
  const text = ["Sales", "", "group,amount", "A,60", "B,45", "Subtotal,7", ""].join("\n");
  const [pkg, rules] = [await load({}, text), await announce({})];
  const lying = withDataNote(pkg, readDataNote(pkg)?.replace('"total"', '"empty"'));
  assert.equal(await judge(pkg, { rules }), "tableRows");
  assert.equal(await judge(lying, { rules, table: utf8(text) }), "tableRows");
  assert.equal(await getLeftOut(pkg, text), "line 1 as a title; line 6 as a total");

  const options = { skipLines: [6] };
  assert.equal(await judge(await load(options, text), { rules: await announce(options), table: utf8(text) }), "");
});

test("one person can be left out, and a reader with the file sees who", async () => {
  const picked = {
    ...mapping,
    where: { ...mapping.where, Remark: { keep: ["a", "b"], skip: ["c"], public: false } },
    ignore: [],
  };
  const [pkg, table] = [await load({ mapping: picked }), utf8(GIFTS)];
  assert.equal(await judge(pkg, { rules: await announce({ mapping }), table }), "tableRows");
  assert.match(
    (await check(pkg, { rules: await announce({ mapping }), table })).sentence,
    /by a private filter\. Account /,
  );
  assert.match((await getLeftOut(pkg, GIFTS)) ?? "", /"Remark" = "c" \(1\)/);
});

test("a file that was saved differently meets the announced mapping", async () => {
  const saved = { ...mapping, encoding: "windows-1252", decimal: "," } as const;
  const text = GIFTS.replace("South,45", "Süd,45.5");
  const accepts = { rules: await announce({ mapping: saved }), table: utf8(text) };
  assert.equal(await judge(await load({ mapping: saved }, text), accepts), "");
});

test("what can't be compared is told apart from what differs", async () => {
  const [pkg, rules] = [await load({ mapping }), await announce({ mapping })];
  const cases: [Partial<CertificateAccepts>, CertificateShows, RegExp][] = [
    [{ table: pkg.files.get("t.csv") }, "everything", /^Can't compare.*own copy/],
    [{ table: utf8(GIFTS) }, "program", /^Can't compare.*doesn't show its data/],
    [{ rules }, "program", /^Can't compare.*how the table is read/],
    [{ rules }, "result", /^Can't compare.*hidden/],
    [{ program: "totals" }, "result", /^Can't compare.*doesn't show its program/],
    [{ table: utf8(GIFTS.replace("60", "61")) }, "everything", /^Not accepted/],
    [{ program: "draw" }, "program", /^Not accepted/],
  ];

  for (const [accepts, shows, expected] of cases) {
    const { verdict, sentence, isIncomparable = false } = await check(pkg, accepts, shows);
    assert.match(sentence, expected);
    assert.deepEqual([verdict, isIncomparable], ["refused", sentence.startsWith("Can't")]);
  }
});

/** An honest job's data, under a record that claims other choices. */
function forge(pkg: Package, choices: object, claims: object = {}): Package {
  const table = { file: "t.csv", original: "0".repeat(64), choices, isConfirmed: true, rows: 2, leftOut: 0, ...claims };
  return withDataNote(pkg, JSON.stringify({ version: 2, options: {}, tables: [table] }));
}

test("a private filter that skips nothing can't hide a column, or replace the announced filter", async () => {
  const none = { action: "skip", lines: [] };
  const text = "group,amount\nA,60\nB,45\n";
  const counted = await load({ mapping: { version: 1, columns: { group: "group" }, ignore: ["amount"] } }, text);
  const withoutAmounts = forge(counted, { columns: { group: "group" }, privateFilters: { amount: none } });
  assert.match(await judge(withoutAmounts, { rules: await announce({}), table: utf8(text) }), /doesn't yield/);

  const choices = {
    columns: mapping.columns,
    where: { Status: { keep: ["Paid"], skip: ["Refunded"] } },
    ignore: ["Remark"],
  };
  const unfiltered = await load({ mapping: { ...mapping, where: undefined, ignore: ["Status", "Remark"] } });
  const shadowed = forge(unfiltered, { ...choices, privateFilters: { Status: none, status: none } });
  assert.match(await judge(shadowed, { rules: await announce({ mapping }), table: utf8(GIFTS) }), /doesn't yield/);
});

test("a job can't call an announced answer stale that fits its file", async () => {
  const columns = { group: "group", amount: "amount" };
  const cases = [
    [{ dates: "mdy" }, utf8("group,amount\n03.04.2026,5\n")],
    [{ encoding: "macintosh" }, Buffer.from("group,amount\nMüller,5\nKöln,7\n", "latin1")],
  ] as const;

  for (const [answer, table] of cases) {
    const other = "encoding" in answer ? { encoding: "windows-1252" } : {};
    const detected = await loadProgram({ program: "totals@1.2", files: { "t.csv": table }, table: other });
    const forged = forge(detected, { columns, ...answer }, { stale: Object.keys(answer) });
    assert.match(await judge(forged, { rules: await announce(answer), table }), /doesn't yield/);
  }
});

test("the reader states an encoding that a stored job doesn't record", async () => {
  const table = Buffer.from("group,amount\nMüller,5\nKöln,7\n", "latin1");
  const pkg = await loadProgram({ program: "totals@1.2", files: { "t.csv": table }, table: { encoding: "ansi" } });
  assert.equal(await judge(pkg, { rules: await announce({ encoding: "ansi" }), table }), "");

  const stored = forge(pkg, { columns: { group: "group", amount: "amount" } });
  const accepts = { rules: await announce({}), table };
  for (const encoding of [undefined, "mistyped"])
    assert.match(await judge(stored, { ...accepts, encoding }), /^Can't compare.*--encoding/);
  assert.equal(await judge(stored, { ...accepts, encoding: "windows-1252" }), "");
  assert.match(await judge(stored, { ...accepts, encoding: "macintosh" }), /doesn't yield/);
});

test("rows above the heading aren't taken for a harmless title", async () => {
  const judgeUnder = async (title: string) => {
    const text = `${title},\ngroup,amount\nNorth,60\nSouth,45\n`;
    return await judge(await load({}, text), { rules: await announce({}), table: utf8(text) });
  };
  assert.deepEqual([await judgeUnder("Spring sales"), await judgeUnder("South")], ["", "tableRows"]);
});

test("a filter that the announcement lacks is refused", async () => {
  const rules = await announce({ mapping: { ...mapping, where: undefined, ignore: ["Remark", "Status"] } });
  assert.match(await judge(await load({ mapping }), { rules }), /^Not accepted/);
});

test("names the masked row that a stored job lacks", async () => {
  const text = GIFTS.replace("North,400,Refunded,b", "***,400,Paid,");
  const pkg = await load({ mapping, skipLines: [3] }, text);
  const { options, tables: [table] = [] } = readTableRecord(pkg) ?? assert.fail();
  const { choices } = table ?? assert.fail();

  // Its record doesn't say that the line was skipped.
  const record = {
    options: { ...options, skipLines: undefined },
    tables: [{ ...(table as RecordedTable), choices: { ...choices, skipLines: undefined } }],
  };
  assert.equal(await getLeftOut(withDataNote(pkg, serializeRecord(record)), text), "line 3 as a total");
});

test("a filter that doesn't say what it skips is accepted, with a caveat for a reader who has the file", async () => {
  const text = "group,amount,Status\nA,5,Paid\nB,70,Failed\nB,2,Paid\n";
  const where = { Status: { keep: ["Paid"], public: true } };
  const options = {
    mapping: { version: 1, columns: { group: "group", amount: "amount" }, where, ignore: [] },
  } as const;
  const [pkg, rules] = [await load(options, text), await announce(options)];
  assert.deepEqual([await judge(pkg, { rules }), await judge(pkg, { rules, table: utf8(text) })], ["", "tableRows"]);
});

test("an announced filter that the job keeps private is only met with a table that has its values", async () => {
  const pick = (keep: string[], skip: string[], isPublic = false) => ({
    mapping: { ...mapping, where: { ...mapping.where, Remark: { keep, skip, public: isPublic } }, ignore: [] },
  });
  const [pkg, rules] = [await load(pick(["a", "b"], ["c"])), await announce(pick(["a", "b"], ["c"], true))];
  const table = utf8(GIFTS);
  const refusal = /^Not accepted.*keeps private/;

  assert.equal(await judge(pkg, { rules, table }), "tableRows");
  assert.match(await judge(pkg, { rules }), refusal);
  assert.match(await judge(pkg, { rules, table: utf8(GIFTS.replace("60", "61")) }), refusal);
  assert.match(await judge(await load(pick(["b", "c"], ["a"])), { rules, table }), refusal);

  const where = { Remark: { keep: ["a", "b"], public: true } };
  const single = await announce({ mapping: { version: 1, columns: mapping.columns, where, ignore: [] } });
  assert.equal(await judge(pkg, { rules: single, table }), "tableRows,tableChosen");
});

test("a private filter's caveat doesn't stand in for rows that nobody announced", async () => {
  const where = { ...mapping.where, Remark: { keep: ["a", "b"], public: false } };
  const pkg = await load({ mapping: { ...mapping, where, ignore: [] } });
  const accepts = { rules: await announce({ mapping }), table: utf8(GIFTS.replace("Refunded", "Pending")) };
  assert.match(
    (await check(pkg, accepts)).sentence,
    /1\.2, but rows were left out for a reason that wasn't announced\. Account /,
  );
});

test("stating that a filter is public keeps its hash, and a private one isn't hashed", async () => {
  const state = (isPublic: boolean) => ({ ...mapping, where: { Status: { keep: ["Paid"], public: isPublic } } });
  const unfiltered = { ...mapping, where: undefined, ignore: ["Remark", "Status"] };
  assert.equal(await announce({ mapping: state(true) }), V1_HASH);
  assert.equal(await announce({ mapping: state(false) }), await announce({ mapping: unfiltered }));
});

test("nothing in a job depends on the cells that stay home", async () => {
  const [one, other] = [
    await load({ mapping }),
    await load({ mapping }, GIFTS.replace("400", "7").replace(",c", ",z")),
  ];
  assert.deepEqual([one.manifest, one.files], [other.manifest, other.files]);
});

test("a final total is green if it's announced or evident, and adds up in the reader's table", async () => {
  const plain = { version: 1, columns: { group: "Shop", amount: "Net" }, ignore: [] } as const;
  const [silent, stated] = [{ mapping: plain }, { mapping: { ...plain, endsWithTotal: true } }];
  const byLine = { ...stated, skipLines: [5] };

  for (const [end, announced, used, expected] of [
    ["Total,105", stated, stated, ["", ""]],
    ["Everyone,105", stated, stated, ["", ""]],
    ["Total,105", silent, silent, ["tableRows", ""]],
    ["Total,105", silent, stated, ["tableRows", ""]],
    ["Everyone,105", silent, stated, ["tableRows", "tableRows"]],
    [",105", silent, stated, ["tableRows", "tableRows"]],
    ["Grand total,99", stated, stated, ["", "tableRows"]],
    ["Subtotal,7\nTotal,105", stated, stated, ["tableRows", "tableRows"]],
    ["Subtotal,7\nTotal,105", byLine, byLine, ["", "tableRows"]],
    ["Source: our tills,", silent, silent, ["tableRows", "tableRows"]],
  ] as const) {
    const text = `Shop,Net\nNorth,60\nSouth,45\n${end}\n`;
    const [pkg, rules] = [await load(used, text), await announce(announced)];
    assert.deepEqual([await judge(pkg, { rules }), await judge(pkg, { rules, table: utf8(text) })], expected, end);
  }
});

test("a total in a column that doesn't count has to be announced, because a group may have that name", async () => {
  const text = "Brand,Pumps\nShell,4\nBP,3\nTotal,7\n";
  for (const [endsWithTotal, expected] of [
    [undefined, "tableRows"],
    [true, ""],
  ] as const) {
    const table = { mapping: { version: 1, columns: { group: "Brand" }, ignore: ["Pumps"], endsWithTotal } } as const;
    assert.equal(await judge(await load(table, text), { rules: await announce(table), table: utf8(text) }), expected);
  }
});
