// docs/reference/errors.md has a cause and a remedy for every error code in the source. Those two columns are written
// by hand. This script keeps the rest of the page current, and the type `ErrorCode`.
import { globSync, readFileSync } from "node:fs";
import { join, relative } from "node:path";
import { contractErrors, queryContractErrors, tokenErrors } from "@quorate/sdk/internal";
import { orderContractErrors } from "@quorate/sdk/internal/orders";
import { domainErrors, relayErrors } from "@quorate/wire/internal";
import ts from "typescript";
import { code as asCode, joinBlocks, table } from "./docs/markdown.ts";
import { checkMain, keepFiles } from "./lib/check.ts";
import { isTestFile } from "./lib/files.ts";
import { loadProgram } from "./lib/program.ts";
import { root } from "./lib/workspace.ts";

const PAGE = "docs/reference/errors.md";
const UNION = "packages/core/src/error-codes.ts";
const CODE = /(?<![=!]= )"([A-Z][A-Z0-9]*(?:_[A-Z0-9]+)*)"/g;

/** A place in the source that throws an error with this code. */
export type ErrorUse = {
  readonly code: string;
  /** Whether the same call may succeed later. Undefined if the error's class doesn't say. */
  readonly retryable: boolean | undefined;
};

/** Literal codes of an argument: one, or both branches of a condition. */
const getLiteralCodes = (node: ts.Expression | undefined): readonly string[] =>
  node === undefined || ts.isCallExpression(node) || ts.isObjectLiteralExpression(node) || ts.isFunctionLike(node)
    ? []
    : Array.from(node.getText().matchAll(CODE), ([, code = ""]) => code);

/** Visits nodes in post-order. */
function walkPostOrder(node: ts.Node): readonly ts.Node[] {
  const parts: ts.Node[] = [];
  ts.forEachChild(node, (child) => void parts.push(...walkPostOrder(child)));
  return [...parts, node];
}

/**
 * Finds error codes: string literals passed as a `code` parameter to an error constructor or factory. A factory's own
 * prefix (`INVALID_${code}`) is included.
 */
export function findErrorUses(program: ts.Program, files: readonly string[]): readonly ErrorUse[] {
  const checker = program.getTypeChecker();
  /** Class names in a type's inheritance chain. */
  const listClassNames = (type: ts.Type): readonly string[] => [
    type.symbol?.name ?? "",
    ...(type.isClassOrInterface() ? checker.getBaseTypes(type).flatMap(listClassNames) : []),
  ];
  return files.flatMap((file) =>
    walkPostOrder(program.getSourceFile(file) as ts.Node).flatMap((node): readonly ErrorUse[] => {
      if (!ts.isCallExpression(node) && !ts.isNewExpression(node)) return [];
      if (!node.arguments?.some((argument) => getLiteralCodes(argument).length > 0)) return [];
      const signature = checker.getResolvedSignature(node);
      const declaration = signature?.declaration;
      if (signature === undefined || declaration === undefined || declaration.getSourceFile().isDeclarationFile)
        return [];
      const position = declaration.parameters.findIndex(({ name }) => name.getText() === "code");
      if (position < 0) return [];
      const body = walkPostOrder(declaration);
      const isSuper = node.expression.kind === ts.SyntaxKind.SuperKeyword;
      const made = body.flatMap((part) => (ts.isNewExpression(part) ? part.expression.getText() : []));
      const classes =
        ts.isNewExpression(node) || isSuper
          ? listClassNames(checker.getTypeAtLocation(isSuper ? node.expression : node))
          : [...made, ...listClassNames(checker.getReturnTypeOfSignature(signature))];
      if (!isSuper && !classes.some((name) => name.endsWith("Error"))) return [];
      const prefixes = body.flatMap((part) =>
        ts.isTemplateExpression(part) && part.templateSpans[0]?.expression.getText() === "code" ? part.head.text : [],
      );
      const prefix = prefixes.find((text) => /^[A-Z0-9_]+$/.test(text)) ?? "";
      const retryable = classes.includes("RetryableError") || (classes.includes("FatalError") ? false : undefined);
      return getLiteralCodes(node.arguments[position]).map((code) => ({ code: prefix + code, retryable }));
    }),
  );
}

