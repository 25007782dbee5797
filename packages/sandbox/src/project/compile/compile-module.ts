// Turns a module's source into what a launcher runs. Published rules hashes cover the result, so it never changes.
import { type AnyNode, type Program, parse } from "acorn";
import { simple } from "acorn-walk";
import type { Bindings } from "../types.ts";
import { Edits } from "./edits.ts";
import { rewriteEsModule } from "./rewrite-es-module.ts";

/** How a module is asked for. */
export type Kind = "import" | "require";

/** A module as a launcher runs it. */
export type CompiledModule = {
  /** The module as plain JavaScript. */
  readonly script: string;
  readonly code: string;
  readonly bindings: Bindings | undefined;
  /** Its fixed specifiers. */
  readonly requests: readonly (readonly [kind: Kind, specifier: string])[];
};

type Options = {
  /** From the nearest `package.json`. */
  readonly type?: string | undefined;
  /** Makes JavaScript of another language. */
  readonly translate?: ((text: string, isEsModule: boolean) => string) | undefined;
};

/** Bundlers rename it. */
const REQUIRE = /^_*require[\d$]*$/;

/**
 * Compiles a file as CommonJS or as an ES module, whichever Node takes it for.
 *
 * @throws SyntaxError
 */
export function compileModule(file: string, source: string, { type, translate }: Options = {}): CompiledModule {
  const text = source.replace(/^\ufeff/, "").replace(/^#!/, "//");
  const compileAs = (isEsModule: boolean): CompiledModule =>
    compileJavaScript(translate?.(text, isEsModule) ?? text, isEsModule);

  if (/\.c[jt]s$/.test(file)) return compileAs(false);
  if (/\.m[jt]s$/.test(file) || (type === "module" && /\.[jt]sx?$/.test(file))) return compileAs(true);

  // As in Node, a file is an ES module if it can only be one.
  try {
    return compileAs(false);
  } catch (error) {
    if (!/\b(import|export|await)\b/.test(text)) throw error;
    return compileAs(true);
  }
}

function compileJavaScript(source: string, isEsModule: boolean): CompiledModule {
  // Node 20 spells import attributes this way.
  const text = isEsModule ? source.replaceAll(/(?<=\bfrom\s*["'][^"'\n]+["'] *)assert(?= *\{)/g, "with  ") : source;
  const program = parse(text, { ecmaVersion: 2026, sourceType: isEsModule ? "module" : "commonjs" });

  const edits = new Edits(text);
  const requests = rewriteCalls(program, edits);
  if (!isEsModule) return { script: source, code: edits.apply(), bindings: undefined, requests };

  const { code, bindings } = rewriteEsModule(program, edits);
  const imports = bindings.requests.map((name) => ["import", name] as const);
  return { script: source, code, bindings, requests: [...imports, ...requests] };
}

/** Hands `import()` and `import.meta` to the launcher, and lists the calls that load a module by a fixed name. */
function rewriteCalls(program: Program, edits: Edits): CompiledModule["requests"] {
  const requests: [Kind, string][] = [];
  const add = (kind: Kind, node: AnyNode | undefined): void => {
    const isTemplate = node?.type === "TemplateLiteral" && node.expressions.length === 0;
    const value = isTemplate ? node.quasis[0]?.value.cooked : node?.type === "Literal" && node.value;
    if (typeof value === "string") requests.push([kind, value]);
  };

  simple(program, {
    CallExpression({ callee, arguments: [first] }) {
      if (callee.type === "Identifier" && REQUIRE.test(callee.name)) add("require", first);
    },
    ImportExpression({ start, source }) {
      edits.insert(start, "__quorate.");
      add("import", source);
    },
    MetaProperty({ meta }) {
      if (meta.name === "import") edits.replace(meta.start, meta.end, "__quorate");
    },
  });
  return requests;
}
