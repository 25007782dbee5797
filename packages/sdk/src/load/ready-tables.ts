import { isUtf8 } from "node:buffer";
import { FatalError, isQuorateError, type Package, withDataNote } from "@quorate/core/internal";
import {
  argumentsOf,
  extraFiles,
  nameKey,
  nativeFormat,
  type Program,
  programOfHash,
  settingsOf,
  takesCandidates,
} from "@quorate/programs/internal";
import {
  type Cells,
  expectTable,
  type PreparedTable,
  type PrepareOptions,
  prepareTable,
  readCells,
  requireTableSize,
  reviewMapping,
} from "@quorate/tables/internal";
import { PLACEHOLDERS } from "../programs/seed-placeholders.ts";
import { followLink } from "../programs/tables/follow-link.ts";
import { describeQuestion, requireAnswered, withStatedFilters } from "../programs/tables/open-questions.ts";
import { getFormatOptions } from "../programs/tables/record.ts";
import { isSavedAs } from "../programs/tables/saved-encoding.ts";
import { unlessRefused } from "../programs/tables/unless-refused.ts";
import { encodeTableRecord, type PreparedFile, withoutTotalLine } from "../programs/tables/write-record.ts";
import { changedOrigin } from "./add-origins.ts";
import { listBallotWarnings, listCountWarnings } from "./ballot-warnings.ts";
import { type LockedReading, listLockedReadings, withoutUnmatched } from "./locked-readings.ts";
import { listMappingWarnings, listRulesWarnings } from "./mapping-warnings.ts";
import { SOURCE_SPELLING } from "./spelling.ts";
import { type AmbiguityOptions, resolveAmbiguities } from "./table-ambiguities.ts";
import { resolveTableOptions } from "./table-options.ts";
import { adviseMapping, listTableWarnings } from "./table-warnings.ts";
import type { FileReport, LoadContext, LoadedProgram, TableOptions } from "./types.ts";

const refuse: AmbiguityOptions["refuse"] = (message, options, doubt) =>
  doubt?.option === "column"
    ? new FatalError("USAGE_PROGRAM", message, options)
    : new FatalError("USAGE_FILE", message, options);

export type LoadedReady = LoadedProgram & {
  /** A draw's dry run with each other list that its table may have been locked as. */
  readonly loadOtherLists?: (() => Promise<readonly LoadedProgram[]>) | undefined;
};

/**
 * Converts a ready program's tables to the format that it reads.
 *
 * @param source Its `data` is only used to name the table in messages. The files in `fixed` are never converted.
 * @throws FatalError `USAGE_FILE`, `USAGE_PROGRAM`
 */
