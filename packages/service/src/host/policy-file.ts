import { readFile } from "node:fs/promises";
import { decodeText, FatalError } from "@quorate/core";
import { findJsonMember, locateOffset, parseWrittenJson, readJsonValue } from "@quorate/core/node";
import { applyEdits, modify } from "jsonc-parser";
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
const MAX_PROBLEMS = 20;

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
 * Sets members in JSON that a person wrote, and leaves comments and line ends as they are.
 *
 * @param text Content of a file that `readWrittenJson` took.
 * @param members New ones come first.
 */
export function setJsonMembers(text: string, members: object): string {
  const options = { formattingOptions: { insertSpaces: true, tabSize: 2 }, getInsertionIndex: () => 0 };
  return Object.entries(members).reduce(
    (all, [name, value]) => applyEdits(all, modify(all, [name], value, options)),
    text,
  );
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
