// Makes the package of a user's own program. Only files and stated options decide it: nothing is run or renamed.
import { basename, resolve } from "node:path";
import {
  type Engine,
  equalBytes,
  FatalError,
  isSafeFileName,
  isSpacedFileName,
  MAX_FILES,
  type Manifest,
  type Package,
  parseManifest,
  safeFileNames,
} from "@quorate/core/internal";
import { newestEngine, withRequiredEngine } from "@quorate/sandbox/internal";
import {
  JAVASCRIPT_LAUNCHER,
  LAUNCHER_FILES,
  PROJECT_ENGINES,
  PYTHON_LAUNCHER,
  SCRIPT_LAUNCHER,
  toStdinName,
  withLauncher,
  writeProgram,
} from "@quorate/sandbox/internal/project";
import { resolveLimits } from "../../jobs/limits.ts";
import { spellData } from "../spell-data.ts";
import type { OptionSpelling, ProgramSource } from "../types.ts";
import type { Interpreter } from "./choose-interpreter.ts";
import type { CollectedProject } from "./collect-project.ts";
import { toRelative } from "./disk.ts";
import type { Layout } from "./layout.ts";
import { toPackagePath } from "./package-path.ts";

/** A package, and the bytes in it that are the program's own. */
export type PackedProject = { readonly pkg: Package; readonly program: Uint8Array };

type File = readonly [name: string, content: Uint8Array];

/** A package's files, starting with its program. */
type Parts = {
  readonly engine: Engine;
  readonly files: readonly [File, ...File[]];
  readonly stdin: File | undefined;
  readonly finish: (pkg: Package) => Package;
};

/** The program, standard input, and an interpreter of up to three files. */
const MAX_DATA_FILES = MAX_FILES - 5;

/** @throws FatalError `USAGE_FILE`, `MANIFEST_MALFORMED` */
export function packProject(
  collected: CollectedProject,
  source: ProgramSource,
  { interpreter, spelling }: { readonly interpreter: Interpreter | undefined; readonly spelling: OptionSpelling },
): PackedProject {
  const { engine, files, stdin, finish } = listParts(collected, spelling);
  const [[name, content], ...others] = files;
  // It identifies this load, even if the caller passes the same bytes again.
  const program = new Uint8Array(content);

  const manifest = parseManifest({
    version: 1,
    engine,
    program: name,
    args: [...(source.args ?? [])],
    env: { ...source.env },
    ...(stdin !== undefined && { stdin: stdin[0] }),
    limits: resolveLimits(source.limits, interpreter?.runtime),
  } satisfies Manifest);
  const pkg = finish({ manifest, files: new Map([[name, program], ...others, ...(stdin ? [stdin] : [])]) });
  return { pkg: interpreter?.apply(pkg) ?? pkg, program };
}

/** A launcher, and a call of it with all of a project's code. */
export function writeProject({ project, layout, isBuilt }: CollectedProject): Uint8Array {
  if (isBuilt) return layout.disk.read(layout.entry);
  if (project.language === "python") return writeProgram(PYTHON_LAUNCHER, project);
  return writeProgram(layout.isAsNative ? JAVASCRIPT_LAUNCHER : SCRIPT_LAUNCHER, project);
}

function listParts(collected: CollectedProject, spelling: OptionSpelling): Parts {
  const { language, stdin: input } = collected.layout;
  if (language === "other") return listPlainParts(collected, spelling);

  const engine = PROJECT_ENGINES[language];
  const data = listData(collected).map(([path, content]): File => [toPackagePath(path), content]);
  const stdin: File | undefined = input && [nameStdin(collected, input), input.content];

  const [script, ...helpers] = listOneFile(collected);
  if (script !== undefined)
    return { engine, files: [script, ...helpers, ...data], stdin, finish: (pkg) => withLauncher(language, pkg) };
  return { engine, files: [[LAUNCHER_FILES[language], writeProject(collected)], ...data], stdin, finish: (pkg) => pkg };
}

/** Data that is also standard input is sent once. */
function nameStdin({ layout, code }: CollectedProject, { path, content }: NonNullable<Layout["stdin"]>): string {
  const name = toRelative(layout.cwd, path);
  const isData = !layout.isAsNative && layout.data.has(path) && !code.has(path) && isSafeFileName(name);
  return isData && equalBytes(layout.disk.read(path), content) ? toPackagePath(name) : toStdinName(path);
}

/** None unless the files themselves say all that a launcher has to know. */
function listOneFile({ oneFile = new Map(), layout }: CollectedProject): readonly File[] {
  const isPlain = !layout.isAsNative && layout.top === layout.cwd && layout.folders.length === 0;
  const keepsName = (name: string): boolean => isSafeFileName(name) && toPackagePath(name) === name;
  return isPlain && [...oneFile.keys()].every(keepsName) ? [...oneFile] : [];
}

/** Without a launcher, a file's path is its name in the package. */
function listPlainParts(collected: CollectedProject, spelling: OptionSpelling): Parts {
  const { cwd, entry, disk, stdin: input } = collected.layout;
  const data = listData(collected);

  const unfit = data.find(([path]) => !isSafeFileName(path) && !isSpacedFileName(path))?.[0];
  if (unfit !== undefined) {
    const source = collected.layout.named.get(resolve(cwd, unfit));
    const typed = source === undefined ? unfit : toRelative(resolve(), source);
    const option = spellData(`${toSafePath(unfit)}=${typed}`, spelling);
    const rule = "Outside Python and JavaScript, a name has only English letters, digits, spaces and ._-()";
    throw new FatalError(
      "USAGE_FILE",
      `The program can't get a file called ${unfit}. ${rule} Give it another, by adding ${option}`,
    );
  }

  // No program opens these two by name.
  const files = [[toSafePath(toRelative(cwd, entry)), disk.read(entry)], ...data] as const;
  const stdin: File | undefined = input && [toSafePath(toRelative(cwd, input.path)), input.content];
  return { engine: newestEngine("wasi-p1"), files, stdin, finish: withRequiredEngine };
}

function toSafePath(path: string): string {
  if (isSafeFileName(path)) return path;

  const safe = path.split("/").flatMap((part) => safeFileNames([part]));
  return isSafeFileName(safe.join("/")) ? safe.join("/") : (safeFileNames([basename(path)])[0] as string);
}

/** The data files that aren't code, by their path from the working directory. */
function listData({ layout, code, dataCopies = new Map() }: CollectedProject): readonly File[] {
  const { data, disk, cwd } = layout;
  // No program names pnpm's own folder, and it mustn't change the rules hash.
  const copied = new Set(dataCopies.values());
  const inPlace = [...data].filter((file) => !(copied.has(file) && file.includes(".pnpm")));
  const sources = new Map([...dataCopies, ...inPlace.map((file) => [file, file] as const)]);

  const files = [...sources].filter(([, source]) => !code.has(source));
  if (files.length > MAX_DATA_FILES) {
    const advice = "Name only those that the program reads, put them in an archive, or run it for each in a batch.";
    throw new FatalError(
      "USAGE_FILE",
      `The data has ${files.length} files, and a job can have ${MAX_DATA_FILES}. ${advice}`,
    );
  }
  return files.map(([path, source]) => [toRelative(cwd, path), disk.read(source)]);
}
