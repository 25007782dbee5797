// One global installation of the packed package, of which each test gets a copy.
import { createHash } from "node:crypto";
import { cpSync, mkdirSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { installWithNpm } from "./install.ts";
import { buildOnce } from "./packed.ts";

/** Builds a folder once per tarball, and copies it, so that a test may change its files. */
export async function copyCached(
  name: string,
  tarball: string,
  target: string,
  build: (folder: string) => unknown,
): Promise<void> {
  const digest = createHash("sha256").update(readFileSync(tarball)).digest("hex");
  cpSync(await buildOnce(name, build, digest), target, { recursive: true, verbatimSymlinks: true });
}

/** Fills a prefix as `npm install --global` does, with the oldest supported npm and Node. */
export function copyInstallation(tarball: string, prefix: string): Promise<void> {
  return copyCached("installed", tarball, prefix, (folder) => {
    mkdirSync(folder, { recursive: true });
    installWithNpm(10, ["--global", "--prefix", folder, tarball], tmpdir());
  });
}
