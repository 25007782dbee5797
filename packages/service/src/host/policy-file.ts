import { readFile } from "node:fs/promises";
import { decodeText, FatalError } from "@quorate/core/internal";
import { findJsonMember, locateOffset, parseWrittenJson, readJsonValue } from "@quorate/core/internal/node";
import { applyEdits, modify } from "jsonc-parser";
import type { ZodType } from "zod";

/** One problem in a file. */
export type PolicyProblem = {
  /** The path within the file, such as `offers.minBond`. Empty for the whole file. */
  readonly path: string;
  /** 1-based. */
  readonly line: number;
  /** 1-based. */
  readonly column: number;
  readonly message: string;
};

/** Passing the wrong file can produce thousands. */
const MAX_PROBLEMS = 20;

/** An invalid policy file, with its first few problems. */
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
 * Parses a policy from JSON that may have comments and trailing commas. A strict schema rejects unknown fields.
 *
 * @param file The name to use in messages.
 * @throws {@link PolicyError}, code `POLICY_INVALID`.
 */
export function parsePolicy<T>(text: string, file: string, schema: ZodType<T>): T {
  try {
    return readPolicy(text, file, schema);
  } catch (error) {
    // The parser recurses once per nesting level.
    if (!(error instanceof RangeError)) throw error;
    throw new PolicyError(file, [{ path: "", line: 1, column: 1, message: "the file is nested too deep" }]);
  }
}

/**
 * Sets members in handwritten JSON, preserving comments and line endings. New members are inserted first.
 *
 * @param text File content that `readWrittenJson` accepts.
 */
export function setJsonMembers(text: string, members: object): string {
  const options = { formattingOptions: { insertSpaces: true, tabSize: 2 }, getInsertionIndex: () => 0 };
  return Object.entries(members).reduce(
    (all, [name, value]) => applyEdits(all, modify(all, [name], value, options)),
    text,
  );
}

/** Replaces one nested value in handwritten JSON, and leaves all other text as it is. */
export function setJsonValue(text: string, path: readonly string[], value: unknown): string {
  return applyEdits(text, modify(text, [...path], value, {}));
}

function readPolicy<T>(text: string, file: string, schema: ZodType<T>): T {
  const at = (offset: number): { line: number; column: number } => locateOffset(text, offset);
  const { tree, problems } = parseWrittenJson(text);
  if (problems.length > 0 || tree === undefined) throw new PolicyError(file, problems);
  const repeated: PolicyProblem[] = [];
  const value = readJsonValue(tree, "", (path, node) => {
    if (repeated.length < MAX_PROBLEMS) repeated.push({ path, ...at(node.offset), message: "appears twice" });
  });
  if (repeated.length > 0) throw new PolicyError(file, repeated);
  const parsed = schema.safeParse(value);
  if (parsed.success) return parsed.data;
  throw new PolicyError(
    file,
    parsed.error.issues.slice(0, MAX_PROBLEMS).map((issue) => {
      const path = issue.path.map(String).join(".");
      return { path, ...at(findJsonMember(tree, issue.path)?.offset ?? 0), message: issue.message };
    }),
  );
}

/**
 * Reads and validates a policy file.
 *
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
