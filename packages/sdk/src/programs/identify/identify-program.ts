import { isSafeFileName, type Manifest, type Package, withDataNote } from "@quorate/core/internal";
import { type Program, programOfHash } from "@quorate/programs";
import { sha256 } from "viem";
import { listOwnVariables } from "../../chain/origins/variables.ts";
import { formatEngine } from "../rules/engines.ts";
import { isDataFile } from "./data-files.ts";
import { type KnownInterpreter, knownInterpreters } from "./interpreters.ts";

/** What a job has that could change a ready program, or make an interpreter run something other than a script. */
export type ProgramAlteration =
  | "engine"
  | "environment"
  | "shared"
  | "stdin"
  | "tasks"
  | "settings"
  | "files"
  | "interpreter";

/** The file that a job ran. */
export type ProgramFile = {
  readonly file: string;
  /** What `sha256sum` prints for it. */
  readonly sha256: string;
  /** Its arguments, without those of an interpreter. */
  readonly args: readonly string[];
};

/**
 * What a job ran.
 *
 * - `ready`: exactly this ready program, with nothing that could change it.
 * - `custom`: this file, which may be anything.
 * - `unidentified`: the job is set up so that its files don't tell what ran.
 * - `hidden`: the program isn't among the files.
 */
export type IdentifiedProgram =
  | (ProgramFile & Pick<Program, "name" | "version" | "title"> & { readonly kind: "ready" })
  | (ProgramFile & {
      readonly kind: "custom";
      /** `JavaScript`, `WebAssembly`, or an interpreter with its version. */
      readonly language: string;
      /** Whether other files can replace its modules or run before it. */
      readonly loadsModules: boolean;
      /** Other files that are shown and aren't plain data. */
      readonly otherCode: readonly string[];
      /** Whether the job can have files that aren't shown, other than a known interpreter. */
      readonly mayHaveHiddenFiles: boolean;
    })
  | { readonly kind: "unidentified"; readonly reason: ProgramAlteration }
  | { readonly kind: "hidden" };

/** Options of {@link identifyProgram}. */
export type IdentifyProgramOptions = {
  /** The package may have more files than these, as in a certificate that shows only the program. */
  readonly isPartial?: boolean;
};

/** Ready programs need build 6 of the engine. Earlier builds sort and read text differently. */
const FIRST_ENGINE_BUILD = 6;

/** On these versions of `wasi-p1`, the path `data/x` opens the file `x`. */
const DATA_IS_ROOT: readonly string[] = ["1.0.0", "1.1.0", "1.2.0"];

/** Matches too much rather than too little: `import`, `require`, and `export … from "…"`. */
const MODULE_SYNTAX = /\b(import|require)\b|\bfrom\s*["'/]/;

/**
 * Identifies the program that a package runs. Always use this to name a job's program: a hash alone doesn't show that
 * the file ran, or that it ran unchanged.
 *
 * Hidden files, origins and limits can't change a ready program. It loads no file as a module, reads no environment
 * variables, fails on unexpected files, and catches no errors, so a limit can only make it fail.
 * identify-program.test.ts checks this for every ready program.
 *
 * @param pkg Shared files may be missing.
 */
export function identifyProgram(pkg: Package, { isPartial = false }: IdentifyProgramOptions = {}): IdentifiedProgram {
  const { manifest, files } = pkg;
  const started = knownInterpreters.filter((known) => isShared(manifest, manifest.program, known.files[known.program]));
  const interpreter = started.find((known) => startsScript(manifest, known));
  if (started.length > 0 && interpreter === undefined) return { kind: "unidentified", reason: "interpreter" };

  const file = interpreter === undefined ? manifest.program : (manifest.args[interpreter.args.length] as string);
  const args = interpreter === undefined ? manifest.args : manifest.args.slice(interpreter.args.length + 1);
  const source = files.get(file);
  if (source === undefined) return { kind: "hidden" };
  const found = { file, sha256: sha256(source).slice(2), args };

  // With a launcher, a copy of a ready program is a script like any other.
  const ready = interpreter?.engine === undefined ? programOfHash(found.sha256) : undefined;
  if (ready !== undefined) {
    const reason = findAlteration(withDataNote(pkg, undefined), ready);
    if (reason !== undefined) return { kind: "unidentified", reason };
    return { kind: "ready", name: ready.name, version: ready.version, title: ready.title, ...found };
  }

  const isJavaScript = manifest.engine.name === "quickjs";
  const isOther = (name: string): boolean => name !== file && !Object.hasOwn(interpreter?.files ?? {}, name);
  return {
    kind: "custom",
    ...found,
    language: interpreter?.title ?? (isJavaScript ? "JavaScript" : "WebAssembly"),
    loadsModules: isJavaScript ? MODULE_SYNTAX.test(new TextDecoder().decode(source)) : !!interpreter,
    otherCode: [...files.keys()].filter((name) => isOther(name) && !isDataFile(name)),
    mayHaveHiddenFiles:
      isPartial || Object.keys(manifest.shared ?? {}).some((name) => isOther(name) && !files.has(name)),
  };
}

function isShared({ shared = {} }: Manifest, name: string, cid: string | undefined): boolean {
  return Object.hasOwn(shared, name) && shared[name]?.cid === cid;
}

/** A safe file name can't start with a dash, so the interpreter can't take it for an option. */
function startsScript(manifest: Manifest, { program, args, files, builtIn, engine }: KnownInterpreter): boolean {
  const script = manifest.args[args.length] ?? "";
  const [folder] = script.split("/");
  const opensOtherFile = folder === builtIn || (folder === "data" && DATA_IS_ROOT.includes(manifest.engine.version));
  return (
    (engine === undefined ? manifest.engine.name === "wasi-p1" : engine === formatEngine(manifest.engine)) &&
    manifest.program === program &&
    Object.entries(files).every(([name, cid]) => isShared(manifest, name, cid)) &&
    args.every((arg, index) => manifest.args[index] === arg) &&
    isSafeFileName(script) &&
    !opensOtherFile
  );
}

function findAlteration({ manifest, files }: Package, { options }: Program): ProgramAlteration | undefined {
  const { engine, shared, stdin, tasks, args } = manifest;
  const build = Number(/^0\.32\.0\+(\d{1,2})$/.exec(engine.version)?.[1]);
  if (engine.name !== "quickjs" || !(build >= FIRST_ENGINE_BUILD)) return "engine";
  if (listOwnVariables(manifest).length > 0) return "environment";
  if (shared !== undefined) return "shared";
  if (stdin !== undefined) return "stdin";
  if (tasks !== undefined) return "tasks";
  const used = options.filter(({ name }) => args.some((arg) => arg.startsWith(`${name}=`)));
  // Fewer options than arguments means that one is unknown or repeated.
  if (used.length !== args.length) return "settings";
  // The program, its table, and one file for each setting that names one.
  if (files.size > 2 + used.filter(({ holds }) => holds === "file").length) return "files";
  return undefined;
}
