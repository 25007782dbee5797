import { AssertionError } from "node:assert";
import { readFile } from "node:fs/promises";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import type { Package } from "@quorate/core";

/** A realistic job, with a way to check its result. */
export type DemoProgram = {
  /** Short and stable, for command lines. */
  readonly name: string;
  /** A one-line title. */
  readonly title: string;
  /** What it computes, on what data, with what program. */
  readonly description: string;
  /** Builds the package from the installed program and data. */
  build(): Promise<Package>;
  /** The expected result, computed from the same data by independent code. */
  expected(): Promise<unknown>;
  /** Compares a job's output with {@link expected}. */
  check(output: Uint8Array): Promise<CheckResult>;
};

export type CheckResult = {
  readonly ok: boolean;
  /** The result, or how it differs, in one line. */
  readonly summary: string;
};

/**
 * Turns assertions into a check result.
 *
 * @param compare - Returns the summary, or throws an `AssertionError` if the result differs.
 */
export async function runCheck(compare: () => Promise<string>): Promise<CheckResult> {
  try {
    return { ok: true, summary: await compare() };
  } catch (error) {
    // Invalid JSON or UTF-8 is a wrong result too.
    if (error instanceof AssertionError || error instanceof SyntaxError || error instanceof TypeError) {
      return { ok: false, summary: error.message.split("\n", 1)[0] ?? "" };
    }
    throw error;
  }
}

const require = createRequire(import.meta.url);

/** Reads a file from the `data` folder of `vega-datasets`. */
export async function readDataset(name: string): Promise<Uint8Array> {
  // The package only exports `build/index.js`, and the data is next to that folder.
  const folder = dirname(dirname(require.resolve("vega-datasets")));
  return new Uint8Array(await readFile(join(folder, "data", name)));
}

/** Reads a file from an installed package, such as `some-package/program.wasm`. */
export async function readInstalled(specifier: string): Promise<Uint8Array> {
  return new Uint8Array(await readFile(require.resolve(specifier)));
}
