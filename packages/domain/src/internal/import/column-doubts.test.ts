import assert from "node:assert/strict";
import { it } from "node:test";
import { type DatasetDefinition, decodeValue } from "@quorate/proofs/internal";
import { seededRandom } from "@quorate/testkit";
import { createColumnDoubts } from "./column-doubts.ts";
import { createRowMapper } from "./mapper.ts";
import type { ImportMapping } from "./mapping.ts";
import { proposeMapping } from "./presets.ts";
import { toRow } from "./row.ts";

const TODAY = Date.UTC(2026, 5, 15) / 1_000;
const income = { name: "income", unit: "EUR", scale: 2, signed: false, description: "Gross yearly income" };
const definition: DatasetDefinition = { version: 1, name: "pay", history: false, attributes: [income], scorecards: [] };

/** Maps a table whose rows are separated by `|`. */
function inspect(table: string, columns: ImportMapping["columns"], times?: number, more: Partial<ImportMapping> = {}) {
  const [names = [], ...rows] = table.split("|").map((line) => line.split(","));
  const proposal = proposeMapping(names, {
    attribute: "income",
    validFrom: "2026-01-01",
    validUntil: "2026-12-31",
    times,
  });
  const mapping = { ...proposal.mapping, columns, ...more };
  const mapRow = createRowMapper(mapping, definition, TODAY);
  const doubts = createColumnDoubts(mapping, definition, TODAY);

  const incomes = rows.flatMap((cells, n) => {
    const row = toRow(n + 2, Object.fromEntries(names.map((name, at) => [name, cells[at] || null])));
    const mapped = mapRow(row);
    assert.ok("records" in mapped);
    doubts.see(row, mapped);
    const current = mapped.records.filter(({ validFrom, validUntil }) => validFrom <= TODAY && TODAY <= validUntil);
    return current.map(({ values }) => `${mapped.reference} ${decodeValue(values[0] ?? 0n, income)}`);
  });
  return { ...doubts.end(), incomes };
}

/** Returns a table's doubts, or else today's incomes. */
function read(table: string, columns: ImportMapping["columns"] = {}, times?: number): string {
  const { blocking, incomes } = inspect(table, columns, times);
  const questions = blocking.map(({ kind, column }) => `${column}: ${kind}?`);
  return questions.join() || incomes.join();
}

it("asks about last days, even if everybody has one or the year is short", () => {
  assert.equal(read("id,income,In,Out|A,50,2019-02-01,2024-03-31|B,60,2021-02-01,2025-03-31"), "Out: last-day?");
  assert.equal(read("id,income,Out|A,50,|B,60,3/31/25"), "Out: last-day?");
});

/** A table with one more column, and a person for each of its cells. */
function withColumn(name: string, cells: readonly string[]): string {
  return `id,income,${name}|${cells.map((cell, n) => `E${n},50,${cell}`).join("|")}`;
}

it("asks about last days however they were saved", () => {
  const typed = ["March 2025", "3/2025", "2025年3月31日", "gone 31.03.2025"];
  const exported = ["45747", "3/31/25 0:00", "31032025", "202503", "1743379200000", "/Date(1743379200000)/"];
  for (const day of [...typed, ...exported])
    assert.equal(read(withColumn("Out", ["", "", day])), "Out: last-day?", day);

  assert.equal(read(withColumn("Date Left", ["2025-03-31", "2025-03-31"])), "Date Left: last-day?");
});

it("doesn't take postal codes or amounts for a spreadsheet's dates", () => {
  assert.equal(read(withColumn("PLZ", ["45127", "44135"])), "E0 50,E1 50");
  assert.equal(read(withColumn("Bonus", ["45000", "", "1200"])), "E0 50,E1 50,E2 50");
});

it("asks about a status that is numeric, detailed, evenly spread or the same for all", () => {
  const statuses = {
    Status: ["10", "10", "30"],
    STAT2: ["3", "3", "2"],
    Active: ["1.0", "1.0", "0.0"],
    "Term Reason": ["", "", ..."abcdefghijklmn"],
    Employment: ["Active", "Terminated", "Retired", "On leave"],
    State: ["Terminated", "Terminated"],
  };
  for (const [name, cells] of Object.entries(statuses)) assert.equal(read(withColumn(name, cells)), `${name}: status?`);
});

