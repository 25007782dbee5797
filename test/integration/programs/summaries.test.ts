import assert from "node:assert/strict";
import { test } from "node:test";
import { utf8 } from "@quorate/core/internal";
import { findProgram, programs, type ResultSummary, summarizeResult } from "@quorate/programs";
import { exampleSettings, runProgram } from "./run.ts";

async function summarize(...given: Parameters<typeof runProgram>): Promise<ResultSummary | undefined> {
  const result = await runProgram(...given);
  assert.equal(result.kind, "ok");
  return summarizeResult(findProgram(given[0])?.sha256 ?? "", result.output);
}

/** The headline, and the table's first row, of each program's example. */
const EXAMPLES: Readonly<Record<string, readonly [string | RegExp, string?]>> = {
  draw: ["Daria and Chidi won, out of 5 names. Stated source of the seed: an example", "1|Daria"],
  stv: ["Ada and Bela are elected, from 10 ballots.", "1|Ada has enough votes and is elected."],
  "stv@1.2": [
    "Ada and Bela are elected, from 8 ballots. 7 valid, 0 blank and 1 invalid. With other text: 1.",
    "1|Ada has enough votes and is elected.",
  ],
  "quadratic-funding": ["A pool of 1000.00 for 2 projects.", "Playground|3|20|575.11"],
  "retro-funding": ["A total of 10000.00 for 3 projects.", "Library|3|700|6666.67"],
  "reward-root": [/^The Merkle root is 0x[0-9a-f]{64}, for a total of 42500000000000000000 base units\.$/],
  "holder-rewards": [/^The Merkle root is 0x[0-9a-f]{64}, for a total of 1000000000 base units\.$/],
  tender: ["North Pier ranks first, with 92.00 points.", "1|North Pier|92.00|60.00|32.00"],
  settlement: ["2 meters used 154.5, for a total of 61.80.", "Flat 1|1040|1150|110|44.00"],
  "price-index": ["The index is 103.70 in 2027, with 2026 as 100 (2 items, method laspeyres).", "2026|100.00"],
  totals: ["Ada has the most, with 13.75. 4 lines in 2 groups, with a total of 20.75.", "Ada|2|13.75"],
  compare: ["2 on both lists, 1 only on the first, and 1 only on the second.", "Daria|only in the first|1|0"],
  statistics: ["5 numbers, with an average of 5 and a median of 4.", "Sum|25"],
  chart: ["A chart with 3 bars.", "Monday|120"],
};

for (const program of programs) {
  const name = `${program.name}@${program.version}`;
  test(`summarizes the example of ${name}`, async () => {
    const [headline, row] = EXAMPLES[name] ?? EXAMPLES[program.name] ?? assert.fail("Add a summary for this program.");
    const summary = await summarize(name, program.example.text, ...exampleSettings(program));
    if (typeof headline === "string") assert.equal(summary?.headline, headline);
    else assert.match(summary?.headline ?? "", headline);
    assert.equal(summary?.table?.rows[0]?.join("|"), row);
    if (summary?.chart === undefined) return;
    const isNumber = (field: string) => summary.table?.fields.find(({ name }) => name === field)?.isNumber;
    assert.deepEqual([isNumber(summary.chart.x), isNumber(summary.chart.y)], [false, true]);
  });
}

test("lists each candidate's votes in each round, by either method", async () => {
  const ballots = "ballots,1,2\n40,Ada,\n35,Bela,\n20,constructor,Bela\n";
  for (const method of ["meek", "scottish"]) {
    const summary = await summarize("stv@1.1", ballots, "seats=1", `method=${method}`);
    assert.deepEqual(summary?.votes?.rows, [
      ["Bela", "35", "55"],
      ["Ada", "40", "40"],
      ["constructor", "20", ""],
    ]);
    assert.equal(summary?.rounds?.[0]?.quota, method === "meek" ? "47.500000001" : "48");
  }
});

test("says who leaves a count and why", async () => {
  const getEvents = async (program: string, lines: string, ...settings: readonly string[]) =>
    (await summarize(program, `ballots,1,2\n${lines}\n`, ...settings))?.rounds?.map(({ event }) => event);
  const byOrder = "Bo and Cy tie for the fewest votes. Cy comes first in the order for ties, and is out.";

  for (const program of ["stv@1.1", "stv"]) {
    const candidates = program === "stv" ? ["candidates=Ada; Bo; Cy"] : [];
    const settings = ["seats=1", "ties=Cy; Bo", ...candidates];
    const tie = "3,Ada,\n2,Bo,\n2,Cy,Bo";

    assert.deepEqual(await getEvents(program, tie, ...settings), [byOrder, "Bo has enough votes and is elected."]);
    assert.deepEqual(await getEvents(program, tie, ...settings, "method=scottish"), [
      "The first choices are counted.",
      `${byOrder} Bo has enough votes and is elected.`,
    ]);
  }

  const lines = '9,"Lind, Ada",\n3,Bo,\n2,Cy,\n1,Dev,Cy';
  assert.deepEqual(await getEvents("stv", lines, "candidates=Lind, Ada; Bo; Cy; Dev", "seats=2", "method=scottish"), [
    "The first choices are counted. “Lind, Ada” has enough votes and is elected.",
    "The votes that Lind, Ada doesn't need go to the next choices.",
    "Dev has the fewest votes and is out.",
    "Bo and Cy tie for the fewest votes. Cy had fewer in an earlier round, and is out. Bo gets the last seat, since nobody else is left.",
  ]);
});

