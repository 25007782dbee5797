// Apart from `trace.ts`, whose text decides the names in a released launcher.
import { LAUNCHER_FILES } from "./trace.ts";

/** The names of the shared launchers, which run a script that is a file of the package. */
export const ONE_FILE_LAUNCHERS = { javascript: "quorate-script.js", python: "quorate-script.py" } as const;

/** Whether a package's files include a launcher. */
export function hasLauncher(files: ReadonlyMap<string, unknown>): boolean {
  return [LAUNCHER_FILES, ONE_FILE_LAUNCHERS].flatMap(Object.values).some((name) => files.has(name));
}
