import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { findProgram, programs, takesCandidates } from "@quorate/programs";
import { toFlag, withAnswer } from "./answers.ts";
import { expectTable, prepareTable } from "./prepare-table.ts";
import type { PreparedTable, PrepareOptions } from "./prepare-types.ts";
import { readCells } from "./read-table.ts";
import { describeReport } from "./report.ts";

const [A, B, C] = ["a", "b", "c"].map((digit) => `0x${digit.repeat(40)}`);

/** `|` stands for a line end. */
async function prepare(name: string, text: string, options: PrepareOptions = {}): Promise<PreparedTable> {
  const program = findProgram(name === "stv" ? "stv@1.1" : name) ?? assert.fail(name);
  const known = { ...options, expected: expectTable(program, options.settings) };
  return prepareTable(await readCells(Buffer.from(text.replaceAll("|", "\n")), known), program, options);
}

function sentBy({ input, doubts }: PreparedTable): string {
  const bytes = input?.bytes ?? assert.fail(doubts[0]?.question);
  return Buffer.from(bytes).toString().replaceAll("\n", "|");
}

describe("the proposal for a table that has no doubt", () => {
  const cases: Readonly<Record<string, readonly [program: string, file: string, sent: string]>> = {
    "a title above a list": ["draw", "May raffle||name|Ada|Bela|", "name|Ada|Bela|"],
    "a title right above the heading": ["draw", "Raffle of the chess club|Name|Ada|Bela|", "name|Ada|Bela|"],
    "a title with a comma": ["draw", "Raffle, May 2026||name|Ada|Bela|", "name|Ada|Bela|"],
    "a title that could be a heading": ["draw", "Participants|name|Ada|Bela|", "name|Ada|Bela|"],
    "a title with labeled values": ["totals", "Year:,2026|Shop:,North||group,amount|Ada,1|", "group,amount|Ada,1|"],
    "a title above ballots": ["stv", "Board election||1,2|Ada,Bela|Bela,|", "1,2|Ada,Bela|Bela,|"],
    "addresses without a heading": ["draw", `${A}|${B}|`, `name|${A}|${B}|`],
    "email addresses without a heading": ["draw", "name@a.org|ben@b.org|", "name|name@a.org|ben@b.org|"],
    "a title above addresses": ["draw", `Airdrop list||${A}|${B}|`, `name|${A}|${B}|`],
    "rewards without a heading": ["reward-root", `${A},5|${B},7|`, `account,amount|${A},5|${B},7|`],
    "rewards under other names, in another order": ["reward-root", `Tokens,To|5,${A}|`, `account,amount|${A},5|`],
    "decimal commas between semicolons": [
      "reward-root@1.0",
      `account;amount|${A};12,5|${B};30|`,
      `account,amount|${A},12.5|${B},30|`,
    ],
    "decimal commas in one column": ["statistics", "Weights||value|1,5|2,25|", "value|1.5|2.25|"],
    "a total": ["totals", "group,amount|Ada,10|Bela,20|Total,30|", "group,amount|Ada,10|Bela,20|"],
    "a total in another column": [
      "totals",
      "nr,group,amount|A1,Ada,10|A2,Bela,20|,Total:,30|",
      "group,amount|Ada,10|Bela,20|",
    ],
    subtotals: ["totals", "group,amount|N,1|N,2|N Total,3|S,4|S Total,4|Grand Total,7|", "group,amount|N,1|N,2|S,4|"],
    "a certain total above the rows": [
      "totals",
      "group,amount|Insgesamt,9|Ada,4|Bela,5|",
      "group,amount|Ada,4|Bela,5|",
    ],
    "Japanese subtotals": ["totals", "group,amount|N,1|N,2|N 集計,3|S,4|S 集計,4|総計,7|", "group,amount|N,1|N,2|S,4|"],
    "a footer": ["draw", "name|Ada|Bela||Printed on 3 May 2026|", "name|Ada|Bela|"],
    "a repeated heading": ["totals", "group,amount|Ada,1|group,amount|Bela,2|", "group,amount|Ada,1|Bela,2|"],
    "Choice 1 to Choice n": ["stv", "Voter,Choice 2,Choice 1,Choice 3|Emi,Bela,Ada,Dev|", "1,2,3|Ada,Bela,Dev|"],
    "ranks in words": ["stv", "First preference,Second preference|Ada,Bela|", "1,2|Ada,Bela|"],
    "a voter without a choice": ["stv", "voter,1,2|Emi,Ada,Bela|Lou,,|Kim,Bela,|", "1,2|Ada,Bela|Bela,|"],
    "names that look like numbers": ["draw", "Raffle of 2026||name|007|1.250|1250|", "name|007|1.250|1250|"],
    "days in two spellings": [
      "totals",
      "group,amount|13.05.2026,1|2026-05-13,2|",
      "group,amount|2026-05-13,1|2026-05-13,2|",
    ],
    "a grid of numbered designs": [
      "stv",
      "Time,Rank the designs [Design 1],Rank the designs [Design 2],Rank the designs [Design 3]|9:01,2,3,1|9:02,3,2,1|",
      "1,2,3|Design 3,Design 1,Design 2|Design 3,Design 2,Design 1|",
    ],
    "a grid with ranks in words": ["stv", "Ada,Bela,id|2nd choice,1st choice,1|First,,2|", "1,2|Bela,Ada|Ada,|"],
    "a grid with a skipped rank": [
      "stv",
      "Rank them - Ada,Rank them - Bela,Rank them - Dev|3,,1|1,2,3|",
      "1,2,3|Dev,Ada,|Ada,Bela,Dev|",
    ],
    "a grid with a count": ["stv", "Count,Rank [Ada],Rank [Bela]|14,2,1|2,1,2|", "1,2,ballots|Bela,Ada,14|Ada,Bela,2|"],
    "numbered candidates under ranks": ["stv", "Vote [1st],Vote [2nd]|2,1|2,1|", "1,2|2,1|2,1|"],
    "ballots beside a grid of ratings": ["stv", "Choice 1,Rate [Food],Rate [Room]|Ada,1st,2nd|", "1|Ada|"],
    "first and last names": [
      "draw",
      "Order,First Name,Last Name,Email|7,Ada,Lund,l@a.org|7,Ben,Lund,l@a.org|8,Dev,,d@a.org|",
      "name|Ada Lund|Ben Lund|Dev|",
    ],
    "namesakes beside their surnames": ["draw", "Name,Surname|Ada,Lund|Ada,Roth|", "name|Ada Lund|Ada Roth|"],
    "a family beside its first names": ["draw", "Vorname;Name|Ada;Lund|Ben;Lund|", "name|Ada Lund|Ben Lund|"],
    "names beside an index": [
      "draw",
      ",Employee,Score|0,Ada Lund,5|1,Ben Roth,9|2,Dev Obi,7|",
      "name|Ada Lund|Ben Roth|Dev Obi|",
    ],
    "numbers beside an index": ["statistics", ",city,temp|0,Oslo,1.5|1,Rome,2|2,Bern,3|", "value|1.5|2|3|"],
    "a grid with dashes": [
      "stv",
      "Ada,Bela,Dev|1st,2nd,-|2nd,3rd,1st|-,1st,-|",
      "1,2,3|Ada,Bela,|Dev,Ada,Bela|Bela,,|",
    ],
    "rankings in one cell": [
      "stv",
      "ID,Email,Snacks,Order them|1,anonymous,Tea;Cake;,Ada;Bela;Dev;|2,anonymous,Tea;,Dev;Ada;Bela;|",
      "1,2,3|Ada,Bela,Dev|Dev,Ada,Bela|",
    ],
    "names beside departments": ["draw", "Team,Full Name,Nr|IT,Ada,1|IT,Ben,2|Sales,Dev,3|", "name|Ada|Ben|Dev|"],
    "names with a common prefix": [
      "draw",
      "Attendee first name,Attendee last name|Ada,Lund|Ben,Lund|Dev,Lund|",
      "name|Ada Lund|Ben Lund|Dev Lund|",
    ],
    "a round payout from a script": ["reward-root", `account,amount|${A},1e+18|`, `account,amount|${A},${10n ** 18n}|`],
    "a word above full names": ["draw", "Student|Ada Lund|Ben Roth|", "name|Ada Lund|Ben Roth|"],
    "numbers without a heading": ["statistics", "71|88|93|", "value|71|88|93|"],
    "ages as the only numbers": ["statistics", "Name,Age|Ada,34|Ben,51|", "value|34|51|"],
    "numbers beside IDs": ["statistics", "ID,Salary|17,52000|4,61000|", "value|52000|61000|"],
    "amounts by year": ["totals", "Year,Revenue|2024,455|2025,520|", "group,amount|2024,455|2025,520|"],
    "dollars in thousands": ["totals", 'group,amount|N,"$1,200"|S,"$3,450"|', "group,amount|N,1200|S,3450|"],
    "an accounting zero": ["totals", "group,amount|N,$12.50|S, $-   |W,$3.25|", "group,amount|N,12.50|S,0|W,3.25|"],
    "euros in thousands": ["totals", "group;amount|N;1.200 €|S;980 €|", "group,amount|N,1200|S,980|"],
    "tokens valued in dollars": ["statistics", "Token,ValueUSD|ETH,5|USDC,7|", "value|5|7|"],
    exponents: ["statistics", "value|1.5|1e-05|-2.50E+3|1.25e+1|", "value|1.5|0.00001|-2500|12.5|"],
    "exponents with decimal commas": ["totals", "group;amount|A;1,5E-03|B;2,5|", "group,amount|A,0.0015|B,2.5|"],
    "a small payout with an exponent": [
      "reward-root",
      `account,amount|${A},1.234567890123e-05|`,
      `account,amount|${A},0.00001234567890123|`,
    ],
    "an open number in a column that isn't used": ["draw", "Schüler;Punkte|Mia;1.250|", "name|Mia|"],
  };
  for (const [title, [program, file, sent]] of Object.entries(cases))
    it(title, async () => assert.equal(sentBy(await prepare(program, file)), sent));
});

