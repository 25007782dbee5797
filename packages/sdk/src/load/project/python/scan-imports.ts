import { stripComments } from "@quorate/core/internal";

export type Import = {
  /** The number of leading dots. */
  readonly level: number;
  readonly module: string;
  /** What follows `import` in a `from` statement. Any of them may be a module. */
  readonly names: readonly string[];
  /** When it runs: as the module loads, when a function is called, or only if the module is the program. */
  readonly when: "load" | "call" | "main";
};

const STATEMENT = /(?:^|[;:])\s*(?:import\s+([^;]+)|from\s*(\.*)\s*(\S*?)\s*\bimport\b([^;]+))/g;
const FUNCTION = /^\s*(async\s+)?def\s/;
const MAIN_CHECK = /^\s*if\s*\(?\s*__name__\s*==\s*MAIN\s*\)?\s*:/;
const TYPE_CHECK = /^\s*if\s+(\w+\.)?TYPE_CHECKING\s*:/;

/** Lists a module's import statements, except those that only a type checker follows. */
export function scanImports(source: string): readonly Import[] {
  const imports: Import[] = [];
  const blocks: { readonly indent: number; readonly when: Import["when"] | "never" }[] = [];

  for (const line of listLogicalLines(source)) {
    const indent = line.search(/\S/);
    if (indent === -1) continue;

    while ((blocks.at(-1)?.indent ?? -1) >= indent) blocks.pop();
    if (TYPE_CHECK.test(line)) blocks.push({ indent, when: "never" });
    else if (MAIN_CHECK.test(line)) blocks.push({ indent, when: "main" });
    else if (FUNCTION.test(line)) blocks.push({ indent, when: "call" });

    const when = blocks.find((block) => block.when !== "call")?.when ?? blocks[0]?.when ?? "load";
    if (when === "never" || !line.includes("import")) continue;

    for (const [, modules, dots = "", module = "", names = ""] of line.matchAll(STATEMENT)) {
      if (modules === undefined) imports.push({ level: dots.length, module, names: splitNames(names), when });
      else imports.push(...splitNames(modules).map((name) => ({ level: 0, module: name, names: [], when })));
    }
  }
  return imports;
}

/** One line for each statement, without comments or the content of strings. */
function listLogicalLines(source: string): readonly string[] {
  const text = source.replaceAll(/\r\n?/g, "\n");
  // A string ends at a line break if it isn't closed.
  const toMark = (literal: string): string => (literal.slice(1, -1) === "__main__" ? "MAIN" : "''");
  const code = stripComments(text, "py", (literal) => toMark(literal) + (literal.endsWith("\n") ? "\n" : ""));

  let depth = 0;
  const joined = code.replaceAll(/\\\n|[()[\]{}]|\n(?=(import |from )|)/g, (token, statement) => {
    // A statement at the margin shows that a bracket was miscounted.
    if (statement !== undefined) depth = 0;
    if (token.endsWith("\n")) return depth > 0 || token !== "\n" ? " " : token;

    depth = Math.max(0, depth + ("([{".includes(token) ? 1 : -1));
    return token;
  });
  return joined.split("\n");
}

/** As in `a.b as c, d`, with or without parentheses. */
function splitNames(list: string): readonly string[] {
  return list.split(",").flatMap((item) => /^[\s(]*([\p{L}\p{N}_.]+)/u.exec(item)?.[1] ?? []);
}
