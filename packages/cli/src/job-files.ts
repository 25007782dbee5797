import { isUtf8 } from "node:buffer";
import { existsSync, readFileSync, statSync } from "node:fs";
import { basename, join, normalize, relative } from "node:path";
import {
  engineOf,
  FatalError,
  fuelFor,
  isQuorateError,
  isSafeFileName,
  MAX_FILES,
  MAX_MEMORY_BYTES,
  MAX_OUTPUT_BYTES,
  MAX_PACKAGE_BYTES,
  type Manifest,
  ownFiles,
  type Package,
  parseManifest,
  safeFileNames,
  shellWord,
} from "@quorate/core";
import {
  cautionsOf,
  findRuntime,
  interpretedBy,
  type LoadedRuntime,
  languages,
  loadRuntime,
  runtimeOf,
} from "@quorate/runtimes";
import { engines } from "@quorate/sandbox";
import { cacheFolder } from "./cache-folder.ts";
import { toPackageName } from "./file-names.ts";
import { filesIn, isFolder, isPattern, matching } from "./find-files.ts";
import { runtimeNames } from "./runtime-names.ts";
import { parseDuration, parseSize, parseWhole } from "./units.ts";

/** Options that make a package out of files. */
export type PackageOptions = {
  readonly runtime?: string;
  readonly data?: readonly string[];
  readonly stdin?: string;
  readonly arg?: readonly string[];
  readonly env?: readonly string[];
  /** Unless it is given, it follows from the time. */
  readonly fuel?: string;
  /** Unless it is given, what suits the program's language. */
  readonly memory?: string;
  /** 4 MiB unless told. */
  readonly output?: string;
  /** A minute unless told. */
  readonly wallTime?: string;
};

/** Of programs that need no interpreter. */
const LIMITS = { memoryBytes: 2 ** 28 };

/** Extensions of files that programs read as text. */
export const TEXT: RegExp = /\.(csv|tsv|txt|jsonl?|xml|md|html?|ya?ml)$/i;
/** Extensions of workbooks. */
export const WORKBOOK: RegExp = /\.(xlsx|ods)$/i;

/**
 * Names what a program may read garbled: most take text for UTF-8, which spreadsheets often don't write, and few read workbooks.
 *
 * @param pkg - Manifest and files.
 * @returns A warning for each such file.
 */
export function garbledTexts(pkg: Package): readonly string[] {
  const { manifest, files } = pkg;
  // Other languages can be told the encoding.
  const finds = manifest.engine.name === "quickjs" || manifest.program.startsWith("sqlite-") ? "finds" : "may find";
  const own = ownFiles(pkg);
  const readsWorkbooks = own.some((name) => /(^|\/)openpyxl/.test(name));
  return own.flatMap((name) => {
    if (WORKBOOK.test(name) && !readsWorkbooks)
      return `${name} is a workbook, and the program gets it as it is. To give it one sheet as CSV, add --sheet NAME.`;
    if (!TEXT.test(name) || isUtf8(files.get(name) as Uint8Array)) return [];
    return `${name} isn't UTF-8 text, so the program ${finds} its letters garbled. Save it as UTF-8, or name its encoding, such as --encoding windows-1252.`;
  });
}

/**
 * What a person should know of a package before it runs.
 *
 * @param pkg - Manifest and files.
 */
export function warningsOf(pkg: Package & { readonly notes?: readonly string[] }): readonly string[] {
  return [...(pkg.notes ?? []), ...garbledTexts(pkg), ...cautionsOf(pkg)];
}

/**
 * Names the values that an SQL script uses and doesn't get. SQLite takes them for NULL without a word.
 *
 * @param pkg - Of a single run: tasks bring their own values.
 * @returns A warning for each.
 */
export function unsetValues({ manifest: { program, args }, files }: Package): readonly string[] {
  if (!program.startsWith("sqlite-")) return [];
  const [script = "", ...values] = args;
  const text = new TextDecoder().decode(files.get(script));
  if (/^\.param/m.test(text)) return [];
  // Texts, quoted names, comments and commands of the shell hold no values.
  const code = text.replaceAll(/'[^']*'|"[^"]*"|`[^`]*`|\[[^\]]*\]|--.*|\/\*[\s\S]*?\*\/|^[.#].*/gm, " ");
  return [...new Set(code.match(/(?<=:)[\p{L}\d_]+/gu))]
    .filter((name) => !values.some((value) => value.startsWith(`${name}=`)))
    .map((name) => `:${name} has no value, so SQL takes it for NULL. Add --arg ${name}=VALUE.`);
}

