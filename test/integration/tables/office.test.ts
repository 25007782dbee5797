import assert from "node:assert/strict";
import { it } from "node:test";
import { describeReport } from "@quorate/tables";
import { type Outcome, preview } from "./preview.ts";
import { xlsx } from "./workbooks.ts";

const DRAW = ["seats=1", `seed=${"7".repeat(64)}`, "from=a test"];
const split = (text: string): string[][] => text.split("|").map((line) => line.split(","));

function getResult(outcome: Outcome): Record<string, unknown> {
  return JSON.parse("result" in outcome ? outcome.result : assert.fail(outcome.refusal));
}

function getSummary(outcome: Outcome): string {
  return describeReport(("report" in outcome ? outcome.report : undefined) ?? assert.fail(JSON.stringify(outcome)));
}

function getAdvice(outcome: Outcome): readonly string[] {
  return "advice" in outcome ? outcome.advice.map((pair) => pair.join(" ")) : assert.fail(outcome.result);
}

it("the last ballots of a workbook count, although they name only one candidate", async () => {
  const rows = split("1,2|Ada Lund,Bela Roth|Ada Lund,Bela Roth|Bela Roth,Ada Lund|Bela Roth|Bela Roth|Bela Roth");
  for (const flags of [[], ["--header", "1"]]) {
    const { ballots, elected } = getResult(await preview("stv@1.1", xlsx({ rows }), ["seats=1"], flags));
    assert.deepEqual([ballots, elected], [6, ["Bela Roth"]]);
  }
});

it("entrants without an email address take part, whatever their names", async () => {
  const rows = split("name,email|Ada Lund,a@a.org|Sum Wai Chan|Bela Roth,b@b.org|Chidi Obi");
  assert.equal(getResult(await preview("draw", xlsx({ rows }), DRAW)).names, 4);
});

it("1.250 is ambiguous in every file format, and each answer gives the matching sum", async () => {
  const text = "group;amount\nMüller;1.250\nMüller;980\nWeiß;2.400\n";
  const rows = text.split("\n").map((line) => line.split(";"));
  for (const file of [
    text,
    Buffer.from(`\ufeff${text}`, "utf16le"),
    `Sales\n\n${text}`,
    text.replaceAll(";", ","),
    xlsx({ rows }),
  ]) {
    assert.deepEqual(getAdvice(await preview("totals", file)), ["--decimal .", "--decimal ,"]);
    assert.equal(getResult(await preview("totals", file, [], ["--decimal", ","])).total, "4630");
    assert.equal(getResult(await preview("totals", file, ["decimal=comma"])).total, "4630");
    assert.equal(getResult(await preview("totals", file, [], ["--decimal", "."])).total, "983.65");
  }
});

it("a timesheet's durations are added up, unless their column has plain numbers too", async () => {
  const sheet = "Name,Time\nAda,1:30\nAda,2:45\nBo,-0:20\n";
  const flags = ["--column", "group=Name", "--column", "amount=Time"];
  assert.equal(getResult(await preview("totals", sheet, [], flags)).total, "3:55");
  const mixed = await preview("totals", `${sheet}Bo,8\n`, [], flags);
  assert.match("refusal" in mixed ? mixed.refusal : "", /column "Time" has a duration in line 2.* line 5/);
});

it("second choices count under the headings Choice 1 and Choice 2", async () => {
  const file = `Choice 1,Choice 2\n${"Ada,Bela\n".repeat(4)}${"Bela,Chidi\n".repeat(3)}${"Chidi,Bela\n".repeat(2)}`;
  for (const flags of [[], ["--column", "1=Choice 1"]])
    assert.deepEqual(getResult(await preview("stv@1.1", file, ["seats=1"], flags)).elected, ["Bela"]);
});

it("a blank ballot doesn't make the next one a heading", async () => {
  const file = "1,2\nAda,Bela\nAda,Bela\n,\nBela,Ada\nAda,Chidi\n";
  assert.deepEqual(getResult(await preview("stv@1.1", file, ["seats=1"])).elected, ["Ada"]);
});

it("neither a title nor a heading takes part in a draw, and the first person of a bare list does", async () => {
  assert.equal(getResult(await preview("draw", "May raffle\n\nname\nAda\nBela\n", DRAW)).names, 2);
  const list = "Ada\nBen\nChloe\nDev\n";
  assert.deepEqual(getAdvice(await preview("draw", list, DRAW)), ["--header 0", "--header 1"]);
  assert.equal(getResult(await preview("draw", list, DRAW, ["--header", "0"])).names, 4);
});

it("a draw stops at numbers that may be tickets, and a note stops nothing", async () => {
  const outcome = await preview("draw", "name,points\nAda,50\nBen,1\n", DRAW);
  assert.match("refusal" in outcome ? outcome.refusal : "", /"points" isn't used, but has numbers/);
  assert.match(
    getSummary(await preview("draw", "name,why\nAda,came late\nBen,will pay at the door\n", DRAW)),
    /column "why" not used/,
  );
});

it("a total isn't added to the sum, unless somebody says that it's data", async () => {
  const file = "group,amount\nAda,10\nBela,20\nTotal,30\n";
  const outcome = await preview("totals", file);
  assert.equal(getResult(outcome).total, "30");
  assert.match(getSummary(outcome), /line 4 left out as a total/);
  assert.equal(getResult(await preview("totals", file, [], ["--keep-lines", "4"])).total, "60");
});

it("rewards with decimal commas have the root of those with points", async () => {
  const [a, b] = ["1", "2"].map((digit) => `0x${digit.repeat(40)}`);
  for (const program of ["reward-root", "reward-root@1.0"]) {
    const [commas, points] = await Promise.all(
      [`account;amount\n${a};12,5\n${b};30\n`, `account,amount\n${a},12.5\n${b},30\n`].map((file) =>
        preview(program, file, ["decimals=18"]),
      ),
    );
    assert.ok(commas !== undefined && points !== undefined && "result" in commas && "result" in points);
    assert.equal(commas.result, points.result);
  }
});

it("hidden rows need a decision, and hidden sheets are pointed out", async () => {
  const rows = split("name|Ada|Ben|Chloe");
  const file = xlsx({ rows, hiddenLines: [3] }, { name: "Old", rows, isHidden: true });
  assert.deepEqual(getAdvice(await preview("draw", file, DRAW)), ["--hidden-rows keep", "--hidden-rows skip"]);
  const kept = await preview("draw", file, DRAW, ["--hidden-rows", "keep"]);
  const skipped = await preview("draw", file, DRAW, ["--hidden-rows", "skip"]);
  assert.deepEqual([getResult(kept).names, getResult(skipped).names], [3, 2]);
  assert.match(getSummary(kept), /hidden line 3 counted, hidden sheet "Old" not read/);
  assert.match(getSummary(skipped), /line 3 left out as hidden/);
});
