import { existsSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { FatalError, isSafeFileName, MAX_PACKAGE_BYTES } from "@quorate/core";
import { download } from "../download.ts";
import { toLocalName } from "../file-names.ts";

/** Stands for the period in the name or address of a file, and in arguments. */
export const PERIOD = "{period}";

/**
 * A file as typed: its path or address, and its name in the package. Programs find a file under the same name each time: the given one,
 * or what is left without the period.
 *
 * @param given - As `--data` takes it.
 * @returns No name where the path alone says it.
 */
export function fileOf(given: string): { readonly name?: string; readonly place: string } {
  const at = given.indexOf("=");
  if (!isAddress(given) && at > 0 && isSafeFileName(given.slice(0, at)) && !existsSync(given)) {
    return { name: given.slice(0, at), place: given.slice(at + 1) };
  }
  const path = isAddress(given) ? decodeURI(new URL(given).pathname) : given;
  if (!basename(path).includes(PERIOD)) return { place: given };
  const name = basename(path)
    .replaceAll(PERIOD, "")
    .replace(/^[-_ ]+|[-_ ]+(?=\.|$)/g, "");
  return { name: isSafeFileName(name) ? name : `data${/\.\w+$/.exec(name)?.[0] ?? ""}`, place: given };
}

/**
 * Refuses a folder that isn't there: mistyped, it would look like data that are still to come.
 *
 * @param given - As `--data` takes it.
 * @throws FatalError `USAGE_FILE`
 */
export function requireFolder(given: string): void {
  const { place } = fileOf(given);
  if (isAddress(place) || !place.includes(PERIOD)) return;
  const folder = dirname(place.slice(0, place.indexOf(PERIOD) + 1));
  if (existsSync(folder)) return;
  throw new FatalError("USAGE_FILE", `There is no folder ${folder}, where the files of each period should be.`);
}

/**
 * Finds the files of a period.
 *
 * @param given - As `--data` takes them.
 * @param period - Its name.
 * @param folder - Gets those that come from the web.
 * @param signal - Ends a download.
 * @returns As `--data` takes them; or the first that isn't there yet.
 */
export async function filesOf(
  given: readonly string[],
  period: string,
  folder: string,
  signal: AbortSignal,
): Promise<{ readonly files: readonly string[]; readonly missing?: string }> {
  const files: string[] = [];
  for (const text of given) {
    const { name, place } = fileOf(text);
    const found = place.replaceAll(PERIOD, period);
    const path = isAddress(place) ? await downloadInto(folder, found, signal) : found;
    // Without the period in its name it's no file that may come: the request says what is wrong with it.
    if (path === undefined || (place.includes(PERIOD) && !existsSync(path))) return { files, missing: found };
    files.push(name === undefined ? path : `${name}=${path}`);
  }
  return { files };
}

/** Puts a file of the web into a folder; undefined while there is none at this address. */
async function downloadInto(folder: string, address: string, signal: AbortSignal): Promise<string | undefined> {
  const bytes = await download(address, MAX_PACKAGE_BYTES, signal);
  if (bytes === undefined) return undefined;
  const file = join(folder, toLocalName(basename(new URL(address).pathname) || "data"));
  writeFileSync(file, bytes);
  return file;
}

function isAddress(place: string): boolean {
  return /^https?:/i.test(place);
}