export async function withPreparedTables(
  { manifest, files }: Package,
  program: Program,
  source: {
    readonly data?: readonly string[];
    readonly table?: TableOptions | undefined;
    readonly fixed?: readonly string[];
    readonly locked?: LockedReading;
  },
  context: LoadContext,
): Promise<LoadedReady> {
  const { ask, spelling } = context;
  requireSizes({ manifest, files }, program);

  const { data = [], table = {}, fixed = [], locked } = source;
  const settings = settingsOf(manifest.args);
  const typed = { ...resolveTableOptions(table, spelling), settings };
  const extras = extraFiles(program, settings).map(({ file }) => file);
  // Somebody else's program could read the note, or have its random numbers changed by it.
  const hasNote = programOfHash(program.sha256) !== undefined;
  const isForRules = files.size === 1 && context.tasks === undefined;
  const mayBeLocked = settings.from === PLACEHOLDERS.source && locked === undefined;

  const prepared = new Map<string, Uint8Array>();
  const notes = hasNote && isForRules ? [...listRulesWarnings(typed, takesCandidates(program))] : [];
  const tables: FileReport[] = [];
  const read: PreparedFile[] = [];
  const lockedReadings: LockedReading[] = [];
  let added: Readonly<Record<string, string>> = {};
  for (const [name, bytes] of files) {
    const isTable = name !== manifest.program && program.columns.length > 0 && !fixed.includes(name);
    if (fixed.includes(name) && !extras.includes(name) && Object.values(table).some((value) => value !== undefined))
      throw changedOrigin(name);
    if (!isTable || nativeFormat(program, name, bytes) !== undefined) {
      if (isTable && (table.mapping ?? table.where) !== undefined)
        throw new FatalError("USAGE_PROGRAM", `${name} has no columns, so leave out the mapping and the filter.`);
      if (isTable && !isUtf8(bytes))
        notes.push(
          `${name} isn't UTF-8, so some letters in its names will be garbled. To keep them, save it as UTF-8.`,
        );
      prepared.set(name, bytes);
      continue;
    }
    const file = data.length === 1 ? `${data[0]}`.replace(`${name}=`, "") : name;
    // Options describe the main table. Last month's list has other lines, and may have other columns.
    const isExtra = extras.includes(name);
    const headings = program.columns.flatMap((one) => (one.isOptional ? [] : one.name)).join(",");
    const advice = isExtra
      ? `${spelling === SOURCE_SPELLING ? "Save" : "Run this in a terminal to answer, or save"} the file as CSV with ` +
        `the heading ${headings}, plain numbers and no other lines.`
      : undefined;
    const answers = isExtra ? { settings } : (locked?.answers ?? typed);
    const asking = { file, answers, ask, spelling, refuse, advice };
    const reading = await readForProgram(bytes, program, asking, {
      ...context,
      locked,
      link: isExtra ? undefined : context.link,
    });
    if (mayBeLocked) lockedReadings.push(...listLockedReadings(reading, typed));
    const { cells: _cells, hidesColumns: _hidesColumns, ...result } = reading;

    const { input, options } = result;
    const [question] = locked === undefined ? input.questions : [];
    if (question !== undefined && advice !== undefined)
      throw new FatalError("USAGE_PROGRAM", `${file}: ${describeQuestion(question)} ${advice}`);
    if (question !== undefined) requireAnswered(file, result, adviseMapping(typed, input, spelling));

    const { isCopy, report } = input;
    const renamed = isCopy && !isExtra ? name.replace(/(\.\w+)?$/, ".csv") : name;
    const own = files.has(renamed) ? name : renamed;
    prepared.set(own, input.bytes);
    const preparedFile = { file: own, original: bytes, ...result };
    read.push(preparedFile);

    tables.push({ file, isCopy, ...report, mapping: { ...input.mapping, ...getFormatOptions(options) } });

    added = { ...added, ...input.settings };
    notes.push(...listTableWarnings(file, result));
    notes.push(...listBallotWarnings(file, preparedFile));
    if (hasNote && !isExtra) notes.push(...listMappingWarnings(file, preparedFile));
  }
  if (hasNote) notes.push(...listCountWarnings(program, { manifest, files: prepared }, spelling));

  const missing = Object.fromEntries(Object.entries(added).filter(([name]) => settings[name] === undefined));
  const pkg = {
    manifest: { ...manifest, args: [...manifest.args, ...argumentsOf(missing)] },
    files: prepared,
    ...(notes.length === 0 ? {} : { notes }),
    ...(tables.length === 0 ? {} : { tables }),
  };
  const isRecorded = hasNote && (read.length > 0 || isForRules);
  const loaded = isRecorded ? withDataNote(pkg, encodeTableRecord(typed, read)) : pkg;
  if (lockedReadings.length === 0 || read.length > 1) return loaded;

  const loadAs = (reading: LockedReading): Promise<LoadedProgram | undefined> => {
    const silent = { ...context, ask: reading.ask, confirmMapping: undefined };
    return unlessRefused(() =>
      withPreparedTables({ manifest, files }, program, { ...source, locked: reading }, silent),
    );
  };
  const loadOtherLists = async (): Promise<readonly LoadedProgram[]> =>
    (await Promise.all(lockedReadings.map(loadAs))).filter((other) => other !== undefined);
  return { ...loaded, loadOtherLists };
}

/** Settles a file's format, then its mapping, and then the numbers and dates in the columns that count. */
async function readForProgram(
  bytes: Uint8Array,
  program: Program,
  asking: AmbiguityOptions & { readonly answers: PrepareOptions },
  { confirmMapping: confirm, locked, link }: LoadContext & { readonly locked: LockedReading | undefined },
): Promise<
  Omit<PreparedFile, "file" | "original"> & {
    readonly cells: Cells;
    readonly hidesColumns: boolean;
  }
