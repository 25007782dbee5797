import assert from "node:assert/strict";
import { test } from "node:test";
import { utf8 } from "@quorate/core/internal";
import { findProgram } from "@quorate/programs";
import {
  expectTable,
  LEFT_OUT_REASONS,
  type PrepareOptions,
  prepareTable,
  proposeCandidates,
  readCells,
  reviewMapping,
  type TableMapping,
} from "../internal.ts";

const stv = findProgram("stv@1.2") ?? assert.fail();
const settings = { candidates: "Ada; Bo; Weiß", seats: "1" };

const read = (text: string | Uint8Array, options: PrepareOptions = {}) =>
  readCells(typeof text === "string" ? utf8(text) : text, { ...options, expected: expectTable(stv) });

async function prepare(text: string | Uint8Array, mapping?: Partial<TableMapping>, options: PrepareOptions = {}) {
  const whole = mapping && ({ version: 1, columns: {}, ignore: [], ...mapping } as const);
  const { input } = prepareTable(await read(text, options), stv, { settings, mapping: whole, ...options });
  assert.ok(input !== undefined);
  return { ...input, lines: new TextDecoder().decode(input.bytes).split("\n").slice(0, -1) };
}

test("sends sorted names and marks, and no text of a voter's", async () => {
  const { lines, ballots } = await prepare("1,2\nweiss,I am Dev\nTotal,\n,ADA\nundervote,\nAda; Bo,Bo\n1,2\n");
  assert.deepEqual(lines, [
    "1,2",
    "(blank),",
    "(other text),",
    "(other text),(other text)",
    ",Ada",
    "Weiß,(other text)",
    "overvote,Bo",
  ]);
  assert.deepEqual([ballots?.otherLines, ballots?.anonymousLines], [[2, 3, 7], []]);
});

test("keeps a grid's equal and skipped ranks, in either direction", async () => {
  const columns = ["Q [Ada]", "Q [Bo]", "Q [Weiß]"];
  const convert = async (row: string, layout: "ranks" | "reversed") =>
    (await prepare(`${columns}\n${row}\n`, { ranking: { layout, columns } })).lines[1];

  for (const [row, ranks, reversed] of [
    ["2nd choice,1,3", "Bo,Ada,Weiß", "Weiß,Ada,Bo"],
    ["1,2,2", "Ada,overvote", "overvote,Ada"],
    ["1,-,3", "Ada,,Weiß", "Weiß,,Ada"],
    [",,3", ",,Weiß", "Weiß"],
    ["Abstain,1,2024", "Bo,(other text)", "Bo,(other text)"],
  ] as const)
    assert.deepEqual([await convert(row, "ranks"), await convert(row, "reversed")], [ranks, reversed]);
});

test("reads lists that leave out candidates or add others", async () => {
  const ranking = { layout: "list", columns: ["Order"] } as const;
  const { lines } = await prepare("Order\nBo;Dev;Eve;Ada;\nWeiß;\n", { ranking });
  assert.deepEqual(lines, ["1,2,3", "Bo,(other text),Ada", "Weiß,,"]);
});

test("without times, a voter's equal ballots count once and conflicting ones are void", async () => {
  const text = "ID,1\na,Ada\nA ,ada\nb,Ada\nb,Bo\n,Bo\n,Weiß\n";
  const { lines, report, ballots } = await prepare(text, { columns: { 1: "1" }, unique: "ID" });
  const { replaced, voided } = LEFT_OUT_REASONS;

  assert.deepEqual(lines, ["1", "Ada", "Bo", "Weiß"]);
  assert.deepEqual(report.leftOut, [
    { line: 2, why: replaced },
    { line: 4, why: voided },
    { line: 5, why: voided },
  ]);
  assert.deepEqual(ballots?.anonymousLines, [6, 7]);
});