describe("a file that needs no change is sent byte for byte", () => {
  const cases: Readonly<Record<string, readonly [program: string, file: string]>> = {
    "with a byte order mark, CRLF and blank lines": ["draw", "\ufeffName\r|\r|Ada\r|\r|Bela \r|\r|"],
    "with a column that isn't used": ["draw", "name,points|Ada,50|Ben,1|"],
    "with entrants who lack an email address": ["draw", "name,email|Ada,a@a.org|Sum Wai Chan,|Ben,b@b.org|Chidi Obi,|"],
    "with quotes inside a name": ["draw", 'name|Ada "Addie" Low|Ben|'],
    "with a semicolon inside a name": ["draw", "name|Ada; Team A|Ben|Dev|"],
    "with an odd first entry": ["draw", "name|Ada (captain)|Ben|Dev|"],
    "with a blank ballot": ["stv", "1,2|Ada,Bela|,|Bela,Ada|"],
    "with short ballots at its end": ["stv", "1,2|Ada Lund,Bela Roth|Bela Roth|Zoe Quinn|"],
    "with lists of different lengths": ["compare", "first,second|Ada,Bela|Chidi Obi,|"],
    "with decimal commas": ["totals", "group;amount|Ada;12,5|Bela;3|"],
    "with three decimals beside one": ["totals", "group,amount|Ada,1.125|Bela,2.5|"],
    "with small gifts that add up by chance": ["totals", "group,amount|Ada,5|Bela,5|Dev,10|Emi,5|Kim,5|Lou,10|"],
    "with a usual group whose amount is a sum": ["totals", "group,amount|Ada,10|Bela,25|Dev,7|Ada,42|Bela,3|"],
    "with a last person called Max": ["totals", "group,amount|Ada,10|Bela,25|Dev,7|Max,12|"],
    "with one currency, and signs beside their words": ["totals", "group,amount,in,as|Ada,5,EUR,H|Ada,-2,EUR,S|"],
    "with codes that aren't tokens": ["totals", "group,amount,team,Contract|Ada,5,HR,Full|Ben,2,ALL,Part|"],
    "with laptops and desks as assets": ["totals", "group,amount,Asset|IT,5,Laptop|IT,2,Desk|"],
    "with numbered candidates": ["stv", "ballots,1,2|4,2,1|3,1,2|"],
    "with a company called Total Energies": ["totals", "group,amount|Shell,10|Total Energies,7|BP,4|"],
  };
  for (const [title, [program, file]] of Object.entries(cases)) {
    it(title, async () => {
      const prepared = await prepare(program, file);
      assert.deepEqual([sentBy(prepared), prepared.input?.isCopy], [file, false]);
    });
  }

  it("as is every program's example, except ballots that get sorted", async () => {
    for (const { name, version, example } of programs.filter((one) => !takesCandidates(one)))
      assert.equal(
        (await prepare(`${name}@${version}`, example.text, { settings: example.options })).input?.isCopy,
        false,
        name,
      );
  });
});

