import assert from "node:assert/strict";
import { argumentsOf, findProgram, type Program } from "@quorate/programs";
import { newestEngine, type RunResult, runPackage } from "@quorate/sandbox/internal";

/** Default limits of the command line and the web app. */
const limits = { fuel: 10_000_000_000, memoryBytes: 268_435_456, outputBytes: 4_194_304, wallTimeMs: 60_000 };

/**
 * Runs a ready program on a table as providers do, and returns its result or error message.
 *
 * @param table - The file's text, or several files by name.
 * @param settings - As `name=value`.
 */
export async function run(
  name: string,
  table: string | Readonly<Record<string, string>>,
  ...settings: readonly string[]
): Promise<string> {
  const result = await runProgram(name, table, ...settings);
  if (result.kind === "ok") return new TextDecoder().decode(result.output);
  assert.ok(result.kind === "failed" && result.exitCode === 1, JSON.stringify(result));
  return result.diagnostics.trim();
}

/** Like {@link run}, with the sandbox's whole result. */
export async function runProgram(...[name, table, ...settings]: Parameters<typeof run>): Promise<RunResult> {
  const program = findProgram(name);
  assert.ok(program !== undefined);
  const encoder = new TextEncoder();
  const texts = {
    "program.js": await program.source(),
    ...(typeof table === "string" ? { "table.csv": table } : table),
  };
  const files = new Map(Object.entries(texts).map(([file, text]) => [file, encoder.encode(text)]));
  const engine = newestEngine("quickjs");
  const manifest = { version: 1, engine, program: "program.js", args: settings, env: {}, limits } as const;
  return await runPackage({ manifest, files });
}

/** Like {@link run}, for a run that has to give a result. */
export async function getResult<Result = Record<string, unknown>>(...given: Parameters<typeof run>): Promise<Result> {
  const text = await run(...given);
  assert.ok(text.startsWith("{"), text);
  return JSON.parse(text) as Result;
}

/** The settings of a program's example. */
export function exampleSettings({ example }: Program): readonly string[] {
  return argumentsOf(example.options);
}
