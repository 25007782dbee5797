import { existsSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { FatalError, isSafeFileName, isSpacedFileName, MAX_PACKAGE_BYTES } from "@quorate/core/internal";
import { download } from "@quorate/sdk/internal/node";
import { toLocalName } from "../result/file-names.ts";

/** The placeholder for the period in paths, URLs and arguments. */
export const PERIOD = "{period}";

/**
 * Parses a `--data` value into a path or URL and its name in the package. The name is the same in every period: the
 * given one, or the file name without the placeholder. It's absent if the path alone determines it.
 */
export function parseFileOption(given: string): { readonly name?: string; readonly place: string } {
  const at = given.indexOf("=");
  const isNamed = at > 0 && [isSafeFileName, isSpacedFileName].some((isName) => isName(given.slice(0, at)));
  if (!isUrl(given) && isNamed && !existsSync(given)) {
    return { name: given.slice(0, at), place: given.slice(at + 1) };
  }
  const path = isUrl(given) ? decodeURI(new URL(given).pathname) : given;
  if (!basename(path).includes(PERIOD)) return { place: given };
  const name = basename(path)
    .replaceAll(PERIOD, "")
    .replace(/^[-_ ]+|[-_ ]+(?=\.|$)/g, "");
  return { name: isSafeFileName(name) ? name : `data${/\.\w+$/.exec(name)?.[0] ?? ""}`, place: given };
}

/**
 * Rejects a `--data` value whose folder is missing. A typo would look like data that hasn't arrived yet.
 *
 * @throws FatalError `USAGE_FILE`
 */
export function requireFolder(given: string): void {
  const { place } = parseFileOption(given);
  if (isUrl(place) || !place.includes(PERIOD)) return;
  const folder = dirname(place.slice(0, place.indexOf(PERIOD) + 1));
  if (existsSync(folder)) return;
  throw new FatalError("USAGE_FILE", `There is no folder ${folder}, where the files of each period should be.`);
}

/**
 * Resolves `--data` values for a period, or returns the first file that doesn't exist yet.
 *
 * @param folder - Where downloads go.
 * @param isProject - Whether a file keeps its path, with the period in it.
 */
export async function resolveFiles(
  given: readonly string[],
  period: string,
  folder: string,
  signal: AbortSignal,
  isProject: boolean = false,
): Promise<{ readonly files: readonly string[]; readonly missing?: string }> {
  const files: string[] = [];
  for (const text of given) {
    const { name, place } = parseFileOption(text);
    const found = place.replaceAll(PERIOD, period);
    const path = isUrl(place) ? await downloadInto(folder, found, signal) : found;
    // Without the placeholder, this file isn't expected to arrive later. The request reports what is wrong with it.
    if (path === undefined || (place.includes(PERIOD) && !existsSync(path))) return { files, missing: found };

    const keepsPath = isProject && place === text && !isUrl(place);
    const packed = name ?? (isProject || place.includes(PERIOD) ? basename(path) : undefined);
    files.push(keepsPath || packed === undefined ? path : `${packed}=${path}`);
  }
  return { files };
}

/** Downloads a file into a folder. Returns undefined if the URL has no file yet. */
async function downloadInto(folder: string, address: string, signal: AbortSignal): Promise<string | undefined> {
  const bytes = await download(address, MAX_PACKAGE_BYTES, signal);
  if (bytes === undefined) return undefined;
  const file = join(folder, toLocalName(basename(new URL(address).pathname) || "data"));
  writeFileSync(file, bytes);
  return file;
}

function isUrl(place: string): boolean {
  return /^https?:/i.test(place);
}
