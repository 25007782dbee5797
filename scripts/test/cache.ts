// Remembers which checks passed, by the hash of their inputs. Tests are never cached.
import { createHash, hash } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { repositoryFiles } from "../lib/files.ts";
import { root } from "../lib/workspace.ts";
import type { Command } from "./step.ts";

/** Inputs of every check: the scripts, and the root's settings and lockfile. */
const COMMON = /^scripts\/|^[^/]+(?<!\.md)$/;

/** Where files are found and results kept; tests pass their own. */
export type Repository = { readonly root: string; listFiles(): readonly string[] };

const thisRepository: Repository = { root, listFiles: repositoryFiles };

function hashInputs({ argv, inputs = [] }: Command, repository: Repository): string {
  const digest = createHash("sha256").update(JSON.stringify([process.version, argv]));
  for (const file of repository.listFiles()) {
    if (COMMON.test(file) || inputs.some((prefix) => file.startsWith(prefix)))
      digest.update(`${file}\0${hash("sha256", readFileSync(join(repository.root, file)))}`);
  }
  return digest.digest("hex");
}

/**
 * Runs a check, which returns whether it passed, unless it passed before with the same inputs. Returns whether it was
 * run.
 */
export async function runUnlessCached(
  command: Command,
  check: () => Promise<boolean>,
  repository: Repository = thisRepository,
): Promise<boolean> {
  const folder = join(repository.root, ".cache", "checks");
  const key = command.inputs && hashInputs(command, repository);
  if (key !== undefined && existsSync(join(folder, key))) return false;
  // The check may not have seen a file that was saved while it ran.
  if ((await check()) && key !== undefined && key === hashInputs(command, repository)) {
    mkdirSync(folder, { recursive: true });
    writeFileSync(join(folder, key), `${command.name}\n`);
  }
  return true;
}
