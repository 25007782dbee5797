// Runs a script that is a file of its package. It's compiled here, so that what a reader sees is what has run.
import type { compileModule } from "../../compile/compile-module.ts";
import { compileSimple, type SimpleModule } from "../../compile/compile-simple.ts";
import { decodeName } from "../../file-names.ts";
import type { JavaScriptFile } from "../../types.ts";
import { quorate } from "../engine.ts";
import { decodeText } from "../file-tree.ts";
import { launch as launchProject } from "./launch.ts";

/** As a project's first file has, so that its lines stand out in a stack trace. */
const LINE_OFFSET = 100_000;

/** @param compiler The text of an expression that has {@link compileModule}. */
export function launch(compiler: string): void {
  const [script = "", ...args] = quorate.args;
  let compileFully: typeof compileModule | undefined;

  function compile(name: string): SimpleModule {
    const text = decodeText(quorate.files.bytes(name));
    const simple = compileSimple(name, text);
    if (simple !== undefined) return simple;

    compileFully ??= new Function(`return ${compiler}`)().compileModule as typeof compileModule;
    return compileFully(name, text);
  }

  /** A batch's tasks can bring many modules, of which each loads few. */
  function describe(name: string): JavaScriptFile {
    let compiled: SimpleModule | undefined;
    const get = (): SimpleModule => (compiled ??= compile(name));
    return {
      path: `/project/${decodeName(name)}`,
      lineOffset: name === script ? LINE_OFFSET : undefined,
      get code() {
        return get().code;
      },
      get bindings() {
        return get().bindings;
      },
    };
  }

  // An encoded name could stand for the script's, and readers may not see that file.
  const modules = quorate.files.names().filter((name) => /\.[cm]?js$/.test(name) && decodeName(name) !== script);
  const files = [script, ...modules];
  const entry = `/project/${script}`;
  launchProject({ language: "javascript", entry, cwd: "/project", folders: [], files: files.map(describe) }, args);
}
