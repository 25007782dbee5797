// Everything that users install, built once from each state of the sources for all tests of it.
import assert from "node:assert/strict";
import { cpSync, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { isMain } from "../../../scripts/lib/check.ts";
import { digestOf, repositoryFiles } from "../../../scripts/lib/files.ts";
import { root } from "../../../scripts/lib/workspace.ts";
import { packPackages } from "../../../scripts/pack.ts";
import { installWithNpm, publish, run } from "./install.ts";

let sourcesDigest: string | undefined;

/** A hash of everything that goes into the packages. */
function digestSources(): string {
  const isLeftOut =
    /^(\.ci|\.github|bench|test(?!\/contracts\/harness|\/vectors\/answers|\/integration\/pack\/(packed|install)\.ts))\/|\.test\.ts$/;
  sourcesDigest ??= digestOf(repositoryFiles().filter((file) => !isLeftOut.test(file)));
  return sourcesDigest;
}

/** Fills a folder below `.cache`, unless that was done from inputs with the same hash. */
export async function buildOnce(
  name: string,
  build: (folder: string) => unknown,
  digest: string = digestSources(),
): Promise<string> {
  const kept = join(root, ".cache", name);
  const key = digest.slice(0, 16);
  const folder = join(kept, key);
  if (!existsSync(folder)) {
    const draft = `${folder}.${process.pid}`;
    await build(draft);
    for (const old of readdirSync(kept).filter((each) => each !== key && !each.includes(".")))
      rmSync(join(kept, old), { recursive: true, force: true });
    publish(draft, folder);
  }
  return folder;
}

/**
 * Packs all packages.
 *
 * @returns the tarballs by the names of their packages, as `@quorate/core`. The slim file is `slim`.
 */
export async function packOnce(): Promise<Readonly<Record<string, string>>> {
  const folder = await buildOnce("packed", packPackages);
  // `quorate-core-0.2.0.tgz` is @quorate/core, and `quorate-0.2.0.tgz` the command line.
  return Object.fromEntries(
    readdirSync(folder).map((file) => [
      file
        .replace("quorate-slim", "slim")
        .replace(/^quorate-(?=\D)/, "@quorate/")
        .replace(/-\d+\.\d+\.\d+.*$/, ""),
      join(folder, file),
    ]),
  );
}

/** The flags with which the manual installs from git. */
export function readInstallFlags(scope: "global" | "project"): readonly string[] {
  const page = readFileSync(join(root, "docs/start/install.md"), "utf8");
  const lines = Array.from(page.matchAll(/^npm install (.*) git\+file:/gm), ([, flags = ""]) => flags.split(" "));
  return lines.find((flags) => flags.includes("-g") === (scope === "global")) ?? assert.fail(`no ${scope} install`);
}

/** Commits the files in a folder to a new repository, and returns its URL for npm. */
export function commitAll(repository: string): string {
  run("git", ["init", "--quiet"], repository);
  // npm clones it three times and then discards it, so compression would cost more than the rest of a clone.
  for (const setting of ["core.compression", "pack.window"]) run("git", ["config", setting, "0"], repository);
  run("git", ["add", "--all"], repository);
  const author = ["-c", "user.name=test", "-c", "user.email=test@localhost"];
  run("git", [...author, "commit", "--quiet", "--message", "test"], repository);
  return `git+${pathToFileURL(repository)}`;
}

/**
 * Has the oldest npm and Node build and install a repository with the files of this checkout, outside of it, and keeps
 * a copy.
 */
function installFromGit(copy: string): void {
  const folder = mkdtempSync(join(tmpdir(), "quorate from git "));
  try {
    const [repository, prefix] = [join(folder, "repository"), join(folder, "global")];
    const files = run("git", ["ls-files", "--cached", "--others", "--exclude-standard", "-z"], root).split("\0");
    for (const file of files.filter((name) => name !== "" && existsSync(join(root, name))))
      cpSync(join(root, file), join(repository, file));
    installWithNpm(10, [...readInstallFlags("global"), "--prefix", prefix, commitAll(repository)], folder);
    cpSync(prefix, copy, { recursive: true, verbatimSymlinks: true });
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/**
 * Puts the command line into a folder as npm installs it from git.
 *
 * @param prefix - As for `npm install --global`.
 */
export async function copyGitInstallation(prefix: string): Promise<void> {
  cpSync(await buildOnce("from-git", installFromGit), prefix, { recursive: true, verbatimSymlinks: true });
}

if (isMain(import.meta.url)) {
  if (process.argv.includes("--git")) await buildOnce("from-git", installFromGit);
  else console.log(Object.keys(await packOnce()).join("\n"));
}
