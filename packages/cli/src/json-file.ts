import { readFileSync, statSync } from "node:fs";
import { decodeText, FatalError, isQuorateError } from "@quorate/core";
import { lineOfMember, readWrittenJson } from "@quorate/service";

/** As much JSON as a person's file may hold, bytes. */
const MAX_JSON_BYTES = 4 * 1_048_576;

/** Reads a text; a SyntaxError says why it can't be used, and where a file is too large it isn't read at all. */
function readText(path: string | 0, most: number = MAX_JSON_BYTES): string {
  const bytes = path !== 0 && statSync(path).size > most ? undefined : readFileSync(path);
  if (bytes === undefined || bytes.length > most) throw new SyntaxError(`It is larger than ${most / 1_048_576} MB`);
  try {
    return decodeText(bytes);
  } catch (cause) {
    throw new SyntaxError((cause as Error).message, { cause });
  }
}

/**
 * Reads a text file that a person named.
 *
 * @param path - Path; `-` is standard input.
 * @param what - What it holds, for the error.
 * @param most - Bytes that it may have; 4 MB unless told.
 * @throws FatalError `USAGE_FILE`
 */
export function readTextFile(path: string, what: string, most?: number): string {
  try {
    return readText(path === "-" ? 0 : path, most);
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
 * Reads a JSON file that a person named; it may have comments and trailing commas.
 *
 * @param path - Path; `-` is standard input.
 * @param what - What it holds, for the error.
 * @throws FatalError `USAGE_FILE` naming the line.
 */
export function readJsonFile(path: string, what: string): unknown;
/**
 * @param parse - Makes something of the JSON; what it refuses is named by its line.
 * @throws FatalError `USAGE_FILE`; what `parse` throws, with file and line.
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
 * Reads JSON that this program keeps and people edit: up to 4 MB, nested no deeper than messages, with comments if somebody wrote any.
 *
 * @param file - Path.
 * @throws SyntaxError whose message says what is wrong and where, or what the file system throws; for the caller to put into words.
 */
export function parseFile(file: string): unknown {
  return readWrittenJson(readText(file));
}
