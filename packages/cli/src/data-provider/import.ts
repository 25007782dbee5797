import { existsSync } from "node:fs";
import { setImmediate } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import { FatalError, isQuorateError, oneLine, shellWord } from "@quorate/core/internal";
import type { ImportInspection, ImportMapping, ImportProgress, StateSummary } from "@quorate/domain/internal";
import { type Answers, describeReport, withAnswer } from "@quorate/tables/internal";
import { type Command, Option } from "commander";
import { askTerminal } from "../account/passphrase.ts";
import { action } from "../framework/action.ts";
import type { Context } from "../framework/context.ts";
import { omitUndefined } from "../framework/omit-undefined.ts";
import { readTextFile } from "../input/json-file.ts";
import { createAsk } from "../input/table-prompts.ts";
import { confirm } from "../job/request/panel.ts";
import { getDataAccess, loadDataProvider } from "./access.ts";
import { applyRoleOptions, type RoleOptions, withRoleOptions } from "./column-roles.ts";
import { confirmImport, describeMapping } from "./confirm-import.ts";
import { describeCounts, describePeople, describePreview } from "./describe-import.ts";
import { findImportDay } from "./import-day.ts";
import { EXPIRY_WARNING_MS, PROPOSAL_OPTIONS, type ProposalOptions, propose, withProposalOptions } from "./mapping.ts";
import { parseFormatChoices, resolveSource, type SourceOptions, withSourceOptions } from "./records-source.ts";
import { findMappingPath, listAttributes, saveMapping } from "./saved-mapping.ts";
import { fitNotation } from "./saved-notation.ts";
import { readDataProviderSettings } from "./settings.ts";

type ImportOptions = SourceOptions &
  RoleOptions &
  ProposalOptions & {
    readonly source?: string;
    readonly asOf?: string;
    readonly takeOver?: boolean;
    readonly mapping?: string;
    readonly dataset?: string;
    readonly addUp?: boolean;
    readonly newPapers?: readonly string[];
    readonly new?: boolean | readonly string[];
    readonly leaveOut?: readonly string[];
    readonly lists?: ImportMapping["lists"];
    readonly allowEnding?: string;
    readonly dryRun?: boolean;
    readonly yes?: boolean;
  };

/** Rows between progress updates. */
const PROGRESS_ROWS = 10_000;
const SOURCE_ERRORS: readonly string[] = [
  "IMPORT_REFUSED",
  "IMPORT_ENDS_MANY",
  "IMPORT_INVALID",
  "MAPPING_INVALID",
  "SOURCE_UNREADABLE",
  "USAGE_FORMAT",
];

export function importCommand(command: Command): void {
  const take = command
    .command("import <records>")
    .description("preview records, then import all of them or none")
    .option("--source <name>", "whose file this is, such as an employer. It replaces only that source's records")
    .option("--as-of <date>", "the day that the file describes. In a terminal, and without --source, it's optional")
    .option("--take-over", "with --source: move these people out of the default source")
    .option("--mapping <file>", "which columns become which records (default: the saved one, or a new proposal)")
    .option("--attribute <name>", "propose a new mapping for this attribute. In a script, use its saved one");
  withSourceOptions(withRoleOptions(withProposalOptions(take)))
    .option("--timestamps <reading>", "what dates with a time zone mean: days, days-exclusive or exact")
    .option("--time-zone <name>", "time zone of days that the export converted to UTC, such as Europe/Berlin")
    .option("--dataset <id>", "dataset by ID or name, if there are several")
    .addOption(new Option("--correct", "every import replaces what changed").hideHelp())
    .option("--new-papers <reference...>", "they're the same people, though most of their ID details changed")
    .option(
      "--new [reference...]",
      "they're new people, though they resemble existing ones (without references: all of them)",
    )
    .option("--leave-out <reference...>", "store the others, and leave these people as they are")
    .option("--add-up", "add up a person's rows for the same period, as for two employment contracts")
    .addOption(
      new Option(
        "--lists <whom>",
        "whether the file lists everyone, so that missing people's records end (default: the mapping's, or everyone)",
      ).choices(["everyone", "changes"]),
    )
    .option("--allow-ending <number>", "end or replace the records of up to this many people, even if that's unusual")
    .option("--dry-run", "show what would be stored, and store nothing")
    .option("-y, --yes", "store without asking first. It needs --as-of, and a mapping that you confirmed or wrote")
    .action(action(importRecords));
}

