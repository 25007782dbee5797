// Runs a project as `node` would in its folder. `scripts/generate.ts` bundles this folder into the launcher, which is
// part of each project's program, so published rules hashes cover its text.
import type { JavaScriptProject } from "../types.ts";
import { speedUpBuffer } from "./buffer.ts";
import { createBuiltins } from "./builtins.ts";
import { installConsole } from "./console.ts";
import { define, globals } from "./engine.ts";
import { FileTree } from "./file-tree.ts";
import { createLoader } from "./modules.ts";
import { installProcess } from "./process.ts";
import { createUnsupported } from "./unsupported.ts";

export function launch(project: JavaScriptProject): void {
  speedUpBuffer();
  const tree = new FileTree(project);
  const getBuiltin = createBuiltins(tree, (file) => loader.createRequire(file));
  const loader = createLoader(project, tree, getBuiltin);
  let isUnsettled = false;

  const openStdin = (): object => (getBuiltin("fs") as typeof import("node:fs")).createReadStream("", { fd: 0 });
  const loop = installProcess(project, { tree, openStdin, isUnsettled: () => isUnsettled });
  installConsole();
  installGlobals(getBuiltin);

  loop.run(() => {
    const waiting = loader.runEntry();
    isUnsettled = waiting !== undefined;

    const rethrow = (error: unknown): unknown =>
      setImmediate(() => {
        throw error;
      });
    waiting?.catch(rethrow).then(() => {
      isUnsettled = false;
    });
  });
}

export function installGlobals(getBuiltin: (name: string) => object): void {
  for (const name of ["module", "exports", "__dirname", "__filename", "self", "print"]) delete globals[name];

  // The engine's own libraries ask for each other by it, some with a trailing slash. Its `require` could run data files.
  define(globalThis, "require", (name: string) => getBuiltin(name.replace(/\/$/, "")));
  define(globalThis, "fetch", createUnsupported("fetch"));
  // Libraries for terminals make one as they load.
  define(
    Intl,
    "Segmenter",
    class {
      segment = createUnsupported("Intl.Segmenter");
    },
  );
  define(Error, "captureStackTrace", (target: object) => define(target, "stack", new Error().stack));
}