describe("a doubt names the option that decides, and that option gives the right table", () => {
  type Case = readonly [program: string, file: string, flags: readonly string[], sent: string];
  const sums = "group,amount|Ada,10|Bela,20|";
  const cases: Readonly<Record<string, Case>> = {
    "a list without a heading": ["draw", "Ada|Ben|Chloe|", ["--header 0"], "name|Ada|Ben|Chloe|"],
    "a list with an unknown heading": ["draw", "Guests|Ada|Ben|", ["--header 1"], "name|Ada|Ben|"],
    "a title above an unknown heading": ["draw", "May raffle||Guests|Ada|", ["--header 3"], "name|Ada|"],
    "a first person called Price": ["draw", "Price|Ben|", ["--header 0"], "name|Price|Ben|"],
    "numbered people": ["draw", "Participant 1|Participant 2|", ["--header 0"], "name|Participant 1|Participant 2|"],
    "a heading that was sorted in": ["draw", "Ada|name|Zoe|", ["--keep-lines 1"], "name|Ada|Zoe|"],
    "a name with a comma": [
      "draw",
      "Ada|Smith, Carl|Dev|",
      ["--delimiter ';'", "--header 0"],
      'name|Ada|"Smith, Carl"|Dev|',
    ],
    "a first row without its number": [
      "totals",
      "Ada,|Bela,5|Dev,2|",
      ["--header 0", "--keep-lines 1"],
      "group,amount|Ada,|Bela,5|Dev,2|",
    ],
    "a first row with n/a": ["totals", "Ada,n/a|Bela,5|Dev,2|", ["--header 0"], "group,amount|Ada,n/a|Bela,5|Dev,2|"],
    "a count below a list": ["draw", "name|Ada|Ben|2 entrants|", ["--skip-lines 4"], "name|Ada|Ben|"],
    "a remark below a name in lowercase": [
      "draw",
      "name|Ada|ben roth|Dev|Good luck to all|",
      ["--skip-lines 5"],
      "name|Ada|ben roth|Dev|",
    ],
    "a name above email addresses": ["draw", "Ada|b@b.org|c@c.org|", ["--header 0"], "name|Ada|b@b.org|c@c.org|"],
    "a code above numbers": ["draw", "A17|1002|1003|", ["--header 0"], "name|A17|1002|1003|"],
    "a first row with a word for its number": [
      "totals",
      "Ada,sick|Ben,5|Dev,3|",
      ["--header 0"],
      "group,amount|Ada,sick|Ben,5|Dev,3|",
    ],
    "people above a gap and a heading": [
      "draw",
      "Ada|Ben||Name|Dev|",
      ["--keep-lines 1", "--keep-lines 2"],
      "name|Ada|Ben|Dev|",
    ],
    "a company called Summe Bau": [
      "totals",
      "group,amount|Ada,10|Summe Bau,7|Dev,1|",
      ["--keep-lines 3"],
      "group,amount|Ada,10|Summe Bau,7|Dev,1|",
    ],
    "a total in two lines": ["statistics", "value|4|5|Total|9|", ["--skip-lines 4", "--skip-lines 5"], "value|4|5|"],
    "a total below a list": ["draw", "name|Ada|Ben|Total: 2|", ["--skip-lines 4"], "name|Ada|Ben|"],
    "a section of a list": ["draw", "name|Ada|Late entries:|Ben|", ["--skip-lines 3"], "name|Ada|Ben|"],
    "a last person called Suma": ["draw", "name|Ada|Suma|", ["--keep-lines 3"], "name|Ada|Suma|"],
    "a last person without an email address": [
      "draw",
      "name,email|Ada,a@a.org|Chidi Obi,|",
      ["--keep-lines 3"],
      "name,email|Ada,a@a.org|Chidi Obi,|",
    ],
    "a total that doesn't add up": ["totals", `${sums}Total,31|`, ["--skip-lines 4"], sums],
    "a company called Total": ["totals", `${sums}Total,7|`, ["--keep-lines 4"], `${sums}Total,7|`],
    "a company whose amount is the sum": [
      "totals",
      `${sums}Total Energies,30|`,
      ["--keep-lines 4"],
      `${sums}Total Energies,30|`,
    ],
    "a total above the rows": ["totals", "group,amount|Total,30|Ada,10|Bela,20|", ["--skip-lines 2"], sums],
    "a total in an unknown language": ["totals", `${sums}Dev,5|Jumla,35|`, ["--skip-lines 5"], `${sums}Dev,5|`],
    "an average": ["totals", `${sums}Average,15|`, ["--skip-lines 4"], sums],
    "a tax below the total": ["totals", `${sums}Total,30|VAT,6|`, ["--skip-lines 5"], sums],
    "a sum below a column": ["statistics", "value|4|9|8|21|", ["--skip-lines 5"], "value|4|9|8|"],
    "a dash among names": ["draw", "name|Ada|-|Ben|", ["--skip-lines 3"], "name|Ada|Ben|"],
    "a remark below ballots": ["stv", "1,2|Ada,Bela|Counted by the clerk,|", ["--skip-lines 3"], "1,2|Ada,Bela|"],
    "a point that groups thousands": [
      "totals",
      "group;amount|A;1.250|B;980|",
      ["--decimal ,"],
      "group,amount|A,1250|B,980|",
    ],
    "the same between commas": ["totals", "group,amount|A,1.250|B,980|", ["--decimal ,"], "group,amount|A,1250|B,980|"],
    "the same beside a version number": [
      "totals",
      "group;amount;v|A;1.250;1.5|",
      ["--decimal ,"],
      "group,amount|A,1250|",
    ],
    "a point before three decimals": [
      "totals",
      "group;amount|A;1.250|B;1.125|",
      ["--decimal ."],
      "group,amount|A,1.25|B,01.125|",
    ],
    "day or month": ["totals", "group,amount|03/04/2026,1|", ["--dates mdy"], "group,amount|2026-03-04,1|"],
    "two columns of names": [
      "quadratic-funding",
      "Von,An,Betrag|Ada,Park,5|",
      ["--column 'project=An'"],
      "project,donor,amount|Park,Ada,5|",
    ],
    "a grid under three lines of headings": [
      "stv",
      'StartDate,Progress,Q1_1,Q1_2|Start Date,Progress,Rank - Ada,Rank - Bela|"{""ImportId"":""startDate""}","{""ImportId"":""progress""}","{""ImportId"":""QID1_1""}","{""ImportId"":""QID1_2""}"|2026-03-01 09:00:00,100,2,1|2026-03-01 09:10:00,100,1,2|',
      [],
      "1,2|Bela,Ada|Ada,Bela|",
    ],
    "rooms before hours": [
      "totals",
      "Name,Room,Hours|Ada,101,7h|Ada,102,6h|",
      ["--column amount=Hours"],
      "group,amount|Ada,7h|Ada,6h|",
    ],
    "bibs before times": [
      "statistics",
      "Runner,Bib,Time|Ada,101,21:05|Ben,77,22:41|",
      ["--column value=Time"],
      "value|21:05|22:41|",
    ],
    "ages beside salaries": ["statistics", "Age,Salary|31,52000|45,61000|", ["--column value=Age"], "value|31|45|"],
    "sales of last year": [
      "statistics",
      "Sales last year,Costs|410,300|455,320|520,333|",
      ["--column value=Costs"],
      "value|300|320|333|",
    ],
    "a year above numbers": ["statistics", "2026|7100|8800|", ["--header 1"], "value|7100|8800|"],
    "a guest twice, beside comments": [
      "draw",
      "Guest,Notes,nr|Ada,Late,5|Ben,Vegan,3|Dev,Early,9|Ada,Driver,4|",
      ["--column name=Guest"],
      "name|Ada|Ben|Dev|Ada|",
    ],
    "fuel beside tires": [
      "totals",
      "group,amount|Gas,$3.490|Tires,$400|",
      ["--decimal ."],
      "group,amount|Gas,3.49|Tires,400|",
    ],
    "fuel in euros": ["statistics", "who;value|A;1,850 €|B;120 €|", ["--decimal ,"], "value|1.85|120|"],
    "fuel prices": ["statistics", "who;value|A;1,659 €|B;2 €|", ["--decimal ,"], "value|01.659|2|"],
    "two columns of one name": ["draw", "name,name|Ada,Lund|", ["--column 'name=name (2)'"], "name|Lund|"],
    "ranks with odd names": [
      "stv",
      "Top,Next,Last|Ada,Bela,Dev|",
      ["--header 1", "--column '1=Top'", "--column '2=Next'", "--column '3=Last'"],
      "1,2,3|Ada,Bela,Dev|",
    ],
    "candidates that are numbers": [
      "stv",
      "1,2|2,1|1,2|",
      ["--delimiter ,", "--header 0", "--column '1=Column 1'", "--column '2=Column 2'"],
      "1,2|1,2|2,1|1,2|",
    ],
  };
  for (const [title, [program, file, flags, sent]] of Object.entries(cases)) {
    it(title, async () => {
      let answers: PrepareOptions = {};
      for (const flag of flags) {
        const [doubt = assert.fail(`Nothing is in doubt before ${flag}.`)] = (await prepare(program, file, answers))
          .doubts;
        const offered = doubt.readings.map(({ value }) => toFlag(doubt, value).replaceAll("'", ""));
        const reading = doubt.readings[offered.indexOf(flag.replaceAll("'", ""))] ?? assert.fail(offered.join(" or "));
        answers = withAnswer(answers, doubt, reading.value);
      }
      assert.equal(sentBy(await prepare(program, file, answers)), sent);
    });
  }
});

