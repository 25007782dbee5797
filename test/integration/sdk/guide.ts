import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { TestContext } from "node:test";
import { promisify } from "node:util";
import { startRelayMarket } from "./relay-market.ts";

const guides = ["sdk.md", "sdk-steps.md"].map((name) => new URL(`../../../docs/integrate/${name}`, import.meta.url));

/** What each example of the guide prints. Three providers ask 0.9 each, and the settlement fee is 5% of 1. */
export const EXAMPLES = {
  "first-job.mjs": /^42, for 2\.75 \w+$/m,
  "ethers.mjs": /Ada[\s\S]*13\.75/,
  "confirm.mjs": /^at most [\d.]+ \w+, or 6 \w+ with a second panel$[\s\S]*^opened$[\s\S]*^42, verified: true$/m,
  "batch.mjs": /^\[ '4', '9', '16' \] \[\]$/m,
  "series.mjs": /^\[ '2026-01' \]$/m,
  "steps.mjs": /^accepted\n42$/m,
} as const;

/** The files of the guide: the code blocks that follow `<!-- example: NAME -->`. */
export async function readExamples(): Promise<ReadonlyMap<string, string>> {
  const texts = await Promise.all(guides.map((guide) => readFile(guide, "utf8")));
  const blocks = texts.join("\n").matchAll(/^<!-- example: (\S+) -->\n```\w+\n([\s\S]*?\n)```$/gm);
  return new Map(Array.from(blocks, ([, name = "", code = ""]) => [name, code]));
}

/**
 * Runs examples of the SDK's guide as they're printed, and checks what they print.
 *
 * @param options - `isScoped` imports the separate packages, such as `@quorate/sdk`.
 */
export async function runExamples(
  t: TestContext,
  names: readonly (keyof typeof EXAMPLES)[],
  { folder, node, isScoped = false }: { readonly folder: string; readonly node: string; readonly isScoped?: boolean },
): Promise<void> {
  const { network, privateKey, stop } = await startRelayMarket();
  t.after(stop);
  await writeFile(join(folder, "network.json"), JSON.stringify(network));
  await writeFile(join(folder, "2026-01.csv"), "group,amount\nAda,7.5\n");
  for (const [name, code] of await readExamples())
    await writeFile(join(folder, name), isScoped ? code.replaceAll('from "quorate/', 'from "@quorate/') : code);
  const env = { ...process.env, PRIVATE_KEY: privateKey, QUORATE_HOME: join(folder, "home") };
  for (const name of names) {
    const { stdout } = await promisify(execFile)(node, [name], { cwd: folder, env, signal: t.signal });
    assert.match(stdout, EXAMPLES[name]);
  }
}
