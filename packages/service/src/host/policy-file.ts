import { readFile } from "node:fs/promises";
import { decodeText, FatalError, readJson } from "@quorate/core";
import {
  applyEdits,
  findNodeAtLocation,
  modify,
  type Node,
  type ParseError,
  parseTree,
  printParseErrorCode,
} from "jsonc-parser";
import type { ZodType } from "zod";

/** One thing that is wrong with a file. */
export type PolicyProblem = {
  /** Path within the file, like `offers.minBond`; empty for the whole. */
  readonly path: string;
  /** From 1. */
  readonly line: number;
  /** From 1. */
  readonly column: number;
  readonly message: string;
};

/** Problems that are told: whoever names a wrong file has thousands. */
const MOST_PROBLEMS = 20;

/** A policy file that cannot be used, with the first of its problems. */
export class PolicyError extends FatalError {
  readonly problems: readonly PolicyProblem[];

  constructor(file: string, problems: readonly PolicyProblem[]) {
    const lines = problems.map(
      ({ path, line, column, message }) => `  ${file}:${line}:${column}${path === "" ? "" : ` ${path}`}: ${message}`,
    );
    super("POLICY_INVALID", `${file} cannot be used:\n${lines.join("\n")}`, {
      details: { file, problems: problems.length },
    });
    this.problems = problems;
  }
}

/**
 * Reads a policy from text: JSON that may have comments and trailing commas.
 *
 * @param text Content.
 * @param file Name for messages.
 * @param schema What the policy must be; unknown fields are errors when the schema is strict.
 * @throws {@link PolicyError}, code `POLICY_INVALID`.
 */
export function parsePolicy<T>(text: string, file: string, schema: ZodType<T>): T {
  try {
    return readPolicy(text, file, schema);
  } catch (error) {
    // The parser goes a call deeper with each level.
    if (!(error instanceof RangeError)) throw error;
    throw new PolicyError(file, [{ path: "", line: 1, column: 1, message: "the file is nested too deep" }]);
  }
}

/**
 * Reads JSON that a person wrote: comments and trailing commas are taken.
 *
 * @param text Content of a file.
 * @throws SyntaxError whose message names the line and what is wrong there, without a full stop.
 */
export function readWrittenJson(text: string): unknown {
  try {
    return readJson(text);
  } catch {
    // Looked at again by a parser that takes more and says where it stops.
  }
  try {
    const { tree, problems } = parseWritten(text);
    const [problem] = problems;
    if (problem !== undefined) throw new SyntaxError(`Line ${problem.line}: ${problem.message}`);
    const value = readValue(tree as Node, "", (path, node) => {
      throw new SyntaxError(`Line ${placeOf(text, node.offset).line}: ${path} appears twice`);
    });
    // Nested no deeper than messages.
    return readJson(JSON.stringify(value));
  } catch (error) {
    if (error instanceof RangeError) throw new SyntaxError("The file is nested too deep");
    throw error;
  }
}

/**
 * Line of a member in JSON that a person wrote.
 *
 * @param text Content of a file that {@link readWrittenJson} took.
 * @param path Names and numbers that lead to the member; where it's missing, the line of what lacks it.
 * @returns From 1.
 */
export function lineOfMember(text: string, path: readonly PropertyKey[]): number {
  return placeOf(text, nodeAt(parseTree(text, [], { allowTrailingComma: true }), path)?.offset ?? 0).line;
}

/**
 * Sets members in JSON that a person wrote, and leaves comments and line ends as they are.
 *
 * @param text Content of a file that {@link readWrittenJson} took.
 * @param members New ones come first.
 */
export function withMembers(text: string, members: object): string {
  const options = { formattingOptions: { insertSpaces: true, tabSize: 2 }, getInsertionIndex: () => 0 };
  return Object.entries(members).reduce(
    (all, [name, value]) => applyEdits(all, modify(all, [name], value, options)),
    text,
  );
}

