// Caches compiler and prover output for tests in .cache/made, keyed by a hash of the inputs.
import { hash } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { root } from "../scripts/lib/workspace.ts";

const folder = join(root, ".cache", "made");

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
  const file = join(folder, `${hash("sha256", hashes.join())}.json`);
  if (!existsSync(file)) {
    mkdirSync(folder, { recursive: true });
    writeFileSync(`${file}.${process.pid}`, JSON.stringify(await make()));
    renameSync(`${file}.${process.pid}`, file);
  }
  return JSON.parse(readFileSync(file, "utf8")) as T;
}