it("a column in which everybody is current doesn't settle the real status", () => {
  const table = withColumn("Type,État", ["FT,actif", "PT,actif", "FT,parti"]);
  assert.equal(read(table, { Type: { current: ["FT", "PT"] } }), "État: status?");
});

it("asks about pay periods that are codes", () => {
  assert.equal(read(withColumn("Frequency", ["W", "B", "M"]), {}, 26), "Frequency: period?");
  assert.equal(read(withColumn("Frequency", ["52", "26", "12"]), {}, 26), "Frequency: period?");
  assert.equal(read("id,Annual Salary,Frequency|A,50,52|B,60,26"), "A 50,B 60");
});

it("asks about another currency, however it's written", () => {
  const foreign = [["EUR", "AUD", "n/a"], ["", "JPY"], ["Indian Rupee"], ["inr"], ["INR - Indian Rupee"], ["€", "£"]];
  for (const name of ["Currency", "Paid in"])
    for (const cells of foreign) assert.equal(read(withColumn(name, cells)), `${name}: currency?`, cells.join());

  assert.equal(read(withColumn("Currency", ["Rs", "Rs"])), "Currency: currency?");
  assert.equal(read("id,income,Currency|A,50,Euro|B,900,Yen"), "Currency: currency?");
  assert.doesNotMatch(read(withColumn("Currency", ["EUR", "eur", "Euros", "€", "EUR - Euro", "n/a", ""])), /\?/);
  assert.doesNotMatch(read(withColumn("Manager", ["Ron", "Bob"])), /\?/);
  assert.doesNotMatch(read(withColumn("Team", ["ENG", "OPS", "ALL"])), /\?/);
});

it("a mapping without columns stops only at exact currency codes and periods, and warns about the rest", () => {
  const count = (name: string, cells: readonly string[]): readonly number[] => {
    const { blocking, warnings } = inspect(withColumn(name, cells), undefined);
    return [blocking.length, warnings.length];
  };
  assert.deepEqual(count("Currency", ["EUR", "JPY"]), [1, 0]);
  assert.deepEqual(count("Currency", ["EUR", "jpy"]), [0, 1]);
  assert.deepEqual(count("Frequency", ["Annual", "Monthly"]), [1, 0]);
  assert.deepEqual(count("Frequency", ["Annual", "Semi-annual"]), [0, 1]);
  assert.deepEqual(count("Year Left", ["", "2024"]), [0, 1]);
});

it("asks about a pay period unless it's exactly one that fits the multiplier", () => {
  for (const [times, ...cells] of [
    [52, "Weekly", "Every 2 weeks"],
    [52, "4-Weekly"],
    [52, "Every 3 weeks"],
    [12, "Quarterly"],
    [12, "Bimonthly"],
    [12, "Per term"],
    [12, "Monthly", "Twice a month"],
    [12, "Monthly", "Monthly", "Quarterly"],
    [1, "Semi-annual"],
  ] as const)
    assert.equal(read(withColumn("Pay Frequency", cells), {}, times), "Pay Frequency: period?", cells.join());

  assert.equal(read(withColumn("Pay Frequency", ["Monthly", "per month"]), {}, 12), "E0 600,E1 600");
  assert.equal(read(withColumn("Pay Frequency", ["Bi-Weekly", "Every 2 weeks"]), {}, 26), "E0 1300,E1 1300");
  assert.equal(read(withColumn("Pay Frequency", ["Quarterly"]), {}, 4), "E0 200");
  assert.equal(read("id,Annual Salary,Pay Frequency|A,50,Monthly|B,60,Quarterly"), "A 50,B 60");
});

it("checks each pay period's multiplier against its label and the column's name", () => {
  const rows = "Per|A,50,Monthly|B,60,Annual";
  const byPeriod = (monthly: number, annual: number) => ({ Per: { times: { monthly, annual } } });
  assert.equal(read(`id,Annual Salary,${rows}`, byPeriod(12, 1), 1), "Annual Salary: amounts?");
  assert.equal(read(`id,Annual Salary,${rows}`, byPeriod(1, 1), 1), "A 50,B 60");
  assert.equal(read(`id,Salary,${rows}`, byPeriod(12, 12), 1), "Salary: amounts?");
  assert.equal(read(`id,Salary,${rows}`, { ...byPeriod(12, 12), Salary: "confirmed" }, 1), "A 600,B 720");
});

