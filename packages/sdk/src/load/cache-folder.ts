import { join } from "node:path";

/** Where interpreters are kept ready to start; whoever deletes it loses a moment. A container may have no home, and keeps none. */
export function cacheFolder(): string | undefined {
  // biome-ignore lint/plugin: the cache is shared with the command line, and a missing variable only turns it off.
  const { HOME, LOCALAPPDATA } = process.env;
  if (process.platform === "win32") return LOCALAPPDATA ? join(LOCALAPPDATA, "quorate", "interpreters") : undefined;
  return HOME ? join(HOME, ".cache", "quorate") : undefined;
}
