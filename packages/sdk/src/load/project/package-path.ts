import { FatalError, isSafeFileName, isSpacedFileName } from "@quorate/core/internal";
import { encodeName } from "@quorate/sandbox/internal/project";

/** The package's own files, and the folder that the launcher makes. */
const RESERVED = /^(project\/|quorate-(project|script\.|stdin|encoded)|python-(start|layer|pandas|\d))/;

/**
 * Returns the name under which a project's data file travels. The program finds it at its path.
 *
 * @param path From the working directory, with forward slashes.
 * @throws FatalError `USAGE_FILE`
 */
export function toPackagePath(path: string): string {
  if ((isSafeFileName(path) || isSpacedFileName(path)) && !RESERVED.test(path)) return path;

  const name = encodeName(path);
  if (!isSafeFileName(name)) throw new FatalError("USAGE_FILE", `The path ${path} is too long for a job. Shorten it.`);
  return name;
}
