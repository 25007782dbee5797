// Announced counts, from a form's export to the verdict. Nothing that a voter enters may turn one amber, or stop an
// organizer who confirms it.
import assert from "node:assert/strict";
import { test } from "node:test";
import { readDataNote, utf8 } from "@quorate/core/internal";
import { runPackage } from "@quorate/sandbox";
import { checkCertificate, hashRules } from "@quorate/sdk/certificates";
import { canShowBallots } from "@quorate/sdk/internal";
import type { ConfirmMapping } from "@quorate/sdk/internal/node";
import { type LoadedProgram, loadProgram } from "@quorate/sdk/node";
import { makePackage } from "@quorate/sdk/steps";
import { mockJobMarket } from "@quorate/sdk/testing";
import type { TableMapping } from "@quorate/tables/internal";
import fc from "fast-check";
import { xlsx } from "./workbooks.ts";

const SEED = Number(process.env.SEED ?? 1);
const market = mockJobMarket();

type Rows = readonly (readonly string[])[];
type Rules = { readonly settings: Record<string, string>; readonly mapping?: TableMapping | undefined };

const CANDIDATES = ["Ada", "Lovelace, Bo", "Weiß", "Total"];
const SETTINGS = { candidates: CANDIDATES.join("; "), winners: "1" };
const GRID = CANDIDATES.map((name) => `Rank them, best first [${name}]`);
const VOTERS = { unique: "Email", time: "Timestamp" };

function load({ settings, mapping }: Rules, file?: Uint8Array | string): Promise<LoadedProgram> {
  const files = file === undefined ? {} : { "votes.csv": file };
  return loadProgram({ program: "stv", settings, files, table: mapping && { mapping } });
}

/** The organizer leaves every doubtful text as it's read. */
function loadConfirmed(rules: Rules, file: Uint8Array): Promise<LoadedProgram> {
  const confirmMapping: ConfirmMapping = async (_, { proposal, view }) => ({
    ...proposal,
    confirmed: view(proposal).questions.flatMap((question) => ("text" in question ? question.text : [])),
  });
  const { settings, mapping } = rules;
  return loadProgram(
    { program: "stv", settings, files: { "votes.csv": file }, table: { mapping } },
    { confirmMapping },
  );
}

async function check(pkg: LoadedProgram, rules: Rules, table?: Uint8Array) {
  const certificate = market.certificate("1\n", { prepared: makePackage(pkg) });
  const { providers, requester } = market;
  const accepts = { ...market.accepts, providers, requester, rules: hashRules(await load(rules)).hash, table };
  return await checkCertificate(certificate, { client: market.client, accepts });
}

function getSent({ files }: LoadedProgram): string {
  return new TextDecoder().decode(files.get("votes.csv"));
}

// "zqx" marks what must not leave the machine.
const oddText = fc.oneof(
  fc.constantFrom(
    ...[
      "",
      " ",
      "\u200b",
      "-",
      "n/a",
      "Abstain",
      "ov",
      "overvote",
      "undervote",
      "(blank)",
      "(other text)",
      "__proto__",
    ],
    ...["Total", "Sum", "ADA", " ada ", "Weiss", "Ａda", "Ada; Weiß", "Ada, Weiß", "Ada>Weiß", "Email", "Choice 1"],
    ...['zqx "quoted"', '"', "zqx\r\n2 1\n0\n", "a;b;c;d;e;f;g", "a\tb|c,d", "=SUM(A1:A9)", "#DIV/0!", "sep=;"],
    ...[
      "1",
      "2",
      "1,2",
      "1.234",
      "1e3",
      "-1",
      "0",
      "999",
      "٣",
      "²",
      "3/4/2026",
      "😀\u202e\ufffd",
      "zqx".repeat(10_000),
    ],
  ),
  fc.constantFrom("très bien", "ïðèâåò äðóçüÿ", "Ã¼", "a\0".repeat(99), "<html>", "<table>", "%PDF", "3 1", "|--|"),
  fc.constantFrom("Q1", "Q2", '{"ImportId":1}', "Candidate 1", "a|b|c", "a;b", "a,b"),
  fc.string({ unit: "grapheme", maxLength: 6 }),
);
const mostly = (usual: fc.Arbitrary<string>): fc.Arbitrary<string> =>
  fc.oneof({ arbitrary: usual, weight: 2 }, { arbitrary: oddText, weight: 1 });

