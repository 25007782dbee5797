import assert from "node:assert/strict";
import { test } from "node:test";
import { utf8 } from "@quorate/core/internal";
import { findProgram } from "@quorate/programs";
import { expectTable, type PrepareOptions, prepareTable, readCells, reviewMapping } from "../internal.ts";
import { classifyColumn, withDirection } from "./questions.ts";

const SETTINGS = { candidates: "Ada Lind; Bo Marsh; Cy Okoro", seats: "1" };

/** `/` stands for a line end. */
async function open(name: string, text: string, given: PrepareOptions = {}) {
  const program = findProgram(name) ?? assert.fail(name);
  const options = { settings: name === "stv" ? SETTINGS : {}, ...given };
  const cells = await readCells(utf8(text.replaceAll("/", "\n")), { ...options, expected: expectTable(program) });
  return { ...prepareTable(cells, program, options), review: () => reviewMapping(cells, program, options) };
}

async function ask(...given: Parameters<typeof open>): Promise<readonly string[]> {
  const { input, doubts } = await open(...given);
  const questions = input?.questions ?? assert.fail(doubts[0]?.question);
  return questions.map((one) => Object.values(one).slice(0, 4).filter(Boolean).join(":"));
}

const withMapping = (mapping: object): PrepareOptions => ({
  mapping: { version: 1, columns: {}, ignore: [], ...mapping },
});
const BY_RANK = { columns: { 1: "1", 2: "2" } };
const ALL = "1,2/Ada Lind,Bo Marsh/Cy Okoro,Ada Lind";

for (const [what, cells, use, inCount = use] of [
  ["numbers", ["23", "1", "7"], "weight"],
  ["equal numbers", ["8", "8", "8"], "weight"],
  ["durations", ["7:30", "1:15"], "weight"],
  ["repeated words", ["Af", "Bij", "Af"], "filter"],
  ["repeated phrases", ["Survey Preview", "IP Address", "IP Address"], "filter"],
  ["a lone flag", ["", "void", "", ""], "filter"],
  ["a lone status of two words", ["", "Payment failed", "", ""], "filter"],
  ["member numbers", ["#1042", "M-2021-104", "(555) 010-1100", "ada lind"], undefined, "voter"],
  ["statuses with a date", ["Paid 1 Nov", "Paid 2 Nov", "Paid 4 Nov", "Refunded on 5 Nov"], "filter"],
  ["dates that only some rows have", ["", "2026-03-01", ""], "filter"],
  ["email addresses", ["a@x.org", "b@x.org"], undefined, "voter"],
  ["names", ["Ada Lind", "Bo Marsh", "Cy Okoro", "Dev Rao"], undefined, "voter"],
  ["one word", ["Paid", "Paid"], undefined],
  ["times", ["13.11.2026 下午3:04", "14.11.2026 上午9:00"], undefined],
  ["sentences", ["came late", "", "will pay in May"], undefined],
  ["numbered remarks", ["see memo 1 for details", "", "see memo 2 for details"], undefined],
  ["nothing", ["", ""], undefined],
] as const) {
  test(`an unused column of ${what} could be: ${use ?? "nothing"}, and in a count: ${inCount ?? "nothing"}`, async () => {
    const text = ["x,Q", ...cells.map((cell) => `x,${cell}`)].join("\n");
    const table = await readCells(utf8(text), { header: 1, expected: { columns: [], isByVoters: true } });
    assert.deepEqual([classifyColumn(table, "Q", false), classifyColumn(table, "Q", true)], [use, inCount]);
  });
}

test("a role is only a question if another reading is possible", async () => {
  assert.deepEqual(await ask("totals", "Payee,Amount/Ada,5/Bo,70"), []);
  assert.deepEqual(await ask("statistics", "Score/5/70"), []);
  assert.deepEqual(await ask("chart", "name,Order/Ada,5/Bo,70"), ["guess:Order:amount"]);
  assert.deepEqual(await ask("totals", "Payee,Net/Ada,5/Bo,70"), ["guess:Net:amount"]);
  assert.deepEqual(await ask("totals", "Payee,Net/Ada,5/Bo,70", { columns: { amount: "Net" } }), []);
});

