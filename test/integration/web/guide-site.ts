import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { root } from "../../../scripts/lib/workspace.ts";

export type GuideSite = { readonly url: string; stop(): Promise<void> };

/**
 * Runs the guide's `site.mjs` on this checkout's packages.
 *
 * @param settings - The `site.json` that the local market writes.
 * @throws Error with its output if it exits.
 */
export async function startGuideSite(settings: string, port: number): Promise<GuideSite> {
  const guide = readFileSync(join(root, "docs/integrate/receipts.md"), "utf8");
  const sample = guide.split("<!-- example: site.mjs -->\n")[1]?.match(/^```js\n([\s\S]*?)\n```$/m)?.[1];
  assert.ok(sample !== undefined, "the guide has a sample site.mjs");
  // Below the repository, so that it finds its packages.
  mkdirSync(join(root, ".cache"), { recursive: true });
  const folder = mkdtempSync(join(root, ".cache", "site-"));
  writeFileSync(join(folder, "site.mjs"), sample.replaceAll('"quorate/', '"@quorate/'));
  const child = spawn(process.execPath, [join(folder, "site.mjs"), settings, String(port)]);
  const ended = new Promise<void>((resolve) => child.once("close", () => resolve()));
  const stop = async (): Promise<void> => {
    child.kill();
    await ended;
    rmSync(folder, { recursive: true, force: true });
  };
  let printed = "";
  const url = await new Promise<string | undefined>((resolve) => {
    const hear = (chunk: Buffer): void => {
      printed += chunk.toString();
      const [address] = /^http:\/\/\S+$/m.exec(printed) ?? [];
      if (address !== undefined) resolve(address);
    };
    child.stdout.on("data", hear);
    child.stderr.on("data", hear);
    void ended.then(() => resolve(undefined));
  });
  if (url !== undefined) return { url, stop };
  await stop();
  throw new Error(`The site of the guide ended: ${printed}`);
}