it("warns when an ignored column turns out to have leavers", () => {
  const warn = (name: string, cells: readonly string[]): string => {
    const { blocking, warnings } = inspect(withColumn(name, cells), { [name]: "ignore" });
    assert.deepEqual(blocking, []);
    return warnings.join();
  };
  assert.equal(warn("Status", ["Active", "On Leave"]), "");
  assert.equal(warn("Shift", ["Day", "Day", "Night"]), "");
  assert.match(warn("Status", ["Active", "Terminated"]), /line 3\. The ignored column "Status" .*--former/);
  assert.match(warn("Status", ["Active", "Gone"]), /line 3\. The ignored column "Status"/);
  assert.match(warn("Date Left", ["", "2025-03-31"]), /line 3\. The ignored column "Date Left" .*--last-day/);
});

it("doesn't ask about the usual columns of a staff list", () => {
  const usual = {
    Gender: ["F", "M", "F"],
    "Marital Status": ["Single", "Married", "Separated"],
    Department: ["Eng", "Eng", "Sales"],
    "Employment Type": ["Regular Full-time", "Regular Full-time", "Part-time"],
    "FLSA Status": ["Exempt", "Exempt", "Non-exempt"],
    Manager: ["Kim Lee", "Kim Lee", "Al Ng"],
    "Last Review Date": ["2025-09-20", "", "2025-07-23"],
    Bonus: ["", "", "40100"],
    "Vacation Days Left": ["12", "20", "25"],
    Terminated: ["No", "No", ""],
    Active: ["Yes", "Yes", "Yes"],
  };
  for (const [name, cells] of Object.entries(usual)) assert.equal(read(withColumn(name, cells)), "E0 50,E1 50,E2 50");
});

it("doesn't take a column for a status because few people differ in it", () => {
  assert.equal(read(withColumn("Ethnic Code Description", ["White", "White", "Asian"])), "E0 50,E1 50,E2 50");
});

it("a flag that may mark leavers stops an import until the mapping is confirmed", () => {
  const table = withColumn("Attrition", ["No", "No", "Yes"]);
  assert.equal(read(table), "Attrition: status?");
  assert.deepEqual(inspect(table, {}, undefined, { ignore: ["Attrition"] }).blocking, []);
});

it("a year replaces fixed dates, and a share of full time gives the actual pay", () => {
  const table = "id,income,Year,FTE|A,50,2019,1|A,100.33,2026,0.750|B,60,2026,50%|C,70,2027,1.000";
  const { incomes } = inspect(table, {}, undefined, { year: { column: "Year" }, fte: { column: "FTE" } });
  assert.deepEqual(incomes, ["A 75.24", "B 30"]);
});

it("a filter doesn't settle the currency of the rows that it keeps", () => {
  const { blocking } = inspect(withColumn("Currency", ["JPY"]), {}, undefined, {
    where: { Currency: { keep: ["JPY"] } },
    ignore: [],
  });
  assert.deepEqual(
    blocking.map(({ kind }) => kind),
    ["currency"],
  );
});

it("asks about leavers under a leaving heading, among kinds of employment, and in other columns", () => {
  for (const [name, ...cells] of [
    ["Employment", "Full-time", "Part-time", "Contractor", "Separated"],
    ["Employee Type", "Full-time", "Part-time", "Contractor", "Gone"],
    ["Status", "Withdrawn", "Withdrawn"],
    ["Termination Year", "", "2024"],
    ["year_left", "2023", "2024"],
    ["Department", "Eng", "Ops", "Sales", "Alumni"],
    ["Comment", "", "Quit 2025"],
    ["Kind", "A", "B", "C", "Ex-employee"],
  ] as const)
    assert.equal(read(withColumn(name, cells)), `${name}: status?`);
});

it("warns about an active person whose last day has passed", () => {
  const table = "id,Hire Date,Termination Date,income,Status|A,2020-01-15,,50,Active|B,2018-01-16,2020-05-31,60,Active";
  const { warnings, incomes } = inspect(table, {});
  assert.deepEqual(incomes, ["A 50"]);
  assert.match(warnings.join(), /marked active, but their last day has passed: 3\./);
});

it("asks about people who haven't joined yet", () => {
  const table = withColumn("Date Joined", ["2020-01-15", "2026-08-17"]);
  assert.equal(read(table), "Date Joined: first-day?");
  assert.equal(read(table, { "Date Joined": "rehire-date" }), "E0 50");
});

