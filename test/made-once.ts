// What compilers and provers make for tests, kept in .cache/made under a hash of all that it's made from.
import { hash } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { root } from "../scripts/lib/workspace.ts";

const folder = join(root, ".cache", "made");

/**
 * Makes something, unless that was done from the same inputs with the same dependencies installed.
 *
 * @param inputs - All of this repository that the outcome depends on.
 * @param make - Returns what JSON can hold.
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
