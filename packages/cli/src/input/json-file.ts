import { readFileSync, statSync } from "node:fs";
import { decodeText, FatalError, hideUrlKeys, isQuorateError } from "@quorate/core/internal";
import { lineOfMember, readWrittenJson } from "@quorate/service/internal";

const MAX_JSON_BYTES = 4 * 1_048_576;

/** Reads a text file, or throws a SyntaxError that says why it can't. An oversized file isn't read at all. */
function readText(path: string | 0, max: number = MAX_JSON_BYTES): string {
  const bytes = path !== 0 && statSync(path).size > max ? undefined : readFileSync(path);
  if (bytes === undefined || bytes.length > max) throw new SyntaxError(`It is larger than ${max / 1_048_576} MB`);
  try {
    return decodeText(bytes);
  } catch (cause) {
    throw new SyntaxError((cause as Error).message, { cause });
  }
}

/**
 * Reads a text file that the user named, up to 4 MB by default.
 *
 * @param path - `-` is stdin.
 * @param what - Describes the file in errors.
 * @throws FatalError `USAGE_FILE`
 */
export function readTextFile(path: string, what: string, max?: number): string {
  // A URL may have an API key, which the file system's error would repeat.
  if (/^(https?|wss?):\/\//i.test(path))
    throw new FatalError("USAGE_FILE", `${hideUrlKeys(path)} is a URL, but a ${what} is expected. Name a file.`);

  try {
    return readText(path === "-" ? 0 : path, max);
  } catch (cause) {
    if (cause instanceof SyntaxError) {
      throw new FatalError("USAGE_FILE", `${path} can't be used as a ${what}. ${cause.message}.`, { cause });
    }
    const isFolder = (cause as NodeJS.ErrnoException).code === "EISDIR";
    throw new FatalError(
      "USAGE_FILE",
      isFolder
        ? `${path} is a folder, but a ${what} is expected. Name a file.`
        : `${path} can't be read as a ${what}. Check the path and its permissions.`,
      { cause },
    );
  }
}

/**
 * Reads a JSON file that the user named. Comments and trailing commas are allowed.
 *
 * @param path - `-` is stdin.
 * @param what - Describes the file in errors.
 * @throws FatalError `USAGE_FILE`, with the line number.
 */
export function readJsonFile(path: string, what: string): unknown;
/**
 * @param parse - Validates the JSON. Its errors get a line number.
 * @throws FatalError `USAGE_FILE`, or what `parse` throws, with file and line.
 */
export function readJsonFile<T>(path: string, what: string, parse: (json: unknown) => T): T;
export function readJsonFile(path: string, what: string, parse?: (json: unknown) => unknown): unknown {
  const text = readTextFile(path, what);
  let json: unknown;
  try {
    json = readWrittenJson(text);
  } catch (error) {
    throw new FatalError("USAGE_FILE", `${path} isn't JSON, so it can't be a ${what}. ${(error as Error).message}.`, {
      cause: error,
    });
  }
  try {
    return parse === undefined ? json : parse(json);
  } catch (error) {
    if (!isQuorateError(error)) throw error;
    const { issues: [issue] = [] } = (error.cause ?? {}) as { issues?: readonly { path: readonly PropertyKey[] }[] };
    const place = issue === undefined ? path : `${path}, line ${lineOfMember(text, issue.path)}`;
    throw new FatalError(error.code, `${place}: ${error.message}`, { cause: error });
  }
}

/**
 * Reads a JSON file that the CLI writes and users edit: up to 4 MB, with limited nesting, and comments allowed.
 *
 * @throws SyntaxError with the problem and its position, or a file system error. The caller words the message.
 */
export function parseFile(file: string): unknown {
  return readWrittenJson(readText(file));
}
