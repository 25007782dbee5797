import { statSync } from "node:fs";
import { basename } from "node:path";
import { FatalError, isSafeFileName } from "@quorate/core";
import { argumentsOf, findProgram, markTypedSeed, type Program, settingsProblem } from "@quorate/programs";
import { requireHolders } from "../origins/require-holders.ts";
import { addOrigins, requireAmounts, requireUnchanged } from "./add-origins.ts";
import { withExtraFiles } from "./extra-files.ts";
import { withConvertedCopies } from "./own-tables.ts";
import { packageFiles } from "./package-files.ts";
import { withPreparedTables } from "./ready-tables.ts";
import { requireInMemory } from "./require-in-memory.ts";
import { PLACEHOLDERS } from "./seed-placeholders.ts";
import { resolveSettingAliases } from "./setting-aliases.ts";
import { SOURCE_SPELLING } from "./spelling.ts";
import type { LoadedProgram, LoadOptions, OptionSpelling, ProgramSource } from "./types.ts";

/**
 * Makes a job's package from a script, a WebAssembly module or a ready program, and its data. It picks the engine, the
 * interpreter and the limits, and checks a ready program's settings and table. For `holder-rewards`, it also asks the
 * endpoints that `origins` came from for the token's balances.
 *
 * @throws FatalError `USAGE_PROGRAM`, `USAGE_FILE`, `USAGE_RUNTIME`, `RUNTIMES_NOT_INSTALLED`, `TABLE_UNREADABLE`,
 *   `MANIFEST_MALFORMED`, `ORIGIN_INVALID`, `ORIGIN_MISMATCH`
 */
export async function loadProgram(source: ProgramSource, options: LoadOptions = {}): Promise<LoadedProgram> {
  const { origins = [] } = options;
  const pkg = await loadSource(addOrigins(source, origins), options);
  requireUnchanged(pkg, origins);
  return pkg;
}

async function loadSource(source: ProgramSource, options: LoadOptions): Promise<LoadedProgram> {
  const { program, settings, table = {}, localFiles = true } = source;
  const { ask, spelling = SOURCE_SPELLING } = options;
  const ready = await (options.findProgram ?? findProgram)(program);
  if (!localFiles) requireInMemory(source, ready);

  const isFile =
    Object.hasOwn(source.files ?? {}, program) ||
    (localFiles && statSync(program, { throwIfNoEntry: false })?.isFile() === true);
  if (ready !== undefined && !isFile) return await loadReady(ready, source, { ...options, spelling });

  if (ready !== undefined && source.runtime === undefined) {
    throw new FatalError(
      "USAGE_PROGRAM",
      `${program} is a file here, and also a ready program. ` +
        `Write ./${program} for the file, or ${ready.name}@${ready.version} for the program.`,
    );
  }

  const columnsOption = (["columns", "where", "mapping"] as const).find((name) => table[name] !== undefined);
  const foreign = settings === undefined ? columnsOption : "settings";
  if (foreign !== undefined) {
    throw new FatalError(
      "USAGE_PROGRAM",
      `${spelling.option(foreign)} is for ready programs. ` +
        `Give ${program} its arguments with ${spelling.option("args")}.`,
    );
  }

  if (!isFile && /^[a-z][a-z0-9-]*(@[\d.]*)?$/.test(program)) {
    const advice =
      options.findProgram === undefined ? "" : `. If somebody published it: quorate program add ${program}`;
    throw new FatalError(
      "USAGE_PROGRAM",
      `There is no file ${program}, and you have no program of that name. See: quorate program list${advice}`,
    );
  }

  return await withConvertedCopies(await packageFiles(source, spelling), table, { ask, spelling });
}

async function loadReady(
  ready: Program,
  source: ProgramSource,
  { rehearse, ask, confirmMapping, spelling, origins = [] }: LoadOptions & { readonly spelling: OptionSpelling },
): Promise<LoadedProgram> {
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
      settings: { ...resolveSettingAliases(ready, source.settings ?? {}), ...Object.fromEntries(placeholders) },
    },
    inMemory,
  );

  const problem = settingsProblem(ready, settings, (name) => spelling.option("settings", `${name}=VALUE`));
  if (problem !== undefined)
    throw new FatalError("USAGE_PROGRAM", `${problem} See: quorate program show ${ready.name}`);
  const program = `${ready.name}.js`;
  if (inMemory.includes(program))
    throw new FatalError("USAGE_FILE", `${program} is the program's name. Give the file another one.`);

  const packed = await packageFiles(
    {
      ...source,
      program,
      files: { [program]: await ready.source(), ...source.files },
      // A ready program takes its table by any name, also one that a package can't have.
      data: data.map((path) => (path.includes("=") || isSafeFileName(basename(path)) ? path : `table.csv=${path}`)),
      args: argumentsOf(settings.from === PLACEHOLDERS.source ? settings : markTypedSeed(ready, settings)),
    },
    spelling,
  );

  const pkg = await withPreparedTables(
    packed,
    ready,
    { data: inMemory.length === 0 ? data : [], table: source.table, fixed: origins.map(({ origin }) => origin.file) },
    { ask, confirmMapping, spelling },
  );

  // Rules can be announced before there is any data.
  const hasData = pkg.files.size > 1;
  const warning = isForHolders && hasData ? await requireHolders(origins, pkg.manifest.args) : undefined;
  if (warning !== undefined) return { ...pkg, notes: [...(pkg.notes ?? []), warning] };
  return isRehearsal ? { ...pkg, isRehearsal } : pkg;
}
