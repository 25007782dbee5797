import { createHash } from "node:crypto";
import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import { FatalError } from "@quorate/core";
import { encodeFiles } from "../../internal/encode-files.ts";
import { parseNamedFile } from "../read-files.ts";
import type { OptionSpelling, ProgramSource } from "../types.ts";
import type { Collected } from "./collected.ts";
import { toRelative } from "./disk.ts";
import { collectJavaScript, JAVASCRIPT } from "./javascript/collect-javascript.ts";
import { type Layout, readLayout } from "./layout.ts";
import { collectPython } from "./python/collect-python.ts";

/** All that a project's package is made of. */
export type CollectedProject = Collected & {
  readonly layout: Layout;
  /** Undefined for JavaScript. */
  readonly python: string | undefined;
  readonly stdin: Uint8Array | undefined;
  /** The hash of each file that was read, by its path from the working directory. */
  readonly fileHashes: readonly (readonly [path: string, hash: string])[];
};

/** Published rules hashes depend on this choice, so it never changes. */
const PROJECT_PYTHON = "python-3.13";
const PYTHONS = /^python(-3\.1[13])?(-pandas)?$/;

/** @throws FatalError `USAGE_FILE`, `USAGE_PROGRAM`, `USAGE_RUNTIME`, `PROGRAM_UNUSABLE` */
export function collectProject(source: ProgramSource, spelling: OptionSpelling): CollectedProject {
  const python = choosePython(source, spelling);
  const searched = python === undefined ? [] : (source.env?.PYTHONPATH?.split(":").filter(Boolean) ?? []);
  const layout = readLayout(source, searched, spelling);
  const collected = python === undefined ? collectJavaScript(layout) : collectPython(layout, spelling);

  const stdin = readStdin(source, layout);
  return { ...collected, layout, python, stdin, fileHashes: hashFiles(layout, collected) };
}

/** A link or a setting can change what the same files mean, so this also covers where each import leads. */
function hashFiles({ disk, cwd }: Layout, { project }: Collected): CollectedProject["fileHashes"] {
  const hash = (content: Uint8Array | string): string => createHash("sha256").update(content).digest("hex");
  const read = [...disk.reads].map(([path, content]) => [toRelative(cwd, path), hash(content)] as const);

  const files = project.files.map((file) => [file.path, "links" in file ? file.links : undefined]);
  return [["", hash(JSON.stringify({ ...project, files }))], ...read.sort(([a], [b]) => (a < b ? -1 : 1))];
}

function readStdin({ stdin, files = {} }: ProgramSource, { disk }: Layout): Uint8Array | undefined {
  if (stdin === undefined) return undefined;
  return encodeFiles(files).get(stdin) ?? disk.read(resolve(parseNamedFile(stdin).path));
}

function choosePython(source: ProgramSource, spelling: OptionSpelling): string | undefined {
  const { program, runtime, settings, table = {}, localFiles } = source;
  const option = spelling.option("project");
  if (localFiles === false) throw new FatalError("USAGE_FILE", `${option} reads local files, and this request can't.`);

  const foreign =
    settings === undefined
      ? (["columns", "where", "mapping"] as const).find((name) => table[name] !== undefined)
      : "settings";
  if (foreign !== undefined)
    throw new FatalError(
      "USAGE_PROGRAM",
      `${spelling.option(foreign)} is for ready programs, and ${option} for your own.`,
    );

  if (runtime === undefined ? JAVASCRIPT.test(program) : runtime === "js") return undefined;
  if (runtime === undefined ? program.endsWith(".py") : PYTHONS.test(runtime))
    return /^python-3\.1[13]/.exec(runtime ?? "")?.[0] ?? PROJECT_PYTHON;

  const main = join(program, "__main__.py");
  if (existsSync(main)) throw new FatalError("USAGE_PROGRAM", `${program} is a package. To run it, name ${main}.`);

  throw new FatalError(
    "USAGE_RUNTIME",
    `${option} runs a Python, JavaScript or TypeScript file, and ${runtime ?? program} is none of them. ` +
      `Name the script that you would run, or leave out ${option}. ` +
      `For a script with another extension, add ${spelling.option("runtime", "python-3.13")} or js.`,
  );
}
