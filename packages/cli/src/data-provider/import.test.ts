// `quorate data-provider import` and `mapping`, from a script and in a terminal, in-process and without a chain.
import assert from "node:assert/strict";
import { existsSync, mkdtempSync, readFileSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { PassThrough } from "node:stream";
import { type TestContext, test } from "node:test";
import { domainStatus, initDomain } from "@quorate/domain/internal";
import { keyAccountFrom } from "@quorate/service/internal";
import { testAddress, testHash } from "@quorate/testkit";
import type { Context } from "../framework/context.ts";
import { createOutput } from "../output/output.ts";
import { describeSources, describeUnconfirmed } from "./freshness.ts";
import { importRecords } from "./import.ts";
import { propose, writeMapping } from "./mapping.ts";
import { dataProviderDataFolder, dataProviderFolder, writeDataProviderSettings } from "./settings.ts";
import { settle } from "./settle.ts";

const today = new Date().toISOString().slice(0, 10);

/** Creates a data provider without records, and captures its commands' output. */
async function createDataProviderFixture(
  t: TestContext,
  settings: { maxRecordAgeS?: number } = {},
  names = ["income"],
) {
  const home = mkdtempSync(join(tmpdir(), "quorate-import-"));
  t.after(() => rmSync(home, { recursive: true }));
  const account = keyAccountFrom(testHash(1));
  const provider = testAddress(1);
  const attributes = names.map((name) => ({ name, unit: "EUR", scale: 2, signed: false, description: "" }));
  const definition = { version: 1, name: "payroll", history: false, attributes, scorecards: [] };
  writeDataProviderSettings(home, { version: 1, provider, agentKey: "agent", name: "Works", offers: [], ...settings });
  await initDomain({
    dataDir: dataProviderDataFolder(home),
    account,
    chainId: 1,
    market: testAddress(2),
    provider,
    definition,
  });
  const printed = { shown: "", logged: "" };
  const output = createOutput({
    json: false,
    stdout: { write: (text: unknown) => (printed.shown += text) },
    stderr: { write: (text: unknown) => (printed.logged += text) },
  });
  const context = {
    home,
    output,
    signal: t.signal,
    account: async () => account,
    next: (words: string) => `quorate ${words}`,
  } as unknown as Context;
  const file = join(home, "export");
  const take = async (options: object = {}): Promise<string> => {
    printed.shown = "";
    await importRecords(context, file, { asOf: today, ...options });
    return printed.shown;
  };

  /** Imports as a script does, with the mapping that `mapping` wrote for its first file. */
  const script = async (options: object = {}, proposal?: object): Promise<string> => {
    const mapping = join(home, "proposed.json");
    if (proposal !== undefined || !existsSync(mapping))
      writeFileSync(mapping, JSON.stringify(await propose(context, file, { attribute: "income", ...proposal })));
    return await take({ mapping, yes: true, ...options });
  };
  return { home, file, context, printed, take, script };
}

/** A fake terminal that answers each prompt with the next line. */
function createFakeTerminal(t: TestContext): string[] {
  const lines: string[] = [];
  const stdin = Object.assign(new PassThrough(), { isTTY: true });
  t.mock.getter(process, "stdin", () => stdin);
  t.mock.method(process.stderr, "write", (text: unknown) => {
    if (/(Number:|a change:|as written:|\[y\/N\]) $/.test(String(text)))
      setImmediate(() => (lines.length === 0 ? stdin.end() : stdin.write(`${lines.shift()}\r`)));
    return true;
  });
  return lines;
}

test("a dry run shows what was parsed and stores nothing; answers are saved for the next import", async (t) => {
  const { home, file, printed, take } = await createDataProviderFixture(t);
  const mapping = join(home, "columns.jsonc");
  const record =
    '"attribute": "income", "value": { "column": "income" }, "validFrom": { "column": "from" }, "validUntil": ' +
    '"2099-12-31", "budget": 5';
  const written = `// {ours}\n{\n  "version": 1,\n  "subject": { "column": "id" },\n  "records": [{ ${record} }],\n}\n`;
  writeFileSync(mapping, written);

  writeFileSync(file, "id;income;from\nE1;58.200;03/04/2026\nE2;41.250;03/04/2026\nSumme;99.450;\n");
  await assert.rejects(take({ mapping, dryRun: true }), { code: "IMPORT_REFUSED" });
  assert.match(printed.shown, /--decimal \.: 58\.20*; --decimal '?,'?: 58200/);
  const answers = { mapping, yes: true, decimal: ",", dates: "dmy" };
  await take({ ...answers, dryRun: true });
  assert.match(printed.shown, /Line 4 is left out: it's a total\nid: E1 · from: 2026-04-03 · income: 58200\n/);
  assert.match(printed.shown, /2 values from 41250 to 58200, 99450 in all/);
  assert.equal(readFileSync(mapping, "utf8"), written);
  assert.match(await take(answers), /2 added/);
  assert.match(readFileSync(mapping, "utf8"), /^\/\/ \{ours\}\n/);
  assert.match(await take({ mapping, yes: true }), /2 unchanged/);
  assert.doesNotMatch(printed.logged, /58.?200|41.?250/);
});

test("proposes a mapping and saves it once confirmed, so the next import takes one step", async (t) => {
  const { file, printed, take } = await createDataProviderFixture(t);
  const lines = createFakeTerminal(t);
  const datev = (pay: string): Buffer =>
    Buffer.from(
      "Lohnjournal;;;;;;\nAbrechnungsmonat: März " +
        "2026;;;;;;\n;;;;;;\nPersonalnummer;Name;Geburtsdatum;Ausweisnummer;Gesamtbrutto;gültig ab;gültig bis\n" +
        `00017;Müller, Jürgen;03.02.1975;L01X00T47;${pay};01.01.2026;31.12.2099\n00018;Weiß, ` +
        "Söhnke;09.07.1969;C01234567;41.250,75;01.01.2026;31.12.2099\nSumme;;;;99.450,75;;\n",
      "latin1",
    );
  writeFileSync(file, datev("58.200,00"));
  await assert.rejects(take({ yes: true }), /isn't UTF-8.*--encoding windows-1252/);

  const encoding = "windows-1252";
  await assert.rejects(take({ encoding, yes: true }), /"Gesamtbrutto" doesn't say what its numbers are.*--times 1 /);
  await assert.rejects(take({ encoding, times: "1", yes: true }), /nobody has confirmed.*--mapping/);
  assert.match(
    printed.logged,
    /preset: datev.*Reference: "Personalnummer".*income: "Gesamtbrutto" times 1, valid from "gültig ab"/s,
  );
  assert.match(
    await take({ encoding, times: "1", dryRun: true }),
    /00017 · Name: Müller, Jürgen · Geburtsdatum: 1975-02-03 .*: 58200(\.00)?\n/,
  );
  lines.push("", "y");
  assert.match(await take({ encoding, times: "1" }), /2 added/);
  writeFileSync(file, datev("60.000,00"));
  assert.match(await take({ yes: true }), /1 added, 1 unchanged\. Earlier records replaced: 1/);
  writeFileSync(file, "id,income\n00017,5\n");
  await assert.rejects(
    take({ yes: true }),
    /no column "Personalnummer"\. Did you mean "id"\? .*jsonc\. For a new mapping, .* --attribute income/,
  );
  await assert.rejects(take({ dryRun: true }), /with --attribute income/);
});

test("a script needs the file's day, while a terminal shows the day of its last change", async (t) => {
  const { file, printed, take } = await createDataProviderFixture(t);
  const lines = createFakeTerminal(t);
  const undated = { asOf: undefined };
  writeFileSync(file, "id,income\nE1,5\n");
  lines.push("", "y");
  assert.match(await take(undated), /1 added/);
  assert.match(printed.logged, /As of \d{4}-\d\d-\d\d, when the file was last changed/);

  await assert.rejects(take({ ...undated, yes: true }), /--as-of YYYY-MM-DD/);
  await assert.rejects(take({ asOf: "2026-01-31", yes: true }), /older than the last one/);
  utimesSync(file, 0, new Date("2026-01-31"));
  await assert.rejects(take(undated), /as of 2026-01-31, so it's older/);
});

test("a script can't use a mapping that an earlier release saved without a confirmation, unless it names it", async (t) => {
  const { home, file, context, take } = await createDataProviderFixture(t);
  const { datasets } = await domainStatus({ dataDir: dataProviderDataFolder(home), account: await context.account() });
  const mapping = join(dataProviderFolder(home), `mapping-${datasets[0]?.dataset.slice(2, 10)}.jsonc`);
  writeFileSync(file, "id,income\nE1,5\n");
  writeFileSync(mapping, JSON.stringify(await propose(context, file, { attribute: "income" })));

  await assert.rejects(take({ yes: true }), /nobody has confirmed.*check \S*jsonc, and name it with --mapping/);
  assert.match(await take({ yes: true, mapping }), /1 added/);
});

test("each attribute's file keeps its own confirmed mapping", async (t) => {
  const { file, take } = await createDataProviderFixture(t, {}, ["income", "bonus"]);
  const lines = createFakeTerminal(t);
  for (const yes of [false, true]) {
    for (const attribute of ["income", "bonus"]) {
      writeFileSync(file, `id,${attribute}\nE1,5\n`);
      if (!yes) lines.push("", "y");
      assert.match(await take({ attribute, yes }), yes ? /1 unchanged/ : /1 added/);
    }
  }
});

test("a script stops at a new column of last days", async (t) => {
  const { file, script } = await createDataProviderFixture(t);
  writeFileSync(file, "id,income\n00017,5\n");
  await script();
  writeFileSync(file, "id,income,Termination Date\n00018,6,\n00017,5,2026-06-30\n");
  await assert.rejects(script(), /line 3: COLUMN_UNCLEAR: .*--last-day 'Termination Date'/);
  assert.doesNotMatch(await script({}, { from: "2026-01-01" }), /Check line/);
});

test("mapping writes a file that import accepts, also for a US payroll", async (t) => {
  const { home, file, context, printed, take } = await createDataProviderFixture(t);
  const rows = [
    "Employee ID,Employee Name,DOB,Passport No.,Annual Gross,Effective From,Effective To",
    '1001,"Sample, Ada",05/17/1990,X123456,"104,500.50",01/01/2026,12/31/2098',
    '1002,"Ray, Lou",03/04/1985,X99,"1,234.56",01/01/2026,12/31/2098',
  ].join("\n");
  writeFileSync(file, rows);
  await assert.rejects(writeMapping(context, file, { attribute: "income", preset: "sage" }), /sage isn't valid/);
  await writeMapping(context, file, { attribute: "income" });
  assert.match(printed.logged, /preset: adp/);
  const options = { mapping: join(home, "columns.jsonc"), dryRun: true };
  writeFileSync(options.mapping, printed.shown);
  assert.match(await take(options), /Ray, Lou · DOB: 1985-03-04 .*from 1234\.56 to 104500\.5.*2 added/s);
  await assert.rejects(take({ ...options, times: "12" }), /--times is for a new mapping/);
  // The dataset is in euros, not dollars, and parentheses mean a negative amount.
  writeFileSync(file, rows.replace("104,", "$104,").replace("1,234.56", "(1,234.56)"));
  await assert.rejects(take(options), /line 2: VALUE_INVALID: .*\n.*line 3: VALUE_INVALID: .*negative/);
});

for (const [format, text] of Object.entries({
  CSV: "id;name;born;passport;income\nE1;M\x9fller;03/04/1990;X1;58.200\n",
  JSON: '[{"id":"E1","name":"M\x9fller","born":"03/04/1990","passport":"X1","income":"58.200"}]',
}))
  test(`asks once in a terminal about what is ambiguous in a ${format} file`, async (t) => {
    const { file, printed, take } = await createDataProviderFixture(t);
    const lines = createFakeTerminal(t);
    writeFileSync(file, Buffer.from(text, "latin1"));
    lines.push("99", "5", "", "1", "2", "n");
    await assert.rejects(take(), { code: "USAGE_CONFIRM" });
    assert.match(printed.logged, /Which letters are right\?.*\n(.*\n){4}.* 5: Müller \(--encoding macintosh\)/);
    assert.match(printed.logged, /Encoding: macintosh .*name: Müller · born: 1990-04-03 .* income: 58200\n/s);
    lines.push("5", "", "1", "2", "y");
    assert.match(await take(), /1 added/);
    lines.push("y");
    assert.match(await take(), /1 unchanged/);
    assert.deepEqual(lines, []);
  });

test("rejects an end date at midnight with a time zone in a script, and the advice preserves the last day", async (t) => {
  const { file, take, script } = await createDataProviderFixture(t);
  writeFileSync(file, "id,income,from,until\nE1,5,2026-01-01T00:00:00Z,2099-06-30T00:00:00Z\n");
  await assert.rejects(script(), /line 2: DATE_INVALID: The column "until" .*--timestamps days if/);
  await assert.rejects(take({ timestamps: "day" }), /--timestamps day isn't valid/);
  await assert.rejects(take({ timeZone: "+01:00" }), /--time-zone \+01:00 isn't valid/);
  assert.match(await take({ dryRun: true, timestamps: "days" }), /from: 2026-01-01 · until: 2099-06-30 /);
  assert.match(await script({ timestamps: "days" }), /1 added/);
  assert.match(await script(), /1 unchanged/);
  writeFileSync(file, "id,income,from,until\nE1,5,2026-01-01,2099-06-30\n");
  assert.match(await script(), /1 unchanged/);
});

test("asks once in a terminal for the meaning and time zone of timestamps", async (t) => {
  const { file, printed, take } = await createDataProviderFixture(t);
  const lines = createFakeTerminal(t);
  writeFileSync(file, '[{"id":"E1","income":5,"from":"2025-12-31T23:00:00.000Z","until":"2099-06-29T22:00:00.000Z"}]');
  lines.push("", "1", "Berlin", "Europe/Berlin", "y");
  assert.match(await take(), /1 added/);
  assert.match(printed.logged, /When does a record end\?.*1: the last day is that day in your time zone/s);
  assert.match(printed.logged, /from: 2026-01-01 · until: 2099-06-30 /);
  lines.push("y");
  assert.match(await take(), /1 unchanged/);
  assert.deepEqual(lines, []);
});

test("reports what was read to a script before storing anything, without printing values", async (t) => {
  const { file, printed, script } = await createDataProviderFixture(t);
  writeFileSync(file, "Payroll March\n\nid,income,team\nE1,58200,Sales\n\nE2,41250,Sales\nTotal,99450,\n");
  assert.match(await script(), /2 added/);
  const read =
    /4 lines = 2 counted \+ 2 left out, 2 columns used, column "team" not used, heading in line 3, line 1 left out as a title, line 7 left out as a total, 2 blank lines\n/;
  assert.match(printed.logged, read);
  writeFileSync(file, '[{"id":"E1","income":58200},{"id":"E2","income":41250,"bonus":{"q1":7}}]');
  assert.match(await script(), /2 unchanged/);
  assert.match(printed.logged, /2 lines, 2 columns used, column "bonus.q1" not used\n/);
  assert.doesNotMatch(printed.logged, /58200|41250|Sales/);
});

test("rejects a possible totals row in a script, and asks about it every time in a terminal", async (t) => {
  const { file, printed, take, script } = await createDataProviderFixture(t);
  writeFileSync(file, "id,income\nE1,10\nE2,20\nTotal,7\n");
  await assert.rejects(script(), /Is line 4 a total, or data\? Say which with --skip-lines 4 or --keep-lines 4/);
  assert.match(await script({ skipLines: ["4"] }), /Rows: 2\./);
  const lines = createFakeTerminal(t);
  lines.push("2", "", "y");
  assert.match(await take(), /Rows: 3\./);
  assert.match(printed.logged, /line 4 counted as you said/);
});

const STAFF = "id,Stan,Okres,income\nE1,pracuje,rok,48000\nE2,odszedł,rok,90000\nE3,pracuje,miesiąc,3000\n";

test("--yes settles no column, and the options that do are saved", async (t) => {
  const { file, printed, script } = await createDataProviderFixture(t);
  writeFileSync(file, STAFF);
  await assert.rejects(script(), /"Okres".*--times-for .*quorate data-provider import \S*export/s);
  await assert.rejects(script({ former: ["Stan"] }), /Write COLUMN=VALUE/);

  const answers = {
    current: ["Stan=pracuje"],
    former: ["Stan=odszedł"],
    timesFor: ["Okres=rok:1", "Okres=miesiąc:12"],
  };
  assert.match(await script({ ...answers }), /2 added.*have left, so they get no record: 3\./s);
  assert.match(await script(), /2 unchanged/);

  writeFileSync(file, `${STAFF}E4,urlop,rok,50000\n`);
  await assert.rejects(script(), /line 5: COLUMN_UNCLEAR: .*doesn't list/);
  assert.match(await script({ current: ["Stan=urlop"] }), /1 added, 2 unchanged/);
  assert.doesNotMatch(printed.logged, /odszedł/);
});

test("one screen settles what the columns mean", async (t) => {
  const { file, printed, take } = await createDataProviderFixture(t);
  const lines = createFakeTerminal(t);
  writeFileSync(file, STAFF);
  lines.push("2=left odszedł", "3=times rok:1|miesiąc:12", "", "y");
  assert.match(await take(), /2 added/);
  assert.match(printed.logged, /from 36000 to 90000/);

  lines.push("y");
  assert.match(await take(), /2 unchanged/);
  assert.deepEqual(lines, []);
});

test("a mapping without columns only warns, and settling the doubt ends the stored records", async (t) => {
  const { home, file, take } = await createDataProviderFixture(t);
  const options = { mapping: join(home, "columns.jsonc"), yes: true };
  const record = {
    attribute: "income",
    value: { column: "income" },
    validFrom: "2025-01-01",
    validUntil: "2098-12-31",
    budget: 5,
  };
  writeFileSync(options.mapping, JSON.stringify({ version: 1, subject: { column: "id" }, records: [record] }));
  writeFileSync(file, "id,Sortie,income\nE1,0000-00-00,50\nE2,2023-04-30,60\n");

  assert.match(await take(options), /2 added.*Check line 3\. .*--last-day Sortie/s);
  assert.match(await take({ ...options, lastDay: ["Sortie"] }), /0 added, 1 unchanged\. Earlier records replaced: 1/);
  assert.match(await take(options), /0 added, 1 unchanged\. Earlier records replaced: 0/);
});

const readExport = (name: string): string =>
  readFileSync(new URL(`../../../../test/vectors/tables/${name}.csv`, import.meta.url), "utf8");

test("a new import settles the period, full-time pay and leavers, also for unknown headings", async (t) => {
  const { file, printed, take } = await createDataProviderFixture(t);
  const lines = createFakeTerminal(t);
  const staff =
    "Attrition,EmployeeNumber,Ethnic Group,MonthlyIncome,Load,Site\nNo,1,A,5000,0.5,N\nYes,2,A,6100,1,N\nNo,4,B,4300,1,N\nNo,9,A,900,1,S\n";
  writeFileSync(file, staff);
  lines.push("", "2=reference", "4=income", "", "times=12", "5=fte", "1=left Yes", "6=only N", "", "y");
  assert.match(await take(), /2 added/);
  assert.match(printed.logged, /Amounts: actual.*Leavers: no column.*Which period does "MonthlyIncome" cover/s);
  assert.match(printed.logged, /multiplied by "Load"\n.*marked by "Attrition".*3 of 4 rows count.*from 30000 to/s);
  assert.doesNotMatch(await take({ yes: true }), /Nobody confirmed/);

  writeFileSync(file, staff.replace(",S\n", ",West\n"));
  await assert.rejects(take({ yes: true }), /line 5 has the new value "West" in the column "Site"/);
  writeFileSync(file, staff.replace("Ethnic Group", "Gone"));
  await assert.rejects(take({ yes: true }), /"Gone" is new, and the column "Ethnic Group" is missing/);
  lines.push("", "y");
  assert.match(await take(), /2 unchanged/);
  assert.match(await take({ yes: true }), /2 unchanged/);
});

test("ended contracts, earlier years and part time are right with their options, and named without them", async (t) => {
  const { file, take } = await createDataProviderFixture(t);
  const tryOut = (name: string, options: object = {}): Promise<string> => {
    writeFileSync(file, readExport(name));
    return take({ dryRun: true, from: "2026-01-01", ...options }).catch((error: Error) => error.message);
  };

  for (const [name, named, options, right] of [
    ["contract-end", /"Contract End"/, { lastDay: ["Contract End"] }, /1 added.*no record: 2, 3\./s],
    ["old-year", /can be ignored: "Fiscal Year"/, { where: ["Fiscal Year=2026"] }, /70000 in all.*1 added/s],
    ["fte", /can be ignored: "Name", "FTE"/, { fte: "FTE" }, /from 60000 to 90000/],
    ["two-years", /different years, add --pay-year/, { payYear: "Year" }, /^(?!.*Held back).*New people: 2/s],
  ] as const) {
    assert.match(await tryOut(name), named);
    assert.match(await tryOut(name, options), right);
  }
});

test("a file lists everyone, and --lists changes applies to one file only", async (t) => {
  const { file, script } = await createDataProviderFixture(t);
  writeFileSync(file, "id,income\nE1,5\nE2,6\nE3,7\n");
  await script();
  writeFileSync(file, "id,income\nE1,5\n");
  assert.doesNotMatch(await script({ lists: "changes" }), /E2/);

  await assert.rejects(script(), /--allow-ending 2\./);
  await assert.rejects(script({ allowEnding: "all" }), { code: "USAGE_FORMAT" });
  assert.match(await script({ allowEnding: "2" }), /jobs end: E2, E3\./);
});

test("the screen settles whom a file lists", async (t) => {
  const lines = createFakeTerminal(t);
  for (const typed of [[], ["lists=changes"]]) {
    const { file, take } = await createDataProviderFixture(t);
    writeFileSync(file, "id,income\nE1,5\nE2,6\n");
    lines.push(...typed, "", "y");
    await take();

    writeFileSync(file, "id,income\nE1,5\n");
    const [outcome] = /jobs end/.exec(await take({ yes: true })) ?? [];
    assert.equal(outcome, typed.length === 0 ? "jobs end" : undefined);
  }
});

test("an answer about the decimal mark is asked again for a file that was saved differently", async (t) => {
  const { file, take } = await createDataProviderFixture(t);
  const lines = createFakeTerminal(t);
  const write = (mark: string, heading = "Employee ID\tTeam\tAnnual Salary") =>
    writeFileSync(file, `${heading}\nE1\tIT\t112${mark}400\nE2\tHR\t61${mark}300\n`);

  write(".");
  lines.push("", "2", "y");
  assert.match(await take(), /2 added/);

  write(",");
  await assert.rejects(take({ yes: true }), /can mean two things/);
  lines.push("1", "y");
  assert.match(await take(), /2 unchanged/);

  write(",", "EMPLOYEE ID\tTEAM\tANNUAL SALARY");
  assert.match(await take({ yes: true }), /2 unchanged/);

  write(".");
  await assert.rejects(take({ yes: true }), /can mean two things/);
  assert.match(await take({ yes: true, decimal: "," }), /2 unchanged/);
  assert.match(await take({ yes: true }), /2 unchanged/);
});

test("a row that could be a total stops a script, and gets a question in a terminal", async (t) => {
  const { file, printed, take, script } = await createDataProviderFixture(t);
  const lines = createFakeTerminal(t);
  writeFileSync(file, "Employee ID,Name,Annual Salary\n1,Ada,40000\n2,Ben,35000\n4,***,75000\n7,Dev,50000\n");
  await assert.rejects(script(), /Is line 4 a total, or data\? .*--keep-lines 4/);
  assert.match(await script({ keepLines: ["4"] }), /4 added/);

  lines.push("2", "", "y");
  assert.match(await take(), /4 unchanged/);
  assert.match(printed.logged, /Is line 4 a total, or data/);
});

test("each source has its own mapping without a last day, and status and settle deal with a move", async (t) => {
  const { home, file, context, printed, take } = await createDataProviderFixture(t, { maxRecordAgeS: 60 * 86_400 });
  const lines = createFakeTerminal(t);
  const getStatus = async () => {
    const { datasets } = await domainStatus({
      dataDir: dataProviderDataFolder(home),
      account: await context.account(),
    });
    return datasets.flatMap((dataset) => describeSources(dataset)).join("\n");
  };

  writeFileSync(file, "id,name,born,passport,income\n1,Ada Sample,1990-05-17,X1,5\n");
  await assert.rejects(take({ source: "a", asOf: undefined, dryRun: true }), /--as-of/);
  lines.push("", "y", "", "y");
  await take({ source: "a" });
  assert.match(printed.logged, /valid from \d{4}-01-01 on,/);
  writeFileSync(file, "employee,user,name,born,passport,income\n7,ada,Ada Sample,1990-05-17,X1,6\n");
  await take({ source: "b", login: "user" });
  assert.match(await take({ source: "b", yes: true }), /1 unchanged/);
  assert.match(await getStatus(), /^Source a: 1 job as of .*\nSource b: .*\nNo answers for a\/1 \+ b\/7\. .*settle/);

  await settle(context, ["a/1"], { ended: true });
  assert.doesNotMatch(await getStatus(), /No answers/);
});

test("an import that leaves nobody with a current record is an error, and status names the day", async (t) => {
  const { home, file, context, script } = await createDataProviderFixture(t);
  t.mock.getter(process, "stdin", () => new PassThrough());
  writeFileSync(file, "id,income\n1,5\n");
  await assert.rejects(script({}, { from: "2025-01-01", until: "2025-12-31" }), { code: "IMPORT_NOBODY_CURRENT" });

  const { datasets } = await domainStatus({ dataDir: dataProviderDataFolder(home), account: await context.account() });
  assert.match(datasets.flatMap(describeUnconfirmed).join(), /mapping ends on 2025-12-31: 1\./);
});

test("offers the columns with amounts if no heading is known, but never a first line's pay", async (t) => {
  const { file, context } = await createDataProviderFixture(t);
  const propose = (text: string) => {
    writeFileSync(file, text);
    return writeMapping(context, file, { attribute: "income" });
  };

  await assert.rejects(
    propose("Employee ID,Title,Palkka,Lisät,Alku\n11,Clerk,92000.00,,03/15/2015\n12,Driver,48000.00,250,07/21/2019\n"),
    /Columns with amounts: "Palkka", "Lisät"\. Rename/,
  );
  await assert.rejects(propose("id,92000\n12,48000\n"), ({ message }: Error) => !message.includes("92000"));
});

test("the first import's screen offers the columns with amounts", async (t) => {
  const { file, printed, take } = await createDataProviderFixture(t);
  createFakeTerminal(t);
  writeFileSync(file, "Employee ID,Title,BasePay,TotalPay\n11,Clerk,92000,99000\n12,Driver,48000,52000\n");

  await assert.rejects(take());
  assert.match(printed.logged, /Columns with amounts: \d "BasePay", \d "TotalPay"\. Choose one/);
});

test("a heading or a cell can't start a line of an import's output", async (t) => {
  const { file, printed, take } = await createDataProviderFixture(t);
  const forged = '"x\nforged"';

  writeFileSync(file, `id,income,${forged}\n1,50000,${forged}\n2,60000,b\n`);
  await take({ dryRun: true, header: "1" });
  writeFileSync(file, `id,income,${forged}\n${forged},${forged},1\n2,60000,2\n`);
  const refusal = await take({ dryRun: true, header: "1" }).catch((error: Error) => error.message);

  assert.match(printed.logged, /x\\nforged/);
  assert.doesNotMatch([printed.logged, printed.shown, refusal].join("\n"), /\nforged/);
});