/**
 * Finds codes that an error is compared with, but that no error has. The compiler accepts them, because programs may
 * have codes of their own.
 */
export function findUnknownCodes(
  program: ts.Program,
  files: readonly string[],
  known: readonly string[],
): readonly string[] {
  const checker = program.getTypeChecker();
  const isErrorCode = (node: ts.Node | undefined): boolean => {
    if (node === undefined || !/\bcode$/.test(node.getText())) return false;
    const type = checker.getTypeAtLocation(node);
    return type.isUnion() && type.types.some((each) => each.isStringLiteral() && each.value === "ACTOR_ENDED");
  };

  const listCompared = (node: ts.Node): readonly ts.Node[] => {
    if (ts.isCaseClause(node)) return isErrorCode(node.parent.parent.expression) ? [node.expression] : [];
    if (ts.isBinaryExpression(node))
      return node.operatorToken.getText().endsWith("==") && isErrorCode(node.left) ? [node.right] : [];
    if (!ts.isCallExpression(node)) return [];

    const { expression: callee, arguments: given } = node;
    if (ts.isIdentifier(callee)) return callee.text === "isQuorateError" ? given.slice(1) : [];
    if (!ts.isPropertyAccessExpression(callee)) return [];

    const isLookup = ["has", "includes"].includes(callee.name.text) && isErrorCode(given[0]);
    const isSearch = callee.name.text === "some" && /isQuorateError\(\w+, code\)/.test(node.getText());
    if (!isLookup && !isSearch) return [];
    return [checker.getSymbolAtLocation(callee.expression)?.valueDeclaration ?? callee.expression];
  };

  return files.flatMap((file) =>
    walkPostOrder(program.getSourceFile(file) as ts.Node)
      .flatMap(listCompared)
      .flatMap(walkPostOrder)
      .filter(ts.isStringLiteral)
      .filter(({ text }) => !known.includes(text))
      .map(({ text }) => `${relative(root, file)}: no error has the code ${text}`),
  );
}

/** Every code on the page, contract reverts included. */
function listCodes(page: string): readonly string[] {
  const codes = Array.from(page.matchAll(/^\| `([A-Z0-9_]+)`/gm), ([, code = ""]) => code);
  return [...new Set(codes)].sort();
}

function renderUnion(codes: readonly string[]): string {
  return `// Generated from docs/reference/errors.md by \`npm run docs -- --write\`. Do not edit.

/** Every code in the error reference. A release may add more. */
export type ErrorCode =
${codes.map((code) => `  | "${code}"`).join("\n")};
`;
}

/** The cause and remedy of each code on the page, without the escapes that `table` adds again. */
function readCatalog(page: string): ReadonlyMap<string, readonly [cause: string, remedy: string]> {
  const rows = page.replaceAll("\\*", "*").matchAll(/^\| `([A-Z0-9_]+)`[^|\n]*\|([^|\n]*)\|([^|\n]*)\|$/gm);
  return new Map(Array.from(rows, ([, code = "", cause = "", remedy = ""]) => [code, [cause.trim(), remedy.trim()]]));
}

/** The codes whose cause or remedy on the page isn't a full sentence. */
export function findUnexplained(page: string): readonly string[] {
  return [...readCatalog(page)]
    .filter(([, cells]) => !cells.every((cell) => /^\S+ .*\.$/.test(cell)))
    .map(([code]) => `${PAGE}: write a cause and a remedy for ${code}`);
}

/** A code, marked if the same call may succeed later in all or some of the places that throw it. */
function renderCode(code: string, retryable: readonly (boolean | undefined)[]): string {
  if (!retryable.includes(true)) return asCode(code);
  return `${asCode(code)} (${retryable.includes(false) ? "sometimes " : ""}retryable)`;
}