const choice = mostly(fc.constantFrom(...CANDIDATES, ""));
const rank = mostly(fc.constantFrom("1", "2", "3", "4", "1st choice", "Second choice", ""));
const list = mostly(fc.array(choice, { maxLength: 5 }).map((names) => `${names.join(";")};`.slice(0, 32_000)));
const voter = mostly(fc.constantFrom("zqx1@example.org", "ZQX1@example.org ", "zqx2@example.org", "zqx3@example.org"));
const time = mostly(
  fc.constantFrom("3/4/2026 9:00:00", "4/3/2026 9:00:00", "13/4/26 9:00", "2026/04/03 9:00:01 AM GMT+1", "1775206800"),
);
const member = mostly(fc.constantFrom("Yes", "yes", "Yes", "No"));

type Column = readonly [heading: string, cells: fc.Arbitrary<string>];
const RANKS = ["1", "2", "3"];
type Layout = readonly [readonly Column[], Pick<TableMapping, "columns" | "ranking">];
const LAYOUTS: readonly Layout[] = [
  [[["1", choice]], { columns: { 1: "1" } }],
  [RANKS.map((n) => [n, choice]), { columns: Object.fromEntries(RANKS.map((n) => [n, n])) }],
  [RANKS.map((n) => [`Choice ${n}`, choice]), { columns: Object.fromEntries(RANKS.map((n) => [n, `Choice ${n}`])) }],
  ...["Q", "#"].map(
    (start): Layout => [
      [
        [`${start}1`, choice],
        [`${start}2`, choice],
      ],
      { columns: { 1: `${start}1`, 2: `${start}2` } },
    ],
  ),
  [GRID.map((name) => [name, rank]), { columns: {}, ranking: { layout: "ranks", columns: GRID } }],
  [GRID.map((name) => [name, rank]), { columns: {}, ranking: { layout: "reversed", columns: GRID } }],
  [[["Ranking", list]], { columns: {}, ranking: { layout: "list", columns: ["Ranking"] } }],
];
const EXTRAS: readonly (readonly [readonly Column[], Partial<TableMapping>])[] = [
  [[], {}],
  [[["Comment", oddText]], { ignore: ["Comment"] }],
  [[["Email", voter]], { unique: "Email" }],
  [
    [
      ["Timestamp", time],
      ["Email", voter],
      ["Member", member],
    ],
    { ...VOTERS, where: { Member: { keep: ["Yes"], skip: ["No"], public: true } } },
  ],
];

/** Like a spreadsheet, it writes ? for a character that the encoding lacks. */
function toSingleBytes(encoding: string): (text: string) => Uint8Array {
  const alphabet = new TextDecoder(encoding).decode(Uint8Array.from({ length: 256 }, (_, byte) => byte));
  return (text) => Uint8Array.from(text, (letter) => alphabet.indexOf(alphabet.includes(letter) ? letter : "?"));
}

type Encoding = keyof typeof ENCODERS;
const ENCODERS = {
  utf8,
  markedUtf8: (text: string) => utf8(`\ufeff${text}`),
  utf16: (text: string) => Buffer.from(text, "utf16le"),
  markedUtf16: (text: string) => Buffer.from(`\ufeff${text}`, "utf16le").swap16(),
  windows: toSingleBytes("windows-1252"),
  mac: toSingleBytes("macintosh"),
};
const STATED: Partial<Record<Encoding, string>> = { utf16: "utf-16le", windows: "windows-1252", mac: "macintosh" };

const election = fc.tuple(fc.constantFrom(...LAYOUTS), fc.constantFrom(...EXTRAS)).chain(([ballot, extra]) => {
  const columns = [...extra[0], ...ballot[0]];
  return fc.record({
    heading: fc.constant(columns.map(([name]) => name)),
    mapping: fc.constant<TableMapping>({ version: 1, ignore: [], ...ballot[1], ...extra[1] }),
    rows: fc.array(fc.tuple(...columns.map(([, cells]) => cells)), { maxLength: 12 }),
    format: fc.constantFrom(",", ";", "\t", "|", "xlsx"),
    encoding: fc.constantFrom(...(Object.keys(ENCODERS) as Encoding[])),
    settings: fc.record({
      candidates: fc.constant(SETTINGS.candidates),
      winners: fc.constantFrom("1", "2", "3"),
      ties: fc.shuffledSubarray(CANDIDATES).map((names) => names.join("; ")),
      method: fc.constantFrom("meek", "scottish"),
      "equal-ranks": fc.constantFrom("end", "skip"),
    }),
  });
});

