// Reads the strings of a TypeScript file without running it.
import ts from "typescript";

/** A string, and what the code around it says about it. */
export type Literal = {
  readonly text: string;
  /** The file name that it's given, as in `{ "a.py": text }` or `write("a.py", text)`. */
  readonly file?: string | undefined;
  /** The source of the statements around it, innermost first. */
  readonly scopes: readonly string[];
};

/** Lists a file's constant strings, including those that are concatenated, joined or filled from other constants. */
export function listLiterals(path: string, code: string): readonly Literal[] {
  const literals: Literal[] = [];
  const constants = new Map<string, string | undefined>();

  const join = (parts: readonly ts.Node[], separator: string | undefined): string | undefined => {
    const texts = parts.map(evaluate);
    return separator === undefined || texts.includes(undefined) ? undefined : texts.join(separator);
  };

  const evaluate = (node: ts.Node): string | undefined => {
    if (ts.isStringLiteral(node) || ts.isTemplateLiteralToken(node)) return node.text;
    if (ts.isIdentifier(node)) return constants.get(node.text);
    if (ts.isTemplateExpression(node))
      return join([node.head, ...node.templateSpans.flatMap((span) => [span.expression, span.literal])], "");
    if (ts.isTaggedTemplateExpression(node) && ts.isNoSubstitutionTemplateLiteral(node.template))
      return node.template.rawText;
    if (ts.isBinaryExpression(node) && node.operatorToken.kind === ts.SyntaxKind.PlusToken)
      return join([node.left, node.right], "");
    if (!ts.isCallExpression(node) || !ts.isPropertyAccessExpression(node.expression)) return undefined;

    const { expression: list, name } = node.expression;
    const isJoin = name.text === "join" && ts.isArrayLiteralExpression(list);
    return isJoin ? join(list.elements, join(node.arguments, "")) : undefined;
  };

  const visit = (node: ts.Node, scopes: readonly string[]): void => {
    if (ts.isTemplateHead(node) || ts.isTemplateMiddleOrTemplateTail(node)) return;
    if (ts.isVariableDeclaration(node))
      constants.set(node.name.getText(), node.initializer && evaluate(node.initializer));

    const text = evaluate(node);
    if (text !== undefined) {
      const file = /["/]([\w ()-]+\.\w+)"\)?[,:]\s*(?:utf8\()?$/.exec(code.slice(node.pos - 80, node.pos))?.[1];
      literals.push({ text, file, scopes });
      return;
    }

    const isScope = ts.isStatement(node) || ts.isArrayLiteralExpression(node) || ts.isPropertyAssignment(node);
    const inner = isScope ? [node.getText(), ...scopes] : scopes;
    node.forEachChild((child) => visit(child, inner));
  };

  visit(ts.createSourceFile(path, code, ts.ScriptTarget.Latest, true), [code]);
  return literals;
}
