// Turns a module's source into what the launcher runs. Published rules hashes cover the result, so it never changes.
import { extname } from "node:path";
import { stripComments } from "@quorate/core/internal";
import type { Bindings } from "@quorate/sandbox/internal/project";
import { type AnyNode, type Program, parse } from "acorn";
import { simple } from "acorn-walk";
import type { TsConfigJson } from "get-tsconfig";
import { transform } from "sucrase";
import { Edits } from "./edits.ts";
import { type Kind, TYPESCRIPT } from "./resolver.ts";
import { rewriteEsModule } from "./rewrite-es-module.ts";

export type CompiledModule = {
  readonly code: string;
  readonly bindings: Bindings | undefined;
  /** Its fixed specifiers. */
  readonly requests: readonly (readonly [kind: Kind, specifier: string])[];
};

type Options = {
  /** From the nearest `package.json`. */
  readonly type: string | undefined;
  readonly typescript: TsConfigJson.CompilerOptions;
};

/** Bundlers rename it. */
const REQUIRE = /^_*require[\d$]*$/;
const BLOCK =
  /\b(declare\s+(?:global|module|namespace)|namespace|module)(?:\s+(?:[\w$.]+|""))?\s*\{|[{}]|\b(?:const|let|var|function|class|enum)\s/g;

/** @throws SyntaxError */
export function compileModule(file: string, source: string, options: Options): CompiledModule {
  const text = source.replace(/^\ufeff/, "").replace(/^#!/, "//");
  const compileAs = (isEsModule: boolean): CompiledModule =>
    compileJavaScript(TYPESCRIPT.test(file) ? stripTypes(text, isEsModule, options.typescript) : text, isEsModule);

  const ending = extname(file);
  if (/^\.c[jt]s$/.test(ending)) return compileAs(false);
  if (/^\.m[jt]s$/.test(ending) || (options.type === "module" && /^\.[jt]sx?$/.test(ending))) return compileAs(true);

  // As in Node, a file is an ES module if it can only be one.
  try {
    return compileAs(false);
  } catch (error) {
    if (!/\b(import|export|await)\b/.test(text)) throw error;
    return compileAs(true);
  }
}

function stripTypes(source: string, isEsModule: boolean, options: TsConfigJson.CompilerOptions): string {
  if (hasNamespaceWithValues(source))
    throw new SyntaxError("A namespace with values isn't supported. Compile the project, and run the JavaScript");

  const { target = "esnext", useDefineForClassFields = /next|es202[2-9]|es20[3-9]/i.test(target) } = options;
  return transform(source, {
    transforms: isEsModule ? ["typescript"] : ["typescript", "imports"],
    disableESTransforms: useDefineForClassFields,
    keepUnusedImports: options.verbatimModuleSyntax === true,
    preserveDynamicImport: true,
  }).code;
}

/** Stripping types would drop it without a word. */
function hasNamespaceWithValues(source: string): boolean {
  const open: (string | undefined)[] = [];
  for (const [token, keyword] of stripComments(source, "js", () => '""').matchAll(BLOCK)) {
    if (token === "}") open.pop();
    else if (token.endsWith("{")) open.push(keyword);
    else if (open.find(Boolean)?.startsWith("declare") === false) return true;
  }
  return false;
}

function compileJavaScript(source: string, isEsModule: boolean): CompiledModule {
  // Node 20 spells import attributes this way.
  const text = isEsModule ? source.replaceAll(/(?<=\bfrom\s*["'][^"'\n]+["'] *)assert(?= *\{)/g, "with  ") : source;
  const program = parse(text, { ecmaVersion: 2026, sourceType: isEsModule ? "module" : "commonjs" });

  const edits = new Edits(text);
  const requests = rewriteCalls(program, edits);
  if (!isEsModule) return { code: edits.apply(), bindings: undefined, requests };

  const { code, bindings } = rewriteEsModule(program, edits);
  return { code, bindings, requests: [...bindings.requests.map((name) => ["import", name] as const), ...requests] };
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
