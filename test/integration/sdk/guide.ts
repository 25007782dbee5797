import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { TestContext } from "node:test";
import { promisify } from "node:util";
import { fileKeyStore } from "@quorate/sdk/node";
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

/** Runs a program that does what the guide of the first releases showed, and checks what it prints. */
export async function runReleasedExample(t: TestContext, folder: string, node: string, program: string): Promise<void> {
  const { network, providers, privateKey, stop } = await startRelayMarket();
  t.after(stop);
  const keyStore = join(folder, "jobs");
  const trust = { version: 1, allow: providers.map((provider) => ({ provider })) };
  const settings = { ...network, rpcUrl: network.rpc?.[0], privateKey, price: "1", keyStore, trust };
  await writeFile(join(folder, "settings.json"), JSON.stringify(settings));
  await writeFile(join(folder, "request.mjs"), program);
  const { stdout } = await promisify(execFile)(node, ["request.mjs", "settings.json"], {
    cwd: folder,
    signal: t.signal,
  });
  const [record] = await fileKeyStore({ directory: keyStore }).list();
  assert.match(stdout, new RegExp(`^requested ${record?.jobId}, at most \\d+ base units$`, "m"));
  assert.equal(stdout.match(/asks 900000: the provider is on the allow list/g)?.length, 3);
  assert.match(stdout, /^accepted: seat opened, seat opened, seat opened$/m);
  assert.match(stdout, /^result: 42$/m);
}
