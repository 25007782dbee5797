// Keeps the output of solc and snarkjs for tests in the build cache.
import { hash } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { buildCached } from "../scripts/build/cache.ts";
import { root } from "../scripts/lib/workspace.ts";

/**
 * Runs `make`, unless it already ran with the same inputs and dependencies.
 *
 * @param inputs - Everything in the repository that the result depends on.
 * @param make - Returns a JSON-serializable value.
 */
export async function madeOnce<T>(inputs: readonly (string | Uint8Array)[], make: () => T | Promise<T>): Promise<T> {
  const hashes = [readFileSync(join(root, "package-lock.json")), String(make), ...inputs].map((each) =>
    hash("sha256", each),
  );
  const entry = await buildCached("fixture", hashes, async (folder) => {
    writeFileSync(join(folder, "value.json"), JSON.stringify(await make()));
  });
  return JSON.parse(readFileSync(join(entry, "value.json"), "utf8")) as T;
}
