import { findNodeAtLocation, type Node, type ParseError, parseTree, printParseErrorCode } from "jsonc-parser";
import { readJson } from "./canonical-json.ts";

type SyntaxProblem = {
  readonly path: string;
  readonly line: number;
  readonly column: number;
  readonly message: string;
};

/** A file that isn't JSON would have thousands. */
const MAX_PROBLEMS = 20;

/**
 * Parses hand-written JSON, which may have comments and trailing commas.
 *
 * @throws SyntaxError naming the line and the problem, without a final period.
 */
export function readWrittenJson(text: string): unknown {
  try {
    return readJson(text);
  } catch {
    // Retry with a lenient parser that reports positions.
  }
  try {
    const { tree, problems } = parseWrittenJson(text);
    const [problem] = problems;
    if (problem !== undefined) throw new SyntaxError(`Line ${problem.line}: ${problem.message}`);
    const value = readJsonValue(tree as Node, "", (path, node) => {
      throw new SyntaxError(`Line ${locateOffset(text, node.offset).line}: ${path} appears twice`);
    });
    // Apply the same depth limit as for messages.
    return readJson(JSON.stringify(value));
  } catch (error) {
    if (error instanceof RangeError) throw new SyntaxError("The file is nested too deep");
    throw error;
  }
}

/**
 * Finds a field's line, starting at 1, in text that {@link readWrittenJson} accepted. For a missing field, it returns
 * its parent's line.
 */
export function lineOfMember(text: string, path: readonly PropertyKey[]): number {
  return locateOffset(text, findJsonMember(parseTree(text, [], { allowTrailingComma: true }), path)?.offset ?? 0).line;
}

/** Line and column of an offset, both from 1. */
export function locateOffset(text: string, offset: number): { readonly line: number; readonly column: number } {
  const before = text.slice(0, offset).split("\n");
  return { line: before.length, column: (before.at(-1) as string).length + 1 };
}

/** Finds a field's node, or its parent's if the field is missing. */
export function findJsonMember(tree: Node | undefined, path: readonly PropertyKey[]): Node | undefined {
  const parts = path.map((part) => (typeof part === "number" ? part : String(part)));
  let node: Node | undefined;
  for (let length = parts.length; tree !== undefined && node === undefined && length >= 0; length -= 1)
    node = findNodeAtLocation(tree, parts.slice(0, length));
  return node;
}

/** Plain-language messages for the parser's errors. */
const syntaxMessages: Readonly<Record<string, string>> = {
  InvalidSymbol: "this word isn't JSON: put text and names in double quotes",
  InvalidNumberFormat: "this isn't a number",
  PropertyNameExpected: "a name in double quotes is missing",
  ValueExpected: "a value is missing",
  ColonExpected: "a colon is missing after the name",
  CommaExpected: "a comma is missing before this",
  CloseBraceExpected: "a closing } is missing",
  CloseBracketExpected: "a closing ] is missing",
  EndOfFileExpected: "the JSON has ended before this",
  UnexpectedEndOfComment: "the comment doesn't end",
  UnexpectedEndOfString: "the closing quote is missing",
  InvalidEscapeCharacter: "write a backslash twice, as in C:\\\\data",
};

/** Parses JSON with comments, and lists its first syntax errors. */
export function parseWrittenJson(text: string): {
  readonly tree: Node | undefined;
  readonly problems: readonly SyntaxProblem[];
} {
  const errors: ParseError[] = [];
  const tree = parseTree(text, errors, { allowTrailingComma: true });
  if (tree === undefined && errors.length === 0)
    return { tree, problems: [{ path: "", line: 1, column: 1, message: "the file is empty" }] };
  const problems = errors.slice(0, MAX_PROBLEMS).map(({ error, offset }) => ({
    path: "",
    ...locateOffset(text, offset),
    message: /[“”„«»]/u.test(text.charAt(offset))
      ? "typographic quotes aren't JSON: write \""
      : (syntaxMessages[printParseErrorCode(error)] ?? "this character isn't JSON"),
  }));
  return { tree, problems };
}

/** As `getNodeValue`, but a repeated key is reported: the second would win silently. */
export function readJsonValue(node: Node, path: string, repeated: (path: string, node: Node) => void): unknown {
  if (node.type === "array")
    return (node.children ?? []).map((child, i) =>
      readJsonValue(child, `${path}${path === "" ? "" : "."}${i}`, repeated),
    );
  if (node.type !== "object") return node.value as unknown;
  const result = new Map<string, unknown>();
  for (const property of node.children ?? []) {
    const [key, value] = property.children ?? [];
    if (key === undefined || value === undefined) continue;
    const name = key.value as string;
    const here = path === "" ? name : `${path}.${name}`;
    if (result.has(name)) repeated(here, key);
    result.set(name, readJsonValue(value, here, repeated));
  }
  return Object.fromEntries(result);
}