test("finds the longest duration, and doesn't format it as a number", () => {
  const groups = ["9:50", "10:05", "-11:00"].map((total, n) => ({ group: `Team ${n}`, lines: 1, total }));
  const result = utf8(JSON.stringify({ lines: 3, total: "8:55", groups }));
  const summary = summarizeResult(findProgram("totals")?.sha256 ?? "", result, { formatNumber: (text) => `${+text}` });
  assert.equal(summary?.headline, "Team 1 has the most, with 10:05. 3 lines in 3 groups, with a total of 8:55.");
});

test("says that nobody is elected, and that ballots have weights", async () => {
  const getHeadline = async (table: string) =>
    (await summarize("stv@1.2", table, "seats=1", "candidates=Ada; Bela"))?.headline;
  assert.equal(await getHeadline("1\n"), "Nobody is elected, because no ballot is valid.");
  assert.equal(await getHeadline("1,ballots\nAda,1.5\n"), "Ada is elected, from 1 ballot with weights.");
});

test("names every bidder of a tie, and money that isn't paid out", async () => {
  const tie = await summarize("tender", "bidder,price\nAda,5\nBela,5\nChidi,9\n", "weights=price 100 lowest");
  assert.equal(tie?.headline, "Ada and Bela tie for first place, with 100.00 points.");
  const capped = await summarize(
    "quadratic-funding",
    "project,donor,amount\nPark,Ada,1\nPark,Bela,1\n",
    "pool=9",
    "cap=4",
  );
  assert.equal(capped?.headline, "A pool of 9.00 for 1 project. 5.00 of it isn't paid out.");
});

test("summarizes the other shapes that settings and columns give", async () => {
  assert.deepEqual(await summarize("totals", "group\nAda\nAda\n"), {
    headline: "2 lines in 1 group.",
    table: {
      columns: ["Group", "Lines"],
      rows: [["Ada", "2"]],
      fields: [
        { name: "group", isNumber: false },
        { name: "lines", isNumber: true },
      ],
    },
    chart: { x: "group", y: "lines" },
  });
  const account = `0x${"1".repeat(40)}`;
  const proof = await summarize("reward-root", `account,amount\n${account},7\n`, `for=${account}`);
  assert.match(proof?.headline ?? "", /^0x1{40} has earned 7 base units under the Merkle root 0x[0-9a-f]{64}\.$/);
});

test("gives no summary for another program, or for a result of the wrong shape", () => {
  assert.equal(summarizeResult("0".repeat(64), utf8('{"chart":[]}')), undefined);
  for (const { sha256 } of programs)
    for (const text of ["", "null", "{}", "[]", '{"winners":[{"name":{}}],"chart":[null]}'])
      assert.equal(summarizeResult(sha256, utf8(text)), undefined, text);
});

test("formats names and numbers for the reader, and leaves names that look like numbers alone", () => {
  const options = { locale: "en-GB", formatNumber: (decimal: string) => decimal.replace(".", ",") };
  const summarizeJson = (name: string, result: object): ResultSummary | undefined =>
    summarizeResult(findProgram(name)?.sha256 ?? "", utf8(JSON.stringify(result)), options);
  const winners = ["Ada", "Fola", "Chloe"].map((name, index) => ({ place: index + 1, of: 7 - index, name }));
  const draw = summarizeJson("draw", { names: 7, seedFrom: "a die", winners });
  assert.deepEqual(draw?.lead, {
    answer: "Ada, Fola and Chloe win.",
    note: "Drawn from 7 names. The random number was typed in, so the certificate can't prove a fair draw.",
  });
  const seedFrom = 'block 5, for the draw "May"';
  const locked = summarizeJson("draw", { names: 7, seedFrom, winners });
  assert.equal(locked?.lead?.note, `Drawn from 7 names. Stated source of the random number: ${seedFrom}`);
  assert.equal(draw?.chart, undefined);
  const tender = summarizeJson("tender", { bids: [{ rank: 1, bidder: "1.5", points: "9.50", for: { points: "4" } }] });
  assert.equal(tender?.headline, "1.5 ranks first, with 9,50 points.");
  assert.deepEqual(tender?.table?.rows, [["1", "1.5", "9.50", "4"]]);
});
