// Makes the package of a project. Only files and stated options decide it: nothing is run, renamed or tried twice.
import { type Engine, FatalError, MAX_FILES, type Manifest, type Package, parseManifest } from "@quorate/core/internal";
import {
  JAVASCRIPT_LAUNCHER,
  LAUNCHER_FILES,
  PYTHON_LAUNCHER,
  toStdinName,
  writeProgram,
} from "@quorate/sandbox/internal/project";
import { resolveLimits } from "../../jobs/limits.ts";
import { carryProjectCheck, NOT_CHECKED } from "../../jobs/project-check.ts";
import { cacheFolder } from "../cache-folder.ts";
import { convertTables } from "../convert-tables.ts";
import { importRuntimes } from "../import-runtimes.ts";
import type { LoadContext, LoadedProgram, ProgramSource } from "../types.ts";
import { checkRun } from "./check-run.ts";
import { type CollectedProject, collectProject } from "./collect-project.ts";
import { describeSent } from "./describe-sent.ts";
import { toRelative } from "./disk.ts";
import { toPackagePath } from "./package-path.ts";
import { findProjectWarnings } from "./project-warnings.ts";

export type LoadedProject = LoadedProgram & Pick<CollectedProject, "fileHashes">;

/** Published rules hashes name these, so they never change. */
const ENGINES: Readonly<Record<"javascript" | "python", Engine>> = {
  javascript: { name: "quickjs", version: "0.32.0+10" },
  python: { name: "wasi-p1", version: "1.5.0" },
};

/** The launcher, standard input, and an interpreter of up to three files. */
const MAX_DATA_FILES = MAX_FILES - 5;

/** @throws FatalError `USAGE_FILE`, `USAGE_PROGRAM`, `USAGE_RUNTIME`, `PROGRAM_UNUSABLE`, `RUNTIMES_NOT_INSTALLED` */
export async function loadProject(source: ProgramSource, context: LoadContext): Promise<LoadedProject> {
  const collected = collectProject(source, context.spelling);
  const { project, fileHashes } = collected;

  const launcher = LAUNCHER_FILES[project.language];
  const program = writeProgram(project.language === "python" ? PYTHON_LAUNCHER : JAVASCRIPT_LAUNCHER, project);
  const files = new Map([[launcher, program], ...listData(collected)]);
  const stdin = source.stdin === undefined ? undefined : toStdinName(source.stdin);
  if (stdin !== undefined) files.set(stdin, collected.stdin as Uint8Array);

  const interpreter = await loadInterpreter(source, collected);
  const manifest = parseManifest({
    version: 1,
    engine: ENGINES[project.language],
    program: launcher,
    args: [...(source.args ?? [])],
    env: { ...source.env },
    ...(stdin !== undefined && { stdin }),
    limits: resolveLimits(source.limits, interpreter?.runtime),
  } satisfies Manifest);
  const pkg = interpreter?.apply({ manifest, files }) ?? { manifest, files };

  const { spelling, tasks, preview } = context;
  carryProjectCheck(program, (run) => checkRun(run, { ...collected, spelling, tasks }));

  const notes = [
    ...(await findProjectWarnings(pkg, collected, source, context)),
    ...(preview === false ? [NOT_CHECKED] : []),
  ];
  return {
    ...(await convertTables({ ...pkg, notes }, source, context)),
    sends: describeSent(collected, tasks),
    fileHashes,
  };
}

function listData({
  layout,
  code,
  dataCopies = new Map(),
}: CollectedProject): readonly (readonly [string, Uint8Array])[] {
  const { data, disk, cwd } = layout;
  // No program names pnpm's own folder, and it mustn't change the rules hash.
  const copied = new Set(dataCopies.values());
  const inPlace = [...data].filter((file) => !(copied.has(file) && file.includes(".pnpm")));
  const sources = new Map([...dataCopies, ...inPlace.map((file) => [file, file] as const)]);
  const files = [...sources].filter(([, source]) => !code.has(source));
  if (files.length > MAX_DATA_FILES) {
    const advice = "Name only those that the program reads, or put them in an archive.";
    throw new FatalError(
      "USAGE_FILE",
      `The data has ${files.length} files, and a project can have ${MAX_DATA_FILES}. ${advice}`,
    );
  }
  return files.map(([path, source]) => [toPackagePath(toRelative(cwd, path)), disk.read(source)]);
}

async function loadInterpreter({ runtime: stated }: ProgramSource, { python, needsPandas }: CollectedProject) {
  if (python === undefined) return undefined;

  const runtimes = await importRuntimes();
  if (runtimes === undefined) {
    throw new FatalError(
      "RUNTIMES_NOT_INSTALLED",
      "A Python project needs its interpreter, which isn't installed. Install the release's full tarball instead of the slim one.",
    );
  }

  const hasPandas = needsPandas === true || stated?.endsWith("-pandas") === true;
  const runtime = await runtimes.loadRuntime(python.replace("-3.11", "") + (hasPandas ? "-pandas" : ""), cacheFolder());
  return { runtime, apply: (pkg: Package): Package => runtimes.interpretedBy(runtime, pkg) };
}
