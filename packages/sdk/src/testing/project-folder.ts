import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import type { TestContext } from "node:test";

/** Contents by path. A path that ends in a slash is a folder. */
export type ProjectFiles = Readonly<Record<string, string | { readonly link: string }>>;

export const PRIVATE_KEY = "-----BEGIN PGP PRIVATE KEY BLOCK-----";

/** Writes a project into a new folder, and makes that the working directory until the test ends. */
export function enterProject(t: TestContext, files: ProjectFiles): string {
  const started = process.cwd();
  const folder = realpathSync(mkdtempSync(join(tmpdir(), "quorate-project-")));
  t.after(() => {
    process.chdir(started);
    rmSync(folder, { recursive: true, force: true });
  });

  const project = join(folder, "project");
  mkdirSync(join(project, ".git"), { recursive: true });
  process.chdir(project);

  for (const [path, content] of Object.entries(files)) {
    mkdirSync(path.endsWith("/") ? path : dirname(path), { recursive: true });
    if (typeof content !== "string") symlinkSync(content.link, path);
    else if (!path.endsWith("/")) writeFileSync(path, content);
  }
  return project;
}
