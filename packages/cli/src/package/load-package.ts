import { join } from "node:path";
import { FatalError } from "@quorate/core";
import { settingsOf } from "@quorate/programs/internal";
import type { FetchedOrigin } from "@quorate/sdk";
import { getAutoLimits } from "@quorate/sdk/internal";
import type { AutoLimits } from "@quorate/sdk/internal/jobs";
import { getInputPaths } from "@quorate/sdk/internal/node";
import { type LoadedProgram, type LoadOptions, loadProgram } from "@quorate/sdk/node";
import type { TableMapping } from "@quorate/tables/internal";
import { parseTableOptions, parseWhere, type TableOptions } from "../input/table-options.ts";
import type { OriginOptions } from "../job/request/origins.ts";
import { findAnyProgram } from "./added-programs.ts";
import { adviseForLink } from "./link-columns.ts";
import { FLAG_SPELLING, type PackageOptions, parsePackageOptions } from "./package-options.ts";
import { findProject, getProjectOptions, getStaleBuildWarnings, PROJECT_FILE } from "./project.ts";

export type { LoadedProgram as ReadyPackage } from "@quorate/sdk/node";

/** A program, and the limits that the user left open. */
export type LoadedPackage = LoadedProgram & {
  readonly autoLimits: AutoLimits;
  /** What it was made of on this computer. Not each of them is a file. */
  readonly paths: readonly string[];
};

/** Package options, including those for ready programs. */
export type ProgramOptions = PackageOptions &
  TableOptions &
  OriginOptions & {
    /** The files of `origin`, once they're fetched. */
    readonly origins?: readonly FetchedOrigin[] | undefined;
    /** More files, by name, with their content. */
    readonly files?: Readonly<Record<string, string>> | undefined;
    readonly set?: readonly string[];
    /** `name=Schüler`: what a column of the program is called in the table. */
    readonly column?: readonly string[] | undefined;
    readonly where?: readonly string[] | undefined;
    /** A link's mapping, or the path of a mapping file. */
    readonly mapping?: TableMapping | string | undefined;
    /** Whether a link says how the table is read, so that no other mapping is proposed. */
    readonly isAnnounced?: boolean | undefined;
    /** That link's own mapping. `mapping` may add to it. */
    readonly announcedMapping?: TableMapping | undefined;
  };

export type LoadHooks = Pick<LoadOptions, "ask" | "confirmMapping" | "preview" | "tasks"> & {
  /** Whether everyone will read the package. */
  readonly isPublic?: boolean;
};

/**
 * Rejects a fixed seed in a series. From the second period on, it would be known before the list is committed.
 *
 * @throws FatalError `USAGE_SERIES`
 */
export async function rejectFixedSeed(program: string, { set = [] }: ProgramOptions, home: string): Promise<void> {
  const settings = settingsOf(set);
  const known = (await findAnyProgram(home, program))?.options.find(
    ({ name, comesLater }) => comesLater && name in settings,
  );
  if (known === undefined) return;
  throw new FatalError(
    "USAGE_SERIES",
    `--set ${known.name}=… would be the same each time. From the second time on, whoever makes the list knows ` +
      "it and can choose who wins. Leave it out: then a later beacon round decides, a different one each time.",
  );
}

/**
 * Builds a package from the program argument.
 *
 * @param program - A file, project folder or ready program: `draw.js`, `sales/`, `draw` or `draw@1.0`.
 * @param mayRehearse - Whether a draw's seed may still be missing. A rehearsal must not be paid for.
 * @param hooks - Without prompts, an ambiguous table or a guessed mapping is an error.
 * @throws FatalError `USAGE_PROGRAM`, and those of `loadProgram`
 */
export async function loadPackage(
  program: string,
  options: ProgramOptions,
  home: string,
  mayRehearse: boolean = false,
  hooks?: LoadHooks,
): Promise<LoadedPackage> {
  const project = findProject(program);
  if (project === undefined) return await loadFile(program, options, home, mayRehearse, hooks);

  const found = getProjectOptions(program, project, options);
  const pkg = await loadFile(found.program, found.options, home, mayRehearse, { ...hooks, folder: program });
  const notes = [...getStaleBuildWarnings(program, project), ...(pkg.notes ?? [])];
  return { ...pkg, notes, paths: [join(program, PROJECT_FILE), ...pkg.paths] };
}

/** @throws FatalError `USAGE_PROGRAM` */
export function parseSettings(set: readonly string[] = []): Readonly<Record<string, string>> {
  const unclear = set.find((text) => text.indexOf("=") < 1);
  if (unclear === undefined) return settingsOf(set);
  throw new FatalError("USAGE_PROGRAM", `--set "${unclear}" isn't a setting. Write NAME=VALUE.`);
}

async function loadFile(
  program: string,
  options: ProgramOptions,
  home: string,
  mayRehearse: boolean,
  hooks: LoadHooks & { readonly folder?: string } = {},
): Promise<LoadedPackage> {
  const { set, column, where, mapping, origins, files } = options;
  const settings = set && parseSettings(set);
  const table = {
    ...parseTableOptions(options),
    columns: column && settingsOf(column),
    where: where && parseWhere(where),
    mapping,
  };
  const source = { program, ...parsePackageOptions(options), files, settings, table };
  const loading: LoadOptions = {
    rehearse: mayRehearse,
    ...hooks,
    ...(options.isAnnounced && { link: { mapping: options.announcedMapping } }),
    origins,
    findProgram: (name) => findAnyProgram(home, name),
    spelling: FLAG_SPELLING,
  };

  const pkg = await loadProgram(source, loading).catch((error: unknown) => {
    throw options.isAnnounced ? adviseForLink(error) : error;
  });
  const paths = [...getInputPaths(pkg), ...(options.origin ?? [])];
  return { ...pkg, paths, autoLimits: getAutoLimits(source.limits, pkg.manifest.limits) };
}
