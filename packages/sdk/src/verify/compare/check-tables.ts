import { equalBytes, type Package, visibleText, withDataNote } from "@quorate/core/internal";
import { extraFiles, nativeFormat, settingsOf, takesCandidates } from "@quorate/programs/internal";
import type { TableMapping } from "@quorate/tables/internal";
import { sha256 } from "viem";
import { decodeOrigins } from "../../chain/origins/recipe.ts";
import { getReadyProgram, type IdentifiedJob, normalizeSetting } from "../../programs/rules/coverage.ts";
import type { TableCoverage } from "../../programs/rules/table-rules.ts";
import { describeChoices } from "../../programs/tables/describe-choices.ts";
import {
  countSecondVotes,
  hasDroppedRows,
  hasUnannouncedValues,
  listPickingFilters,
} from "../../programs/tables/left-out.ts";
import { listOptionalColumns } from "../../programs/tables/optional-columns.ts";
import {
  isPlainReading,
  NO_ORIGINAL,
  type RecordedTable,
  readTableRecord,
  serializeRecord,
  type TableChoices,
} from "../../programs/tables/record.ts";
import {
  inspectData,
  type JobTable,
  type RereadTable,
  rereadOriginal,
  withFilterValues,
} from "../../programs/tables/reread.ts";
import { recordTable } from "../../programs/tables/write-record.ts";
import type { CaveatWords } from "../verdict/caveat-words.ts";
import { describeLeftOut, describeRows } from "../verdict/describe-rows.ts";
import type { CertificateFact } from "../verdict/facts.ts";
import type { TableWording } from "../verdict/table-wording.ts";

type Reason = keyof TableWording["caveats"] | "tableRows";

/** What a check found out about a job's tables. */
export type TableFindings = {
  readonly met: readonly string[];
  readonly facts: readonly CertificateFact<string>[];
  readonly caveats: readonly (CaveatWords & { readonly id: "typedChoice"; readonly reason: Reason })[];
};

type TableCheck = {
  /** With all of its data. */
  readonly job: IdentifiedJob;
  /** The reader's copy of the main table. */
  readonly published: Uint8Array | undefined;
  /** What the reader's rules hash says about the main table. */
  readonly coverage?: TableCoverage | undefined;
  readonly wording: TableWording;
};

type Finding = {
  readonly reasons: readonly (Reason | "privateFilter" | undefined)[];
  readonly facts: TableFindings["facts"];
};

/**
 * Checks how a job's data came from its tables.
 *
 * @returns The findings, or why the certificate isn't accepted.
 */
export async function checkTables(parameters: TableCheck): Promise<TableFindings | string> {
  const { job, published, wording } = parameters;
  const record = job.program.kind === "ready" ? readTableRecord(job) : { tables: [] };
  if (record === undefined) return wording.unmet.unreadable;

  const tables = listTables(job, record.tables);
  // Custom code and ballots in BLT have no mapping.
  if (published !== undefined && tables.every(isExtra)) {
    const isData = [...job.files].some(([name, bytes]) => name !== job.program.file && equalBytes(bytes, published));
    if (!isData) return wording.unmet.differs;
  }

  const findings: Finding[] = [];
  for (const table of tables) {
    const claimed = record.tables.find(({ file }) => file === table.file);
    const own = isExtra(table) ? { ...parameters, published: undefined, coverage: undefined } : parameters;
    const found = await checkTable(table, claimed, own);
    if (typeof found === "string") return found;
    findings.push(found);
  }

  const reasons = new Set(findings.flatMap(({ reasons }) => reasons.flatMap((reason) => reason ?? [])));
  if (reasons.has("tableRows")) reasons.delete("privateFilter");

  const caveats = { ...wording.caveats, tableRows: wording.leftOut.caveat, privateFilter: wording.withheld.filter };
  return {
    met: published ? [wording.met] : [],
    facts: findings.flatMap(({ facts }) => facts),
    caveats: [...reasons].map((reason) => ({
      id: "typedChoice",
      reason: reason === "privateFilter" ? "tableRows" : reason,
      ...caveats[reason],
    })),
  };
}

/**
 * Gives a job's private filters the values that they have in the reader's table, for the comparison with a rules hash.
 * That hash has them if its mapping didn't say that they're private.
 */
export async function revealFilters(job: IdentifiedJob, published: Uint8Array): Promise<Package> {
  const { options, tables = [] } = readTableRecord(job) ?? {};
  const main = listTables(job, tables).find((table) => !isExtra(table));
  const claimed = tables.find(({ file }) => file === main?.file);
  const read = main && (await rereadOriginal(main, published, claimed));
  if (claimed === undefined || read === undefined) return job;

  const choices = withFilterValues(claimed.choices, read.cells);
  const record = { options: { ...options, where: choices.where }, tables: [{ ...claimed, choices }] };
  return withDataNote(job, serializeRecord(record));
}

/** A recipe chose the columns of data from a chain. An earlier job's result can be any table. */
function listTables(job: IdentifiedJob, claims: readonly RecordedTable[]): readonly JobTable[] {
  if (job.program.kind !== "ready") return [];

  const program = getReadyProgram(job);
  const settings = settingsOf(job.program.args);
  const origins = decodeOrigins(job.manifest);
  const fetched = (typeof origins === "string" ? [] : origins)
    .filter(({ kind, file }) => kind !== "job" && !claims.some((claim) => claim.file === file))
    .map(({ file }) => file);
  return [...job.files]
    .filter(
      ([file, bytes]) => file !== job.program.file && !fetched.includes(file) && !nativeFormat(program, file, bytes),
    )
    .map(([file, bytes]) => ({ file, bytes, program, settings }));
}

