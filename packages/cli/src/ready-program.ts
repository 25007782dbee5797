import { isUtf8 } from "node:buffer";
import { statSync } from "node:fs";
import { basename } from "node:path";
import { FatalError, isQuorateError, isSafeFileName, type Package, shellWord, utf8 } from "@quorate/core";
import {
  argumentsOf,
  markTypedSeed,
  type Program,
  type ProgramOption,
  settingsOf,
  settingsProblem,
} from "@quorate/programs";
import {
  type ColumnChoice,
  doubtfulColumns,
  isSameColumn,
  matchColumns,
  readOfficeTable,
  sentColumns,
  type Table,
  tableFor,
} from "@quorate/tables";
import { interpreterOf, type PackageOptions, packageFromFiles } from "./job-files.ts";
import { findAnyProgram } from "./own-programs.ts";
import { withAskedCopies } from "./own-tables.ts";
import { findProject, optionsOfProject, staleBuild } from "./project.ts";
import { answersTo, readingOf, type TableOptions } from "./table-options.ts";

/** Options of a package whose program may be a ready one. */
export type ProgramOptions = PackageOptions &
  TableOptions & {
    readonly set?: readonly string[];
    /** `name=Schüler`: what a column of the program is called in the table. */
    readonly column?: readonly string[] | undefined;
  };

/** A package whose program may be a ready one. */
export type ReadyPackage = Package & {
  /** It has stand-ins for what may only come once the table is fixed: {@link withNumber} puts it in. */
  readonly isRehearsal?: true;
  /** How its table was understood, for people to read. */
  readonly notes?: readonly string[];
};

/** A number that nobody could know before, and where it comes from. */
export type LaterNumber = Readonly<Record<NonNullable<ProgramOption["comesLater"]>, string>>;

const STAND_INS: LaterNumber = { number: "0".repeat(64), source: "a rehearsal, no draw" };

/**
 * Names of the settings that a rehearsal has stand-ins for.
 *
 * @param pkg - A rehearsal.
 */
export function laterSettingsOf({ manifest }: ReadyPackage): readonly string[] {
  return manifest.args.flatMap((arg) => {
    const [name = "", ...value] = arg.split("=");
    return Object.values(STAND_INS).includes(value.join("=")) ? [name] : [];
  });
}

/**
 * Puts the number of a draw in place of its stand-in.
 *
 * @param pkg - A rehearsal.
 * @param later - The number, and where it comes from.
 */
export function withNumber({ manifest, files }: ReadyPackage, { number, source }: LaterNumber): Package {
  const args = manifest.args.map((arg) =>
    arg.replace(`=${STAND_INS.number}`, `=${number}`).replace(`=${STAND_INS.source}`, `=${source}`),
  );
  return { manifest: { ...manifest, args }, files };
}

/**
 * Refuses a number that would be the same each time: from the second time on people know it before the table is fixed.
 *
 * @param program - As `packageOf` takes it.
 * @param options - As typed.
 * @param home - State folder, which has programs of others.
 * @throws FatalError `USAGE_SERIES`
 */
export async function refuseKnownNumber(program: string, { set = [] }: ProgramOptions, home: string): Promise<void> {
  const settings = settingsOf(set);
  const known = (await findAnyProgram(home, program))?.options.find(
    ({ name, comesLater }) => comesLater && name in settings,
  );
  if (known === undefined) return;
  throw new FatalError(
    "USAGE_SERIES",
    `--set ${known.name}=… would be the same each time. From the second time on, whoever makes the list knows it and can choose who wins. Leave it out: then a later beacon round decides, a different one each time.`,
  );
}

/**
 * Makes a package of what was typed as the program: the path of a file, or of a folder that says what is in it, or the name of a ready
 * program.
 *
 * @param program - `draw.js`, `sales/`, `draw` or `draw@1.0`.
 * @param options - Data, settings, limits.
 * @param home - State folder, which has programs of others.
 * @param mayRehearse - Whether a number that comes later may still be missing: a rehearsal is nothing to pay for.
 * @throws FatalError `USAGE_PROGRAM`, and those of {@link packageFromFiles}
 */
export async function packageOf(
  program: string,
  options: ProgramOptions,
  home: string,
  mayRehearse: boolean = false,
): Promise<ReadyPackage> {
  const project = findProject(program);
  if (project !== undefined) {
    const found = optionsOfProject(program, project, options);
    const pkg = await packageOf(found.program, found.options, home, mayRehearse);
    const notes = [...staleBuild(program, project), ...(pkg.notes ?? [])];
    return notes.length === 0 ? pkg : { ...pkg, notes };
  }
  const ready = await findAnyProgram(home, program);
  const isFile = statSync(program, { throwIfNoEntry: false })?.isFile() === true;
  if (ready === undefined || (isFile && options.runtime !== undefined)) {
    const foreign = options.set !== undefined ? "--set" : options.column !== undefined ? "--column" : undefined;
    if (foreign !== undefined) {
      throw new FatalError(
        "USAGE_PROGRAM",
        `${foreign} is for ready programs. Give ${program} its arguments with --arg.`,
      );
    }
    if (!isFile && /^[a-z][a-z0-9-]*(@[\d.]*)?$/.test(program)) {
      throw new FatalError(
        "USAGE_PROGRAM",
        `There is no file ${program}, and you have no program of that name. See: quorate program list. If somebody published it: quorate program add ${program}`,
      );
    }
    return withAskedCopies(
      packageFromFiles(program, options, undefined, await interpreterOf(program, options)),
      options,
    );
  }
  if (isFile) {
    throw new FatalError(
      "USAGE_PROGRAM",
      `${program} is a file here, and also a ready program. Write ./${program} for the file, or ${ready.name}@${ready.version} for the program.`,
    );
  }
  const later = ready.options.filter(({ comesLater }) => comesLater !== undefined);
  const given = settingsOf(options.set ?? []);
  const isRehearsal = mayRehearse && later.length > 0 && later.every(({ name }) => given[name] === undefined);
  const standIns = isRehearsal
    ? later.map(({ name, comesLater = "number" }) => `${name}=${STAND_INS[comesLater]}`)
    : [];
  const all = { ...options, set: [...(options.set ?? []), ...standIns] };
  const packed = packageFromFiles(`${ready.name}.js`, optionsOf(ready, all), utf8(await ready.source()));
  const pkg = await withPlainTables(packed, ready, options);
  return isRehearsal ? { ...pkg, isRehearsal } : pkg;
}

