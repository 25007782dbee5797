// Names in packages and results are the same on every system. Local paths aren't.
import path from "node:path";

/** Names of devices, with any extension. */
const WINDOWS_DEVICE = /^(con|prn|aux|nul|com\d|lpt\d)(\.|$)/i;

/**
 * Writes a relative local path as a name in a package, with `/` between folders.
 *
 * @param local - May have backslashes on Windows.
 */
export function toPackageName(local: string): string {
  return local.replaceAll(path.sep, "/");
}

/**
 * Adapts a name from a program or a URL to this system. On Windows, `_` replaces forbidden characters, precedes a device's name and
 * follows a final dot or space.
 *
 * @param name - Relative, with `/` between folders.
 */
export function toLocalName(name: string): string {
  if (process.platform !== "win32") return name;
  const adapt = (part: string): string =>
    part
      .replaceAll(/[<>:"\\|?*\p{Cc}]/gu, "_")
      .replace(WINDOWS_DEVICE, "_$&")
      .replace(/[. ]$/, "$&_");
  return name.split("/").map(adapt).join("/");
}