describe("exactly the rows that sum up others are in doubt, and either answer works", () => {
  // A leading ? marks them.
  const rows = "group,amount|Ada,10|Bela,25|Dev,7|";
  const cases: Readonly<Record<string, readonly [program: string, file: string]>> = {
    "a sum with last year's below it": ["totals", `${rows}?Kassenbestand,42|?Vorjahr,38|`],
    "net, tax and gross": ["totals", `${rows}?Net,42|?VAT,7.98|?Gross,49.98|`],
    "a sum without a label": ["totals", "group,amount|Ada,10|Bela,20|?,30|"],
    "a sum of durations": ["totals", "group,amount|Ada,7:30|Bela,8:15|?Kaikki,15:45|"],
    "a sum of two": ["totals", "group,amount|Ada,10|Bela,25|?Jumla,35|"],
    "a sum above its rows": ["totals", "group,amount|?Club,42|Ada,10|Bela,25|Dev,7|"],
    "groups below their rows": ["totals", "group,amount|Ada,10|Bela,25|?Youth,35|Dev,7|Emi,9|?Seniors,16|"],
    "groups above their rows": ["totals", "group,amount|?Youth,35|Ada,10|Bela,25|?Seniors,16|Dev,7|Emi,9|"],
    "quarters and a year": [
      "chart",
      "name,amount|Jan,10|Feb,12|Mar,14|?Q1,36|Apr,5|May,6|Jun,8|?Q2,19|?2026 so far,55|",
    ],
    "subtotals in a second column": [
      "quadratic-funding",
      "project,donor,amount|P,A,5|P,B,6|?P,beide,11|W,C,5|W,D,7|?W,beide,12|",
    ],
    "an average in French": ["totals", `${rows}?Moyenne,14|`],
    "an average by its digits": ["statistics", "who,value|A,10|B,25|C,8|?Klasse,14.33|"],
    "an average without a label": ["statistics", "who,value|A,12|B,14|C,19|?,15|"],
    "a mean and what follows": ["statistics", "who,value|A,12|B,14|C,19|?Mean,15|?SD,3.6|"],
    "count, lowest and highest": ["statistics", "who,value|A,12|B,14|C,19|?n,3|?Min,12|?Max,19|"],
    "medians between votes": ["retro-funding", "voter,project,amount|A,L,5|B,L,7|?Median,L,6|A,M,3|B,M,9|"],
    "a year below the heading": ["statistics", "who,value|?,2026|A,12|B,14|"],
    "a second table under a year": ["totals", "group,amount|Dues,10|Gifts,25||?Budget,2027|Rent,7|Food,4|"],
    "weights above bids": ["tender", "bidder,price,quality|?Weight,60,40|A,1200,75|B,1000,80|"],
  };
  for (const [title, [program, marked]] of Object.entries(cases)) {
    it(title, async () => {
      const settings = program === "tender" ? { weights: "price 60 lowest, quality 40 of 100" } : {};
      const file = marked.replaceAll("?", "");
      const lines = marked.split("|").flatMap((line, n) => (line.startsWith("?") ? n + 1 : []));
      const count = file.split("|").filter(Boolean).length - 1;
      const { doubts } = await prepare(program, file, { settings });
      assert.deepEqual(
        doubts.flatMap((doubt) => doubt.lines),
        lines,
      );
      const skipped = await prepare(program, file, { settings, skipLines: lines });
      const kept = await prepare(program, file, { settings, keepLines: lines });
      assert.deepEqual([skipped.input?.report.rows, kept.input?.report.rows], [count - lines.length, count]);
    });
  }
});

