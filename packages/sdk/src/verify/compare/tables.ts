import { equalBytes, type Package, withDataNote } from "@quorate/core/internal";
import { extraFiles, nativeFormat, settingsOf, takesCandidates } from "@quorate/programs/internal";
import type { TableMapping } from "@quorate/tables/internal";
import { sha256 } from "viem";
import { decodeOrigins } from "../../chain/origins/recipe.ts";
import { getReadyProgram, type IdentifiedJob, normalizeSetting } from "../../programs/rules/coverage.ts";
import type { TableCoverage } from "../../programs/rules/table-rules.ts";
import {
  countSecondVotes,
  hasDroppedRows,
  hasUnannouncedValues,
  listPickingFilters,
} from "../../programs/tables/left-out.ts";
import { listOptionalColumns } from "../../programs/tables/optional-columns.ts";
import {
  isPlainReading,
  type RecordedTable,
  readTableRecord,
  serializeRecord,
  type TableChoices,
} from "../../programs/tables/record.ts";
import {
  inspectData,
  type JobTable,
  needsEncoding,
  type RereadTable,
  rereadOriginal,
  withFilterValues,
} from "../../programs/tables/reread.ts";
import { recordTable } from "../../programs/tables/write-record.ts";
import { type Caveat, type Failure, incomparable, isFailure, refused, type TableDoubt } from "../findings.ts";
import { hasUntrueClaims, listLateCaveats } from "./late-rules.ts";

/** How one of a job's files came from a table. */
export type ComparedTable = {
  /** Undefined for the main table. */
  readonly extraFile: string | undefined;
  /** What the job says. */
  readonly claimed: RecordedTable | undefined;
  /** The original, if it's at hand and yields the job's data, and the record that it gives. */
  readonly read: RereadTable | undefined;
  readonly verified: RecordedTable | undefined;
  /** With the optional columns that the program read. */
  readonly choices: TableChoices;
  /** Undefined unless it's a count that knows its voters. */
  readonly secondVotes: Readonly<Record<"replaced" | "voided", number>> | undefined;
  /** Whether it's for a count that is told its candidates. */
  readonly isCount: boolean;
  readonly doubts: readonly TableDoubt[];
  /** About what the job adds to its announcement. */
  readonly late: readonly Caveat[];
};

/** What a check found out about a job's tables. */
export type ComparedTables = { readonly tables: readonly ComparedTable[]; readonly doubts: readonly TableDoubt[] };

type TableCheck = {
  /** With all of its data. */
  readonly job: IdentifiedJob;
  /** The reader's copy of the main table. */
  readonly published: Uint8Array | undefined;
  /** Its encoding, if the reader states one. */
  readonly encoding?: string | undefined;
  /** What the reader's rules hash says about the main table. */
  readonly coverage?: TableCoverage | undefined;
};

/** Checks how a job's data came from its tables. */
export async function compareTables(parameters: TableCheck): Promise<ComparedTables | Failure> {
  const { job, published } = parameters;
  const record = job.program.kind === "ready" ? readTableRecord(job) : { tables: [] };
  if (record === undefined) return refused({ code: "tableNoteUnreadable" });

  const tables = listTables(job, record.tables);
  // Custom code and ballots in BLT have no mapping.
  if (published !== undefined && tables.every(isExtra)) {
    const isData = [...job.files].some(([name, bytes]) => name !== job.program.file && equalBytes(bytes, published));
    if (!isData) return refused({ code: "otherTable" });
  }

  const compared: ComparedTable[] = [];
  for (const table of tables) {
    const claimed = record.tables.find(({ file }) => file === table.file);
    const own = isExtra(table) ? { job, published: undefined } : parameters;
    const found = await compareTable(table, claimed, own);
    if (isFailure(found)) return found;
    compared.push(found);
  }

  const doubts = new Set(compared.flatMap(({ doubts }) => doubts));
  if (doubts.has("tableRows")) doubts.delete("privateFilter");
  return { tables: compared, doubts: [...doubts] };
}

/**
 * Gives a job's private filters the values that they have in the reader's table, for the comparison with a rules hash.
 * That hash has them if its mapping didn't say that they're private.
 */
export async function revealFilters(job: IdentifiedJob, published: Uint8Array, encoding?: string): Promise<Package> {
  const { options, tables = [] } = readTableRecord(job) ?? {};
  const main = listTables(job, tables).find((table) => !isExtra(table));
  const claimed = tables.find(({ file }) => file === main?.file);
  const read = main && (await rereadOriginal(main, published, claimed, encoding));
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

async function compareTable(
  table: JobTable,
  claimed: RecordedTable | undefined,
  { published, encoding, coverage }: TableCheck,
): Promise<ComparedTable | Failure> {
  const isOwnOriginal = claimed?.original === sha256(table.bytes).slice(2);
  const original = published ?? (isOwnOriginal ? table.bytes : undefined);
  const isOwnCopy =
    claimed !== undefined && !isOwnOriginal && published !== undefined && equalBytes(published, table.bytes);
  const read = original && (await rereadOriginal(table, original, claimed, encoding));
  const verified = read && recordTable(read);

  // Such a job has the reader's file, and the inspection below says what's wrong with it.
  const isSentAsItIs = claimed === undefined && original !== undefined && equalBytes(original, table.bytes);
  if (original !== undefined && verified === undefined && !isSentAsItIs) {
    if (published === undefined) return refused({ code: "tableUntrue" });
    if (isOwnCopy) return incomparable({ code: "ownCopy" });
    if (await needsEncoding(published, claimed, encoding)) return incomparable({ code: "tableEncoding" });
    return refused({ code: claimed === undefined ? "tableUnrecorded" : "otherTable" });
  }

  const listSecondVotes = (one: RecordedTable): string => Object.values(countSecondVotes(one)).join();
  if (claimed && verified && listSecondVotes(claimed) !== listSecondVotes(verified))
    return refused({ code: "otherSecondVotes" });

  const claims = claimed && { table, claimed, read };
  if (claims && read && verified && hasUntrueClaims(claims, read, verified))
    return refused({ code: "otherTableClaims" });

  const inspected = verified === undefined ? await inspectData(table, claimed?.choices, claimed?.rows) : undefined;
  const known = verified ?? claimed;
  const choices = (claimed ?? verified)?.choices ?? { ignore: inspected?.ignore ?? [] };
  const { announced = {}, isComplete: isReadingRequired = false } = coverage ?? {};

  const getDoubt = (): TableDoubt | undefined => {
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
  const doubts = [
    hasDropped || hasOtherValues || read?.hasDataInTitle ? "tableRows" : undefined,
    read?.isAmbiguous ? "tableAmbiguous" : undefined,
    listPickingFilters(choices).length > 0 ? "privateFilter" : undefined,
    getDoubt(),
  ] as const;

  const knowsVoters = known !== undefined && takesCandidates(table.program) && choices.unique !== undefined;
  return {
    extraFile: isExtra(table) ? table.file : undefined,
    claimed,
    read,
    verified,
    choices: withOptionalColumns(choices, inspected, table),
    secondVotes: knowsVoters ? countSecondVotes(known) : undefined,
    isCount: takesCandidates(table.program),
    doubts: doubts.filter((doubt) => doubt !== undefined),
    late: claims === undefined ? [] : [...listLateCaveats(claims, coverage?.announced)],
  };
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