/** Previews a source, then stores its records. */
export async function importRecords(context: Context, path: string, options: ImportOptions): Promise<void> {
  try {
    await previewAndStore(context, path, options);
  } catch (error) {
    // Other commands import records too, and don't have the options that these errors name.
    const isAboutSource = isQuorateError(error) && SOURCE_ERRORS.includes(error.code);
    if (isAboutSource && error.message.includes(" --")) {
      // A database URL may contain a password.
      const source = path.includes("://") ? "URL" : shellWord(path);
      const named = options.source === undefined ? "" : ` --source ${shellWord(options.source)}`;
      error.message += `\nThese options go with: ${context.next(`data-provider import ${source}${named}`)}`;
    }
    throw error;
  }
}

async function previewAndStore(context: Context, path: string, options: ImportOptions): Promise<void> {
  const { signal } = context;
  const output = keepLinesWhole(context.output);
  const warn = (warning: string): void => {
    output.warn(warning);
    output.addToResult("warnings", warning);
  };
  // Read as text, because a mapping may have comments.
  const own = options.mapping === undefined ? undefined : readTextFile(options.mapping, "mapping");
  const proposal = PROPOSAL_OPTIONS.find((name) => options[name] !== undefined);
  if (own !== undefined && proposal !== undefined)
    throw new FatalError("USAGE_FORMAT", `--${proposal} is for a new mapping. Leave out either it or --mapping.`);
  if (!/^\d+$/.test(options.allowEnding ?? "0"))
    throw new FatalError("USAGE_FORMAT", `--allow-ending ${options.allowEnding} isn't valid. Use a number of people.`);
  let source = resolveSource(path, options);
  const domain = await loadDataProvider();
  if (options.timeZone !== undefined && !domain.isTimeZone(options.timeZone))
    throw new FatalError(
      "USAGE_FORMAT",
      `--time-zone ${options.timeZone} isn't valid. Use a name such as Europe/Berlin.`,
    );
  const access = await getDataAccess(context);
  const { datasets } = await domain.domainStatus(access);
  const dataset = selectDataset(datasets, options.dataset);
  const { definition } = dataset;
  const answers = parseFormatChoices(options);
  const ask = options.dryRun === true ? undefined : createAsk(context, options);
  const isAsking = ask !== undefined;
  const isChecked = isAsking || options.dryRun === true;
  /** Prompts until nothing in the file is ambiguous. */
  const resolveAmbiguities = async <T extends Pick<ImportInspection, "doubts">>(
    summarize: () => Promise<T>,
  ): Promise<T> => {
    for (;;) {
      const seen = await summarize();
      const [doubt] = seen.doubts;
      if (ask === undefined || doubt === undefined) return seen;
      const value = doubt.option === "timeZone" ? await askTimeZone(context, doubt) : await ask(path, doubt);
      source = withAnswer(source as Answers, doubt, value) as typeof source;
      // A mapping saves the file's format, not decisions about individual rows.
      if (doubt.option !== "lines" && doubt.option !== "hiddenRows") Object.assign(answers, { [doubt.option]: value });
    }
  };

  const file = options.mapping ?? (await findMappingPath(context.home, dataset, options));
  // A script can't confirm a new mapping, so its --attribute chooses among the saved ones.
  const wantsNew = PROPOSAL_OPTIONS.some((name) => options[name] !== undefined && (isChecked || name !== "attribute"));
  const isProposed = own === undefined && (wantsNew || !existsSync(file));
  let text: string | undefined;
  let written: ImportMapping;
  if (isProposed) {
    const attribute = options.attribute ?? getOnlyAttribute(definition);
    if (isAsking) await resolveAmbiguities(async () => ({ doubts: await domain.readDoubts(source) }));
    const answered = Object.fromEntries(Object.entries(answers).map(([name, value]) => [name, String(value)]));
    const byPeriod = options.timesFor === undefined ? {} : { times: "1" };
    written = await propose(context, path, { ...options, ...byPeriod, ...answered, attribute }, isAsking);
  } else {
    if (own === undefined) output.step(`using your saved mapping, ${file}`);
    text = own ?? readTextFile(file, "mapping");
    written = domain.parseImportMapping(text);
  }

  // One file of corrections must not change what the scheduled import does.
  const lists = written.lists ?? (isProposed ? options.lists : undefined);
  const isException = options.lists !== undefined && options.lists !== (lists ?? "everyone");
  if (isException)
    output.step(`--lists ${options.lists} applies only to this file. To keep it, set "lists" in ${file}.`);

  let chosen = applyRoleOptions({ ...written, lists }, options);
  let fitted: Partial<ImportMapping> | undefined;
  const mapping = (base = chosen): ImportMapping => ({ ...base, ...fitted, ...answers }) as ImportMapping;
  // A database URL may contain a password.
  const name = source.format === "postgres" ? "query" : path;
  const reader = {
    file: name,
    count: (draft: ImportMapping) => resolveAmbiguities(() => domain.countColumns(source, mapping(draft), signal)),
    async inspect(draft: ImportMapping) {
      if (source.format === "csv") {
        const bare = { ...source, decimal: undefined, dates: undefined };
        fitted ??= await fitNotation(draft, answers, (mapping) =>
          domain.inspectRecords({ source: bare, mapping }, signal),
        );
      }
      return await domain.inspectRecords({ source, mapping: mapping(draft), definition }, signal);
    },
  };

  const isGuess = own === undefined && chosen.ignore === undefined;
  if (isGuess && !isChecked) {
    for (const line of describeMapping(chosen)) output.step(line);
    throw describeUnconfirmed(context, isProposed ? undefined : file, name, chosen);
  }
  const { asOf, assumption } = findImportDay(source, options, isChecked);

  if (isGuess && isAsking)
    chosen = await confirmImport(context, reader, { ...chosen, lists: chosen.lists ?? "everyone" });
  else if (isGuess) {
    for (const line of describeMapping(chosen)) output.step(line);
    warn("Nobody confirmed this mapping. To confirm it, import once in a terminal without --yes.");
  }
  if (assumption !== undefined) output.step(assumption);

  for (const end of new Set(chosen.year === undefined ? chosen.records.map(({ validUntil }) => validUntil) : []))
    if (typeof end === "string" && Date.parse(end) < Date.now() + EXPIRY_WARNING_MS)
      warn(`These records are valid until ${end}. For queries about later days, change "validUntil" in ${file}.`);

  const { maxRecordAgeS = Number.POSITIVE_INFINITY } = readDataProviderSettings(context.home);
  if (Date.parse(asOf) + maxRecordAgeS * 1_000 < Date.now())
    warn(`A file as of ${asOf} has expired already, so it gives no answers. Import the current one next.`);

  /** Suggests what to do when the file's columns don't match the mapping. */
  const advise = (error: unknown): never => {
    if (!isQuorateError(error, "MAPPING_INVALID") || error.details?.column === undefined) throw error;
    const [attribute] = listAttributes(written);
    const anew =
      own === undefined && attribute !== undefined
        ? `. For a new mapping, repeat in a terminal with --attribute ${attribute}, or whichever attribute this file has`
        : "";
    throw new FatalError("MAPPING_INVALID", `${error.message} Change the column's name in ${file}${anew}.`, {
      docsPath: "operate/import.md#mappings",
      details: error.details,
    });
  };

  /** Summarizes the source without anything that must stay out of logs. */
  const summarize = async (): Promise<ImportInspection> => {
    output.progress("looking through the records");
    const preview = await resolveAmbiguities(() => reader.inspect(chosen)).catch((error: unknown) => {
      // The screen can't change a column that's gone.
      const isEditable = isQuorateError(error, "MAPPING_INVALID") && error.details?.column === undefined;
      if (!isAsking || !isEditable) return advise(error);
      output.warn(error.message);
      return undefined;
    });
    if (preview === undefined || (isAsking && preview.columnDoubts?.length)) {
      chosen = await confirmImport(context, reader, chosen);
      return await summarize();
    }

    if (preview.read !== undefined) {
      output.step(`${name}: ${describeReport(preview.read)}`);
      output.addToResult("tables", { file: name, ...preview.read });
    }
    return preview;
  };

  const onProgress: ImportProgress = (step, count) => {
    const rounded = count - (count % PROGRESS_ROWS);
    if (rounded > 0) output.progress(step === "read" ? `${rounded} rows read` : `${rounded} people stored`);
  };

  if (isChecked) {
    const preview = await summarize();
    if (options.dryRun === true) {
      const report = await domain
        .importRecords({ ...order(), isTrial: true, onProgress }, signal)
        .catch((error: unknown) => {
          // Stderr ends up in logs, so the preview goes where the result would have gone.
          if (!output.json) output.result(preview, describePreview(preview, chosen.columns));
          throw error;
        });
      output.result({ ...preview, report }, [
        ...describePreview(preview, chosen.columns),
        `Would be stored: ${describeCounts(report)}`,
        ...describePeople(report),
        ...(report.isNobodyCurrent ? ["Nobody would have a current record."] : []),
        "Nothing was stored.",
      ]);
      return;
    }
    for (const line of describePreview(preview, chosen.columns)) output.step(line);
    const trial = await domain.importRecords({ ...order(), isTrial: true, onProgress }, signal);
    for (const line of [describeCounts(trial), ...describePeople(trial)]) output.step(line);
    await confirm(context, "Store them?", "Nothing was stored.", options);
    // A database query has no rows to skip, so in a script it runs only once.
  } else if (source.format === "csv" || source.format === "json") await summarize();
  output.progress("importing records");
  const report = await domain
    .importRecords(
      {
        ...order(),
        onProgress,
      },
      signal,
    )
    .catch(advise);
  // Signal handlers only run between turns of the event loop.
  await setImmediate();
  if (signal.aborted) output.warn("It was too late to stop. All rows are stored.");
  if (report.heldBack !== undefined)
    warn(`Rows that were held back, whose people get no answers: ${report.heldBack.length}.`);
  // An answer that didn't fit this file stays for the next.
  const toSave = { ...chosen, ...omitUndefined({ ...fitted }), ...answers };
  const learned = Object.entries(toSave).filter(
    ([name, value]) => !isDeepStrictEqual(written[name as keyof ImportMapping], value),
  );
  const isRewritten = learned.some(([, value]) => value === undefined);
  if (text === undefined || isRewritten) saveMapping(context, file, `${JSON.stringify(toSave, null, 2)}\n`, {});
  else if (learned.length > 0) saveMapping(context, file, text, Object.fromEntries(learned));
  if (report.isNobodyCurrent) {
    for (const line of [describeCounts(report), ...describePeople(report)]) output.step(line);
    throw new FatalError(
      "IMPORT_NOBODY_CURRENT",
      `The file was stored, but nobody${options.source === undefined ? "" : ` in ${options.source}`} has a current ` +
        `record now, so they get no answers. Check the file's dates, and "validUntil" in ${file}.`,
      { docsPath: "operate/import.md#expiry" },
    );
  }
  output.result(report, [
    describeCounts(report),
    ...describePeople(report),
    ...(report.leftOut ?? []).slice(0, 10).map(({ line, why }) => `Line ${line} was left out: ${why}.`),
    ...((report.leftOut?.length ?? 0) > 10 ? ["More lines were left out. --json lists all of them."] : []),
    ...(report.subjects === 0
      ? []
      : ["Next: unless they can sign in, give each new person a code with quorate data-provider codes FILE."]),
    "Your server publishes changes by itself. If it isn't running, start it with quorate data-provider start.",
  ]);

  function order(): Parameters<typeof domain.importRecords>[0] {
    const { dataset, addUp, newPapers, new: isNew, leaveOut } = options;
    const used = isException ? { ...mapping(), lists: options.lists } : mapping();
    const allowEnding = Number(options.allowEnding ?? 0);
    const settings = { addUp, newPapers, isNew, leaveOut, allowEnding };
    const origin = { sourceName: options.source, asOf, takeOver: options.takeOver };
    return { ...access, dataset, source, mapping: used, ...settings, ...origin };
  }
}