/** Like a spreadsheet, it only quotes the cells that need it with this delimiter. */
function save(rows: Rows, format: string, encoding: Encoding): Uint8Array {
  // XML can't hold a NUL, so workbooks escape it.
  if (format === "xlsx")
    return xlsx({ rows: rows.map((cells) => cells.map((cell) => cell.replaceAll("\0", "_x0000_"))) });

  const quote = (cell: string): string =>
    cell.includes(format) || /["\r\n]/.test(cell) ? `"${cell.replaceAll('"', '""')}"` : cell;
  return ENCODERS[encoding](rows.map((cells) => `${cells.map(quote).join(format)}\r\n`).join(""));
}

test(`an announced count ends green, adds up, and ignores the order of its rows (seed ${SEED})`, async () => {
  const property = fc.asyncProperty(election, fc.gen(), async (drawn, generate) => {
    const { heading, rows, format, encoding, settings, mapping } = drawn;
    const rules = { settings, mapping: { ...mapping, encoding: STATED[encoding] } };
    const file = save([heading, ...rows], format, encoding);
    const pkg = await loadConfirmed(rules, file);
    assert.doesNotMatch(getSent(pkg) + readDataNote(pkg), /zqx/i);
    assert.ok(canShowBallots(pkg));

    const shuffled = generate(fc.shuffledSubarray, rows, { minLength: rows.length });
    const other = await loadConfirmed(rules, save([heading, ...shuffled], format, encoding));
    assert.deepEqual([other.manifest, getSent(other)], [pkg.manifest, getSent(pkg)]);

    for (const table of [undefined, file]) {
      const { verdict, caveats, sentence } = await check(pkg, rules, table);
      assert.deepEqual([verdict, caveats], ["accepted", []], sentence);
    }

    const run = await runPackage(pkg);
    assert.ok(run.kind === "ok", JSON.stringify(run));
    const { ballots, validBallots, kinds, elected, seats } = JSON.parse(new TextDecoder().decode(run.output));
    const filled = rows.filter((cells) => cells.some((cell) => cell.trim() !== ""));
    assert.equal(ballots + (pkg.tables?.[0]?.leftOut.length ?? 0), filled.length);
    assert.equal(validBallots + kinds.blank + kinds.invalid, ballots);
    assert.equal(elected.length, validBallots === 0 ? 0 : seats);
  });
  await fc.assert(property, { seed: SEED, numRuns: Number(process.env.RUNS ?? 60) });
});

test("weighted ballots are hidden, with a warning, unless they're announced as public", async () => {
  const file = utf8("1,ballots\nAda,176.3\nWeiß,1.125\n");
  const hidden = await load({ settings: SETTINGS }, file);
  assert.equal(canShowBallots(hidden), false);
  assert.match(hidden.notes?.join() ?? "", /weights, which can identify voters/);

  const rules = { settings: { ...SETTINGS, "weighted-ballots": "public" } };
  const shown = await load(rules, file);
  assert.deepEqual([canShowBallots(shown), shown.notes], [true, undefined]);
  assert.deepEqual([(await check(shown, rules)).caveats, (await check(shown, rules, file)).caveats], [[], []]);
  assert.equal((await check(shown, { settings: SETTINGS })).verdict, "refused");
});

test("a count without candidates has to name stv@1.1, which warns of order and IDs", async () => {
  const settings = { winners: "1" };
  await assert.rejects(load({ settings }), { code: "USAGE_PROGRAM", message: /candidates.*stv@1\.1/ });
  assert.equal((await load({ settings: SETTINGS })).notes, undefined);

  const getWarning = async (file: string) =>
    (await loadProgram({ program: "stv@1.1", settings, files: { "t.csv": file } })).notes?.join();
  assert.match((await getWarning("1,2\nBo,Ada\nAda,Bo\n")) ?? "", /in your file's order/);
  assert.match((await getWarning("2 1\n(a@b.org) 1 1 0\n0\nAda\nBo\nTitle\n")) ?? "", /with any IDs/);
  assert.equal(await getWarning("1,2\nAda,Bo\nBo,Ada\n"), undefined);
});
