import { cpSync, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join, resolve } from "node:path";
import { FatalError, shellWord } from "@quorate/core/internal";
import { isFolder } from "@quorate/core/internal/node";
import { isCheckout } from "../checkout.ts";
import type { Context } from "../framework/context.ts";
import { getInstallation } from "../parts.ts";
import { packInstallation } from "./pack-installation.ts";

/** The project's .gitignore. Templates can't have one, because npm leaves it out of packages. */
const IGNORED = [
  "node_modules",
  ".env",
  ".quorate",
  "artifacts",
  "broadcast",
  "cache",
  "certificates",
  "decisions",
  "out",
];
/** A new repository, or a folder where the local market runs, counts as empty. */
const HARMLESS = [".git", ".quorate", ".DS_Store"];

/**
 * Copies a template, with this very package as its dependency, since no registry has it.
 *
 * @throws FatalError `FILE_EXISTS`, `PACK_FAILED`
 */
export async function createProject({ output, signal }: Context, template: string, path: string): Promise<void> {
  const folder = resolve(path);
  requireEmpty(folder);

  const { root } = getInstallation();
  const draft = mkdtempSync(join(tmpdir(), "quorate-create-"));
  try {
    const project = join(draft, "project");
    const filter = (file: string): boolean => !IGNORED.includes(basename(file));
    cpSync(join(root, "examples", template), project, { recursive: true, filter });
    writeFileSync(join(project, ".gitignore"), IGNORED.map((name) => `/${name}\n`).join(""));

    const work = isCheckout(root) ? "building quorate, which can take a minute" : "packing quorate for the project";
    output.progress(work);
    addDependency(project, await packInstallation(root, draft, signal));

    // Packing takes a while.
    requireEmpty(folder);
    for (const name of readdirSync(project))
      cpSync(join(project, name), join(folder, name), { recursive: true, force: false, errorOnExist: true });
  } finally {
    rmSync(draft, { recursive: true, force: true });
  }

  output.result({ template, folder }, [
    `Created the ${template} project. Commit its vendor folder too, which holds this version of quorate.`,
    "Install it, then follow its README.md:",
    `  cd ${shellWord(path)}`,
    "  npm install",
  ]);
}

function requireEmpty(folder: string): void {
  if (!existsSync(folder)) return;
  if (isFolder(folder) && readdirSync(folder).every((name) => HARMLESS.includes(name))) return;

  throw new FatalError("FILE_EXISTS", `${folder} already exists, and isn't an empty folder. Choose a new one.`);
}

function addDependency(project: string, tarball: string): void {
  const vendored = `vendor/${basename(tarball)}`;
  cpSync(tarball, join(project, vendored));

  const file = join(project, "package.json");
  const manifest = JSON.parse(readFileSync(file, "utf8")) as { dependencies: Record<string, string> };
  manifest.dependencies.quorate = `file:${vendored}`;
  writeFileSync(file, `${JSON.stringify(manifest, undefined, 2)}\n`);
}
