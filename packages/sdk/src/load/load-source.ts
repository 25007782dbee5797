import { statSync } from "node:fs";
import { FatalError } from "@quorate/core";
import { oneLine } from "@quorate/core/internal";
import { findProgram } from "@quorate/programs";
import { readSettings } from "../programs/read-settings.ts";
import { addOrigins, requireUnchanged } from "./add-origins.ts";
import type { CollectedProject } from "./project/collect-project.ts";
import { requireInMemory } from "./require-in-memory.ts";
import { SOURCE_SPELLING } from "./spelling.ts";
import type { LoadContext, LoadedProgram, LoadOptions, ProgramSource } from "./types.ts";

type Loaded = LoadedProgram & {
  readonly loadOtherLists?: (() => Promise<readonly LoadedProgram[]>) | undefined;
  readonly collected?: CollectedProject;
};

/** Makes the package of a source, with what its loader found out on the way. */
export async function makeProgram(source: ProgramSource, options: LoadOptions): Promise<Loaded> {
  const { origins = [], spelling = SOURCE_SPELLING } = options;
  const pkg = await loadSource(addOrigins(source, origins), { ...options, spelling });
  requireUnchanged(pkg, origins);

  // Notes quote headings and cells.
  return pkg.notes === undefined ? pkg : { ...pkg, notes: pkg.notes.map(oneLine) };
}

async function loadSource(source: ProgramSource, options: LoadContext): Promise<Loaded> {
  const { program, settings, table = {}, localFiles = true } = source;
  const { spelling } = options;
  const found = source.project ? undefined : await (options.findProgram ?? findProgram)(program);
  // Settings can choose another version than the name alone does.
  const ready = found === findProgram(program) ? findProgram(program, readSettings(source)) : found;
  if (!localFiles) requireInMemory(source, ready);

  const isFile =
    Object.hasOwn(source.files ?? {}, program) ||
    (localFiles && statSync(program, { throwIfNoEntry: false })?.isFile() === true);
  if (ready !== undefined && !isFile) {
    // The table readers take longer to load than a short script takes to run.
    const { loadReady } = await import("./load-ready.ts");
    return await loadReady(ready, source, options);
  }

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

  const { loadProject } = await import("./project/load-project.ts");
  return await loadProject(source, options);
}
