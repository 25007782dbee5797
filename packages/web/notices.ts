// Vite lists the npm packages that it bundles. It can't see what the interpreters and the JavaScript engine contain.
import { appendFileSync, globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { Plugin } from "vite";

/** The app's *Licenses* page. */
export const LICENSES_PAGE: string = "licences.md";

const INTRODUCTION = `# Interpreters

JavaScript runs on QuickJS, which is listed above as @jitl/quickjs-wasmfile-release-sync, with the sandbox's libraries.
The folders python and python-pandas are Python 3.11.`;

const packages = join(import.meta.dirname, "..");

function readFiles(folder: string, pattern: string): readonly (readonly [string, string])[] {
  const cwd = join(packages, folder);
  const files = globSync(pattern, { cwd }).sort();
  return files.map((file) => [file, readFileSync(join(cwd, file), "utf8")]);
}

function listNotices(): readonly string[] {
  const interpreters = readFiles("runtimes/runtimes", "*/LICENSE").map(([file, text]) => `## ${file}\n\n${text}`);

  // Each generated file opens with the notices of the libraries in it.
  const libraries = readFiles("sandbox/src/generated", "*.ts").flatMap(([file, code]) => {
    const [, text] = /^\/\*!\n(.*?)^\*\//ms.exec(code) ?? [];
    return text === undefined ? [] : [`## The sandbox's ${file}\n\n${text}`];
  });
  return [...interpreters, ...libraries];
}

/** Adds the notices of the interpreters, and of the libraries that programs can use, to the *Licenses* page. */
export const interpreterNotices: Plugin = {
  name: "interpreter-notices",
  writeBundle({ dir = "" }) {
    appendFileSync(join(dir, LICENSES_PAGE), `\n${INTRODUCTION}\n\n${listNotices().join("\n")}`);
  },
};
