import { engineOf, isSpacedFileName, type Manifest, safeFileNames } from "@quorate/core/internal";
import { languages, runtimeOf } from "@quorate/runtimes/internal";
import type { DraftFile, DraftFiles } from "./draft.ts";

const JAVASCRIPT = /\.[cm]?[jt]s$/i;

/** Tells by its name whether a file holds a table. */
export function isTable({ name }: DraftFile): boolean {
  return /\.(csv|tsv|txt|xlsx|xlsm|ods)$/i.test(name);
}

/** What the editor begins with, by the name that the program gets. */
export const BLANK_PROGRAMS = {
  "program.py": `# What it prints is the result.
import os, sys

def balance(year):
    return round(1000 * 1.05**year, 2)

print("year,balance")
for year in (1, 5, 10, 20):
    print(f"{year},{balance(year)}")

# Logs are only for you.
print("Files:", os.listdir(), file=sys.stderr)
`,
  "program.js": `// What it returns is the result.
export default function ({ files }) {
  // Logs are only for you.
  console.error("Files:", files.names());

  // 1,000 at 5% interest a year.
  return [1, 5, 10, 20].map((year) => ({
    year,
    balance: Math.round(1000 * 1.05 ** year),
  }));
}
`,
} as const;

/** The engine that runs a program, itself or its interpreter. */
export function getEngineName(name: string): Manifest["engine"]["name"] | undefined {
  return JAVASCRIPT.test(name) ? "quickjs" : engineOf(runtimeOf(name)?.program ?? name);
}

/** Whether a program is Python, JavaScript or TypeScript, which get files of any name. */
export function hasLauncher(program: string): boolean {
  return JAVASCRIPT.test(program) || /\.py$/i.test(program);
}

/** The name under which the user's own program finds a file. */
export function getOwnName({ name, givenName = name }: DraftFile, program: string): string {
  return hasLauncher(program) || isSpacedFileName(givenName) ? givenName : name;
}

/** Names the engine or interpreter. A program's imports decide which interpreter it gets. */
export function describeEngine(name: string, files: ReadonlyMap<string, Uint8Array>): string {
  const runtime = runtimeOf(name, files);
  // The preview names Python's version, which a header may choose.
  if (runtime?.endings.includes(".py")) return runtime.title;
  if (runtime !== undefined) return `${runtime.title} ${runtime.version}`;
  return getEngineName(name) === "wasi-p1" ? "WASI preview 1" : "JavaScript";
}

/** Whether a file name belongs to source code rather than a binary. */
export function isSource(name: string): boolean {
  return runtimeOf(name) !== undefined || JAVASCRIPT.test(name);
}

const WASM_MAGIC = [0x00, 0x61, 0x73, 0x6d];
/** Version field of a core module; that of a component differs. */
const CORE_MODULE = [0x01, 0x00, 0x00, 0x00];

/**
 * Why a file can't be the program, if it can't.
 *
 * @returns Undefined when nothing is.
 */
export function findProgramProblem(file: DraftFile): string | undefined {
  if (getEngineName(file.name) === undefined) {
    return `${file.name} can't run here. Use ${languages.map(({ title, endings }) => `${title} (${endings.join(", ")})`).join(", ")} or JavaScript (.js), or a .wasm file compiled for WASI preview 1.`;
  }
  if (isSource(file.name)) {
    return isText(file.bytes) ? undefined : `${file.name} isn't text in UTF-8. Save it as UTF-8, and drop it again.`;
  }
  if (!WASM_MAGIC.every((byte, index) => file.bytes[index] === byte)) {
    return `${file.name} isn't WebAssembly. Compile the program to a module for WASI preview 1.`;
  }
  if (!CORE_MODULE.every((byte, index) => file.bytes[4 + index] === byte)) {
    return `${file.name} is a WebAssembly component. Compile the program to a module for WASI preview 1 (target wasm32-wasip1).`;
  }
  return undefined;
}

/**
 * Adds files to the form, replacing those of the same name. Without a program, the first runnable file becomes it.
 *
 * @returns The form's files, and what a person has to know of the new ones.
 */
export function addFiles(
  files: DraftFiles,
  given: readonly DraftFile[],
): { readonly files: DraftFiles; readonly notices: readonly string[] } {
  const names = safeFileNames(given.map(({ name }) => name));
  const named = given.map((file, index) => ({
    ...(names[index] !== file.name && { givenName: file.name }),
    ...file,
    name: names[index] as string,
  }));
  const replacement = named.find(({ name }) => name === files.program?.name);
  const found = replacement ?? files.program ?? named.find((file) => findProgramProblem(file) === undefined);
  const data = named.filter(({ name }) => name !== found?.name);
  const taken = new Set([...names, ...given.map(({ name }) => name), found?.name]);

  // A batch's inputs stay inputs.
  const each = files.each?.map((old) => data.find((file) => isNamesake(file, old)) ?? old);
  const added = data.filter((file) => !each?.includes(file));
  const kept = files.data.filter(({ name }) => !taken.has(name));

  return {
    files: { ...files, ...(each && { each }), program: found, data: [...kept, ...added] },
    notices: [
      ...(replacement === undefined ? [] : [`${replacement.name} was replaced with the new version.`]),
      ...(found === undefined ? named.flatMap((file) => findProgramProblem(file) ?? []) : []),
      ...data.flatMap((file) =>
        getOwnName(file, found?.name ?? "") === (file.givenName ?? file.name)
          ? []
          : [`${file.givenName} is called ${file.name} here. Your program has to open it by that name.`],
      ),
    ],
  };
}

/** Whether two files were dropped under the same name. */
export function isNamesake(one: DraftFile, other: DraftFile): boolean {
  return (one.givenName ?? one.name) === (other.givenName ?? other.name);
}

/** The text of a file, with normalized line endings. */
export function plainText(bytes: Uint8Array): string {
  return new TextDecoder().decode(bytes).replaceAll("\r\n", "\n").trimEnd();
}

/** Whether bytes are text in UTF-8. */
export function isText(bytes: Uint8Array): boolean {
  try {
    new TextDecoder("utf-8", { fatal: true }).decode(bytes);
    return true;
  } catch {
    return false;
  }
}
