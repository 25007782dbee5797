// Runs a project as `../index.ts` does, and adds what only Quorate has: `print`, the global `quorate`, and an export as
// the result. Published rules hashes cover its text.
import type { JavaScriptFile, JavaScriptProject } from "../../types.ts";
import { speedUpBuffer } from "../buffer.ts";
import { createBuiltins } from "../builtins.ts";
import { installConsole } from "../console.ts";
import { type Call, globals, quorate } from "../engine.ts";
import { FileTree } from "../file-tree.ts";
import { installGlobals } from "../index.ts";
import { createLoader } from "../modules.ts";
import { installProcess } from "../process.ts";
import { writeExport } from "./export.ts";
import { installQuorate } from "./globals.ts";
import { Logs } from "./logs.ts";
import { withReadLines } from "./read-lines.ts";

/** A module that hands over its `import()`, which alone can wait for a top-level `await`. */
const IMPORTER = "/.quorate/import.js";
/** How a file asks whether it's the program, to call its own main function. */
const MAIN_CHECK = /\b(require\.main|module\.parent|__quorate\.meta\.main)\b|\bargv\[1\]/;

export function launch(given: JavaScriptProject, args: readonly string[] = quorate.args): void {
  const entry = given.files.find(({ path }) => path === given.entry) as JavaScriptFile;
  const code = [entry.code ?? entry.source].flat().join("\n");
  const project = { ...given, files: [...given.files.filter((file) => file !== entry), ...adaptEntry(entry, code)] };

  speedUpBuffer();
  const print = globals.print as Call;
  const tree = new FileTree(project);
  const getBuiltin = withReadLines(createBuiltins(tree, (file) => loader.createRequire(file)));
  const loader = createLoader(project, tree, getBuiltin);
  let isUnsettled = false;

  const openStdin = (): object => (getBuiltin("fs") as typeof import("node:fs")).createReadStream("", { fd: 0 });
  const loop = installProcess(project, { tree, openStdin, isUnsettled: () => isUnsettled });
  process.argv.splice(2, Infinity, ...args);
  installConsole();
  installGlobals(getBuiltin);

  const logs = new Logs();
  installQuorate(project, { args, tree, logs, getBuiltin }, print);
  if (project.files.some(({ path }) => path.endsWith("/quorate-abi.js"))) logs.holdForWrite();

  const rethrow = (error: unknown): unknown =>
    setImmediate(() => {
      throw error;
    });
  const waitFor = (waiting: Promise<unknown> | undefined): void => {
    isUnsettled = waiting !== undefined;
    waiting?.catch(rethrow).then(() => {
      isUnsettled = false;
    });
  };

  async function readExport(): Promise<unknown> {
    const require = loader.createRequire(entry.path) as NodeJS.Require;
    if (entry.bindings !== undefined) {
      const { exports, reexports } = entry.bindings;
      const hasDefault = [...exports, ...reexports].some(([name]) => name === "default");
      return hasDefault ? (await require(IMPORTER)(entry.path)).default : undefined;
    }

    const exports = require.cache[entry.path]?.exports;
    if (exports?.__esModule === true) return exports.default;
    return typeof exports === "function" ? exports : undefined;
  }

  // Only when nothing is left to do is it known whether the program has printed a result of its own.
  if (!MAIN_CHECK.test(code)) {
    process.once("beforeExit", () => {
      if (!isUnsettled) waitFor(readExport().then((exported) => writeExport(exported, logs, tree)));
    });
  }
  loop.run(() => waitFor(loader.runEntry()));
}

function adaptEntry(entry: JavaScriptFile, code: string): readonly JavaScriptFile[] {
  if (entry.bindings === undefined) return [entry];

  // In a bundle, an ES module holds CommonJS, which asks for other modules by `require`.
  const head = `require=globalThis.require("module").createRequire(${JSON.stringify(encodeURI(entry.path))});`;
  return [
    { ...entry, code: head + code },
    { path: IMPORTER, code: "module.exports=__quorate.import", links: [["import", entry.path, entry.path]] },
  ];
}
