// Shared by checks and generators: options, findings, and keeping generated files current.
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { pathToFileURL } from "node:url";
import { type ParseArgsConfig, parseArgs } from "node:util";
import { root } from "./workspace.ts";

/** Whether a module is the script that was started. */
export const isMain = (moduleUrl: string): boolean => moduleUrl === pathToFileURL(process.argv[1] ?? "").href;

/** Parses a command's options. `--help` prints the usage and exits. */
export function readOptions<const T extends NonNullable<ParseArgsConfig["options"]>>(usage: string, options: T) {
  const { values, positionals } = parseArgs({
    options: { ...options, help: { type: "boolean" } },
    allowPositionals: true,
  });
  if ("help" in values) {
    console.log(usage);
    process.exit();
  }
  return { positionals, ...(values as ReturnType<typeof parseArgs<{ options: T }>>["values"]) };
}

/**
 * Runs a check if its module is the entry script. Findings go to standard error and set exit code 1. A check that takes
 * a parameter can fix its findings with `--write`.
 */
export async function checkMain(
  moduleUrl: string,
  about: string,
  run: (write: boolean) => readonly string[] | Promise<readonly string[]>,
): Promise<void> {
  if (!isMain(moduleUrl)) return;
  const writes = run.length > 0;
  const usage = `${about}\n\nusage: node ${thisScript()}${writes ? " [--write]" : ""}`;
  const { write } = readOptions(usage, writes ? { write: { type: "boolean" } } : {}) as { readonly write?: boolean };
  const findings = await run(write === true);
  console.log(reportFindings(findings) ? "Nothing found." : `${findings.length} findings`);
}

/** Reports names that a page lists but that don't exist, and vice versa. */
export function compareNames(page: string, named: readonly string[], found: readonly string[]): readonly string[] {
  return [
    ...named.filter((name) => !found.includes(name)).map((name) => `${page}: there is no ${name}`),
    ...found.filter((name) => !named.includes(name)).map((name) => `${page} does not name ${name}`),
  ];
}

/** Prints findings to standard error and sets exit code 1 if there are any. Returns whether there were none. */
export function reportFindings(findings: readonly string[]): boolean {
  for (const finding of findings) console.error(finding);
  if (findings.length > 0) process.exitCode = 1;
  return findings.length === 0;
}

const thisScript = (): string => relative(root, process.argv[1] ?? "");

/**
 * Compares files (relative to the root) with their expected contents, or writes them. Reports each that still differs.
 */
export function keepFiles(
  files: Readonly<Record<string, string>>,
  write: boolean,
  command = `node ${thisScript()} --write`,
): readonly string[] {
  const stale = Object.entries(files).filter(([path, text]) => current(path) !== text);
  if (!write) return stale.map(([path, text]) => `${path} is not current: ${command}\n${summarizeDiff(path, text)}`);
  for (const [path, text] of stale) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
    console.log(`written: ${path}`);
  }
  return [];
}

const current = (path: string): string => (existsSync(join(root, path)) ? readFileSync(join(root, path), "utf8") : "");

/** The first lines to remove from or add to a file. */
function summarizeDiff(path: string, text: string): string {
  const [before, after] = [current(path).split("\n"), text.split("\n")];
  const lines = [
    ...before.filter((line) => !after.includes(line)).map((line) => `  - ${line.trim()}`),
    ...after.filter((line) => !before.includes(line)).map((line) => `  + ${line.trim()}`),
  ];
  return lines.slice(0, 20).join("\n").slice(0, 4_000);
}

/** JSON as it is kept in git: two spaces, bigints as decimal strings, a line feed at the end. */
export function prettyJson(value: unknown): string {
  return `${JSON.stringify(value, (_, member: unknown) => (typeof member === "bigint" ? member.toString() : member), 2)}\n`;
}
