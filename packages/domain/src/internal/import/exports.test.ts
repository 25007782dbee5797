import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { after, describe, it } from "node:test";
import { decodeValue } from "@quorate/proofs/internal";
import { strToU8, zipSync } from "fflate";
import { income, World } from "../../testing/world.ts";
import { readDatasets } from "../context.ts";
import { importRecords } from "../offline.ts";
import { openState } from "../open-state.ts";
import { createRecords } from "../storage/records.ts";
import type { State } from "../storage/state.ts";
import { createSubjects } from "../storage/subjects.ts";
import type { ImportMapping } from "./mapping.ts";
import type { ImportSource } from "./rows.ts";

const dir = mkdtempSync(join(tmpdir(), "quorate-office-"));
after(() => rmSync(dir, { recursive: true, force: true }));

const column = (name: string): { readonly column: string } => ({ column: name });
const mapping: ImportMapping = {
  version: 1,
  subject: column("id"),
  records: [
    { attribute: "income", value: column("income"), validFrom: "2026-01-01", validUntil: "2099-12-31", budget: 20 },
  ],
};
const withPapers: ImportMapping = {
  ...mapping,
  papers: { name: column("name"), birthDate: column("born"), documentNumber: column("passport") },
};

/** The value is in the second column, whatever it's called. */
const times = (count?: number): Try => ({ times: count ?? "unsaid" });

type Try = {
  readonly times?: number | "unsaid";
  readonly mapping?: ImportMapping;
  readonly delimiter?: string;
  readonly header?: number;
  readonly hiddenRows?: "keep" | "skip";
  readonly format?: "csv" | "json";
};

function second(text: string, count: number | "unsaid"): ImportMapping {
  const [, name = ""] = text.split("\n", 1).join().split(",");
  const value = { column: name, ...(count === "unsaid" ? {} : { times: count }) };
  return { ...mapping, records: mapping.records.map((record) => ({ ...record, value }) as never) };
}

async function take(world: World, bytes: string | Uint8Array, how: Try = {}): Promise<readonly string[]> {
  const { format = "csv", delimiter, header, hiddenRows } = how;
  const path = join(dir, `records.${format}`);
  writeFileSync(path, bytes);
  const source = {
    format,
    path,
    ...(delimiter === undefined ? {} : { delimiter }),
    ...(header === undefined ? {} : { header }),
    ...(hiddenRows === undefined ? {} : { hiddenRows }),
  } as ImportSource;
  await importRecords({
    dataDir: world.dataDir,
    account: world.account,
    source,
    mapping: how.times === undefined ? (how.mapping ?? mapping) : second(String(bytes), how.times),
  });
  return readValues(world);
}

/** Every current value, by reference. */
function readValues(world: World): readonly string[] {
  const state = openState(world.dataDir, world.account);
  try {
    const [subjects, records] = [createSubjects(state), createRecords(state)];
    return Array.from({ length: subjects.counts().subjects }, (_, n) => subjects.byId(n + 1)).flatMap((subject) =>
      records
        .of(subject.id, 1)
        .filter(({ leaf }) => leaf !== 0n)
        .map(({ body }) => `${subject.reference} ${decodeValue(body.values[0] ?? 0n, income)}`),
    );
  } finally {
    state.close();
  }
}

async function within<T>(work: (world: World) => Promise<T>): Promise<T> {
  using world = new World();
  await world.init();
  return await work(world);
}

const euros = (text: string): string => `id,income\nE1,${text}\n`;
const latin1 = (text: string): Uint8Array => Buffer.from(text, "latin1");
const people = "id,name,born,passport,income";

