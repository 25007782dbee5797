import { join } from "node:path";

/**
 * The folder for cached interpreters, which is safe to delete. Undefined without a home directory, as in some
 * containers.
 */
export function cacheFolder(): string | undefined {
  // biome-ignore lint/plugin: the cache is shared with the command line, and a missing variable only turns it off.
  const { HOME, LOCALAPPDATA } = process.env;
  if (process.platform === "win32") return LOCALAPPDATA ? join(LOCALAPPDATA, "quorate", "interpreters") : undefined;
  return HOME ? join(HOME, ".cache", "quorate") : undefined;
}
