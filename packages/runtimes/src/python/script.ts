import { ownFiles, type Package } from "@quorate/core/internal";
import { runtimes } from "../catalog.ts";
import { chooseRuntime } from "../choose-runtime.ts";
import { readOwnCode } from "../own-code.ts";
import type { Runtime } from "../runtime.ts";
import { getPython, type Python } from "./versions.ts";

/** A Python job. */
export type PythonScript = {
  readonly runtime: Runtime;
  readonly python: Python;
  /** The main script, with its comments. */
  readonly source: string;
  /** The script and its modules, without comments. */
  readonly code: string;
  readonly fileNames: readonly string[];
  readonly hasPandas: boolean;
  /** A project has its dependencies from its own environment, and never another Python. */
  readonly isProject: boolean;
};

const STRING = /"""[\s\S]*?"""|'''[\s\S]*?'''|"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*'/.source;
const STRING_OR_COMMENT = new RegExp(`(${STRING})|#.*`, "g");

/** How much of each file the warnings search. */
export const SEARCHED_BYTES: number = 2 ** 22;

/** Reads a package whose program is a Python script or its interpreter. Undefined for any other. */
export function readPythonScript(pkg: Package): PythonScript | undefined {
  const { program, args } = pkg.manifest;
  const started = runtimes.filter((each) => each.program === program);
  const runtime = started.find((each) => each.args[0] === args[0]) ?? started[0] ?? chooseRuntime(program, pkg.files);
  const python = runtime && getPython(runtime);
  if (runtime === undefined || python === undefined) return undefined;

  // With --runtime, the script can have any name.
  const main = runtime.program === program ? (args[runtime.args.length] ?? "") : program;
  const fileNames = ownFiles(pkg);
  const isCode = (name: string): boolean => name === main || name.endsWith(".py");
  const read = (name: string): string => new TextDecoder().decode(pkg.files.get(name)?.subarray(0, SEARCHED_BYTES));

  const project = readOwnCode(pkg);
  const { entry: source, sources } = project ?? { entry: read(main), sources: fileNames.filter(isCode).map(read) };
  const code = sources.join("\n").replace(STRING_OR_COMMENT, "$1");
  const hasPandas = runtime.modules !== undefined;
  return { runtime, python, source, code, fileNames, hasPandas, isProject: project !== undefined };
}
