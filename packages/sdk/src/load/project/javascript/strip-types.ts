// Published rules hashes cover the result, so it never changes.
import { stripComments } from "@quorate/core/internal";
import type { TsConfigJson } from "get-tsconfig";
import { transform } from "sucrase";

const BLOCK =
  /\b(declare\s+(?:global|module|namespace)|namespace|module)(?:\s+(?:[\w$.]+|""))?\s*\{|[{}]|\b(?:const|let|var|function|class|enum)\s/g;

/**
 * Makes JavaScript of TypeScript, as `tsx` does. Its lines keep their numbers.
 *
 * @throws SyntaxError
 */
export function stripTypes(source: string, isEsModule: boolean, options: TsConfigJson.CompilerOptions): string {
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