/**
 * Ready programs read CSV in UTF-8 with their own names of columns. Such a file stays as it is: its hash may be known to others. Other
 * tables are made into that.
 */
async function withPlainTables(
  { manifest, files }: Package,
  program: Program,
  { data = [], column = [], ...options }: ProgramOptions,
): Promise<ReadyPackage> {
  const notes: string[] = [];
  const reading = readingOf(options);
  const isTold = Object.keys(reading).length > 0;
  const plain = [...files].map(async ([name, bytes]): Promise<[string, Uint8Array]> => {
    if (name === manifest.program) return [name, bytes];
    const path = data.length === 1 ? `${data[0]}` : name;
    const isText = !isTold && isUtf8(bytes) && !bytes.includes(0);
    const table = await readOfficeTable(path, bytes, reading, answersTo).catch((error: unknown) => {
      if (!isQuorateError(error, "TABLE_UNREADABLE")) throw error;
      // The program says what it can't read.
      if (isText) return undefined;
      throw new FatalError("USAGE_FILE", error.message, { cause: error });
    });
    if (table === undefined) return [name, bytes];
    const names = table.columns.map((one) => one.trim().toLowerCase());
    const isPlain = program.columns.every((needed) => needed.isOptional === true || names.includes(needed.name));
    if (isText && isPlain && column.length === 0 && table.understood.headerLine === 1) return [name, bytes];
    const choice = chooseColumns(path, program, table, column);
    for (const [own, of] of Object.entries(choice))
      if (!isSameColumn(own, of))
        notes.push(`${path}: the column "${of}" is read as "${own}", in a copy with a SHA-256 of its own.`);
    const sent = sentColumns(table, choice, manifest.args.join("\n"));
    return [name.replace(/(\.\w+)?$/, ".csv"), utf8(tableFor(table, sent))];
  });
  return { manifest, files: new Map(await Promise.all(plain)), ...(notes.length === 0 ? {} : { notes }) };
}

/** Finds the program's columns in a table. Nobody looks at the choice before it's paid for, so in doubt somebody says which. */
function chooseColumns(path: string, program: Program, table: Table, typed: readonly string[]): ColumnChoice {
  const refuse = (why: string): never => {
    throw new FatalError("USAGE_PROGRAM", why);
  };
  const listed = (names: readonly string[]): string => names.map((name) => `"${name}"`).join(", ");
  const said = settingsOf(typed);
  for (const [own, of] of Object.entries(said)) {
    if (!program.columns.some(({ name }) => name === own))
      refuse(`${program.name} has no column "${own}", only ${listed(program.columns.map(({ name }) => name))}.`);
    if (!table.columns.includes(of)) refuse(`${path} has no column "${of}", only ${listed(table.columns)}.`);
  }
  const choice = matchColumns(program.columns, table, said);
  const [doubt] = Object.entries(doubtfulColumns(choice, table)).filter(([own]) => !Object.hasOwn(said, own));
  if (doubt === undefined) return choice;
  const [own, fitting] = doubt;
  const ways = fitting.slice(0, 5).map((of) => `--column ${shellWord(`${own}=${of}`)}`);
  return refuse(`${path} has no column "${own}". Say which one is meant: ${ways.join(" or ")}`);
}

function optionsOf(program: Program, { set = [], ...options }: ProgramOptions): PackageOptions {
  if (options.arg !== undefined) {
    throw new FatalError("USAGE_PROGRAM", `${program.name} takes its settings with --set, not with --arg.`);
  }
  const unclear = set.find((text) => text.indexOf("=") < 1);
  if (unclear !== undefined) {
    throw new FatalError("USAGE_PROGRAM", `--set "${unclear}" isn't a setting. Write NAME=VALUE.`);
  }
  const settings = settingsOf(set);
  const problem = settingsProblem(program, settings, (name) => `--set ${name}=VALUE`);
  if (problem !== undefined) {
    throw new FatalError("USAGE_PROGRAM", `${problem} See: quorate program show ${program.name}`);
  }
  const marked = settings.from === STAND_INS.source ? settings : markTypedSeed(program, settings);
  // A ready program takes its table by any name, also one that a package can't have.
  const data = options.data?.map((path) =>
    path.includes("=") || isSafeFileName(basename(path)) ? path : `table.csv=${path}`,
  );
  return { ...options, arg: argumentsOf(marked), ...(data === undefined ? {} : { data }) };
}
