import { engineOf, FatalError, type Package, type RunLimits, shellWord } from "@quorate/core/internal";
import { importRuntimes, type Runtimes } from "../import-runtimes.ts";
import type { OptionSpelling, ProgramSource } from "../types.ts";
import type { CollectedProject } from "./collect-project.ts";

/** What runs a script. */
export type Interpreter = {
  readonly runtime: { readonly limits: Pick<RunLimits, "memoryBytes"> };
  readonly apply: (pkg: Package) => Package;
};

type Options = {
  readonly spelling: OptionSpelling;
  /** Where unpacked interpreters are kept. */
  readonly cache?: string | undefined;
  /** Whether the package only names its interpreter, for a worker to add. */
  readonly isNamedOnly?: boolean | undefined;
};

/**
 * Undefined for JavaScript and WebAssembly, which need none.
 *
 * @throws FatalError `USAGE_RUNTIME`, `RUNTIMES_NOT_INSTALLED`
 */
export async function chooseInterpreter(
  collected: CollectedProject,
  source: ProgramSource,
  { spelling, cache, isNamedOnly }: Options,
): Promise<Interpreter | undefined> {
  const { program, runtime: stated } = source;
  const { language } = collected.layout;
  const isCompiled = stated === undefined ? engineOf(program) === "wasi-p1" : stated === "wasi";
  if (language === "javascript" || isCompiled) return undefined;

  const runtimes = await importRuntimes();
  if (runtimes === undefined) {
    throw new FatalError(
      "RUNTIMES_NOT_INSTALLED",
      `${program} isn't JavaScript or WebAssembly, and no interpreters are installed. ` +
        "Install the release's full tarball instead of the slim one.",
    );
  }

  const name = language === "python" ? choosePython(runtimes, collected, source, spelling) : stated;
  const found = name === undefined ? runtimes.runtimeOf(program) : runtimes.findRuntime(name);
  if (found === undefined) throw refuse(runtimes, source, spelling);

  const runtime = isNamedOnly ? { ...found, contents: new Map() } : await runtimes.loadRuntime(found.name, cache);
  const apply = (pkg: Package): Package => {
    const interpreted = runtimes.interpretedBy(runtime, pkg);
    if (!/\d/.test(stated ?? ""))
      requireSameVersions(runtimes.describeVersions(interpreted) ?? "", collected, spelling);
    return interpreted;
  };
  return { runtime, apply };
}

/** Another major version of numpy or pandas can give another result without an error. */
function requireSameVersions(
  versions: string,
  { libraries = [], installedVersions }: CollectedProject,
  spelling: OptionSpelling,
): void {
  for (const [sandbox, name = "", major] of versions.matchAll(/(numpy|pandas) (\d+)[\d.]*/g)) {
    const installed = libraries.includes(name) ? installedVersions?.get(name) : undefined;
    if (installed === undefined || installed.split(".")[0] === major) continue;

    const choices = ["python-3.13", "python-3.11"].map((runtime) => spelling.option("runtime", runtime));
    throw new FatalError(
      "USAGE_RUNTIME",
      `The project has ${name} ${installed}, but the program would get ${sandbox}, which can give another result. ` +
        `Choose ${choices[0]}, or ${choices[1]} for numpy 1 and pandas 1, and compare the result with your own.`,
    );
  }
}

function choosePython(
  runtimes: Runtimes,
  { layout, needsPandas = false }: CollectedProject,
  { runtime }: ProgramSource,
  spelling: OptionSpelling,
): string {
  const hasPandas = needsPandas || runtime?.includes("-pandas") === true;
  const source = layout.disk.readText(layout.entry) as string;
  const chosen = runtimes.choosePython({ source, hasPandas, runtime, spellOption: spelling.option });

  const python = layout.isAsNative && !/\d/.test(runtime ?? "") ? "python-3.13" : chosen;
  return python.replace("-3.11", "") + (hasPandas ? "-pandas" : "");
}

function refuse({ languages }: Runtimes, { program, runtime }: ProgramSource, spelling: OptionSpelling): FatalError {
  const names = [...languages.map(({ name }) => name), "python-3.11", "python-3.13", "js or wasi"];
  const choices = `${spelling.option("runtime")} ${names.join(", ")}`;
  if (runtime !== undefined)
    return new FatalError("USAGE_RUNTIME", `There is no runtime ${runtime}. Name one of these: ${choices}.`);

  const kinds = languages.map(({ title, endings }) => `${title} (${endings.join(", ")})`).join(", ");
  const advice = program.endsWith(".ipynb")
    ? `Make it a script first: jupyter nbconvert --to python ${shellWord(program)}`
    : `Programs are ${kinds}, JavaScript, TypeScript or WebAssembly for WASI (.wasm): compile or rewrite it, ` +
      `or say what it is with ${choices}.`;
  return new FatalError("USAGE_RUNTIME", `${program} can't run here. ${advice}`);
}
