// BLT files and the Scottish rule. The counts are small enough to follow by hand.
import assert from "node:assert/strict";
import { test } from "node:test";
import { utf8 } from "@quorate/core/internal";
import { findProgram, summarizeResult } from "@quorate/programs";
import { getResult, run } from "./run.ts";

type Count = {
  readonly elected: readonly string[];
  readonly validBallots?: number;
  readonly rounds: readonly { event: string; quota: string; votes: Record<string, string>; nonTransferable?: string }[];
};

const scottish = (lines: string, ...settings: readonly string[]): Promise<Count> =>
  getResult("stv@1.1", `ballots,1,2,3\n${lines}\n`, "method=scottish", ...settings);

test("reads the variants of BLT as it reads the same ballots in a table", async () => {
  const ballots = "4 1 2 0\n3 2 0\n2 3 2 0\n0\n";
  const files = {
    "plain.blt": `3 1\n${ballots}"Ada"\n"Bela"\n"Chidi"\n"Title"\n"Source"\nNotes`,
    "one-line.txt": `3 1\n${ballots}"Ada" "Bela" "Chidi" "Title"`,
    "bare.blt": `\ufeff3 1\r\n${ballots.replaceAll("\n", "\r\n")}Ada\r\nBela\r\nChidi\r\nWard 1, North`,
    "parties.blt": `3 1\n${ballots}"Ada" "Red, Green"\n"Bela" ""\n"Chidi" "Blue"\n"Title"`,
    "requoted.blt": `3 1\n${ballots}"""Ada"" ""Red"""\n"""Bela"" ""Red"" "\n"""Chidi"" ""Blue"""\n"""Title"""`,
    "preflib.blt": `3 1\n${ballots}# ALTERNATIVE NAME 1: Ada\n# ALTERNATIVE NAME 2: Bela\n# ALTERNATIVE NAME 3: Chidi\nWard`,
    "comments.blt": `# 9 9\n4 1 # four stand\n-4\n/* 7 1 0\n0 */\n4 4 1 - 2 0\n(b7) 1 2 2 0\n2 2 4 0\n2 3 2 0\n0 1 0\n0 # end\n"Ada" # first\n"Bela"\n"Chidi"\n"Gone"\n"Title"`,
    "mggg.csv": `3,1,\n4,1,2,\n3,2,\n2,3,2,\n"Candidate 1","Ada","Red, Green",\n"Candidate 2","Bela","",\n"Candidate 3","Chidi","Blue",\n""Ward"",`,
  };
  const expected = await run("stv@1.1", "ballots,1,2\n4,Ada,Bela\n3,Bela,\n2,Chidi,Bela\n", "seats=1");
  assert.deepEqual(JSON.parse(expected).elected, ["Bela"]);
  for (const [name, text] of Object.entries(files))
    assert.equal(await run("stv@1.1", { [name]: text }), expected, name);
});

test("keeps two candidates of a BLT file apart who share a name", async () => {
  const { elected } = await getResult("stv@1.1", { "a.blt": "2 1\n1 1 0\n2 2 0\n0\nJo Roth\nJO ROTH\nWard" });
  assert.deepEqual(elected, ["JO ROTH (candidate 2)"]);
});