it("a rehire doesn't bring back an earlier salary", () => {
  const rows = "A,90,2019-01-01,2021-03-31,2024-02-01|A,50,2024-02-01,,2024-02-01";
  assert.equal(read(`id,income,Effective From,Effective To,Back|${rows}`, { Back: "rehire-date" }), "A 50");
});

it("takes 0000-00-00 as empty, and a rehire as a new start", () => {
  const table = "id,income,Exit Date,Back|A,50,2021-03-31,2024-02-01|B,60,0000-00-00,|C,70,2025-03-31,2022-02-01";
  assert.equal(read(table), "Back: rehire-date?");
  assert.equal(read(table, { Back: "rehire-date" }), "A 50,B 60");
});

it("doesn't ask about birth dates, hire dates, report dates, names or departments", () => {
  const rows = ["Ventes", "Achats", "Atelier", "Ventes", "Atelier"].map(
    (team, n) => `E${n},50,198${n}-03-14,202${n}-02-01,2026-06-01,${"Na".repeat(n + 1)},${team}`,
  );
  assert.doesNotMatch(read(`id,income,Naissance,Embauche,Extrait,Nom,Service|${rows.join("|")}`), /\?/);
});

it("doesn't ask about groups that people leave alike, but about a leaver without a last day", () => {
  const rows = Array.from(
    { length: 30 },
    (_, n) => `E${n},50,${n % 2 ? "Nord" : "Sud"},${n < 6 ? "2025-03-31" : ""},${n < 7 ? "parti" : "actif"}`,
  );
  assert.equal(read(`id,income,Site,Exit Date,État|${rows.join("|")}`), "État: status?");
});

it("no single multiplier settles mixed pay periods", () => {
  const table = "id,Salary,Per|A,3000,Month|B,45000,Year|C,20.5,Hour";
  for (const times of [1, 12]) assert.equal(read(table, {}, times), "Per: period?");
  assert.equal(read("id,Salary,Per|A,3000,月|B,45000,年|C,20.5,時", {}, 12), "Per: period?");
  assert.equal(read(table, { Per: { times: { month: 12, year: 1, hour: 2_000 } } }, 12), "A 36000,B 45000,C 41000");
});

it("checks a multiplier against the cells and the column's name", () => {
  assert.equal(read("id,Salary,Per|A,3000,Month", {}, 12), "A 36000");
  assert.equal(read("id,Salary,Per|A,3000,Year", {}, 12), "Per: period?");
  assert.equal(read("id,Annual Salary|A,3000", {}, 12), "Annual Salary: amounts?");
  assert.equal(read("id,Salary USD|A,3000", {}, 1), "Salary USD: amounts?");
  assert.equal(read("id,Monatsbrutto|A,3000", {}, 14), "A 42000");
  assert.equal(read("id,Monatsbrutto|A,3000", {}, 1), "Monatsbrutto: amounts?");
  assert.equal(read("id,Monatsbrutto|A,3000", { Monatsbrutto: "confirmed" }, 1), "A 3000");
});

it("no former employee gets a current income once the column has its role, whatever it is called", (t) => {
  const seed = 57;
  const { pick, integer } = seededRandom(seed);
  const statuses = [
    ["Active", "Left"],
    ["在职", "离职"],
    ["1", "0"],
    ["", "x"],
    ["true", "false"],
  ];
  let leavers = 0;

  for (let run = 0; run < 80; run += 1) {
    const name = Array.from({ length: integer(2, 9) }, () => pick([..."kqzéжд離職"])).join("");
    const dates = [
      pick(["", "-", "0000-00-00", "9999-12-31"]),
      pick(["2024-05-31", "31.03.2026", "05/31/2009", "20250131"]),
    ];
    const [stays = "", left = ""] = pick([dates, pick(statuses)]);
    const people = [...Array.from({ length: integer(0, 12) }, () => pick([true, false])), true, false];
    const rows = people.map((hasLeft, n) => `E${n},2005-02-01,${hasLeft ? left : stays},50`);
    const table = `id,Hire Date,${name},income|${rows.join("|")}`;
    const isDate = /\d{4}/.test(left);
    if (isDate) assert.equal(read(table), `${name}: last-day?`);

    const current = people.flatMap((hasLeft, n) => (hasLeft ? [] : `E${n} 50`));
    assert.equal(read(table, { [name]: isDate ? "last-day" : { current: [stays], former: [left] } }), current.join());
    leavers += people.length - current.length;
  }
  t.diagnostic(`seed ${seed}: none of ${leavers} former employees has a current income`);
});
