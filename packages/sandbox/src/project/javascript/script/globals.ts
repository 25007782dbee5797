import type { JavaScriptProject } from "../../types.ts";
import { type Call, define, path, quorate, withCode } from "../engine.ts";
import { File, type FileTree, type Folder, listFiles } from "../file-tree.ts";
import type { Logs } from "./logs.ts";

type Parts = {
  readonly args: readonly string[];
  readonly tree: FileTree;
  readonly logs: Logs;
  readonly getBuiltin: (name: string) => object;
};

/**
 * Gives a program `print`, and `quorate` with the same files as `fs`.
 *
 * @param print The engine's.
 */
export function installQuorate(project: JavaScriptProject, parts: Parts, print: Call): void {
  define(globalThis, "print", (...values: unknown[]): void => {
    parts.logs.release();
    print(...values);
  });
  define(globalThis, "quorate", createQuorate(project, parts));
}

function createQuorate({ cwd, files }: JavaScriptProject, { args, tree, logs, getBuiltin }: Parts): object {
  function listData(): string[] {
    const code = new Set(files.flatMap((file) => (file.path.endsWith(".json") && !file.isDependency ? [] : file.path)));
    const all = listFiles(cwd, tree.peek(cwd) as Folder).map(([file]) => file);
    return all.flatMap((file) => (code.has(file) ? [] : path.relative(cwd, file))).sort();
  }

  function read(name: string): Uint8Array {
    const file = tree.find(path.resolve(name));
    if (file instanceof File) return file.read();
    throw withCode(new RangeError(`no such file: ${name}`), "ENOENT");
  }

  const writeWith =
    (call: "writeFileSync" | "appendFileSync") =>
    (name: string, data: string | Uint8Array | ArrayBuffer): void => {
      const fs = getBuiltin("fs") as typeof import("node:fs");
      fs.mkdirSync(path.dirname(name), { recursive: true });
      fs[call](name, data instanceof ArrayBuffer ? new Uint8Array(data) : data);
    };

  return {
    ...quorate,
    args,
    files: {
      names: listData,
      text: (name: string) => new TextDecoder().decode(read(name)),
      bytes: (name: string) => read(name).slice(),
      write: writeWith("writeFileSync"),
      append: writeWith("appendFileSync"),
    },
    write(data: unknown) {
      logs.onWrite();
      quorate.write(data);
    },
    exit: (code = 0) => process.exit(code),
  };
}
