import { FatalError, readNumber } from "@quorate/core/internal";
import type { ImportMapping } from "@quorate/domain/internal";
import type { Command } from "commander";
import { action } from "../framework/action.ts";
import type { Context } from "../framework/context.ts";
import { parseDay } from "../input/units.ts";
import { loadDataProvider } from "./access.ts";
import { parseFormatChoices, resolveSource, type SourceOptions, withSourceOptions } from "./records-source.ts";
import { findDataProviderSettings } from "./settings.ts";

/** Options that shape a proposed mapping. */
export const PROPOSAL_OPTIONS = ["attribute", "preset", "from", "until", "times"] as const;

export type ProposalOptions = { readonly [O in (typeof PROPOSAL_OPTIONS)[number]]?: string };

/** Records that expire this soon are probably a mistake. */
export const EXPIRY_WARNING_MS: number = 60 * 86_400_000;

/** How a mapping says that records don't end. */
export const NO_LAST_DAY = "9999-12-31";

export function mappingCommand(command: Command): void {
  const mapping = command
    .command("mapping <source>")
    .description("write a mapping for an export from DATEV, SAP, ADP, Workday or a spreadsheet")
    .requiredOption("--attribute <name>", "attribute the records are about");
  withSourceOptions(withProposalOptions(mapping))
    .addHelpText(
      "after",
      "\nIn ADP and Workday you choose a report's columns. Include the person's number, legal name, birth " +
        "date, passport number and annual pay. " +
        "Check the mapping before you import, and change any column it got wrong.",
    )
    .action(action(writeMapping));
}

/** Adds the options that shape a proposed mapping, except `--attribute`. */
export function withProposalOptions(command: Command): Command {
  return command
    .option("--preset <name>", "datev, sap, adp, workday or spreadsheet (default: detected)")
    .option("--from <date>", "first day of records if no column says it (default: 1 January)")
    .option(
      "--until <date>",
      "last day of records if no column says it (default: none if your records expire, or else a December 31)",
    )
    .option("--times <number>", "multiply each number: 12 turns monthly pay into yearly pay, 1000 is for thousands");
}

/** Prints a mapping for a source. */
export async function writeMapping(
  context: Context,
  path: string,
  options: SourceOptions & ProposalOptions & { readonly attribute: string },
): Promise<void> {
  const mapping = await propose(context, path, options);
  context.output.result(mapping, [JSON.stringify(mapping, null, 2)]);
}

/** Proposes a mapping from the source's column names. */
export async function propose(
  { output, home }: Context,
  path: string,
  options: SourceOptions & ProposalOptions & { readonly attribute: string },
  isDraft: boolean = false,
): Promise<ImportMapping> {
  const { countColumns, listAmountColumns, presets, proposeMapping, readColumns } = await loadDataProvider();
  if (options.preset !== undefined && !Object.hasOwn(presets, options.preset))
    throw new FatalError(
      "USAGE_FORMAT",
      `--preset ${options.preset} isn't valid. Use one of ${Object.keys(presets).join(", ")}.`,
    );

  const source = resolveSource(path, options);
  const columns = await readColumns(source);
  const input = {
    attribute: options.attribute,
    preset: options.preset as keyof typeof presets | undefined,
    times: options.times === undefined ? undefined : parseTimes(options.times),
    ...getFixedDates(options, doRecordsExpire(home)),
  };

  // The rows are only read if no name says which column has the attribute.
  const draft = proposeMapping(columns, { ...input, isDraft: true }).mapping;
  const isOpen = !isDraft && draft.records.some((record) => "value" in record && record.value.column === "");
  const amounts = isOpen ? listAmountColumns(await countColumns(source, draft), draft) : undefined;

  const { preset, mapping } = proposeMapping(columns, { ...input, isDraft, amounts });
  output.step(`recognized the column names (preset: ${preset})`);
  return { ...parseFormatChoices(options), ...mapping, columns: {} } as ImportMapping;
}

/** @throws FatalError `USAGE_FORMAT` */
export function parseTimes(typed: string): number {
  const { value, problem } = readNumber(typed);
  if (problem !== undefined || Number(value) <= 0)
    throw new FatalError("USAGE_FORMAT", `--times ${typed} ${problem ?? "isn't above 0."}`);
  return Number(value);
}

/** Whether the data provider in a state folder has `maxRecordAgeS`. */
export function doRecordsExpire(home: string): boolean {
  return findDataProviderSettings(home)?.maxRecordAgeS !== undefined;
}

/** The dates of records for which no column has one. Records that expire need no last day. */
export function getFixedDates(
  { from, until }: ProposalOptions,
  expires: boolean = false,
): Record<"validFrom" | "validUntil", string> {
  const year = new Date().getFullYear();
  const lastYear = new Date(Date.now() + EXPIRY_WARNING_MS).getFullYear();
  const lastDay = expires ? NO_LAST_DAY : `${lastYear}-12-31`;
  return {
    validFrom: from === undefined ? `${year}-01-01` : parseDay(from, "--from"),
    validUntil: until === undefined ? lastDay : parseDay(until, "--until"),
  };
}