test("a voter's latest ballot counts only if it's certainly the latest", async () => {
  const settle = async (ada: string, bo: string, other = "", dates?: "mdy") => {
    const text = `ID;At;1\na;${ada};Ada\na;${bo};Bo\nb;${other};Weiß\n`;
    const { lines } = await prepare(text, { columns: { 1: "1" }, unique: "ID", time: "At", dates });
    return lines.slice(1, -1).join();
  };

  for (const [counted, ...times] of [
    ["Ada", "2026/10/12 1:00:07 PM GMT+1", "2026/10/12 11:00:07 AM GMT+1"],
    ["Bo", "2026-10-25T02:50:00+02:00", "2026-10-25T02:10:00+01:00"],
    ["Ada", "2026-10-12T10:00:00.9Z", "2026-10-12T10:00:00.12Z"],
    ["Ada", "10/12/26 10:00:00", "10/12/26 9:59:59"],
    ["Ada", "1000", "999"],
    ["Bo", "04.03.2026 09:00", "03.04.2026 09:00"],
    ["Bo", "3/31/2026 9:00", "4/1/2026 9:00", "13/4/2026 9:00"],
    ["", "4/3/2026 9:00", "3/4/2026 9:00", "13/4/2026 9:00"],
    ["", "2026/11/01 1:50:00 AM EDT", "2026/11/01 1:10:00 AM EST"],
    ["Bo", "2026/10/30 1:50:00 AM EDT", "2026/11/01 1:10:00 AM EST"],
    ["Ada", "2026/11/01 1:50:00 AM EST", "2026/11/01 1:10:00 AM EST"],
    ["", "4/3/2026 9:00", "3/4/2026 9:00"],
    ["", "2026-10-12 10:00", "2026-10-12 10:00:00"],
    ["", "2026-10-12 10:00", "later"],
  ] as const)
    assert.equal(await settle(times[0], times[1], times[2]), counted, times.join(" "));
  assert.equal(await settle("4/3/2026 9:00", "3/4/2026 9:00", "", "mdy"), "Ada");
});

test("a filter leaves out a value that it doesn't list, before second votes are settled", async () => {
  const where = { Member: { keep: ["Yes"], skip: ["No"] } };
  const { lines } = await prepare("ID,Member,1\na,Yes,Ada\na,Maybe,Bo\n", { columns: { 1: "1" }, unique: "ID", where });
  assert.deepEqual(lines, ["1", "Ada"]);
});

test("reports what each column decided, and lists private filters by the file's lines", async () => {
  const text = "ID,At,Member,Paid,Why,1\na,1,Yes,Yes,,Ada\nb,2,No,Yes,,Bo\nc,3,Yes,No,,Bo\nd,4,Yes,Yes,,Bo\n";
  const mapping = { columns: { 1: "1", 2: "" }, unique: "id", time: "at", ignore: ["Why"] };
  const filter = (keep: string[]) => ({ member: { keep, public: true }, paid: { keep, public: false } });
  const { lines, report, privateFilters } = await prepare(text, { ...mapping, where: filter(["Yes"]) });

  assert.deepEqual(lines, ["1", "Ada", "Bo"]);
  assert.deepEqual(privateFilters, { paid: { action: "skip", lines: [4] } });
  assert.partialDeepStrictEqual(report, {
    rows: 2,
    leftOut: [3, 4].map((line) => ({ line, why: LEFT_OUT_REASONS.filtered })),
  });
  assert.deepEqual(
    [report.used.map(({ column, as }) => `${column}=${as}`), report.unused],
    [["1=1", "ID=unique", "At=time"], ["Why"]],
  );

  const unfiltered = await prepare(text, { ...mapping, where: filter(["Yes", "No"]) });
  assert.deepEqual(unfiltered.report.unused, ["Member", "Paid", "Why"]);
});

test("a voter's ballots conflict if only their weights or later choices differ", async () => {
  const text = "ID,1,2,Votes\na,Ada,,1\na,Ada,,2\nb,Ada,Bo,1\nb,Ada,Weiß,1\nc,Bo,,1\n";
  const { lines } = await prepare(text, { columns: { 1: "1", 2: "2", ballots: "Votes" }, unique: "ID" });
  assert.deepEqual(lines, ["1", "Bo"]);
});

