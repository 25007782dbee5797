import { closeSync, openSync, readSync, statSync } from "node:fs";
import { setImmediate } from "node:timers/promises";
import { FatalError, readNumber } from "@quorate/core";
import type { ImportMapping, ImportPreview, ImportReport, ImportSource } from "@quorate/domain";
import { withMembers } from "@quorate/service";
import type { Command } from "commander";
import { action } from "../action.ts";
import type { Context } from "../context.ts";
import { accessOf, loadDomain } from "../domain-access.ts";
import { given } from "../given.ts";
import { confirm } from "../job/panel.ts";
import { readTextFile } from "../json-file.ts";
import { askTerminal } from "../passphrase.ts";
import { answersTo, readingOf, withTableOptions } from "../table-options.ts";
import { parseDay } from "../units.ts";
import { SHARED, writeWhole } from "../write-whole.ts";

type ImportOptions = {
  readonly mapping: string;
  readonly format?: string;
  readonly query?: string;
  readonly encoding?: string;
  readonly delimiter?: string;
  readonly sheet?: string;
  readonly header?: string;
  readonly list?: string;
  readonly decimal?: string;
  readonly dates?: string;
  readonly dataset?: string;
  readonly correct?: boolean;
  readonly addUp?: boolean;
  readonly newPapers?: readonly string[];
  readonly new?: boolean | readonly string[];
  readonly leaveOut?: readonly string[];
  readonly dryRun?: boolean;
  readonly yes?: boolean;
};

/** What a file may leave open, and a mapping keeps once it was said. */
type Decided = { [O in "encoding" | "delimiter" | "sheet" | "list" | "decimal" | "dates"]?: string } & {
  header?: number;
};

/** Records that end within this time are hardly meant to. */
const SOON_MS = 60 * 86_400_000;
/** Rows between two signs of progress. */
const PROGRESS_ROWS = 10_000;

const FORMATS = ["csv", "json", "sqlite", "postgres"] as const;

/** What a file leaves open. */
function withSourceOptions(command: Command): Command {
  return withTableOptions(command).option(
    "--list <path>",
    "list to read from a JSON file that has several, such as data.employees",
  );
}

/** `quorate domain import` */
export function importCommand(command: Command): void {
  withSourceOptions(command.command("import <source>"))
    .description("import records, all or nothing; on a terminal you see first what was understood")
    .requiredOption("--mapping <file>", "which columns become which records")
    .option("--format <name>", "csv (also .xlsx and .ods), json, sqlite or postgres (default: detected)")
    .option("--query <sql>", "SELECT of sqlite and postgres")
    .option("--decimal <mark>", "what marks decimals: . or ,")
    .option("--dates <order>", "what comes first in dates: dmy the day, mdy the month")
    .option("--dataset <id>", "dataset by ID or name, if there are several")
    .option("--correct", "end earlier records where new ones overlap, and replace ID details that changed")
    .option(
      "--new-papers <reference...>",
      "with --correct: they're the same people, though most of their ID details changed",
    )
    .option("--new [reference...]", "they're new people, though they look like people you have; alone, it's for all")
    .option("--leave-out <reference...>", "store the others, and leave these people as they are")
    .option("--add-up", "add up rows of one person about the same time, as for two contracts")
    .option("--dry-run", "show what would be stored, and store nothing")
    .option("--yes", "store without asking first")
    .action(action(importRecords));
}

/** `quorate domain mapping` */
export function mappingCommand(command: Command): void {
  withSourceOptions(command.command("mapping <source>"))
    .description(
      "write a mapping for an export of DATEV, SAP, ADP, Workday or a spreadsheet; look it over before you import",
    )
    .requiredOption("--attribute <name>", "attribute the records are about")
    .option("--preset <name>", "datev, sap, adp, workday or spreadsheet (default: detected)")
    .option("--from <date>", "first day of records if no column says it (default: 1 January)")
    .option(
      "--until <date>",
      "last day of records if no column says it (default: the next 31 December at least 60 days away)",
    )
    .option(
      "--times <number>",
      "how often each number counts: 12 for a month's pay that becomes a year's, 1000 for thousands",
    )
    .option("--format <name>", "csv (also .xlsx and .ods), json, sqlite or postgres (default: detected)")
    .option("--query <sql>", "SELECT of sqlite and postgres")
    .addHelpText(
      "after",
      "\nReports of ADP and Workday have the columns that you chose. Take the person's number, legal name, birth date, passport number and annual pay. If it finds others than you mean, change their names in the mapping.",
    )
    .action(action(writeMapping));
}