test("a mapping answers the questions about its columns, but has to say whether a filter is public", async () => {
  const text = "name,Tix,State/Ada,23,ok/Bo,1,ok/Cy,7,void";
  assert.deepEqual(await ask("draw", text), ["unused:Tix:weight:tickets", "unused:State:filter"]);

  const mapping = { columns: { name: "name" }, ignore: ["Tix"], where: { State: { keep: ["ok"] } } };
  assert.deepEqual(await ask("draw", text, withMapping(mapping)), ["public:State"]);
});

test("only headings that can't count the other way give ranks without a question", async () => {
  const ballots = "/Ada Lind,Bo Marsh/Cy Okoro,Ada Lind";
  for (const heading of ["Choice 1,Choice 2", "Ward 7 1st Choice,Ward 7 2nd Choice"])
    assert.deepEqual(await ask("stv", heading + ballots), []);

  assert.deepEqual(await ask("stv", `Rank 1 (worst),Rank 2${ballots}`), [
    "guess:Rank 1 (worst):1",
    "direction:Rank 1 (worst)",
  ]);
  assert.deepEqual(await ask("stv", `Choice 1,Dann${ballots}`), ["unused:Dann:choice"]);
});

test("a grid's direction is always asked, and every standing candidate needs a column", async () => {
  const text = "Ada Lind,Bo Marsh,Chair/1,2,/2,1,";
  assert.deepEqual(await ask("stv", text.replace("Chair", "Cy Okoro (I)")), [
    "guess:Cy Okoro (I):Cy Okoro",
    "direction",
  ]);
  assert.deepEqual(await ask("stv", text.replaceAll(/,(?=\/|$)/g, ",x y z")), ["direction", "noColumn:Cy Okoro:Chair"]);

  const settings = { ...SETTINGS, withdrawn: "cy okoro" };
  assert.deepEqual(await ask("stv", "Ada Lind,Bo Marsh/1,2", { settings }), ["direction"]);
});

test("frequent other text is asked about with what it resembles, until it's confirmed or spelled", async () => {
  for (const [cell, resembles] of [
    ["Ada Lind (4102)", "Ada Lind"],
    ["Bo Mrash", "Bo Marsh"],
    ["OKORO", "Cy Okoro"],
    ["Ada Lind & Bo Marsh", "overvote"],
    ["under", "undervote"],
  ] as const) {
    const text = `${ALL}/${cell},`;
    assert.deepEqual(await ask("stv", text), [`otherText:${cell}:1:${resembles}`]);
    for (const answer of [{ confirmed: [cell] }, { spellings: { [resembles]: [cell.toLowerCase()] } }])
      assert.deepEqual(await ask("stv", text, withMapping({ ...BY_RANK, ...answer })), []);
  }

  assert.deepEqual(await ask("stv", `${ALL}/Mickey,`), []);
  assert.deepEqual(await ask("stv", `${ALL}/Mickey,/,mickey`), ["otherText:Mickey:2"]);
  assert.deepEqual(await ask("stv", `${ALL}${"/Ada Lind,".repeat(500)}/Mickey,/Mickey,`), []);
});

test("a grid's mark resembles the first rank, and several ranks their best", async () => {
  const heading = "Ada Lind,Bo Marsh,Cy Okoro";
  assert.deepEqual(await ask("stv", `${heading}/X,,/,X,/X,X,`), ["direction", "otherText:X:3:1"]);
  assert.deepEqual(await ask("stv", `${heading}/1,2,3/3;2,1,`), ["direction", "otherText:3;2:1:2"]);
});

test("an ID that most rows share, and times that can't be read, are asked about", async () => {
  const voters = { columns: { 1: "1" }, unique: "Who", time: "At" };
  const text = "Who,At,1/nobody,1,Ada Lind/Nobody,2,Bo Marsh/a@x.org,3,Cy Okoro";
  assert.deepEqual(await ask("stv", text, withMapping(voters)), ["sharedId:nobody:2:3"]);

  const { input } = await open("stv", text, withMapping({ ...voters, exemptIds: ["NOBODY", "guest"] }));
  assert.partialDeepStrictEqual(input, { report: { rows: 3 }, ballots: { exemptRows: 2, idleRules: ["guest"] } });
  assert.deepEqual(input?.questions, []);

  const unreadable = withMapping({ ...voters, confirmed: ["nobody"] });
  assert.deepEqual(await ask("stv", text.replace(",2,", ",later,"), unreadable), ["times:At:2"]);
  assert.deepEqual(await ask("stv", text.replace(/nobody/gi, ""), withMapping(voters)), ["noIds:Who:2"]);
});

