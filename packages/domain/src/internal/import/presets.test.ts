import assert from "node:assert/strict";
import { it } from "node:test";
import { proposeMapping } from "./presets.ts";

const propose = (columns: string, times?: number): unknown => {
  const days = { validFrom: "2026-01-01", validUntil: "2026-12-31" };
  const { preset, mapping } = proposeMapping(columns.split(";"), { attribute: "income", ...days, times });
  const [record] = mapping.records;
  const { name } = mapping.papers ?? {};
  return [
    preset,
    mapping.subject.column,
    name,
    record !== undefined && "value" in record && record.value.column,
    record?.validFrom,
  ];
};
const column = (name: string): object => ({ column: name });

it("derives a mapping from the column names of known systems' exports", () => {
  assert.deepEqual(propose("Personal-Nr.;Name;Vorname;Geburtsdatum;Ausweisnummer;Gesamtbrutto;Eintritt", 12), [
    "datev",
    "Personal-Nr.",
    { columns: ["Vorname", "Name"] },
    "Gesamtbrutto",
    column("Eintritt"),
  ]);
  assert.deepEqual(propose("MANDT;PERNR;BEGDA;ENDDA;VORNA;NACHN;GBDAT;ICNUM;ANSAL;WAERS"), [
    "sap",
    "PERNR",
    { columns: ["VORNA", "NACHN"] },
    "ANSAL",
    column("BEGDA"),
  ]);
  assert.deepEqual(propose("Co Code;File #;Employee Name;Birth Date;Passport Number;Annual Salary"), [
    "adp",
    "File #",
    column("Employee Name"),
    "Annual Salary",
    "2026-01-01",
  ]);
  assert.deepEqual(propose("Employee ID;Legal Name;Date of Birth;Passport Number;Total Base Pay Annualized - Amount"), [
    "workday",
    "Employee ID",
    column("Legal Name"),
    "Total Base Pay Annualized - Amount",
    "2026-01-01",
  ]);
  assert.deepEqual(propose("id;name;born;passport;income"), [
    "spreadsheet",
    "id",
    column("name"),
    "income",
    "2026-01-01",
  ]);
  assert.throws(
    () => propose("Personal-Nr.;Gesamtbrutto"),
    /"Gesamtbrutto" doesn't say what its numbers are.*--times 12 /,
  );
  assert.throws(
    () => propose("00004711;Müller;salary"),
    ({ message }: Error) =>
      /No column looks like the number of a person.*"salary" and 2 more/.test(message) && !/4711|Mü/.test(message),
  );
});

const mapRecord = (columns: string): unknown[] => {
  const days = { validFrom: "2026-01-01", validUntil: "2026-12-31" };
  const { records, papers } = proposeMapping(columns.split(";"), { attribute: "income", ...days, times: 1 }).mapping;
  const [record] = records;
  const parts = [record !== undefined && "value" in record && record.value, record?.validFrom, record?.validUntil];
  return [...parts, papers?.documentNumber].map((part) => (typeof part === "object" ? part.column : part));
};

it("ends a former employee's record, whichever system exported the date", () => {
  for (const id of ["File #", "Worker ID", "PERNR", "Personalnummer", "id"])
    for (const [from, until] of [
      ["Hire Date", "Termination Date"],
      ["Eintritt", "Austritt"],
      ["Start Date", "End Date"],
    ])
      assert.deepEqual(mapRecord(`${id};income;${from};${until}`), ["income", from, until, undefined]);
});

it("finds nested columns and those with a currency or year suffix, unless two match", () => {
  const person =
    "id;person.firstName;person.lastName;person.dateOfBirth;person.passport.number;person.passport.validUntil";
  assert.deepEqual(mapRecord(`${person};pay.bonus.amount;pay.annualGross.amount;job.terminationDate`), [
    "pay.annualGross.amount",
    "2026-01-01",
    "job.terminationDate",
    "person.passport.number",
  ]);
  for (const value of [
    "Jahresbrutto EUR",
    "Jahresbrutto (€)",
    "Jahresbrutto in EUR",
    "Jahresbrutto 2026",
    "Monatsbrutto",
  ])
    assert.equal(mapRecord(`Personalnummer;${value}`)[0], value);
  for (const values of ["Jahresbrutto 2025;Jahresbrutto 2026", "Annual Salary YTD", "bonus.amount"])
    assert.throws(() => mapRecord(`id;${values}`), /Rename the right one to "income"/);
});
