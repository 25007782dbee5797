import assert from "node:assert/strict";
import { isQuorateError, type Package, utf8 } from "@quorate/core/internal";
import { findProgram, settingsOf } from "@quorate/programs/internal";
import { newestEngine, runPackage } from "@quorate/sandbox/internal";
import type { FileReport } from "@quorate/sdk/internal/node";
import { Command } from "commander";
import { parseTableOptions } from "../../../packages/cli/src/input/table-options.ts";
import { withPackageOptions } from "../../../packages/cli/src/job/request/options.ts";
import { FLAG_SPELLING } from "../../../packages/cli/src/package/package-options.ts";
import { withPreparedTables } from "../../../packages/sdk/src/load/ready-tables.ts";

const limits = { fuel: 10_000_000_000, memoryBytes: 268_435_456, outputBytes: 4_194_304, wallTimeMs: 60_000 };

/**
 * What `quorate job preview` makes of a table: the program's result, or a refusal with the options that it suggests.
 */
export type Outcome =
  | { readonly result: string; readonly sent: Uint8Array; readonly report: FileReport | undefined }
  | {
      readonly refusal: string;
      readonly advice: readonly (readonly [flag: string, value: string])[];
      /** The flags that confirm its guessed roles, if nothing else is open. */
      readonly confirming?: readonly string[];
    };

const results = new Map<string, Promise<{ readonly isOk: boolean; readonly text: string }>>();

/**
 * Reads a file as the command line does without a terminal, and runs a ready program on it.
 *
 * @param flags - As typed after the file.
 */
export async function preview(
  name: string,
  file: string | Uint8Array,
  settings: readonly string[] = [],
  flags: readonly string[] = [],
): Promise<Outcome> {
  const program = findProgram(name) ?? assert.fail(name);
  const options = withPackageOptions(new Command().exitOverride()).parse(flags, { from: "user" }).opts();
  const manifest = {
    version: 1,
    engine: newestEngine("quickjs"),
    program: "p.js",
    args: settings,
    env: {},
    limits,
  } as const;
  const files = new Map([
    ["p.js", utf8(await program.source())],
    ["table.csv", typeof file === "string" ? utf8(file) : file],
  ]);
  try {
    const table = { ...parseTableOptions(options), columns: settingsOf(options.column ?? []) };
    const pkg = await withPreparedTables({ manifest, files }, program, { table }, { spelling: FLAG_SPELLING });
    const sent = pkg.files.get("table.csv") as Uint8Array;
    // Most variants of a table reach the program as the same bytes.
    const key = JSON.stringify([name, pkg.manifest.args, Buffer.from(sent).toString("latin1")]);
    if (!results.has(key)) results.set(key, run(pkg));
    const { isOk, text } = await (results.get(key) ?? assert.fail());
    return isOk ? { result: text, sent, report: pkg.tables?.[0] } : { refusal: text, advice: [] };
  } catch (error) {
    if (!isQuorateError(error)) throw error;
    const advice = Array.from(
      error.message.matchAll(/^ {2}(--[a-z-]+) (?:'([^']*)'|(\S+))/gm),
      ([, flag = "", quoted, bare = ""]) => [flag, quoted ?? bare] as const,
    );
    const [shortcut = ""] = /Or just add .*/.exec(error.message) ?? [];
    const confirming = [...shortcut.matchAll(/--column '([^']*)'/g)].flatMap(([, role = ""]) => ["--column", role]);
    // The order of unnamed ranks is a question of its own, which naming each rank answers.
    const ranks = error.message.includes("best choice") ? JSON.parse(String(error.details?.mapping)).columns : {};
    confirming.push(...Object.entries(ranks).flatMap(([rank, column]) => ["--column", `${rank}=${column}`]));
    return { refusal: error.message, advice, confirming };
  }
}

async function run({ manifest, files }: Package): Promise<{ readonly isOk: boolean; readonly text: string }> {
  const result = await runPackage({ manifest, files });
  if (result.kind !== "ok") return { isOk: false, text: "diagnostics" in result ? result.diagnostics : result.kind };
  const text = Buffer.from(result.output).toString();
  return { isOk: true, text: text.includes("\ufffd") ? Buffer.from(result.output).toString("hex") : text };
}
