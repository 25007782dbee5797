// docs/reference/errors.md lists every error code with what its message says, from the source.
import { globSync } from "node:fs";
import { join } from "node:path";
import ts from "typescript";
import { checkMain, keepFiles } from "./lib/check.ts";
import { isTestFile } from "./lib/files.ts";
import { loadProgram } from "./lib/program.ts";
import { root } from "./lib/workspace.ts";

const CODE = /(?<![=!]= )"([A-Z][A-Z0-9]*(?:_[A-Z0-9]+)*)"/g;

/** A place in the source of a package that gives an error its code. */
export type ErrorUse = {
  readonly code: string;
  readonly package: string;
  /** With `…` for what is filled in; undefined where a helper makes it. */
  readonly message: string | undefined;
  /** Whether the same call may succeed later; undefined where the class does not say. */
  readonly retryable: boolean | undefined;
};

/** Text of a string, a template or a sum of them, with `…` for what is filled in. */
function textOf(node: ts.Node | undefined): string | undefined {
  if (node === undefined) return undefined;
  if (ts.isStringLiteralLike(node)) return node.text;
  if (ts.isTemplateExpression(node))
    return node.head.text + node.templateSpans.map((span) => `…${span.literal.text}`).join("");
  if (ts.isParenthesizedExpression(node)) return textOf(node.expression);
  if (!ts.isBinaryExpression(node) || node.operatorToken.kind !== ts.SyntaxKind.PlusToken) return undefined;
  const [left, right] = [textOf(node.left), textOf(node.right)];
  return left === undefined && right === undefined ? undefined : `${left ?? "…"}${right ?? "…"}`;
}

/** Literal codes of an argument: one, or both branches of a condition. */
const codesOf = (node: ts.Expression | undefined): readonly string[] =>
  node === undefined || ts.isCallExpression(node) || ts.isObjectLiteralExpression(node) || ts.isFunctionLike(node)
    ? []
    : Array.from(node.getText().matchAll(CODE), ([, code = ""]) => code);

/** A node after all that is in it. */
function inside(node: ts.Node): readonly ts.Node[] {
  const parts: ts.Node[] = [];
  ts.forEachChild(node, (child) => void parts.push(...inside(child)));
  return [...parts, node];
}

/**
 * Finds the error codes of files: string literals that are passed for a parameter called `code`, to an error's constructor or to a
 * helper that makes errors; a helper's own prefix (`INVALID_${code}`) is put before.
 */
export function findErrorUses(
  program: ts.Program,
  files: readonly { readonly package: string; readonly file: string }[],
): readonly ErrorUse[] {
  const checker = program.getTypeChecker();
  /** Names of the classes that a type is of, up to the root. */
  const classesOf = (type: ts.Type): readonly string[] => [
    type.symbol?.name ?? "",
    ...(type.isClassOrInterface() ? checker.getBaseTypes(type).flatMap(classesOf) : []),
  ];
  return files.flatMap(({ package: name, file }) =>
    inside(program.getSourceFile(file) as ts.Node).flatMap((node): readonly ErrorUse[] => {
      if (!ts.isCallExpression(node) && !ts.isNewExpression(node)) return [];
      if (!node.arguments?.some((argument) => codesOf(argument).length > 0)) return [];
      const signature = checker.getResolvedSignature(node);
      const declaration = signature?.declaration;
      if (signature === undefined || declaration === undefined || declaration.getSourceFile().isDeclarationFile)
        return [];
      const position = declaration.parameters.findIndex(({ name }) => name.getText() === "code");
      if (position < 0) return [];
      const body = inside(declaration);
      const isSuper = node.expression.kind === ts.SyntaxKind.SuperKeyword;
      const made = body.flatMap((part) => (ts.isNewExpression(part) ? part.expression.getText() : []));
      const classes =
        ts.isNewExpression(node) || isSuper
          ? classesOf(checker.getTypeAtLocation(isSuper ? node.expression : node))
          : [...made, ...classesOf(checker.getReturnTypeOfSignature(signature))];
      if (!isSuper && !classes.some((name) => name.endsWith("Error"))) return [];
      const prefixes = body.flatMap((part) =>
        ts.isTemplateExpression(part) && part.templateSpans[0]?.expression.getText() === "code" ? part.head.text : [],
      );
      const prefix = prefixes.find((text) => /^[A-Z0-9_]+$/.test(text)) ?? "";
      const retryable = classes.includes("RetryableError") || (classes.includes("FatalError") ? false : undefined);
      const message = textOf(node.arguments[position + 1]);
      return codesOf(node.arguments[position]).map((code) => {
        return { code: prefix + code, package: name, message, retryable };
      });
    }),
  );
}

/** The page, one row a code. */
export function renderPage(uses: readonly ErrorUse[]): string {
  const rows = [...Map.groupBy(uses, ({ code }) => code)]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([code, same]) => {
      const packages = [...new Set(same.map((use) => `\`${use.package}\``))].sort().join(", ");
      const kinds = new Set(same.map(({ retryable }) => retryable));
      const again = kinds.has(true) ? (kinds.has(false) ? "sometimes" : "yes") : "no";
      const messages = [...new Set(same.flatMap(({ message }) => message ?? []))]
        .slice(0, 3)
        .map((message) => message.replaceAll(/\s+/g, " ").replaceAll("|", "\\|").replaceAll("<", "&lt;"));
      return `| \`${code}\` | ${packages} | ${again} | ${messages.join("<br>") || "–"} |`;
    });
  return `<!-- Generated by scripts/check-errors.ts --write from the source of the packages. Do not edit. -->
# Errors

Every error of the packages is a \`QuorateError\` of \`@quorate/core\` with a stable \`code\`. Programs decide by the code and by the class: the
same call may succeed later for a \`RetryableError\` (column *again*), never for a \`FatalError\`. The message says what happened, why, and what
to do; \`…\` stands for what is filled in. \`cause\` holds what was thrown below, \`details\` plain values, and neither ever holds a secret.

Reverts of the contracts are described in the repository's [\`IJobMarket.sol\`](../../contracts/interfaces/IJobMarket.sol).

| code | package | again | message |
|---|---|---|---|
${rows.join("\n")}
`;
}

/** Findings where the page of errors isn't that of the source; it can be written instead. */
export function checkErrors(write: boolean): readonly string[] {
  const files = globSync("packages/*/{src,app}/**/*.{ts,tsx}", { cwd: root })
    .filter((file) => !isTestFile(file))
    .sort()
    .map((file) => ({ package: file.split("/")[1] ?? "", file: join(root, file) }));
  const program = loadProgram(files.map(({ file }) => file));
  return keepFiles(
    { "docs/reference/errors.md": renderPage(findErrorUses(program, files)) },
    write,
    "node scripts/check-errors.ts --write",
  );
}

await checkMain(import.meta.url, "Checks that docs/reference/errors.md has a row for every error code.", checkErrors);