async function writeMapping(
  { output }: Context,
  path: string,
  options: ImportOptions & {
    readonly attribute: string;
    readonly preset?: string;
    readonly from?: string;
    readonly until?: string;
    readonly times?: string;
  },
): Promise<void> {
  const { presets, proposeMapping, readColumns } = await loadDomain();
  if (options.preset !== undefined && !Object.hasOwn(presets, options.preset))
    throw new FatalError("USAGE_FORMAT", `--preset ${options.preset} is none of ${Object.keys(presets).join(", ")}.`);
  const year = new Date().getFullYear();
  const lastYear = new Date(Date.now() + SOON_MS).getFullYear();
  const { preset, mapping: proposed } = proposeMapping(await readColumns(sourceOf(path, options)), {
    attribute: options.attribute,
    preset: options.preset as keyof typeof presets | undefined,
    times: options.times === undefined ? undefined : timesOf(options.times),
    validFrom: options.from === undefined ? `${year}-01-01` : parseDay(options.from, "--from"),
    validUntil: options.until === undefined ? `${lastYear}-12-31` : parseDay(options.until, "--until"),
  });
  const mapping = { ...decidedOf(options), ...proposed };
  output.step(`recognized the column names (preset: ${preset})`);
  output.result(mapping, [JSON.stringify(mapping, null, 2)]);
}

function timesOf(typed: string): number {
  const { value, problem } = readNumber(typed);
  if (problem !== undefined || Number(value) <= 0)
    throw new FatalError("USAGE_FORMAT", `--times ${typed} ${problem ?? "isn't above 0."}`);
  return Number(value);
}

/** Shows what a source holds, and stores its records. */
export async function importRecords(context: Context, path: string, options: ImportOptions): Promise<void> {
  const { output, signal } = context;
  // Text: a mapping may have comments.
  const text = readTextFile(options.mapping, "mapping");
  const source = sourceOf(path, options);
  const domain = await loadDomain();
  const access = await accessOf(context);
  const written = domain.parseImportMapping(text);
  const answers = decidedOf(options);
  let mapping = { ...written, ...answers } as ImportMapping;
  for (const end of new Set(mapping.records.map(({ validUntil }) => validUntil)))
    if (typeof end === "string" && Date.parse(end) < Date.now() + SOON_MS)
      output.warn(
        `These records are valid until ${end}. For questions about later days, change "validUntil" in ${options.mapping}.`,
      );
  const isAsking = process.stdin.isTTY === true && !output.json && options.yes !== true && options.dryRun !== true;
  if (isAsking || options.dryRun === true) {
    output.progress("looking through the records");
    const definition = await definitionFor(domain, access, options.dataset);
    let preview = await domain.previewRecords({ source, mapping, definition }, signal);
    while (isAsking && preview.doubts.length > 0) {
      Object.assign(answers, await askAbout(context, preview));
      mapping = { ...mapping, ...answers } as ImportMapping;
      const decided = { ...source, ...answers } as ImportSource;
      preview = await domain.previewRecords({ source: decided, mapping, definition }, signal);
    }
    if (options.dryRun === true) {
      const report = await domain.importRecords({ ...order(), isTrial: true }, signal).catch((error: unknown) => {
        // Standard error goes into logs, so what was understood goes where it would have gone.
        if (!output.json) output.result(preview, describe(preview));
        throw error;
      });
      output.result({ ...preview, report }, [
        ...describe(preview),
        `Would be stored: ${countsOf(report)}`,
        ...peopleIn(report),
        "Nothing was stored.",
      ]);
      return;
    }
    for (const line of describe(preview)) output.step(line);
    const trial = await domain.importRecords({ ...order(), isTrial: true }, signal);
    for (const line of [countsOf(trial), ...peopleIn(trial)]) output.step(line);
    await confirm(context, "Store them?", "Nothing was stored.", options);
  }
  output.progress("importing records");
  const report = await domain.importRecords(
    {
      ...order(),
      onProgress: (step, rows) => {
        if (rows % PROGRESS_ROWS === 0) output.progress(`${rows} rows ${step === "read" ? "read" : "checked"}`);
      },
    },
    signal,
  );
  // Signals are heard only between two turns.
  await setImmediate();
  if (signal.aborted) output.warn("It was too late to stop. All rows are stored.");
  const learned = Object.entries(answers).filter(([name, value]) => written[name as keyof Decided] !== value);
  if (learned.length > 0) keepAnswers(context, options.mapping, text, Object.fromEntries(learned));
  output.result(report, [
    countsOf(report),
    ...peopleIn(report),
    ...(report.leftOut ?? []).slice(0, 10).map(({ line, why }) => `Line ${line} was left out: ${why}.`),
    "Next: quorate domain register REFERENCE for subjects that may consent; quorate domain start publishes.",
  ]);

  function order(): Parameters<typeof domain.importRecords>[0] {
    const mode = options.correct === true ? "correct" : "add";
    const { dataset, addUp, newPapers, new: isNew, leaveOut } = options;
    return { ...access, dataset, source, mapping, mode, addUp, newPapers, isNew, leaveOut };
  }
}

