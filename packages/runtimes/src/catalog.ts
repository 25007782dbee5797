import { FatalError } from "@quorate/core";
import { download } from "./download.ts";
import { described, locations } from "./generated/runtimes.ts";
import { needsBackports } from "./needs-backports.ts";
import type { LoadedRuntime, Runtime, RuntimeFile } from "./runtime.ts";
import { unpackFile } from "./unpack-file.ts";

/** Every interpreter that comes with this package. */
export const runtimes: readonly Runtime[] = described;

/** An interpreter without a version in its name stands for its language. */
const defaults = runtimes.filter(({ name }) => !/\d/.test(name));

/** One interpreter for each language, without those that only some scripts need. */
export const languages: readonly Runtime[] = defaults.filter(({ modules }) => modules === undefined);

/**
 * Finds a script's language by its file name, such as `analysis.py`. For Python, that is the 3.11 interpreter, and
 * `chooseRuntime` finds the one that a job gets.
 *
 * @param files The script and its other files. A script that mentions a module such as `pandas` gets the larger
 *   interpreter that has it.
 * @returns Undefined for programs that need no interpreter, and for unknown types.
 */
export function runtimeOf(fileName: string, files: ReadonlyMap<string, Uint8Array> = new Map()): Runtime | undefined {
  const fitting = defaults.filter((runtime) => runs(runtime, fileName));
  const scripts = [...files].filter(([name]) => fitting.some((runtime) => runs(runtime, name)));
  const text = scripts.map(([, bytes]) => new TextDecoder().decode(bytes)).join("\n");
  const isNamed = (module: string): boolean => new RegExp(`\\b${module}\\b`).test(text);

  const larger = fitting.filter(({ modules }) => modules?.some(isNamed));
  const extended = larger.find((runtime) => runtime.extends !== undefined && needsBackports(text));
  return extended ?? larger[0] ?? fitting.find(({ modules }) => modules === undefined);
}

function runs({ endings }: Runtime, fileName: string): boolean {
  return endings.some((ending) => fileName.toLowerCase().endsWith(ending));
}

/** Finds an interpreter by name, such as `python`. */
export function findRuntime(name: string): Runtime | undefined {
  return runtimes.find((runtime) => runtime.name === name);
}

const loaded = new Map<string, Promise<LoadedRuntime>>();

/**
 * Loads and caches an interpreter's files.
 *
 * @param keep In Node, a cache directory for unpacked files, shared between processes. Only this user may be able to
 *   write to it.
 * @throws FatalError `RUNTIME_UNKNOWN`, `RUNTIME_DAMAGED`.
 */
export async function loadRuntime(name: string, keep?: string): Promise<LoadedRuntime> {
  const runtime = findRuntime(name);
  if (runtime === undefined) {
    const known = runtimes.map((each) => each.name).join(", ");
    throw new FatalError("RUNTIME_UNKNOWN", `There is no runtime ${name}. Choose one of these: ${known}.`);
  }
  const loading = loaded.get(name) ?? load(runtime, keep);
  loaded.set(name, loading);
  // Let a later call retry.
  loading.catch(() => loaded.delete(name));
  return await loading;
}

async function load(runtime: Runtime, keep: string | undefined): Promise<LoadedRuntime> {
  const files = Object.entries(runtime.files).map(
    async ([name, file]) => [name, await loadFile(runtime, name, file, keep)] as const,
  );
  return { ...runtime, contents: new Map(await Promise.all(files)) };
}

/**
 * Reads one of a runtime's files, current or earlier.
 *
 * @throws FatalError `RUNTIME_DAMAGED`.
 */
export async function loadFile(runtime: Runtime, name: string, file: RuntimeFile, keep?: string): Promise<Uint8Array> {
  try {
    const url = locations[`${runtime.name}/${name}`]?.() as URL;
    return await (url.protocol === "file:" ? unpackFile(url, file, keep) : download(url));
  } catch (cause) {
    throw new FatalError("RUNTIME_DAMAGED", `${name} is missing or damaged. Install Quorate again.`, { cause });
  }
}
