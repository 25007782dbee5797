import { basename } from "node:path";
import { FatalError, isSafeFileName, isSpacedFileName, type Manifest, parseManifest } from "@quorate/core/internal";
import {
  argumentsOf,
  extraFiles,
  findSettingWarnings,
  markTypedSeed,
  type Program,
  settingsProblem,
} from "@quorate/programs/internal";
import { newestEngine, withRequiredEngine } from "@quorate/sandbox/internal";
import { resolveLimits } from "../jobs/limits.ts";
import { requireHolders } from "../jobs/origins/require-holders.ts";
import { readSettings } from "../programs/read-settings.ts";
import { PLACEHOLDERS } from "../programs/seed-placeholders.ts";
import { resolveSettingAliases } from "../programs/setting-aliases.ts";
import { requireAmounts } from "./add-origins.ts";
import { withExtraFiles } from "./extra-files.ts";
import { readFiles } from "./ready-files.ts";
import { type LoadedReady, withPreparedTables } from "./ready-tables.ts";
import type { LoadContext, ProgramSource } from "./types.ts";

/** Makes the package of a ready program, with its settings and its table checked. */
export async function loadReady(ready: Program, source: ProgramSource, context: LoadContext): Promise<LoadedReady> {
  const { rehearse, spelling, origins = [] } = context;
  if (source.args !== undefined) {
    throw new FatalError(
      "USAGE_PROGRAM",
      `${ready.name} takes its settings with ${spelling.option("settings")}, not with ${spelling.option("args")}.`,
    );
  }

  const isForHolders = ready.name === "holder-rewards";
  if (isForHolders) requireAmounts(origins);
  const later = ready.options.filter(({ comesLater }) => comesLater !== undefined);
  const isRehearsal =
    rehearse === true && later.length > 0 && later.every(({ name }) => source.settings?.[name] === undefined);
  const placeholders = isRehearsal
    ? later.map(({ name, comesLater = "number" }) => [name, PLACEHOLDERS[comesLater]] as const)
    : [];

  const inMemory = Object.keys(source.files ?? {});
  const { data, settings } = withExtraFiles(
    ready,
    {
      data: [source.data ?? []].flat(),
      settings: { ...resolveSettingAliases(ready, readSettings(source)), ...Object.fromEntries(placeholders) },
    },
    inMemory,
  );

  const problem = settingsProblem(ready, settings, (name) => spelling.option("settings", `${name}=VALUE`));
  if (problem !== undefined)
    throw new FatalError("USAGE_PROGRAM", `${problem} See: quorate program show ${ready.name}`);
  const program = `${ready.name}.js`;
  if (inMemory.includes(program))
    throw new FatalError("USAGE_FILE", `${program} is the program's name. Give the file another one.`);

  const { stdin, files, givenNames, notes } = readFiles(
    {
      ...source,
      program,
      files: { [program]: await ready.source(), ...source.files },
      // A ready program takes its table by any name, also one that a package can't have.
      data: data.map((path) => (path.includes("=") || isSafeFileName(basename(path)) ? path : `table.csv=${path}`)),
    },
    spelling,
  );
  const manifest = parseManifest({
    version: 1,
    engine: newestEngine("quickjs"),
    program,
    args: [...argumentsOf(settings.from === PLACEHOLDERS.source ? settings : markTypedSeed(ready, settings))],
    env: { ...source.env },
    ...(stdin !== undefined && { stdin }),
    limits: resolveLimits(source.limits),
  } satisfies Manifest);

  // A ready program only opens a file by name if a setting names it.
  const extras = extraFiles(ready, settings).map(({ file }) => file);
  const getName = (name: string): string => {
    const given = givenNames.get(name) ?? name;
    return name !== stdin && isSpacedFileName(given) && extras.includes(given) ? given : name;
  };

  const pkg = await withPreparedTables(
    withRequiredEngine({ manifest, files: new Map([...files].map(([name, bytes]) => [getName(name), bytes])) }),
    ready,
    { data: inMemory.length === 0 ? data : [], table: source.table, fixed: origins.map(({ origin }) => origin.file) },
    context,
  );

  // Rules can be announced before there is any data.
  const hasData = pkg.files.size > 1;
  const warning = isForHolders && hasData ? await requireHolders(origins, pkg.manifest.args) : undefined;
  const warnings = [notes, warning ?? [], findSettingWarnings(ready, pkg.manifest.args)].flat();

  const noted = warnings.length === 0 ? pkg : { ...pkg, notes: [...(pkg.notes ?? []), ...warnings] };
  return isRehearsal ? { ...noted, isRehearsal } : noted;
}