test("a typed order of dates overrides the mapping's", async () => {
  const text = "ID,At,1\na,4/3/2026,Ada\na,3/4/2026,Bo\n";
  const { lines } = await prepare(
    text,
    { columns: { 1: "1" }, unique: "ID", time: "At", dates: "mdy" },
    { dates: "dmy" },
  );
  assert.deepEqual(lines, ["1", "Bo"]);
});

test("asks what an ambiguous weight means, and saves the answer with its example", async () => {
  const text = "1\tballots\nAda\t1.250\n";
  const mapping = { version: 1, columns: { 1: "1", 2: "", ballots: "ballots" }, ignore: [] } as const;
  const { input, choice, doubts } = prepareTable(await read(text), stv, { settings, mapping });
  assert.deepEqual([input, choice, doubts[0]?.option], [undefined, { 1: "1", ballots: "ballots" }, "decimal"]);

  const answered = await prepare(text, mapping, { decimal: "," });
  assert.deepEqual([answered.lines[1], answered.mapping], ["Ada,1250", { ...mapping, decimalExample: "1.234" }]);
  assert.deepEqual((await prepare(text, { ...mapping, decimal: "," })).mapping, { ...mapping, decimal: "," });
});

test("a weight without a reliable value stops the count, unlike such a choice", async () => {
  const cells = await read("1,ballots\nAda,2\n");
  const prepareWithFlaw = (column: number) => {
    const rows = cells.rows.map((row) => ({ ...row, flaws: [{ column, why: "its formula has no result" }] }));
    return prepareTable({ ...cells, rows }, stv, { settings });
  };

  assert.equal(prepareWithFlaw(0).input?.report.rows, 1);
  assert.throws(() => prepareWithFlaw(1), /formula has no result/);
});

test("a BLT file may withdraw whom the settings withdraw, or don't list", async () => {
  const blt = "4 1\n-2 -4\n1 1 0\n0\nAda\nBo\nWeiß\nDev\nTitle";
  const { lines } = await prepare(blt, undefined, { settings: { ...settings, withdrawn: "Bo" } });
  assert.deepEqual(lines, ["1", "Ada"]);
});

test("notices a ballot above the heading, in each layout", async () => {
  for (const [heading, layout, expected] of [
    ["First", undefined, [true, false, false]],
    ["Order", "list", [true, false, false]],
    ["Ada", "ranks", [false, true, false]],
  ] as const) {
    const roles = layout ? { ranking: { layout, columns: [heading] } } : { columns: { 1: heading } };
    const hasBallot = async (title: string) => {
      const { ballots } = await prepare(
        `${title},\n${heading},Why\n,a\n`,
        { ...roles, ignore: ["Why"] },
        { header: 2 },
      );
      return ballots?.hasBallotInTitle;
    };
    assert.deepEqual(await Promise.all(["Bo", "1", "Board"].map(hasBallot)), expected);
  }
});

test("gives weights one spelling, and drops them if all are 1", async () => {
  assert.deepEqual((await prepare("1;ballots\nBo;1.234,50\nAda;0,125\n")).lines, [
    "1,ballots",
    "Ada,0.1250",
    "Bo,1234.5",
  ]);
  assert.deepEqual((await prepare("1,ballots\nBo,1\nAda,1.0\n")).lines, ["1", "Ada", "Bo"]);
});

test("converts BLT without its IDs, order and comments", async () => {
  const blt = '4 1 # by Eve\n(z@b.org) 1 2 - 4 0\n(#7) 1 1=2 3 0\n1 0\n0\n"Ada"\n"Bo"\n"Weiß"\n"Write-in"\n"Title"';
  assert.deepEqual((await prepare(blt)).lines, ["1,2,3", "(blank),,", "Bo,,(other text)", "overvote,Weiß,"]);

  const mggg = '2,1,\n4,2,1,\n1.125,1,\n"Candidate 1","Ada","Red",\n"Candidate 2","Bo","",\n"Ward",';
  assert.deepEqual((await prepare(mggg)).lines, ["1,2,ballots", "Ada,,1.1250", "Bo,Ada,4"]);
});