test("refuses a BLT file that is damaged or can't be counted", async () => {
  const names = '0\n"A"\n"B"\n"Title"';
  const refused = [
    ["2 1\n4 1 2 0\n3 2", /Is the file complete/],
    [`2 1\n4 1 2\n3 2 0\n${names}`, /line 2: a ballot has to end with 0/],
    [`2 1\n4 1 3 0\n${names}`, /line 2: "3" isn't a candidate/],
    [`2 1\n4 1 0 3 2 0\n${names}`, /line 2: "0" isn't a candidate/],
    [`2 1\n4 1=2 0\n${names}`, /equal ranking/],
    [`2 1\n1.5 1 0\n${names}`, /"1.5" isn't a whole number/],
    [`2 1\n(a) 2 1 0\n${names}`, /after a ballot's ID comes its weight/],
    [`3 1\n4 1 0\n${names}`, /the names of 3 candidates/],
    [`2 1\n4 1 0\n0\n3 2 0\n${names}`, /line 4: .*after the 0/],
    ['2 1\n4 1 0\n0\n"A" "B"\n"Title"\n"Source"', /the names of 2 candidates/],
    [`2 1\n${names}`, /No ballot names a candidate/],
  ] as const;
  for (const [text, expectedError] of refused) assert.match(await run("stv@1.1", { "a.blt": text }), expectedError);
  assert.match(await run("stv@1.1", { "a.blt": `2 1\n4 1 0\n${names}` }, "seats=2"), /seats: a.blt says 1/);
});

test("refuses columns and cells that would be miscounted", async () => {
  const refused = [
    ["1,2,Choice 3\nA,B,C", /the column "Choice 3" wouldn't be counted/],
    ["count,1\n5,A\n1,B", /the column "count" wouldn't be counted/],
    ["ballots,1\n5,A\n,B", /line 3: "ballots" is empty/],
    ["1\nA\nB\nA; B", /line 4: "A; B" names several candidates/],
    ["1\nA;B;C;\nB;C;A;", /line 2: "A;B;C;" names several candidates/],
    ["1\nA > B\nA > B\nB > C", /line 2: "A > B" names several candidates/],
    ['1\n"A, B"\n"B, A"', /line 2: "A, B" names several candidates/],
    ["1,2\nA,skipped\nundervote,B", /would count as a candidate.*withdrawn="skipped; undervote"/],
    ["1,2\n-,A\n-,A\nB,-", /line 2: "-" would count as a candidate.*withdrawn="-"/],
  ] as const;
  for (const [table, expectedError] of refused) assert.match(await run("stv@1.1", table, "seats=1"), expectedError);
  assert.deepEqual((await getResult("stv@1.1", "1,2\n-,A\n-,A\nB,-", "seats=1", 'withdrawn="-"')).elected, ["A"]);
});

test("Scottish rule: the quota is whole, blank ballots don't raise it, and transfer values are cut off", async () => {
  // 24 valid ballots give a quota of 9. A's surplus of 4 makes each of 13 ballots worth 0.30769.
  const count = await scottish("12,A,C,\n1,A,,\n6,B,,\n3,C,,\n2,D,,\n5,,,", "seats=2");
  assert.deepEqual([count.validBallots, count.elected], [24, ["A", "C"]]);
  assert.deepEqual(count.rounds[1], {
    round: 2,
    event: "Surplus of A transferred",
    quota: "9.00000",
    votes: { A: "9.00000", B: "6.00000", C: "6.69228", D: "2.00000" },
    nonTransferable: "0.30772",
  });
  assert.equal(count.rounds.at(-1)?.event, "B excluded; C elected to the last seats");
});

test("Scottish rule: a tie goes by the most recent stage at which the candidates differed", async () => {
  // B and C have 5 and 6, then 7 and 6, then 7 and 7.
  const { rounds } = await scottish("12,A,,\n5,B,,\n6,C,,\n2,D,B,\n1,E,C,\n2,E,,", "seats=1");
  assert.deepEqual(
    rounds.slice(1, 4).map(({ event }) => event),
    ["D excluded", "E excluded", "C excluded"],
  );
});

test("Scottish rule: following the advice on lots finishes a count with two ties", async () => {
  const table = "ballots,1\n6,A\n6,B\n2,C\n2,D\n";
  const settings = ["method=scottish", "seats=3"];
  assert.match(await run("stv@1.1", table, ...settings), /^A and B have the same surplus.*ties="A; B"$/);
  assert.match(await run("stv@1.1", table, ...settings, 'ties="B; A"'), /^C and D are tied.*ties="B; A; C; D"$/);
  const { rounds, elected } = await getResult<Count>("stv@1.1", table, ...settings, 'ties="B; A; c; D"');
  assert.deepEqual([rounds[1]?.event, elected], ["Surplus of B transferred", ["A", "B", "D"]]);
});

type Election = Count & { readonly ballots: number; readonly kinds: Record<string, number> };

const announced = (table: string, ...settings: readonly string[]): Promise<Election> =>
  getResult("stv@1.2", table, "candidates=A; B; C; D", "seats=1", ...settings);

test("1.2 counts ordinary ballots as 1.1 does, by either method", async () => {
  const table = "ballots,1,2,3\n12,A,C,\n1,A,,\n6,B,D,A\n3,C,B,\n2,D,C,\n";
  for (const method of ["method=meek", "method=scottish"]) {
    const old = await getResult<Count>("stv@1.1", table, "seats=2", method);
    const count = await getResult<Count>("stv@1.2", table, "candidates=D; C; B; A", "seats=2", method);
    assert.deepEqual([count.elected, count.rounds], [old.elected, old.rounds]);
  }
});

test("1.2 reads a ballot as RCTab usually does, unless a setting says otherwise", async () => {
  for (const [ballot, elected, ...settings] of [
    ["Write-in,Abstain,B", "B"],
    ["Write-in,B,", "", "other-text=end"],
    ["overvote,B,", ""],
    ["A; C,B,", ""],
    ["overvote,B,", "B", "equal-ranks=skip"],
    [",B,", "B"],
    ["undervote,,B", ""],
    [",B,", "", "skipped-ranks=0"],
    [",,B", "B", "skipped-ranks=unlimited"],
    [",Write-in,B", "B"],
    ["A,a,B", "B", "withdrawn=A"],
    ["A,B,", "B", "withdrawn=A; C; D"],
    ["A,B,", "B", "withdrawn=A; C; D", "method=scottish"],
  ] as const)
    assert.equal((await announced(`1,2,3\n${ballot}\n`, ...settings)).elected.join(), elected, `${ballot} ${settings}`);
});

test("1.2 counts each kind of ballot", async () => {
  const { ballots, validBallots, kinds } = await announced(
    "1,2,ballots\nA,B,1\n(blank),,2\nAbstain,,4\nA,overvote,8\n,B,16\nC,c,32\n",
    "weighted-ballots=public",
  );
  assert.deepEqual([ballots, validBallots], [63, 57]);
  assert.deepEqual(kinds, {
    blank: 2,
    invalid: 4,
    otherText: 4,
    equalRanks: 8,
    skippedRanks: 16,
    repeatedCandidate: 32,
  });
});

test("1.2 counts ballots, and not their weights, unless those are public", async () => {
  const table = "1,ballots\nA,176.3\nB,12.5\nB,40\n(blank),33.7\nMickey,7.5\n";
  const hidden = await announced(table);
  assert.deepEqual([hidden.ballots, hidden.validBallots], [5, 3]);
  assert.doesNotMatch(JSON.stringify(hidden), /33\.7|7\.5|270/);

  const { sha256 } = findProgram("stv@1.2") ?? assert.fail();
  const summarize = (result: unknown): string => summarizeResult(sha256, utf8(JSON.stringify(result)))?.headline ?? "";
  assert.match(summarize(hidden), /from 5 ballots with weights\. 3 valid, 1 blank and 1 invalid/);
  assert.match(summarize(await announced(table, "weighted-ballots=public")), /total weight of 270\./);
});

test("1.2 settles a tie by the order for ties, and then by that of the candidates", async () => {
  for (const method of ["method=meek", "method=scottish"]) {
    const getWinner = async (ties: string) =>
      (await announced("1\nA\nB\nC\nD\n", method, `ties=${ties}`)).elected.join();
    assert.deepEqual([await getWinner("D; B; C; A"), await getWinner("D"), await getWinner("")], ["A", "C", "D"]);

    const { rounds } = await announced("1,ballots\nA,3\nB,3\nC,2\nD,1\n", method);
    const tied = rounds.flatMap((round) => ("tied" in round ? [round.tied] : []));
    assert.deepEqual(tied, [["A", "B"]]);
  }
});

test("1.2 adds decimal weights exactly, to 9 places", async () => {
  const table = "1,2,ballots\nA,,0.1\nA,,0.2\nB,,176.3\nC,A,176.0000000019\n";
  const { ballots, elected, rounds } = await announced(table, "weighted-ballots=public");
  assert.deepEqual([ballots, elected, rounds.at(-1)?.votes.A], [352.600000001, ["B"], undefined]);
  assert.deepEqual([rounds[0]?.votes.A, rounds[0]?.votes.C], ["0.300000000", "176.000000001"]);
  assert.equal((await announced(table, "method=scottish")).rounds[0]?.votes.B, "176.30000");
  assert.match(await run("stv@1.2", "1,ballots\nA,-1\n", "candidates=A; B", "seats=1"), /line 2: "-1" isn't a weight/);
});
