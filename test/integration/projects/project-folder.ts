import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import type { TestContext } from "node:test";
import { encodePackage, readProgramResult } from "@quorate/core/internal";
import { runPackage } from "@quorate/sandbox";
import { checkPreview } from "@quorate/sdk/internal";
import { loadProgram, type ProgramSource } from "@quorate/sdk/node";

/** Contents by path. A path that ends in a slash is a folder. */
export type Files = Readonly<Record<string, string | { readonly link: string }>>;

export const SITE_PACKAGES = ".venv/lib/python3.12/site-packages";

const started = process.cwd();

/** Writes a project into a new folder, and makes that the working directory until the test ends. */
export function enterProject(t: TestContext, files: Files): string {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), "quorate-project-")));
  t.after(() => {
    process.chdir(started);
    rmSync(folder, { recursive: true, force: true });
  });

  const project = join(folder, "project");
  mkdirSync(join(project, ".git"), { recursive: true });
  process.chdir(project);
  writeFiles(files);
  return project;
}

export function writeFiles(files: Files): void {
  for (const [path, content] of Object.entries(files)) {
    mkdirSync(path.endsWith("/") ? path : dirname(path), { recursive: true });
    if (typeof content !== "string") symlinkSync(content.link, path);
    else if (!path.endsWith("/")) writeFileSync(path, content);
  }
}

/** All that leaves this computer. */
export async function readSent(source: ProgramSource): Promise<string> {
  return Buffer.from(encodePackage(await loadProgram(source))).toString();
}

/** Runs a project as a job's preview does, with its check. */
export async function preview(source: ProgramSource) {
  const pkg = await loadProgram(source);
  const { result, warning } = await checkPreview({ pkg, result: await runPackage(pkg) }, { run: runPackage });
  if (result.kind === "report") throw new Error(result.detail);

  const { output, files } = readProgramResult(result.kind === "ok" ? result.output : new Uint8Array());
  return {
    exitCode: result.kind === "ok" ? 0 : result.exitCode,
    text: Buffer.from(output).toString(),
    files: Object.fromEntries([...files].map(([name, bytes]) => [name, Buffer.from(bytes).toString()])),
    errors: result.diagnostics,
    warnings: [...(pkg.notes ?? []), warning ?? ""].join("\n").trim(),
  };
}

export function runNode(
  program: string,
  ...args: string[]
): { readonly exitCode: number | null; readonly text: string } {
  const { status, stdout } = spawnSync(process.execPath, [program, ...args], { encoding: "utf8", env: {} });
  return { exitCode: status, text: stdout };
}

/** The files of a distribution in `.venv`, with the metadata that pip would write. */
export function installInVenv(name: string, files: Readonly<Record<string, string>>, requires: string[] = []): Files {
  const metadata = [`Name: ${name}`, "Version: 1.0", ...requires.map((each) => `Requires-Dist: ${each}`)];
  const all = {
    ...files,
    [`${name}-1.0.dist-info/METADATA`]: `${metadata.join("\n")}\n`,
    // As pip writes it: with CRLF, and not starting with a package's file.
    [`${name}-1.0.dist-info/RECORD`]: ["../../../bin/tool", ...Object.keys(files), ""].join(",,\r\n"),
  };
  const placed = Object.entries(all).map(([path, text]) => [`${SITE_PACKAGES}/${path}`, text]);
  return { ".venv/pyvenv.cfg": "", ...Object.fromEntries(placed) };
}