/** What the numbers of a data set mean. Whoever has several and names none is told by the import. */
async function definitionFor(
  { domainStatus }: Awaited<ReturnType<typeof loadDomain>>,
  access: Awaited<ReturnType<typeof accessOf>>,
  named: string | undefined,
): Promise<ImportPreviewInput["definition"]> {
  const { datasets } = await domainStatus(access);
  const [found, ...others] = datasets.filter(
    ({ dataset, name }) => named === undefined || [dataset, name].includes(named),
  );
  return others.length === 0 ? found?.definition : undefined;
}

type ImportPreviewInput = Parameters<Awaited<ReturnType<typeof loadDomain>>["previewRecords"]>[0];

/** What an import changes about people, and whom the office should look at. */
function peopleIn({ newPapers = [], toEnrol = [], similar = [], notes = [] }: ImportReport): readonly string[] {
  const wordsOf = (part: string): string => part.replace(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`);
  return [
    ...newPapers.map(({ reference, parts }) => `New ID details of ${reference}: ${parts.map(wordsOf).join(", ")}`),
    ...(toEnrol.length === 0
      ? []
      : [
          `Most of their ID details changed, so they enrol again, each with a code from quorate domain register: ${toEnrol.join(", ")}`,
        ]),
    ...similar.map(({ reference, known }) => `Taken as a new person: ${reference}, who looks like ${known}`),
    ...notes,
  ];
}

function countsOf(report: {
  readonly rows: number;
  readonly added: number;
  readonly corrected: number;
  readonly unchanged: number;
  readonly subjects: number;
}): string {
  return `Rows: ${report.rows}. Records: ${report.added} added, ${report.unchanged} unchanged. Earlier records replaced: ${report.corrected}. New people: ${report.subjects}.`;
}

function decidedOf({ list, decimal, dates, ...table }: ImportOptions): Decided {
  const refuse = (option: string, words: string): never => {
    throw new FatalError("USAGE_FORMAT", `${option} ${words}`);
  };
  if (decimal !== undefined && !/^[.,]$/.test(decimal)) refuse("--decimal", "is . or ,");
  if (dates !== undefined && !/^(dmy|mdy)$/.test(dates)) refuse("--dates", "is dmy if the day comes first, or mdy");
  return { ...readingOf(table), ...given({ list, decimal, dates }) };
}

/** Where records come from, by its name and its first bytes unless it was said. */
function sourceOf(path: string, options: ImportOptions): ImportSource {
  const format = options.format ?? formatOf(path);
  const { encoding, delimiter, sheet, header, list } = decidedOf(options);
  if (format === "csv") return { format, path, ...given({ encoding, delimiter, sheet, header }) };
  if (format === "json") return { format, path, ...given({ encoding, list }) };
  if (format !== "sqlite" && format !== "postgres") {
    throw new FatalError("USAGE_FORMAT", `--format ${format} is none of ${FORMATS.join(", ")}. Choose one of these.`);
  }
  const { query } = options;
  if (query === undefined) {
    throw new FatalError("USAGE_FORMAT", `Records of ${format} are named by --query with a SELECT.`);
  }
  return format === "sqlite" ? { format, path, query } : { format, url: path, query };
}

function formatOf(path: string): (typeof FORMATS)[number] {
  if (/^postgres(ql)?:\/\//.test(path)) return "postgres";
  if (/\.(json[lc]?|ndjson)$/i.test(path)) return "json";
  const start = Buffer.alloc(64);
  try {
    const file = openSync(path, "r");
    readSync(file, start);
    closeSync(file);
  } catch {
    // The reader says what is wrong with it.
    return "csv";
  }
  const text = start.toString("latin1").replace(/\0/g, "");
  if (text.startsWith("SQLite format 3")) return "sqlite";
  return /^(\xef\xbb\xbf|\xff\xfe|\xfe\xff)?\s*[[{]/.test(text) ? "json" : "csv";
}

/** What was understood, and the first people as they would be stored: for the terminal of whoever imports them. */
function describe({ table, doubts, leftOut, rows, people, values }: ImportPreview): readonly string[] {
  const lines: string[] = [];
  if (table !== undefined) {
    const { known, evidence, decimal, dates } = table;
    const tell = (what: string, value: string | undefined, why: string | undefined): void => {
      if (value !== undefined && value !== "") lines.push(`${what}: ${value}${why === undefined ? "" : ` (${why})`}`);
    };
    tell("Encoding", known.encoding, evidence.encoding);
    tell("Columns are divided by", known.delimiter === "\t" ? "tabs" : known.delimiter, evidence.delimiter);
    tell("Sheet", known.sheet, evidence.sheet);
    tell("Names of the columns", `line ${known.headerLine}`, undefined);
    tell("Decimals are marked by", decimal.join(" and "), evidence.decimal);
    tell(
      "Dates begin with",
      dates.map((order) => (order === "dmy" ? "the day" : "the month")).join(" and "),
      evidence.dates,
    );
  }
  for (const { line, why } of leftOut.slice(0, 10)) lines.push(`Line ${line} is left out: ${why}`);
  if (leftOut.length > 10) lines.push(`and ${leftOut.length - 10} more lines`);
  for (const person of people) {
    lines.push(
      Object.entries(person)
        .map(([column, text]) => `${column}: ${text === "" ? "–" : text}`)
        .join(" · "),
    );
  }
  if (doubts.length === 0) lines.push(`Rows: ${rows}`);
  for (const { column, times, attribute, count, invalid, smallest, largest, total } of values) {
    const counted = times === undefined || times === 1 ? "" : `, ${times} times each,`;
    if (attribute !== undefined) {
      const { name, unit, description } = attribute;
      lines.push(`Column "${column}"${counted} becomes ${name}${unit === "" ? "" : ` in ${unit}`}: ${description}`);
    }
    if (count > 0)
      lines.push(
        `${column}: ${count} ${count === 1 ? "value" : "values"} from ${smallest} to ${largest}, ${total} in all`,
      );
    if (invalid > 0) lines.push(`${column}: ${invalid} cells are no number, or can mean two`);
  }
  for (const doubt of doubts) lines.push(`${doubt.question} ${answersTo(doubt)}`);
  return lines;
}

/** Asks what the file leaves open. */
async function askAbout({ output, signal }: Context, { doubts }: ImportPreview): Promise<Decided> {
  const answers: Record<string, string> = {};
  for (const { option, question, text, readings } of doubts) {
    if (answers[option] !== undefined) continue;
    if (option === "header")
      throw new FatalError(
        "USAGE_FORMAT",
        "The first line looks like data. Put the names of the columns above it, or say with --header in which line they are.",
      );
    output.step(`${question}${text === undefined ? "" : ` It has ${text}.`}`);
    readings.forEach(({ meaning, value }, n) => {
      output.step(`  ${n + 1}: ${meaning} (${value})`);
    });
    while (answers[option] === undefined) {
      const typed = await askTerminal({ input: process.stdin, output: process.stderr }, "Number: ", signal);
      const chosen = readings[Number(typed) - 1];
      if (chosen !== undefined) answers[option] = String(chosen.value);
    }
  }
  return answers;
}

/** Writes what was said of a file into its mapping, for next month's. The records are stored, whether that works or not. */
function keepAnswers({ output }: Context, file: string, text: string, answers: Decided): void {
  if (statSync(file, { throwIfNoEntry: false })?.isFile() !== true) return;
  const names = Object.keys(answers).join(", ");
  try {
    writeWhole(file, withMembers(text, answers), SHARED);
    output.step(`kept in ${file} for next time: ${names}`);
  } catch {
    output.warn(`${file} can't be changed, so you'll have to say this again next time: ${names}.`);
  }
}