describe("an organization's export", () => {
  const read: readonly (readonly [string, string | Uint8Array, readonly string[], Try?])[] = [
    ["with grouped digits and a currency", euros('"€ 104,500.50"'), ["E1 104500.5"]],
    ["with the code of the currency", euros("EUR 104500.50"), ["E1 104500.5"]],
    [
      "whose decimal mark is specified",
      "id;income\nE1;58.200\nE2;1.234,5\nE3;+52.340,50\n",
      ["E1 58200", "E2 1234.5", "E3 52340.5"],
      { delimiter: ";", mapping: { ...mapping, decimal: "," } },
    ],
    [
      "with numbers of JSON, which have a point",
      '[{"id":1,"income":58.2},{"id":2,"income":41.250}]',
      ["1 58.2", "2 41.25"],
      { format: "json" },
    ],
    ["with numbers that a program wrote", "id,income\nE1,1.0450050E+05\nE2,9.9E-01\n", ["E1 104500.5", "E2 0.99"]],
    [
      "of JSON with dates whose order is specified",
      '[{"id":1,"name":"Ada","born":"03/04/1990","passport":"X1","income":5}]',
      ["1 5"],
      { format: "json", mapping: { ...withPapers, dates: "mdy" } },
    ],
    ["with such numbers of JSON", '[{"id":1,"income":1.045e5}]', ["1 104500"], { format: "json" }],
    ["of JSON whose members have other capitals", '[{"ID":1,"Income":5}]', ["1 5"], { format: "json" }],
    [
      "of JSON whose list lies in objects",
      '{"tags":["a"],"d":{"results":[{"id":1,"income":5,"jobs":[{}]},{"id":2,"income":6}],"n":2}}',
      ["1 5", "2 6"],
      { format: "json" },
    ],
    [
      "of JSON whose list is named",
      '{"a":[{"id":1,"income":5}],"b":[{"id":2,"income":6}]}',
      ["2 6"],
      { format: "json", mapping: { ...mapping, list: "b" } },
    ],
    [
      "of JSON with one person who has a list",
      '{"jobs":[{"id":9,"income":1}],"id":1,"income":5}',
      ["1 5"],
      { format: "json" },
    ],
    [
      "of JSON in whose texts one number tells the other",
      '{"id":1,"income":"58.200"}\n{"id":2,"income":"1.234,5"}',
      ["1 58200", "2 1234.5"],
      { format: "json" },
    ],
    ["with wide digits", euros("５８２００．５"), ["E1 58200.5"]],
    [
      "with a Persian name that has a half space",
      `${people}\nE1,علی حسن\u200cزاده,1975-02-03,L1,5\n`,
      ["E1 5"],
      { mapping: withPapers },
    ],
    ["that counts its rows, and names its currency", "Pay in EUR\n\nid,income\nE1,5\nList has 1000 rows\n", ["E1 5"]],
    ["with Excel's subtotals", "id,a,b,income\nE1,x,y,5\nSales Total,,,5\nGesamtergebnis,,,5\n", ["E1 5"]],
    ["with columns that were emptied", "id,income,,\nE1,5,,\n,,,\n", ["E1 5"]],
    ["whose names of columns hold other delimiters", "id,income,net | gross,a;b,c\td\nE1,5,6,7,8\n", ["E1 5"]],
    ["whose columns have other capitals", "ID,In-Come\nE1,5\n", ["E1 5"]],
    ["with line ends of two systems", "id,income\r\nE1,5\nE2,6\r\n", ["E1 5", "E2 6"]],
    [
      "with a birth date at midnight",
      `${people}\nE1,Ada,1990-05-17 00:00:00,X1,5\n`,
      ["E1 5"],
      { mapping: withPapers },
    ],
    [
      "with a column that says its unit",
      "id,income,unit\nE1,5,EUR\n",
      ["E1 5"],
      { mapping: { ...mapping, records: mapping.records.map((record) => ({ ...record, unit: column("unit") })) } },
    ],
    [
      "in Windows-1252",
      latin1(`${people}\nE1,J\xf6rg B\xe4cker,1975-02-03,L1,5\n`),
      ["E1 5"],
      { mapping: { ...withPapers, encoding: "windows-1252" } },
    ],
    [
      "of JSON in Windows-1252",
      latin1('[{"id":"B\xe4cker-1","income":5}]'),
      ["Bäcker-1 5"],
      { format: "json", mapping: { ...mapping, encoding: "windows-1252" } },
    ],
    ["in UTF-16", Buffer.from(`\ufeff${euros("5")}`, "utf16le"), ["E1 5"]],
    ["with another delimiter", 'id;income\nE1;"5"\n', ["E1 5"]],
    ["with a title above", "Payroll;;\nMarch;;\nid;income;\nE1;5;\n", ["E1 5"], { delimiter: ";" }],
    ["with a footer and a total", "id,income\nE1,5\nTotal,5\nPrinted by HR\n", ["E1 5"]],
    ["with two columns of one name that nobody needs", "id,x,income,x\nE1,1,5,2\n", ["E1 5"]],
    [
      "that SAP printed between bars and rules",
      "Payroll 2026\n\n-------------\n|id  |income   |\n-------------\n|0042|58.200,00|\n|0043| 1.000,50|\n-------------\n|*   |59.200,50|\n-------------\n",
      ["0042 58200", "0043 1000.5"],
    ],
    [
      "without names of columns, if that's specified",
      "E1,5\nE2,6\n",
      ["E1 5", "E2 6"],
      {
        header: 0,
        mapping: {
          ...mapping,
          subject: column("Column 1"),
          records: mapping.records.map((record) => ({ ...record, value: column("Column 2") }) as never),
        },
      },
    ],
    [
      "with dates that have dots",
      `${people}\nE1,Ada,03.02.1975,X1,5\nE2,Lou,04.05.1976,X2,6\n`,
      ["E1 5", "E2 6"],
      { mapping: withPapers },
    ],
    [
      "with a month's pay, if it's specified how often it counts",
      "id,Monatsbrutto\nE1,4850.01\n",
      ["E1 58200.12"],
      times(12),
    ],
    ["with thousands, if that's specified", "id,gross (TEUR)\nE1,58.21\n", ["E1 58210"], times(1_000)],
    ["with cents, if that's specified", "id,gross in Cent\nE1,5820050\n", ["E1 58200.5"], times(0.01)],
    ["with a month's pay that is right as it is", "id,Monatsbrutto\nE1,5\n", ["E1 5"], times(1)],
    ["with a yearly salary and weekly payments", "id,Annual Salary,Paid\nE1,5,Weekly\n", ["E1 5"], times()],
    ["with the currency of the dataset", "id,income,currency\nE1,5,EUR\nE2,6,\n", ["E1 5", "E2 6"]],
  ];
  for (const [what, bytes, values, how] of read) {
    it(`${what} is read`, async () => {
      assert.deepEqual(await within((world) => take(world, bytes, how)), values);
    });
  }

  const refused: readonly (readonly [string, string | Uint8Array, RegExp, Try?])[] = [
    ["with a point that many read as thousands", euros("58.200"), /line 2: VALUE_INVALID: .* can mean two.*--decimal/],
    [
      "with the same in a text of JSON",
      '[{"id":1,"income":"58.200"}]',
      /VALUE_INVALID: .* can mean two/,
      { format: "json" },
    ],
    ["with amounts that a spreadsheet shortened", "id,income\nE1,1.05E+05\n", /VALUE_INVALID: A spreadsheet shortened/],
    [
      "of JSON with a comment",
      '[{"id":1,"income":5},\n// x\n{"id":2}]',
      /it isn't valid JSON: it may be cut off/,
      { format: "json" },
    ],
    ["of JSON that is empty", "\n", /it's empty/, { format: "json" }],
    [
      "that is a workbook",
      latin1("PK\x03\x04\x14\x00\x06\x00\x08\x00\x00\x00!\x00\xff\xfe"),
      /is an archive|damaged|without sheets/,
    ],
    [
      "garbled before it was saved",
      `${people}\nE1,JÃ¶rg,1975-02-03,L1,5\n`,
      /PAPERS_INVALID: .*garbled/,
      { mapping: withPapers },
    ],
    [
      "whose column has a year behind it",
      "id,Gross income 2026\nE1,5\n",
      /no column "income"\. Did you mean "Gross income 2026"\?/,
    ],
    ["whose column has two other spellings", "id,Income,IN COME\nE1,5,6\n", /no column "income", but "Income"/],
    [
      "of JSON with two such names",
      '[{"id":1,"Income":5,"INCOME":6}]',
      /no column "income", but "Income"/,
      { format: "json" },
    ],
    ["whose column is mistyped", "id,incmoe\nE1,5\n", /Did you mean "incmoe"\?/],
    ["whose column has its name in another system", "Personalnummer,income\nE1,5\n", /Did you mean "Personalnummer"\?/],
    [
      "of JSON with two lists",
      '{"a":[{"id":1,"income":5}],"b":[{"id":2,"income":6}]}',
      /several lists.*--list/,
      { format: "json" },
    ],
    [
      "of JSON without the list that's named",
      '{"a":[{"id":1,"income":5}]}',
      /no list "b"/,
      { format: "json", mapping: { ...mapping, list: "b" } },
    ],
    [
      "of JSON in another layout, before its end is read,",
      `[${'{"nr":1,"income":5},'.repeat(20_000)}?`,
      /Did you mean "nr"/,
      { format: "json" },
    ],
    [
      "that names all columns otherwise",
      "Employee ID,File #,Gross\nE1,1,5\n",
      /no column "id"\. The columns are "Employee ID", "File #", "Gross"/,
    ],
    ["that has people where names belong", "E1,Ada\nE2,Lou\n", /first line looks like data.*--header/],
    ["without names of columns", "E1,58217\nE2,5\n", /first line looks like data.*--header/],
    ["with a comma in a name without quotes", "id,name,income\nE1,Low, Mia,5\n", /line 2 has 4 cells, line 1 names 3/],
    ["with a quote in a name", 'id,name,income\nE1,Ada "Addie" Low,5\n', /line 2 has a quote within a cell/],
    [
      "with a quote that opens and never closes",
      'id,name,income\nE1,"Ada,5\nE2,Lou,5\nE3,Mia,5\n',
      /opens in line 2 is not closed/,
    ],
    [
      "with a quote that ends at the next one",
      'id,name,income\nE1,"Ada,5\nE2,"Lou",5\n',
      /opens in line 2 is not closed/,
    ],
    ["that says below its rows that they're thousands", "id,income\nE1,5\n\nAlle Beträge in T€\n", /is in thousands/],
    ["whose title names another currency", "Salaries in USD\n\nid,income\nE1,5\n", /is in USD, and "income" in EUR/],
    ["whose column names another currency", "id,Gross ($)\nE1,5\n", /is in \$/, times(12)],
    [
      "of JSON with another currency beside its list",
      '{"currency":"USD","a":[{"id":1,"income":5}]}',
      /is in USD/,
      { format: "json" },
    ],
    ["whose thousands another column would make decimals", "id;income;fte\nE1;58.200;0.5\n", /can mean two/],
    ["with a month's pay", "id,Monatsbrutto\nE1,5\n", /"Monatsbrutto" is for a month.*"times": 12 /, times()],
    ["with an hour's pay", "id,Hourly Rate\nE1,5\n", /"Hourly Rate" is for an hour.*Name another column/, times()],
    ["with a week's pay", "id,GrossPerWeek\nE1,5\n", /is for a week.*"times": 52 /, times()],
    ["with what is left after taxes", "id,Netto\nE1,5\n", /"Netto" is net, and "income" gross/, times()],
    ["with thousands", "id,gross (TEUR)\nE1,5\n", /is in thousands.*"times": 1000 /, times()],
    ["with cents", "id,Gross Cents\nE1,5\n", /is in cents.*"times": 0.01 /, times()],
    ["whose title says that they're thousands", "Beträge in T€,\n,\nid,income\nE1,5\n", /"income" is in thousands/],
    [
      "with amounts for a year and for an hour",
      "id,income,Frequency\nE1,52000,Annual\nE2,25,Hourly\n",
      /line 3: UNIT_DIFFERS: The column "Frequency"/,
    ],
    ["with another currency", "id,income,currency\nE1,5,EUR\nE2,9500000,JPY\n", /line 3: UNIT_DIFFERS/],
    [
      "with a unit that the dataset has not",
      "id,income,unit\nE1,5,USD\n",
      /line 2: VALUE_INVALID: .*"unit"/,
      { mapping: { ...mapping, records: mapping.records.map((record) => ({ ...record, unit: column("unit") })) } },
    ],
    [
      "with a birth date that is a time",
      `${people}\nE1,Ada,1990-05-16T22:00:00.000Z,X1,5\n`,
      /PAPERS_INVALID: .*time zone/,
      { mapping: withPapers },
    ],
    [
      "with a birth date that can mean two days",
      `${people}\nE1,Ada,03/02/1975,X1,5\n`,
      /PAPERS_INVALID: .*two days: say --dates dmy/,
      { mapping: withPapers },
    ],
    [
      "with a birth date that a spreadsheet counts in days",
      `${people}\nE1,Ada,27428,X1,5\n`,
      /a number instead of a date/,
      { mapping: withPapers },
    ],
    ["with units below its names", "id,income\n,EUR\nE1,5\n", /line 2: SUBJECT_MISSING: .*delete this row/],
    [
      "with a birth date of two digits a year",
      `${people}\nE1,Ada,17.5.90,X1,5\n`,
      /PAPERS_INVALID: .*two digits/,
      { mapping: withPapers },
    ],
    [
      "with a debt where only credit is held",
      "id;income\nE1;52340,50-\n",
      /VALUE_INVALID: .*negative/,
      { delimiter: ";", mapping: { ...mapping, decimal: "," } },
    ],
    [
      "with a name in parts",
      '[{"id":1,"name":{"first":"Ada"},"born":"1990-05-17","passport":"X","income":5}]',
      /CELL_NESTED: The column "name"/,
      { format: "json", mapping: withPapers },
    ],
    [
      "with a number that a spreadsheet shortened",
      "id,income\n4.50001E+11,5\n",
      /SUBJECT_MISSING: A spreadsheet shortened/,
    ],
    [
      "with compact times",
      "id,income,from\nE1,5,202601010000\n",
      /DATE_INVALID/,
      { mapping: { ...mapping, records: mapping.records.map((record) => ({ ...record, validFrom: column("from") })) } },
    ],
  ];
  for (const [what, bytes, words, how] of refused) {
    it(`${what} is rejected with the cause`, async () => {
      await within(async (world) => {
        await assert.rejects(take(world, bytes, how), ({ message }: Error) => {
          assert.match(message, words);
          // Everything below the header is personal data. Short strings, the example date and the column name may
          // appear in any message.
          const cells = String(bytes)
            .split("\n")
            .slice(1)
            .flatMap((line) => line.split(/[,;|{}":[\]]/));
          const told = cells.filter(
            (cell) => cell.length > 3 && message.includes(cell) && !["1990-05-17", "income"].includes(cell),
          );
          assert.deepEqual(told, []);
          return true;
        });
        assert.deepEqual(readValues(world), []);
      });
    });
  }
});

it("warns about a wrong total, empty values, rows inside a cell and missing people", async () => {
  await within(async ({ dataDir, account }) => {
    const source = { format: "csv", path: join(dir, "noted.csv") } as const;
    const notesOf = async (rows: string, overrides = {}): Promise<string> => {
      writeFileSync(source.path, `id,income,note\n${rows}\n`);
      const order = {
        dataDir,
        account,
        source: { ...source, ...overrides },
        mapping: { ...mapping, ignore: ["note"] },
        allowEnding: 2,
      } as const;
      return (await importRecords(order)).notes?.join("\n") ?? "";
    };
    assert.equal(await notesOf("A,500,\nB,600,\nC,700,\nTotal,1800,"), "");
    const damaged = 'A,,\nB,600,"left\nC,700,27"\nTotal,1800,';
    await assert.rejects(notesOf(damaged), /Is line 5 a total, or data\? .*--skip-lines 5 or --keep-lines 5/);
    const notes = await notesOf(damaged, { skipLines: [5] });
    assert.match(notes, /total in line 5.*\n.*no value.*: 2\..*\n.*whole rows: 3\..*\n.*jobs end: C\./);
    assert.doesNotMatch(notes, /00/);
  });
});

it("rejects a query with a duplicate column name if the mapping uses it", async () => {
  const path = join(dir, "joined.db");
  const db = new DatabaseSync(path);
  db.exec("CREATE TABLE person (id, age); CREATE TABLE pay (id, person, income)");
  db.exec("INSERT INTO person VALUES (7, 30); INSERT INTO pay VALUES (1, 7, 5.125)");
  db.close();
  const query = "SELECT * FROM person JOIN pay ON pay.person = person.id";
  await within(async (world) => {
    const load = (text: string): Promise<unknown> =>
      importRecords({
        dataDir: world.dataDir,
        account: world.account,
        source: { format: "sqlite", path, query: text },
        mapping,
      });
    await assert.rejects(load(query), /two columns "id"/);
    await assert.rejects(load(query.replace("*", "person.id, income")), /digits would be lost/);
  });
});

describe("identity documents", () => {
  const row = (name: string, passport: string): string => `${people}\nE1,${name},1975-02-03,${passport},5\n`;
  const correct = { mapping: withPapers } as const;

  it("are corrected when mistyped or renewed, and the records remain", async () => {
    await within(async (world) => {
      await take(world, row("Jorg", "L1"), { mapping: withPapers });
      assert.deepEqual(await take(world, row("Jörg", "L2"), correct), ["E1 5"]);
    });
  });

  it("of a different person release the enrolled key, and the subject is listed for enrollment", async () => {
    await within(async (world) => {
      await take(world, row("Jorg", "L1"), { mapping: withPapers });
      const { publicKey, nk } = world.subject;
      const inState = <T>(look: (state: State) => T): T => {
        const state = openState(world.dataDir, world.account);
        try {
          return look(state);
        } finally {
          state.close();
        }
      };
      const computeLeaves = (state: State): readonly unknown[] =>
        createRecords(state)
          .of(1, 1)
          .map(({ leaf }) => leaf);
      const { code } = inState((state) => {
        const subjects = createSubjects(state);
        createRecords(state).rekey(readDatasets(state.db), subjects.enroll(1, publicKey, nk));
        assert.equal(typeof computeLeaves(state)[0], "bigint");
        return subjects.createCode(1, 0, 100);
      });
      const path = join(dir, "renewed.csv");
      writeFileSync(path, row("Anna", "L2"));
      const { dataDir, account } = world;
      const source = { format: "csv", path } as const;
      const order = { dataDir, account, source, ...correct };
      assert.equal((await importRecords(order)).heldBack?.[0]?.reason, "identity");
      const report = await importRecords({ ...order, newPapers: ["E1"] });
      assert.deepEqual(report.toEnrol, ["E1"]);
      inState((state) => {
        const subjects = createSubjects(state);
        assert.deepEqual([subjects.byKey(publicKey), subjects.byCode(code, 1)], [undefined, undefined]);
        assert.deepEqual(computeLeaves(state), [undefined]);
        assert.equal(subjects.checkKeyClaim(1, publicKey, nk), "free");
      });
    });
  });

  it("are rejected if swapped between two people, while one new passport is listed", async () => {
    await within(async (world) => {
      const [maria, karl] = ["Maria Weber,1980-01-02,M1", "Karl Berg,1971-03-04,K1"];
      const both = (one: string, other: string): string => `${people}\n4001,${one},48000\n4002,${other},72000\n`;
      await take(world, both(maria as string, karl as string), { mapping: withPapers });
      const swapped = take(world, both(karl as string, maria as string), correct);
      await assert.rejects(swapped, /other people's ID details/);
      const path = join(dir, "passport.csv");
      writeFileSync(path, both("Maria Weber,1980-01-02,M2", karl as string));
      const { dataDir, account } = world;
      const report = await importRecords({ dataDir, account, source: { format: "csv", path }, ...correct });
      assert.deepEqual(report.newPapers, [{ reference: "4001", parts: ["documentNumber"] }]);
    });
  });
});

it("warns about a file that is cut off in its last value, but not about a missing final newline", async () => {
  await within(async ({ dataDir, account }) => {
    const source = { format: "csv", path: join(dir, "cut.csv") } as const;
    const notesOf = async (last: string): Promise<string> => {
      writeFileSync(source.path, `id,income\nA,50000\nB,160000\nC,${last}`);
      return (await importRecords({ dataDir, account, source, mapping })).notes?.join("\n") ?? "";
    };
    assert.match(await notesOf("61"), /^The file may be cut off: line 4 /);
    assert.equal((await notesOf("61000")) + (await notesOf("61\n")), "");

    writeFileSync(source.path, "id,income\nC,=12*5000");
    await assert.rejects(importRecords({ dataDir, account, source, mapping }), /formula that wasn't calculated/);
  });
});

it("warns about an amount split at its comma, but not about an adjacent column of small numbers", async () => {
  await within(async ({ dataDir, account }) => {
    const source = { format: "csv", path: join(dir, "split.csv") } as const;
    const notesOf = async (text: string): Promise<string> => {
      writeFileSync(source.path, text);
      return (await importRecords({ dataDir, account, source, mapping })).notes?.join("\n") ?? "";
    };
    assert.match(await notesOf("id,income,note\nA,50000,\nB,58,291\n"), /^A comma may have split .* lines: 3\./);
    assert.equal(
      await notesOf("id,income,room\nA,50000,12\nB,580,291\n"),
      'Nobody confirmed that these columns can be ignored: "room".',
    );
    await assert.rejects(notesOf("id,income,\nA,50000,\nB,58,291\n"), /line 3/);
  });
});

describe("a workbook", () => {
  const cell = (text: string, attributes = ""): string => `<table-cell ${attributes}><p>${text}</p></table-cell>`;
  const row = (cells: string, attributes = ""): string => `<table-row ${attributes}>${cells}</table-row>`;
  const ods = (rows: string): Uint8Array =>
    zipSync({
      "content.xml": strToU8(`<table name="Pay">${row(cell("id") + cell("income") + cell("note"))}${rows}</table>`),
    });
  const error = cell("#N/A", 'formula="of:=NA()"');

  it("with hidden rows is rejected until it's specified whether they count", async () => {
    const bytes = ods(row(cell("E1") + cell("10")) + row(cell("E2") + cell("20"), 'visibility="filter"'));
    await within(async (world) => {
      await assert.rejects(take(world, bytes), /hides line 3.*--hidden-rows keep or --hidden-rows skip.*`hiddenRows`/);
      assert.deepEqual(await take(world, bytes, { hiddenRows: "skip" }), ["E1 10"]);
      assert.deepEqual(await take(world, bytes, { hiddenRows: "keep" }), ["E1 10", "E2 20"]);
    });
  });

  it("is rejected for an unreliable cell, but only in a mapped column", async () => {
    const covered = [2, 3, 4, 5, 6, 7, 8].map((n) => row(`${cell(`E${n}`)}<covered-table-cell/>`));
    const merged = row(cell("E1") + cell("10", 'number-rows-spanned="8"')) + covered.join("");
    await within(async (world) => {
      await assert.rejects(
        take(world, ods(row(error + cell("10")))),
        /line 2: CELL_UNRELIABLE: .*"id", cell A2 .*error/,
      );
      await assert.rejects(take(world, ods(merged)), /line 3: CELL_UNRELIABLE: .*"income", cell B3 is merged/);
      assert.deepEqual(await take(world, ods(row(cell("E1") + cell("10") + error))), ["E1 10"]);
    });
  });
});
