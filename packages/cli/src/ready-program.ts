import { statSync } from "node:fs";
import { basename } from "node:path";
import { FatalError, isSafeFileName, type Package, utf8 } from "@quorate/core";
import {
  argumentsOf,
  markTypedSeed,
  type Program,
  type ProgramOption,
  settingsOf,
  settingsProblem,
} from "@quorate/programs";
import { withExtraFiles } from "./extra-files.ts";
import { interpreterOf, type PackageOptions, packageFromFiles } from "./job-files.ts";
import { findAnyProgram } from "./own-programs.ts";
import { withAskedCopies } from "./own-tables.ts";
import { findProject, optionsOfProject, staleBuild } from "./project.ts";
import { withPreparedTables } from "./ready-tables.ts";
import type { Ask, FileReport } from "./table-doubts.ts";
import type { TableOptions } from "./table-options.ts";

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
  /** What people should know about its files. */
  readonly notes?: readonly string[];
  /** What was read of its tables. */
  readonly tables?: readonly FileReport[];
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
 * @param ask - Settles what a table leaves open. Without it, that is refused.
 * @throws FatalError `USAGE_PROGRAM`, and those of {@link packageFromFiles}
 */
export async function packageOf(
  program: string,
  options: ProgramOptions,
  home: string,
  mayRehearse: boolean = false,
  ask?: Ask,
): Promise<ReadyPackage> {
  const project = findProject(program);
  if (project !== undefined) {
    const found = optionsOfProject(program, project, options);
    const pkg = await packageOf(found.program, found.options, home, mayRehearse, ask);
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
      ask,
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
  const all = withExtraFiles(ready, { ...options, set: [...(options.set ?? []), ...standIns] });
  const packed = packageFromFiles(`${ready.name}.js`, optionsOf(ready, all), utf8(await ready.source()));
  const pkg = await withPreparedTables(packed, ready, all, ask);
  return isRehearsal ? { ...pkg, isRehearsal } : pkg;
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