function placeOf(text: string, offset: number): { readonly line: number; readonly column: number } {
  const before = text.slice(0, offset).split("\n");
  return { line: before.length, column: (before.at(-1) as string).length + 1 };
}

/** A missing field has no place: the object that lacks it has. */
function nodeAt(tree: Node | undefined, path: readonly PropertyKey[]): Node | undefined {
  const parts = path.map((part) => (typeof part === "number" ? part : String(part)));
  let node: Node | undefined;
  for (let length = parts.length; tree !== undefined && node === undefined && length >= 0; length -= 1)
    node = findNodeAtLocation(tree, parts.slice(0, length));
  return node;
}

/** In the words of somebody who never heard of a parser. */
const mistakes: Readonly<Record<string, string>> = {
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

function parseWritten(text: string): { readonly tree: Node | undefined; readonly problems: readonly PolicyProblem[] } {
  const errors: ParseError[] = [];
  const tree = parseTree(text, errors, { allowTrailingComma: true });
  if (tree === undefined && errors.length === 0)
    return { tree, problems: [{ path: "", line: 1, column: 1, message: "the file is empty" }] };
  const problems = errors.slice(0, MOST_PROBLEMS).map(({ error, offset }) => ({
    path: "",
    ...placeOf(text, offset),
    message: /[“”„«»]/u.test(text.charAt(offset))
      ? "typographic quotes aren't JSON: write \""
      : (mistakes[printParseErrorCode(error)] ?? "this character isn't JSON"),
  }));
  return { tree, problems };
}

function readPolicy<T>(text: string, file: string, schema: ZodType<T>): T {
  const at = (offset: number): { line: number; column: number } => placeOf(text, offset);
  const { tree, problems } = parseWritten(text);
  if (problems.length > 0 || tree === undefined) throw new PolicyError(file, problems);
  const repeated: PolicyProblem[] = [];
  const value = readValue(tree, "", (path, node) => {
    if (repeated.length < MOST_PROBLEMS) repeated.push({ path, ...at(node.offset), message: "appears twice" });
  });
  if (repeated.length > 0) throw new PolicyError(file, repeated);
  const parsed = schema.safeParse(value);
  if (parsed.success) return parsed.data;
  throw new PolicyError(
    file,
    parsed.error.issues.slice(0, MOST_PROBLEMS).map((issue) => {
      const path = issue.path.map(String).join(".");
      return { path, ...at(nodeAt(tree, issue.path)?.offset ?? 0), message: issue.message };
    }),
  );
}

/** As `getNodeValue`, but a repeated key is reported: the second would win silently. */
function readValue(node: Node, path: string, repeated: (path: string, node: Node) => void): unknown {
  if (node.type === "array")
    return (node.children ?? []).map((child, i) => readValue(child, `${path}${path === "" ? "" : "."}${i}`, repeated));
  if (node.type !== "object") return node.value as unknown;
  const result = new Map<string, unknown>();
  for (const property of node.children ?? []) {
    const [key, value] = property.children ?? [];
    if (key === undefined || value === undefined) continue;
    const name = key.value as string;
    const here = path === "" ? name : `${path}.${name}`;
    if (result.has(name)) repeated(here, key);
    result.set(name, readValue(value, here, repeated));
  }
  return Object.fromEntries(result);
}

/**
 * Reads a policy file.
 *
 * @param file Path.
 * @param schema What the policy must be.
 * @throws {@link PolicyError}; `POLICY_MISSING`.
 */
export async function loadPolicyFile<T>(file: string, schema: ZodType<T>): Promise<T> {
  let text: string;
  try {
    text = decodeText(await readFile(file));
  } catch (error) {
    const isGarbled = error instanceof TypeError;
    throw new FatalError(
      "POLICY_MISSING",
      isGarbled
        ? `The policy file ${file} can't be used. ${error.message}.`
        : `The policy file ${file} cannot be read (${(error as { code?: string }).code ?? "error"}). Check the path.`,
      { cause: error, details: { file } },
    );
  }
  return parsePolicy(text, file, schema);
}