it("naming the first choice doesn't drop the others", async () => {
  const file = "Choice 1,Choice 2,Choice 3|Ada,Bela,Dev|";
  for (const columns of [{ 1: "Choice 1" }, { 3: "Choice 3" }])
    assert.equal(sentBy(await prepare("stv", file, { columns })), "1,2,3|Ada,Bela,Dev|");
});

it("columns are joined on request, and the report names each", async () => {
  const file = "Vorname;Name;amount|Ada;Lund;5|Ben;Lund;7|";
  const prepared = await prepare("chart", file, { columns: { name: "Vorname+Name" } });
  assert.equal(sentBy(prepared), "name,amount|Ada Lund,5|Ben Lund,7|");
  assert.match(describeReport(prepared.input?.report ?? assert.fail()), /"Vorname" read as "name", heading/);
});

it("a grid's choice of columns can be passed back", async () => {
  const file = "Rank [Ada],Rank [Bela]|2,1|";
  const { choice, input } = await prepare("stv", file);
  assert.match(describeReport(input?.report ?? assert.fail()), /"Rank \[Ada\]" read as "ranks of Ada"/);
  assert.equal(sentBy(await prepare("stv", file, { columns: choice })), "1,2|Bela,Ada|");
});

it("the setting decimal=comma decides the table, and the copy has decimal commas too", async () => {
  const prepared = await prepare("totals", "Sales||group;amount|A;1,250|B;1.250|", { settings: { decimal: "comma" } });
  assert.equal(sentBy(prepared), 'group,amount|A,"1,250"|B,1250|');
});