/** @param saved The file of a mapping that was saved without a confirmation. */
function describeUnconfirmed(
  { next }: Context,
  saved: string | undefined,
  records: string,
  mapping: ImportMapping,
): FatalError {
  const [attribute = ""] = listAttributes(mapping);
  const write = next(`data-provider mapping ${shellWord(records)} --attribute ${shellWord(attribute)}`);
  const alternative = saved === undefined ? `save the output of ${write}, check it` : `check ${saved}`;
  return new FatalError(
    "USAGE_CONFIRM",
    "Nothing was stored, because nobody has confirmed the mapping above. Import once in a terminal, without --yes " +
      `or --json. Or ${alternative}, and name it with --mapping.`,
    { docsPath: "operate/import.md#scheduled-imports" },
  );
}

type Dataset = StateSummary["datasets"][number];

function selectDataset(datasets: readonly Dataset[], named: string | undefined): Dataset {
  const [found, ...others] = datasets.filter(
    ({ dataset, name }) => named === undefined || named === name || named.toLowerCase() === dataset,
  );
  if (found !== undefined && others.length === 0) return found;
  const known = datasets.map(({ dataset, name }) => `${name} (${dataset})`).join(", ");
  throw new FatalError("DATASET_UNKNOWN", `Choose one of your datasets with --dataset: ${known}.`);
}