function renderReverts(): string {
  const rows = [contractErrors, queryContractErrors, orderContractErrors, tokenErrors]
    .flatMap((errors) => Object.entries(errors))
    .sort(([, a], [, b]) => (a.code < b.code ? -1 : 1))
    .map(([name, row]) => [renderCode(row.code, [Boolean(row.retry)]), asCode(name), `${row.reason}.`, row.advice]);
  return table(["Code", "Solidity error", "Cause", "Remedy"], rows);
}

/**
 * The page with one row for each code in use. It keeps the causes and remedies of the current page, and drops stale
 * rows.
 */
export function renderPage(uses: readonly ErrorUse[], current: string): string {
  const catalog = readCatalog(current);
  const rows = [...Map.groupBy(uses, ({ code }) => code)]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([code, same]) => {
      const kinds = same.map(({ retryable }) => retryable);
      return [renderCode(code, kinds), ...(catalog.get(code) ?? ["", ""])];
    });
  const sections = Array.from(
    Map.groupBy(rows, ([code = ""]) => code.charAt(1)),
    ([letter, same]) => joinBlocks(`### ${letter}`, table(["Code", "Cause", "Remedy"], same)),
  );
  return joinBlocks(
    `<!-- Write the causes and remedies under "Codes" by hand. \`npm run docs -- --write\` generates the rest. -->
# Error reference`,
    `Every error is a \`QuorateError\` with a stable \`code\`, so programs should branch on the code, not on the
message. The message has the specifics, \`details\` has them as plain values, and \`cause\` is the underlying error.
Only after a code that is marked *retryable* (a \`RetryableError\`) may the same call succeed later.`,
    `The CLI and the web app show anything else as \`UNEXPECTED\`. That's a bug, so please report it. The reasons why a
provider makes no offer aren't errors, and are listed in [the provider policy](../operate/agent-policy.md#why-the-agent-makes-no-offer).`,
    "## Codes",
    ...sections,
    "## Contract reverts",
    "When a [contract](contracts.md) reverts, the SDK throws `ContractRefused` with one of these codes.",
    renderReverts(),
  );
}

/**
 * The codes that HTTP servers respond with, and those of the CLI's launcher, which runs before any package is loaded.
 */
function listOtherUses(): readonly ErrorUse[] {
  const http = [relayErrors, domainErrors].flatMap((errors) => Object.entries(errors));
  const launcher = globSync("packages/cli/bin/*.mjs", { cwd: root }).flatMap((file) => [
    ...readFileSync(join(root, file), "utf8").matchAll(/new LauncherError\(\s*"(\w+)"/g),
  ]);
  return [
    ...http.map(([code, { retryable }]) => ({ code, retryable })),
    ...launcher.map(([, code = ""]) => ({ code, retryable: undefined })),
  ];
}

/** Reports missing, stale, misspelled and unexplained codes. With `write`, it adds and removes rows first. */
export function checkErrors(write: boolean): readonly string[] {
  const files = globSync("packages/*/{src,app}/**/*.{ts,tsx}", { cwd: root })
    // A project's launcher throws Node's own codes, inside the sandbox.
    .filter((file) => !isTestFile(file) && !file.startsWith(join("packages/sandbox/src/project/javascript")))
    .map((file) => join(root, file));
  const uses = [...findErrorUses(loadProgram(files), files), ...listOtherUses()];
  const page = renderPage(uses, readFileSync(join(root, PAGE), "utf8"));
  const codes = listCodes(page);

  return [
    ...keepFiles({ [PAGE]: page, [UNION]: renderUnion(codes) }, write, "npm run docs -- --write"),
    ...findUnexplained(page),
    ...findUnknownCodes(loadProgram(files), files, codes),
  ];
}

await checkMain(import.meta.url, `Checks that ${PAGE} explains every error code.`, checkErrors);
