// Names in packages and results are the same on every system. Local paths aren't.

/** Reserved device names, with any extension. */
const WINDOWS_DEVICE = /^(con|prn|aux|nul|com\d|lpt\d)(\.|$)/i;

/**
 * Adapts a name from a program or a URL to this system. On Windows, `_` replaces forbidden characters, precedes a
 * device's name and follows a final dot or space.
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