it("the report accounts for every line and column", async () => {
  const { input } = await prepare("totals", "Hours in May||group,Time,tickets|Ada,10,x||Bela,20,y|Total,30,|", {
    columns: { amount: "Time" },
  });
  assert.equal(
    describeReport(input?.report ?? assert.fail()),
    '4 lines = 2 counted + 2 left out, 2 columns used, "Time" read as "amount", column "tickets" not used, heading in line 3, line 1 left out as a title, line 7 left out as a total, 2 blank lines',
  );
});

it("input that no option can fix is rejected with its cause", async () => {
  const cases: readonly (readonly [program: string, file: string, RegExp, PrepareOptions?])[] = [
    ["draw", "Raffle of 2026||name,email|Ada,a@a.org|,b@b.org|", /line 5 has nothing in the column "name"/],
    ["draw", "name|Ada|Ben|Dev|", /line 3 should be skipped, but it looks like any other row/, { skipLines: [3] }],
    ["totals", "group,amount|Ada,1|Bela;2|Dev,3|", /line 3 has 1 cell/],
    ["totals", "group,amount|Ada,5%|Bela,0.07|", /has percentages, but line 3 has none/],
    ["stv", "Ada,Bela,Dev|10,25,70|20,15,30|", /names of the candidates in order of choice/],
    ["stv", "Rank [Ada],Rank [Bela]|1st,2nd|1st,1st|", /line 3 gives rank 1 to two candidates/],
    ["stv", "Rank [Ada],Rank [Bela]|1,2|2,1|1,x|", /line 4 has no rank in the column "Rank \[Bela\]"/],
    ["stv", "Chair [Ada],Chair [Bela],Clerk [Dev],Clerk [Emi]|1st,2nd,2nd,1st|", /ranks for "Chair" and "Clerk"/],
    ["totals", "group,amount,in|Ada,1500.5,USDC|Ada,2,ETH|", /different currencies in the column "in"/],
    ["totals", "group,amount,TokenSymbol|Ada,5,PEPE|Ben,2,Cake|", /different currencies in the column "TokenSymbol"/],
    ["totals", "group,amount,Symbol|Ada,5,ARB|Ben,2,OP|", /different currencies in the column "Symbol"/],
    ["stv", "ID,Chair,Clerk|1,Ada;Bela;,Dev;Emi;|2,Bela;Ada;,Emi;Dev;|", /ranks for "Chair" and "Clerk"/],
    ["chart", "Name,Surname,amount|Ada,Lund,5|Ada,Roth,7|", /choose the column "Name\+Surname"/],
    ["reward-root", `token_address,account,amount|${A},${C},5|${B},${A},2|`, /different currencies/],
    ["reward-root", `account,amount|${A},1.23457E+18|`, /line 2 has an exponent in the column "amount"/],
    ["stv", "voter,rank,candidate|Emi,1,Ada|Emi,2,Bela|", /names of the candidates in order of choice/],
    ["totals", "group,amount|Ada,$5|Bela,€7|", /lines 2 and 3 have different units/],
    ["totals", "group,amount,in|Ada,5,USD|Bela,7,EUR|", /lines 2 and 3 have different currencies in the column "in"/],
    ["totals", "group;amount;S/H|Ada;5;S|Bela;1;S|Ada;7;H|", /one of lines 2 and 4 is a debit/],
    ["totals", "group,amount|Ada,5|〃,7|", /line 3 has a ditto mark/],
    [
      "chart",
      "Vorname;Name;amount|Ada;Lund;5|Ben;Lund;7|",
      /lines 2 and 3 have the same "Name" but differ in "Vorname"; choose the column "Vorname\+Name"/,
    ],
    ["reward-root", `account|${C}|`, /no column for "amount"/],
  ];
  for (const [program, file, message, options] of cases)
    await assert.rejects(prepare(program, file, options), { code: "TABLE_UNREADABLE", message }, file);
});

it("years, IDs and row numbers aren't proposed as amounts", async () => {
  for (const column of ["Baujahr,1898,1954,2001", "Order no.,17,4711,380", "tokenId,8,3,5", "Place,1,2,3"]) {
    const [heading, ...cells] = column.split(",");
    const rows = ["North", "South", "North"].map((group, n) => `${group},${cells[n]}|`);
    assert.match(sentBy(await prepare("totals", `District,${heading}|${rows.join("")}`)), /^group\|/, column);
  }
});