/**
 * Loads the interpreter that a program needs.
 *
 * @param program - `analysis.py`; others may need none.
 * @param options - May name it, and the modules that come with the program.
 */
export async function interpreterOf(
  program: string,
  { runtime, data = [] }: Pick<PackageOptions, "runtime" | "data">,
): Promise<LoadedRuntime | undefined> {
  const name = runtime === undefined ? program : (findRuntime(runtime)?.endings[0] ?? "");
  if (runtimeOf(name) === undefined) return undefined;
  // Its own modules may need what only the larger interpreter has. Each is named as a script, also where --runtime says that it's one.
  const scripts = [program, ...data.flatMap(dataFiles).filter((file) => runtimeOf(file) !== undefined)];
  const files = scripts.map((file) => [`${file}${name}`, readInput(namedFile(file).path, MAX_PACKAGE_BYTES)] as const);
  const found = runtimeOf(name, new Map(files));
  return found === undefined ? undefined : await loadRuntime(found.name, cacheFolder());
}

/**
 * Makes a package of a program file and data files.
 *
 * @param program - `.wasm` for WASI, `.js` or `.mjs` for QuickJS, unless the runtime is named.
 * @param options - Data, arguments, limits.
 * @param source - Of the program, when it isn't read from a file.
 * @param interpreter - Runs the program, which is a script then.
 * @throws FatalError `USAGE_FILE`, `USAGE_RUNTIME`, `USAGE_ENV`, `MANIFEST_MALFORMED` and those of the limits.
 * @returns Manifest and files, named by their last part of the path, by all of it where several share that, or as `name=path` says.
 * A name that a package can't have becomes a similar one, with a note.
 */
export function packageFromFiles(
  program: string,
  options: PackageOptions,
  source?: Uint8Array,
  interpreter?: LoadedRuntime,
): Package & { readonly notes?: readonly string[] } {
  const files = new Map<string, Uint8Array>();
  const notes: string[] = [];
  let bytes = 0;
  const data = (options.data ?? []).flatMap(dataFiles);
  if (data.length >= MAX_FILES)
    throw new FatalError(
      "USAGE_FILE",
      `--data names ${data.length} files, and a job can have ${MAX_FILES} with its program. Put them in an archive, or run the program for each with quorate job map.`,
    );
  const given = [program, ...(options.stdin === undefined ? [] : [options.stdin]), ...data].map(namedFile);
  const add = (text: string, known?: Uint8Array): string => {
    const { name: short, path } = namedFile(text);
    // `runs/*/out.csv` names many files: those keep their folders.
    const isShared = path === text && given.filter(({ name }) => name === short).length > 1;
    const content = known ?? readInput(path, MAX_PACKAGE_BYTES - bytes);
    const long = toPackageName(normalize(path));
    const wished = isShared && isSafeFileName(nameInPackage(long)) ? long : short;
    const name = nameInPackage(wished);
    if (name !== wished) notes.push(`The program finds "${wished}" under the name ${name}.`);
    if (!isSafeFileName(name))
      throw new FatalError(
        "USAGE_FILE",
        `"${name}" cannot be the name of a file in a package: letters, digits, dots, dashes and underscores can. Rename it, or give it another name there: ${safeFileNames([basename(name)])[0]}=${shellWord(path)}`,
      );
    if (files.has(name))
      throw new FatalError(
        "USAGE_FILE",
        `Two files are called ${name}, and in a package names are unique. Give one another name: other-${name}=${path}`,
      );
    bytes += content.length;
    files.set(name, content);
    return name;
  };
  const programName = add(program, source);
  const stdin = options.stdin === undefined ? undefined : add(options.stdin);
  for (const path of data) add(path);
  const wallTimeMs = parseDuration(options.wallTime ?? "60s", "--wall-time") * 1_000;
  // What no provider could take is refused before anything runs.
  const manifest = parseManifest({
    version: 1,
    engine: chooseEngine(program, interpreter === undefined ? options.runtime : "wasi"),
    program: programName,
    args: [...(options.arg ?? [])],
    env: Object.fromEntries((options.env ?? []).map(parseVariable)),
    ...(stdin === undefined ? {} : { stdin }),
    limits: {
      ...(interpreter?.limits ?? LIMITS),
      fuel:
        options.fuel === undefined
          ? fuelFor(wallTimeMs)
          : parseWhole(options.fuel, "--fuel", 1, Number.MAX_SAFE_INTEGER),
      ...(options.memory === undefined ? {} : { memoryBytes: parseSize(options.memory, "--memory", MAX_MEMORY_BYTES) }),
      outputBytes: parseSize(options.output ?? "4M", "--output", MAX_OUTPUT_BYTES),
      wallTimeMs,
    },
  } satisfies Manifest);
  const pkg = { manifest, files };
  return {
    ...(interpreter === undefined ? pkg : interpretedBy(interpreter, pkg)),
    ...(notes.length === 0 ? {} : { notes }),
  };
}