test("the column of voters is proposed from its cells, or else asked about", async () => {
  const propose = async (text: string) => {
    const { proposal, view } = (await open("stv", text)).review();
    return [proposal.unique, proposal.time, view(proposal).questions.length];
  };

  const text = "Wann,Wer,1/2026-11-13 09:00,a@x.org,Ada Lind/2026-11-13 09:05,b@x.org,Bo Marsh";
  assert.deepEqual(await propose(text), ["Wer", "Wann", 0]);
  assert.deepEqual(await propose("Timestamp,Email Address,1,2"), ["Email Address", "Timestamp", 0]);
  assert.deepEqual(await propose("Wann,Wer,1,2"), [undefined, undefined, 2]);
});

test("a title above ballots is asked about, since a voter could imitate a heading", async () => {
  for (const table of ["Choice 1;Choice 2/Ada Lind;Bo Marsh", "Ada Lind,Bo Marsh/1,2"]) {
    const { doubts } = await open("stv", `Board election//${table}`);
    assert.partialDeepStrictEqual(doubts, [{ option: "header", readings: [{ value: 3 }, { value: 1 }] }]);
    assert.equal((await open("stv", `Board election//${table}`, { header: 3 })).input?.report.rows, 1);
  }
});

test("distinct numbers in a longer table aren't offered as its likeliest weights", async () => {
  const isLikely = async (numbers: readonly number[]) => {
    const { input } = await open("stv", `n,1/${numbers.map((number) => `${number},Ada Lind`).join("/")}`);
    return input?.questions.some((question) => question.kind === "unused" && question.isLikely);
  };
  const ids = Array.from({ length: 20 }, (_, n) => 3 * n + 1);
  assert.deepEqual([await isLikely(ids), await isLikely([...ids, 1])], [false, true]);
});

test("a layout that can't be read is refused with its cause, and several offices are asked about", async () => {
  await assert.rejects(open("stv", "b,r,c/a,1,Ada Lind/a,2,Bo Marsh/b,1,Bo Marsh/b,2,Cy Okoro"), /"r" .* pivot/);
  await assert.rejects(open("stv", "Box,Mark/north,yes"), /no column has the candidates/);

  const offices = "Chair [A],Chair [B],Clerk [A],Clerk [B]/Ada Lind,Bo Marsh,Bo Marsh,Ada Lind";
  assert.partialDeepStrictEqual((await open("stv", offices)).doubts, [{ option: "column", column: "1" }]);

  const { input } = await open("stv", `${offices}/Ada Lind,Bo Marsh,Cy Okoro,Ada Lind`);
  assert.deepEqual(input?.mapping.columns, { 1: "Clerk [A]", 2: "Clerk [B]" });
  assert.partialDeepStrictEqual(input.questions, [{ kind: "guess", column: "Clerk [A]" }]);
});

test("unused addresses are asked about where a program could pay them, and repeated voters in any count", async () => {
  const [a, b] = ["a", "b"].map((digit) => `0x${digit.repeat(40)}`);
  assert.deepEqual(await ask("reward-root", `account,amount,An/${a},5,${b}`), ["unused:An:account:beneficiary"]);
  assert.deepEqual(await ask("stv@1.1", "Wer,Choice 1/a@x.org,Ada/a@x.org,Bo", { header: 1 }), ["unused:Wer:voter"]);
});

test("a screen also asks about a status that has one value, since later files get its mapping", async () => {
  const { input, review } = await open("totals", "group,amount,Status/Ada,5,Paid/Bo,70,Paid");
  const { view, proposal } = review();
  assert.deepEqual(
    [input?.questions, view(proposal).questions],
    [[], [{ kind: "unused", column: "Status", couldBe: "filter" }]],
  );
});

test("the answer that the first column is the worst turns only the ranks around", () => {
  const mapping = { version: 1, columns: { 1: "A", 2: "B", 3: "C", ballots: "N" }, ignore: [] } as const;
  assert.deepEqual(withDirection(mapping, true).columns, { 1: "C", 2: "B", 3: "A", ballots: "N" });
  assert.deepEqual(withDirection(mapping, false), mapping);
});

test("a title is also asked about if it hides a mapping's columns", async () => {
  assert.partialDeepStrictEqual((await open("stv", `# Board/${ALL}`, withMapping(BY_RANK))).doubts, [
    { option: "header" },
  ]);
});
