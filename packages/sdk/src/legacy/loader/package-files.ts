import {
  engineOf,
  FatalError,
  isSpacedFileName,
  type Manifest,
  type Package,
  parseManifest,
  shellWord,
} from "@quorate/core/internal";
import { newestEngine, withRequiredEngine } from "@quorate/sandbox/internal";
import { resolveLimits } from "../../jobs/limits.ts";
import { cacheFolder } from "../../load/cache-folder.ts";
import { importRuntimes, type Runtimes } from "../../load/import-runtimes.ts";
import type { LoadContext, LoadedProgram, ProgramSource } from "../../load/types.ts";
import type { SpacedNames } from "./file-names.ts";
import { type ProgramFiles, readFiles } from "./name-files.ts";

type PackedFiles = Pick<ProgramFiles, "givenNames" | "paths"> & {
  readonly pkg: Package;
  /** The package before it got an interpreter. */
  readonly own: Package;
  /** The data files that could keep their given names. */
  readonly spacedNames: SpacedNames;
};

/** Values of `runtime` that need no interpreter. */
const ENGINES: ReadonlyMap<string, Manifest["engine"]["name"]> = new Map([
  ["wasi", "wasi-p1"],
  ["js", "quickjs"],
]);

/**
 * Makes a package of a program file and its data, with the interpreter that it needs.
 *
 * @throws FatalError `USAGE_FILE`, `USAGE_RUNTIME`, `RUNTIMES_NOT_INSTALLED`, `MANIFEST_MALFORMED`
 */
export async function packageFiles(source: ProgramSource, context: LoadContext): Promise<PackedFiles> {
  const { program, stdin, files, givenNames, paths } = readFiles(source, context.spelling);
  const engine = source.runtime === undefined ? engineOf(source.program) : ENGINES.get(source.runtime);
  const found = engine === undefined ? await loadInterpreter(source, program, files, context) : undefined;

  // Reject what no provider would accept before anything runs.
  const manifest = parseManifest({
    version: 1,
    engine: newestEngine(engine ?? "wasi-p1"),
    program,
    args: [...(source.args ?? [])],
    env: { ...source.env },
    ...(stdin === undefined ? {} : { stdin }),
    limits: resolveLimits(source.limits, found?.interpreter),
  } satisfies Manifest);
  const pkg = withRequiredEngine({ manifest, files });

  const spaced = [...givenNames].filter(
    ([name, given]) => isSpacedFileName(given) && name !== program && name !== stdin,
  );
  const interpreted = found?.interpretedBy(found.interpreter, pkg) ?? pkg;
  return { pkg: interpreted, own: pkg, paths, givenNames, spacedNames: new Map(spaced) };
}

async function loadInterpreter(
  { program, runtime }: ProgramSource,
  programName: string,
  files: LoadedProgram["files"],
  { spelling }: LoadContext,
): Promise<Pick<Runtimes, "interpretedBy"> & { readonly interpreter: Awaited<ReturnType<Runtimes["loadRuntime"]>> }> {
  const first = /\.[cm]?ts$/.test(program)
    ? `Bundle it first: quorate package build ${shellWord(program)}`
    : program.endsWith(".ipynb") && `Make it a script first: jupyter nbconvert --to python ${shellWord(program)}`;
  if (first && runtime === undefined) throw new FatalError("USAGE_RUNTIME", `${program} can't run as it is. ${first}`);

  const runtimes = await importRuntimes();
  if (runtimes === undefined) {
    throw new FatalError(
      "RUNTIMES_NOT_INSTALLED",
      `${program} isn't JavaScript or WebAssembly, and no interpreters are installed. ` +
        "Install the release's full tarball instead of the slim one.",
    );
  }

  const { chooseRuntime, interpretedBy, languages, loadRuntime, runtimeOf } = runtimes;
  const wanted = runtime ?? runtimeOf(program)?.name ?? "";
  const found = chooseRuntime(programName, files, wanted);
  if (found !== undefined) return { interpretedBy, interpreter: await loadRuntime(found.name, cacheFolder()) };

  const choices = `${spelling.option("runtime")} ${[...languages.map(({ name }) => name), "python-3.11", "python-3.13", "js or wasi"].join(", ")}`;
  throw new FatalError(
    "USAGE_RUNTIME",
    runtime === undefined
      ? `${program} can't run here. ` +
          `Programs are ${languages.map(({ title, endings }) => `${title} (${endings.join(", ")})`).join(", ")}, ` +
          "JavaScript (.js, .mjs) or WebAssembly for WASI (.wasm): compile or rewrite it, " +
          `or say what it is with ${choices}.`
      : `There is no runtime ${runtime}. Name one of these: ${choices}.`,
  );
}