function getOnlyAttribute({ attributes }: Dataset["definition"]): string {
  const [name, ...others] = new Set(attributes.map((attribute) => attribute.name));
  if (name !== undefined && others.length === 0) return name;
  throw new FatalError(
    "USAGE_FORMAT",
    name === undefined
      ? "Scorecards need a mapping you write yourself. Name it with --mapping."
      : `Say what these records are about with --attribute: ${[name, ...others].join(", ")}. ` +
          "To import several at once, use --mapping.",
    { docsPath: "operate/import.md#mappings" },
  );
}

/** Almost all that an import says quotes a heading or a cell, which mustn't start a line of its own. */
function keepLinesWhole(output: Context["output"]): Context["output"] {
  return {
    ...output,
    step: (text) => output.step(oneLine(text)),
    warn: (text) => output.warn(oneLine(text)),
    result: (value, lines) => output.result(value, lines.map(oneLine)),
  };
}

/** Asks for the time zone of an export's dates. */
async function askTimeZone(
  { output, signal }: Context,
  { question, text }: ImportInspection["doubts"][number],
): Promise<string> {
  output.step(oneLine(`${question}${text === undefined ? "" : ` The file has ${text}.`}`));
  const { isTimeZone } = await loadDataProvider();
  for (;;) {
    const prompt = "Time zone, such as Europe/Berlin, or UTC for the days as written: ";
    const typed = (await askTerminal({ input: process.stdin, output: process.stderr }, prompt, signal)).trim();
    if (isTimeZone(typed)) return typed;
  }
}
