// Which files belong to the repository, and whether they have changed.
import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, globSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { root } from "./workspace.ts";

const IGNORED = /(^|\/)(node_modules|dist|cache|artifacts|coverage|\.git|\.cache|\.quorate)(\/|$)/;

/**
 * Tracked and unignored files, sorted and relative to the root. Without git (in an unpacked archive), the files on
 * disk.
 */
export function repositoryFiles(): readonly string[] {
  const git = spawnSync("git", ["ls-files", "--cached", "--others", "--exclude-standard", "-z"], {
    cwd: root,
    encoding: "utf8",
  });
  const files =
    git.status === 0
      ? git.stdout.split("\0").filter((file) => file !== "")
      : globSync("**/*", { cwd: root, exclude: (path) => IGNORED.test(path), withFileTypes: false });
  return [...new Set(files)].filter((file) => !IGNORED.test(file) && existsSync(join(root, file))).sort();
}

/**
 * Whether a path in a package is test-only: `*.test.ts`, or a file or folder named `test`, `testing` or `fixtures`.
 * These aren't packed, and packed code may not import them.
 */
export function isTestFile(file: string): boolean {
  return /\.test\.m?tsx?$|(^|\/)(test|testing|fixtures)(\/|\.m?tsx?$)/.test(file);
}

/** Hashes the names and contents of files, folders and glob patterns, relative to the root by default. */
export function digestOf(patterns: readonly string[], at: string = root): string {
  const files = globSync(
    patterns.flatMap((pattern) => [pattern, `${pattern}/**/*`]),
    { cwd: at },
  );
  return hashFiles(files, at);
}

/** Like `digestOf`, for plain paths. */
export function hashFiles(files: readonly string[], at: string = root): string {
  const hash = createHash("sha256");
  for (const file of [...new Set(files)].sort()) {
    const path = join(at, file);
    if (statSync(path).isFile()) hash.update(`${file}\0`).update(readFileSync(path)).update("\0");
  }
  return hash.digest("hex");
}
