import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { readProgramResult } from "@quorate/core/internal";
import { buildSync } from "esbuild";
import { runPackage } from "../run-package.ts";
import { type PackageOptions, quickjsPackage } from "./build.ts";

/** Runs a script that has to succeed in the sandbox, and returns its output. */
export async function runScript(source: string, options: PackageOptions = {}): Promise<string> {
  const result = await runPackage(quickjsPackage(source, { limits: { fuel: 50_000_000_000 }, ...options }));
  assert.ok(result.kind === "ok", JSON.stringify(result));
  return new TextDecoder().decode(readProgramResult(result.output).output);
}

/** Asserts that a CommonJS script prints the same in the sandbox as in Node. */
export async function assertSameAsNode(source: string, options: PackageOptions = {}): Promise<void> {
  const expected = runInNode(source, options);
  assert.notEqual(expected, "");
  assert.deepEqual((await runScript(source, options)).split("\n"), expected.split("\n"));
}

/** Bundles a script with the installed packages that it imports. */
export function bundleScript(contents: string): string {
  const stdin = { contents, resolveDir: import.meta.dirname };
  const { outputFiles } = buildSync({
    stdin,
    bundle: true,
    write: false,
    format: "iife",
    external: ["node:*", "stream"],
  });
  return outputFiles[0]?.text ?? "";
}

function runInNode(source: string, { files = {}, env }: PackageOptions): string {
  const folder = mkdtempSync(join(tmpdir(), "quorate-compare-"));
  try {
    for (const [name, content] of Object.entries({ ...files, "main.cjs": source })) {
      mkdirSync(dirname(join(folder, name)), { recursive: true });
      writeFileSync(join(folder, name), content);
    }
    const options = { cwd: folder, env: { LC_ALL: "en_US", TZ: "UTC", ...env }, stdio: "pipe" } as const;
    return String(execFileSync(process.execPath, ["main.cjs"], options));
  } finally {
    rmSync(folder, { recursive: true });
  }
}