> {
  const {
    file: name,
    answers: { settings },
  } = asking;
  let { mapping } = asking.answers;
  let isConfirmed = false;

  const saved = asking.answers.encoding === undefined ? mapping?.encoding : undefined;
  // The reader of ballots decides that itself, so that no voter can change what the job records.
  const applies = saved === undefined || takesCandidates(program) || (await isSavedAs(bytes, saved));
  const expected = {
    ...expectTable(program, settings),
    guessesTotals: locked !== undefined && asking.ask === undefined,
    hasStarredTotals: locked?.hasStarredTotals,
  };

  const { input, options, cells } = await resolveAmbiguities(asking, async (answers) => {
    const given = { ...answers, name };
    const read = await readCells(bytes, {
      ...given,
      encoding: given.encoding ?? (applies ? saved : undefined),
      expected,
    });
    const cells = locked === undefined ? read : withoutUnmatched(read, locked);

    if (confirm !== undefined && !isConfirmed) {
      const settled = tryWithoutScreen(cells, program, given);
      if (settled !== undefined) return { ...settled, options: given, cells };
      mapping = withStatedFilters(await confirm(name, reviewMapping(cells, program, given)));
      isConfirmed = true;
    }

    const options = link ? followLink(cells, program, link, { ...given, mapping }) : { ...given, mapping };
    return { ...prepareTable(cells, program, options), options, cells };
  });
  if (input === undefined) throw new Error("An unambiguous table always has an input.");

  const hidesColumns = hasSpareColumns(input) && locked === undefined && !mayUseWholeFile(program, settings);
  const hidesFilter = !input.isCopy && Object.values(mapping?.where ?? {}).some((filter) => filter.public === false);
  const copy =
    hidesColumns || hidesFilter ? prepareTable(cells, program, { ...options, alwaysCopy: true }).input : undefined;

  // A line that was typed may be part of an announced hash.
  const { line, isSum } = input.total ?? {};
  const isAnswered = isSum && !asking.answers.skipLines?.some((typed) => typed === line);
  const recorded = isAnswered ? withoutTotalLine(options, line) : options;
  return {
    input: {
      ...(copy ?? input),
      ...(locked?.isUncopied && { bytes, isCopy: false, isReadable: true }),
    },
    cells,
    hidesColumns,
    options: recorded,
    hasOtherEncoding: !applies && options.encoding === undefined,
  };
}

/** A column that only invisibly differs from a used one isn't spare: the program refuses to choose between them. */
function hasSpareColumns({ isCopy, report: { used, unused } }: PreparedFile["input"]): boolean {
  const isTwin = (name: string): boolean => used.some(({ column }) => nameKey(column) === nameKey(name));
  return !isCopy && unused.length > 0 && !unused.some(isTwin);
}

/**
 * A draw depends on its file's hash, and one with a given seed must keep its winners. A published program may read
 * columns that it doesn't describe.
 */
function mayUseWholeFile({ options, columns }: Program, settings: PrepareOptions["settings"] = {}): boolean {
  const hasSeed = options.some(({ name, comesLater }) => comesLater && settings[name] !== PLACEHOLDERS[comesLater]);
  return hasSeed || columns.every(({ holds }) => holds === undefined);
}

/** Undefined if a person has to see the mapping. That includes a refusal, which another role or a filter may resolve. */
function tryWithoutScreen(cells: Cells, program: Program, options: PrepareOptions): PreparedTable | undefined {
  try {
    const prepared = prepareTable(cells, program, options);
    const { doubts, input } = prepared;
    if (input === undefined) return doubts[0]?.option === "column" ? undefined : prepared;

    // Only its owner can add `public` to a mapping's file.
    const { questions, report } = input;
    if (questions.some(({ kind }) => kind === "public")) return prepared;

    const hasOthers = report.unused.length > 0 || report.used.some(({ column, as }) => !isStated(column, as, options));
    return questions.length > 0 || (hasOthers && options.mapping === undefined) ? undefined : prepared;
  } catch (error) {
    const hasOwnHeadings = cells.columns.every((column) =>
      program.columns.some(({ name }) => name === column.toLowerCase()),
    );
    const isEmpty = cells.rows.length === 0 && !takesCandidates(program);
    if (!isQuorateError(error, "TABLE_UNREADABLE") || hasOwnHeadings || isEmpty || options.mapping) throw error;
    return undefined;
  }
}

function isStated(column: string, role: string, { columns = {} }: PrepareOptions): boolean {
  return column.toLowerCase() === role.toLowerCase() || columns[role] === column;
}

/** @throws FatalError `USAGE_FILE` for a table that is too large, before any is parsed. */
function requireSizes({ manifest, files }: Package, program: Program): void {
  try {
    for (const [name, bytes] of files) if (name !== manifest.program) requireTableSize(bytes, program, name);
  } catch (error) {
    throw isQuorateError(error, "TABLE_UNREADABLE") ? refuse(error.message, { cause: error }) : error;
  }
}
