import { ownFiles, type Package } from "@quorate/core";
import { runtimeOf, runtimes } from "../catalog.ts";

/** A Python job, as the warnings search it. */
export type PythonScript = {
  /** The main script, with its comments. */
  readonly source: string;
  /** The script and its modules, without comments. */
  readonly code: string;
  readonly fileNames: readonly string[];
  readonly hasPandas: boolean;
  /** The start of each data file that is text. */
  readonly getData: () => string;
};

const STRING = /"""[\s\S]*?"""|'''[\s\S]*?'''|"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*'/.source;
const STRING_OR_COMMENT = new RegExp(`(${STRING})|#.*`, "g");
const STRING_OR_BRACKET = new RegExp(`${STRING}|[()]`, "g");

/** How much of each file the warnings search. */
export const SEARCHED_BYTES: number = 2 ** 22;
const MAX_CALL_LENGTH = 2_000;

/** Reads a package whose program is a Python script or its interpreter. Undefined for any other. */
export function readPythonScript(pkg: Package): PythonScript | undefined {
  const { program, args } = pkg.manifest;
  const runtime = runtimes.find((each) => each.program === program) ?? runtimeOf(program, pkg.files);
  if (!runtime?.endings.includes(".py")) return undefined;

  // With --runtime, the script can have any name.
  const main = runtime.program === program ? (args[runtime.args.length] ?? "") : program;
  const fileNames = ownFiles(pkg);
  const isCode = (name: string): boolean => name === main || name.endsWith(".py");
  const read = (name: string): string => new TextDecoder().decode(pkg.files.get(name)?.subarray(0, SEARCHED_BYTES));

  let data: string | undefined;
  const getData = (): string => {
    data ??= fileNames
      .filter((name) => !isCode(name))
      .map(read)
      .filter((text) => !text.includes("\0"))
      .join("\n");
    return data;
  };

  const code = fileNames.filter(isCode).map(read).join("\n").replace(STRING_OR_COMMENT, "$1");
  return { source: read(main), code, fileNames, hasPandas: runtime.modules !== undefined, getData };
}

/** Lists the calls of a function, each with the text of its arguments and the code that follows. */
export function findCalls(code: string, name: RegExp): readonly { readonly args: string; readonly rest: string }[] {
  return [...code.matchAll(new RegExp(`(?:${name.source})\\(`, "g"))].map(({ 0: call, index }) => {
    const text = code.slice(index + call.length, index + MAX_CALL_LENGTH);

    let depth = 1;
    for (const token of text.matchAll(STRING_OR_BRACKET)) {
      if (token[0] === "(") depth += 1;
      if (token[0] === ")") depth -= 1;
      if (depth === 0) return { args: text.slice(0, token.index), rest: text.slice(token.index + 1) };
    }
    return { args: text, rest: "" };
  });
}