test("a voter can't make a table pass for BLT", async () => {
  const { lines } = await prepare('#\t1\n3\t1\t\n4\t"Ada\n0\n"\n5\tBo\n', { columns: { 1: "1" }, ignore: ["#"] });
  assert.deepEqual(lines, ["1", "(other text)", "(other text)", "Bo"]);

  for (const [first, second] of [
    ["#1", "#2"],
    ["2", "1"],
  ] as const) {
    const text = `${first},${second}\n3,1\nCandidate 1,\n0,\nAda,\n`;
    assert.equal((await prepare(text, { columns: { 1: first, 2: second } })).lines.at(-1), "Ada,");
  }
});

test("only the heading decides the delimiter and the kind of file", async () => {
  assert.deepEqual((await prepare("1\n<html>\nAda\n")).lines, ["1", "(other text)", "Ada"]);

  const mapping = { columns: { 1: "Best, first" }, ignore: ["Why"] };
  for (const comment of ["a", "\0".repeat(99), "x".repeat(1_100_000)])
    assert.deepEqual((await prepare(`Best, first;Why\nAda;a,${comment}\nBo;b,c\n`, mapping)).lines, ["1", "Ada", "Bo"]);
});

test("finds the heading below a title, and in Qualtrics' three lines", async () => {
  assert.deepEqual((await prepare("Board,,\n\n1,2,3\nBo,,\n")).lines, ["1", "Bo"]);

  const qualtrics = 'Q1_1,Q1_2\nTop 2 - Ada,Top 2 - Bo\n{"ImportId":"QID1_1"},{"ImportId":"QID1_2"}\n2,1\n';
  const starts = ["ResponseId", "Response ID", '{"ImportId":"_recordId"}', "R_1"];
  const withIds = qualtrics.replace(/.+/g, (line) => `${starts.shift()},${line}`);
  for (const { lines, ballots } of [await prepare(withIds), await prepare(qualtrics, undefined, { header: 3 })])
    assert.deepEqual([lines, ballots?.hasBallotInTitle], [["1,2", "Bo,Ada"], false]);
});

test("joins SurveyMonkey's two lines of headings", async () => {
  const { lines, mapping } = await prepare("Respondent,Rank them,,,Why\n,Ada,Bo,Weiß,Response\nr1,2,1,3,no reason\n");
  assert.deepEqual([lines[1], mapping.ignore], ["Bo,Ada,Weiß", ["Respondent", "Why - Response"]]);
});

test("finds a grid's candidates after a question that has dashes or brackets", async () => {
  for (const heading of ["Board - 2027 - Ada,Board - 2027 - Bo", "Board [2027] [Ada],Board [2027] [Bo]"])
    assert.equal((await prepare(`${heading}\n2,1\n`)).lines[1], "Bo,Ada");
});

test("proposes any usual separator for a ranking in one cell", async () => {
  for (const separator of [";", ", ", " > ", "|", "\n", "/"]) {
    const cells = [
      ["Bo", "Ada"],
      ["Weiß", "Bo"],
    ].map((names) => `"${names.join(separator)}"`);
    assert.deepEqual((await prepare(`Order\n${cells.join("\n")}\n`)).lines, ["1,2", "Bo,Ada", "Weiß,Bo"]);
  }
});

test("applies spellings to cells and headings, and lists those that nothing needed", async () => {
  const spellings = { Ada: ["A. L.", "Chair"], overvote: ["over"], undervote: ["0"] };
  const byRank = await prepare("1,2\na.l.,over\n", { columns: { 1: "1", 2: "2" }, spellings });
  assert.deepEqual([byRank.lines[1], byRank.ballots?.idleRules], ["Ada,overvote", ["Chair", "0"]]);

  const ranking = { layout: "ranks", columns: ["Chair", "Bo"] } as const;
  const grid = await prepare("Chair,Bo\nX,0\nx,X\n", { ranking, spellings: { ...spellings, 1: ["X"] } });
  assert.deepEqual(grid.lines, ["1", "Ada", "overvote"]);
});