function isExtra({ file, program, settings }: JobTable): boolean {
  return extraFiles(program, settings).some((extra) => extra.file === file);
}

async function checkTable(
  table: JobTable,
  claimed: RecordedTable | undefined,
  { published, coverage, wording }: TableCheck,
): Promise<Finding | string> {
  const isOwnOriginal = claimed?.original === sha256(table.bytes).slice(2);
  const original = published ?? (isOwnOriginal ? table.bytes : undefined);
  const isOwnCopy =
    claimed !== undefined && !isOwnOriginal && published !== undefined && equalBytes(published, table.bytes);
  const read = original && (await rereadOriginal(table, original, claimed));
  const verified = read && recordTable(read);

  // Such a job has the reader's file, and the inspection below says what's wrong with it.
  const isSentAsItIs = claimed === undefined && original !== undefined && equalBytes(original, table.bytes);
  if (original !== undefined && verified === undefined && !isSentAsItIs) {
    if (published === undefined) return wording.unmet.untrue;
    if (isOwnCopy) return wording.leftOut.ownCopy;
    return claimed === undefined ? wording.unmet.unrecorded : wording.unmet.differs;
  }

  const { secondVotes } = wording.leftOut;
  const listSecondVotes = (one: RecordedTable): string => Object.values(countSecondVotes(one)).join();
  if (claimed && verified && listSecondVotes(claimed) !== listSecondVotes(verified)) return secondVotes.differs;

  const inspected = verified === undefined ? await inspectData(table, claimed?.choices, claimed?.rows) : undefined;
  const known = verified ?? claimed;
  const choices = (claimed ?? verified)?.choices ?? { ignore: inspected?.ignore ?? [] };
  const { announced = {}, isComplete: isReadingRequired = false } = coverage ?? {};

  const getReason = (): Reason | undefined => {
    if (verified === undefined && inspected === undefined) return "tableUnsafe";

    const countsTotals = !isExtra(table) && normalizeSetting("total-line", table.settings["total-line"]) === "data";
    // The mere claim spares the data its inspection, whatever the settings say.
    const keepsLines = (claimed?.choices.keepLines ?? []).length > 0;
    const isExplained = claimed?.choices.hasNoTotals === true || keepsLines;
    if ((countsTotals || keepsLines) && !(isExplained && isReadingRequired)) return "tableTotals";

    if (isPlainReading(choices) || (isReadingRequired && claimed !== undefined)) return undefined;
    return claimed?.isConfirmed === true ? "tableChosen" : "tableGuessed";
  };

  // Without a hash for the filter, the verdict already says that the requester chose it.
  const hasOtherValues = isReadingRequired && read !== undefined && hasUnannouncedValues(read, announced);
  const hasDropped = [claimed, verified].some((one) => one !== undefined && hasDroppedRows(one, announced, read));
  const rowReasons = [
    hasDropped || hasOtherValues || read?.hasDataInTitle ? "tableRows" : undefined,
    listPickingFilters(choices).length > 0 ? "privateFilter" : undefined,
  ] as const;

  const describeSecondVotes = (one: RecordedTable): string => {
    const { replaced, voided } = countSecondVotes(one);
    return verified === undefined ? secondVotes.stated(replaced, voided) : secondVotes.checked(replaced, voided);
  };

  const texts = {
    tableOriginal: describeOriginal(claimed, read, wording),
    ...describeChoices(withOptionalColumns(choices, inspected, table), claimed?.stale),
    ...(known && { tableRows: describeRows(known, wording.leftOut) }),
    ...(known &&
      takesCandidates(table.program) &&
      choices.unique !== undefined && { tableSecondVotes: describeSecondVotes(known) }),
    ...(read && { tableLeftOut: describeLeftOut(read, wording.leftOut) }),
  };
  const labels = { ...wording.facts, ...wording.leftOut.facts, tableSecondVotes: secondVotes.label };
  const suffix = isExtra(table) ? ` (${table.file})` : "";
  const facts = Object.entries(texts)
    .filter(([, text]) => text !== "")
    .map(([id, text]) => ({ id, label: labels[id as keyof typeof texts] + suffix, text: visibleText(text) }));
  return { reasons: [...rowReasons, getReason()], facts };
}

/** No rules hash covers a column that is named after its role, so readers have to see it, whatever the record says. */
function withOptionalColumns(
  choices: TableChoices,
  read: TableMapping | undefined,
  { program }: JobTable,
): TableChoices {
  const unrecorded = listOptionalColumns(program)
    .filter((name) => !choices.columns?.[name])
    .flatMap((name) => (read?.columns[name] === undefined ? [] : [[name, read.columns[name]] as const]));
  if (unrecorded.length === 0) return choices;

  return { ...choices, columns: { ...(choices.columns ?? read?.columns), ...Object.fromEntries(unrecorded) } };
}

function describeOriginal(
  claimed: RecordedTable | undefined,
  read: RereadTable | undefined,
  wording: TableWording,
): string {
  const isWithheld = claimed?.original === NO_ORIGINAL;
  if (read === undefined) {
    if (claimed === undefined) return "";
    return isWithheld ? wording.withheld.original : wording.original(claimed.original, false);
  }

  const hash = sha256(read.original).slice(2);
  const compared = wording.original(hash, true);
  if (claimed === undefined || claimed.original === hash) return compared;
  if (!isWithheld) return `${compared} ${wording.otherFile}`;
  return claimed.leftOut === read.input.report.leftOut.length ? compared : `${compared} ${wording.withheld.otherRows}`;
}