/**
 * The name of a file, in letters that a package allows.
 *
 * @param name - May have folders. One that leads outside stays as it is.
 */
export function nameInPackage(name: string): string {
  const safe = (part: string): string =>
    isSafeFileName(part) || /^\.*$/.test(part) ? part : `${safeFileNames([part])[0]}`;
  return name.split("/").map(safe).join("/");
}

/** The files that `--data` names by a word. Those of a folder stay in a folder of that name, as a package of Python needs it. */
function dataFiles(text: string): readonly string[] {
  const found = isPattern(text) ? matching(text) : [];
  if (found.length > 0) return found.flatMap(dataFiles);
  const { name, path } = namedFile(text);
  // Nobody should send all that lies here by a dot.
  if (!isFolder(path) || /^\.*$/.test(name)) return [text];
  const files = filesIn(path);
  if (files.length === 0) throw new FatalError("USAGE_FILE", `The folder ${path} is empty. Check the path.`);
  return files.map((file) => `${toPackageName(join(name, relative(path, file)))}=${file}`);
}

/** `name=path` gives a file another name in the package; a path that exists as it stands is never split. */
function namedFile(text: string): { name: string; path: string } {
  const at = text.indexOf("=");
  if (at < 1 || existsSync(text)) return { name: basename(text), path: text };
  return { name: toPackageName(text.slice(0, at)), path: text.slice(at + 1) };
}

function readInput(path: string, mostBytes: number): Uint8Array {
  try {
    const found = statSync(path);
    if (found.isDirectory())
      throw new FatalError("USAGE_FILE", `${path} is a folder. Name the files in it, for example ${join(path, "*")}`);
    if (!found.isFile()) throw new FatalError("USAGE_FILE", `${path} is not a regular file. Name a file.`);
    // Looked at before it is read: a disk image by mistake should not fill the memory.
    if (found.size > mostBytes) {
      throw new FatalError(
        "USAGE_FILE",
        `${path} has ${found.size} bytes, and a package holds at most ${MAX_PACKAGE_BYTES} in all. Make it smaller.`,
      );
    }
    return readFileSync(path);
  } catch (error) {
    if (isQuorateError(error)) throw error;
    throw new FatalError("USAGE_FILE", `${path} cannot be read. Check the path and its permissions.`, { cause: error });
  }
}

/** Values of `--runtime`. */
const runtimes: Readonly<Record<string, Manifest["engine"]["name"]>> = { wasi: "wasi-p1", js: "quickjs" };

function chooseEngine(program: string, runtime: string | undefined): Manifest["engine"] {
  const name = runtime === undefined ? engineOf(program) : runtimes[runtime];
  const engine = engines.find((candidate) => candidate.name === name);
  if (engine === undefined) {
    const first = /\.[cm]?ts$/.test(program)
      ? `Bundle it first: quorate package build ${shellWord(program)}`
      : program.endsWith(".ipynb") && `Make it a script first: jupyter nbconvert --to python ${shellWord(program)}`;
    if (first && runtime === undefined)
      throw new FatalError("USAGE_RUNTIME", `${program} can't run as it is. ${first}`);
    throw new FatalError(
      "USAGE_RUNTIME",
      runtime === undefined
        ? `${program} can't run here. Programs are ${languages.map(({ title, endings }) => `${title} (${endings.join(", ")})`).join(", ")}, JavaScript (.js, .mjs) or WebAssembly for WASI (.wasm): compile or rewrite it, or say what it is with --runtime ${runtimeNames}.`
        : `There is no runtime ${runtime}. Name one of these: --runtime ${runtimeNames}.`,
    );
  }
  return { name: engine.name as Manifest["engine"]["name"], version: engine.version };
}

function parseVariable(text: string): [string, string] {
  const at = text.indexOf("=");
  if (at < 1) throw new FatalError("USAGE_ENV", `"${text}" is not a variable. Write NAME=VALUE.`);
  return [text.slice(0, at), text.slice(at + 1)];
}