test("voters can't make their ballots pass for Qualtrics' heading", async () => {
  const text = 'Q1,Q2\nQ2,Q1\n{"ImportId":1},{"ImportId":1}\nAda,Bo\n';
  assert.equal((await prepare(text, { columns: { 1: "Q1", 2: "Q2" } })).lines.at(-1), "Ada,Bo");
});

test("refuses the organizer's mistakes", async () => {
  const names = "0\nAda\nBo\nWeiß\nTitle";
  for (const [message, ...given] of [
    [/a column for "Dev", who isn't a candidate/, "Q [Ada],Q [Bo],Q [Dev]\n1,2,3\n"],
    [/"Ada" is a candidate, but heads/, "Ada,Bo\nBo,Ada\n", { columns: { 1: "Ada", 2: "Bo" } }],
    [/also choose the column that identifies/, "At,1\n1,Ada\n", { columns: { 1: "1" }, time: "At" }],
    [/"Why" is new/, "Why,1\n,Ada\n", { columns: { 1: "1" } }],
    [/two filters on "M"/, "M,1\ny,Ada\n", { columns: { 1: "1" }, where: { M: { keep: ["y"] }, m: { keep: [] } } }],
    [/spellings for "Dev", who isn't/, "1\nAda\n", { columns: { 1: "1" }, spellings: { Dev: ["D"] } }],
    [/"bo" has a meaning already/, "1\nAda\n", { columns: { 1: "1" }, spellings: { Ada: ["bo"] } }],
    [/"x" has a meaning already/, "1\nAda\n", { columns: { 1: "1" }, spellings: { Ada: ["X"], Bo: ["x"] } }],
    [/line 3 needs a weight/, "1,ballots\nAda,2\nBo,\n"],
    [/line 2 needs a weight/, "1,ballots\nAda,-2\n"],
    [/line 3 has 3 cells/, "1,2\nAda,Bo\nAda,Bo,Weiß\n"],
    [/need a heading/, "Ada\nBo\n", undefined, { header: 0 }],
    [/don't name lines/, "1\nAda\n", undefined, { skipLines: [2] }],
    [/says that 2 are elected/, `3 2\n1 1 0\n${names}`],
    [/"Bo" withdrew/, `3 1\n-2\n1 1 0\n${names}`],
    [/numbers from 1 to 3/, `3 1\n1 4 0\n${names}`],
    [/has to end with 0/, `3 1\n1 2\n${names}`],
    [/weight 1 after its ballot's ID/, `3 1\n(a) 2 1 0\n${names}`],
    [/remove any comment/, `# Board\n3 1\n${names}`, undefined, { name: "a.blt" }],
    [/after the 0/, `3 1\n0\n1 2 0\n${names}`],
  ] as const)
    await assert.rejects(prepare(...(given as Parameters<typeof prepare>)), { code: "TABLE_UNREADABLE", message });

  const released = findProgram("stv@1.1") ?? assert.fail();
  const mapping = { version: 1, columns: { 1: "1" }, time: "At", ignore: [] } as const;
  const cells = await read("At,1\n1,Ada\n");
  assert.throws(() => prepareTable(cells, released, { mapping }), /only stv with the setting "candidates"/);
});

test("proposes the candidates from a sample's headings or cells", async () => {
  const propose = async (text: string) => {
    const cells = await read(text);
    return proposeCandidates(cells, reviewMapping(cells, stv).proposal);
  };
  assert.deepEqual(await propose("Timestamp,Rank them [Bo],Rank them [Ada]\n"), ["Bo", "Ada"]);
  assert.deepEqual(await propose("Voter,Choice 1,Choice 2\nx,Bo,Ada\ny,bo,-\nz,Abstain,\n"), ["Ada", "Bo"]);
  assert.deepEqual(await propose("ID,Order\n1,Bo;Ada;\n2,Ada;Bo;\n"), ["Ada", "Bo"]);
  assert.deepEqual(await propose("Voter,Choice 1,Choice 2\n"), []);
});
