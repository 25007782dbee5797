import { existsSync, realpathSync } from "node:fs";
import { createRequire } from "node:module";
import { delimiter, dirname, join } from "node:path";
import { hasModule } from "@quorate/sandbox/internal";
import { createAbsentModule } from "./absent-modules.ts";
import { IS_MAIN } from "./adapt-entry.ts";
import { isBuiltin } from "./node-builtins.ts";

/** The version decides a bundle's bytes. */
export const ESBUILD_VERSION = "0.28.2";

/** The options of every bundle. */
export const BUNDLE_OPTIONS = {
  format: "esm",
  platform: "browser",
  target: "es2023",
  // For browsers, esbuild would fix NODE_ENV at "development".
  define: { "process.env.NODE_ENV": "process.env.NODE_ENV", "import.meta.main": IS_MAIN } as Record<string, string>,
} as const;

type Hook = (filter: { filter: RegExp; namespace?: string }, answer: (found: { path: string }) => unknown) => void;

/** The part of esbuild's API that is used here. It isn't a dependency, because npm fetches it on first use. */
type Esbuild = {
  readonly version: string;
  build(options: object): Promise<{ readonly outputFiles: readonly [{ readonly text: string }] }>;
  stop(): Promise<void>;
};

/**
 * Bundles with a rule that esbuild's command line can't state: only Node's exact names are its modules, so `buffer/` is
 * an npm package. A module that the sandbox lacks gets a stand-in.
 *
 * @param entry - An absolute path.
 * @param searchPath - A `PATH` that has esbuild.
 */
export async function bundleExactly(entry: string, searchPath: string): Promise<string> {
  const esbuild = loadEsbuild(searchPath);
  try {
    const { outputFiles } = await esbuild.build({
      ...BUNDLE_OPTIONS,
      entryPoints: [entry],
      absWorkingDir: dirname(entry),
      bundle: true,
      write: false,
      outfile: "program.js",
      logLevel: "error",
      plugins: [{ name: "node-modules", setup: resolveNodeModules }],
    });
    return outputFiles[0].text;
  } finally {
    await esbuild.stop();
  }
}

function resolveNodeModules({ onResolve, onLoad }: { onResolve: Hook; onLoad: Hook }): void {
  onResolve({ filter: /^[\w:/]+$/ }, ({ path }) => {
    if (hasModule(path)) return { path, external: true };
    if (!isBuiltin(path)) return undefined;
    return { path: path.replace(/^node:/, ""), namespace: "absent" };
  });
  onLoad({ filter: /./, namespace: "absent" }, ({ path }) => ({ contents: createAbsentModule(path) }));
}

function loadEsbuild(searchPath: string): Esbuild {
  const commands = searchPath.split(delimiter).map((folder) => join(folder, "esbuild"));
  for (const command of commands.filter((path) => existsSync(path))) {
    const esbuild = createRequire(realpathSync(command))("esbuild") as Esbuild;
    if (esbuild.version === ESBUILD_VERSION) return esbuild;
  }
  throw new Error(`npm didn't provide esbuild ${ESBUILD_VERSION}`);
}
