// Which files an import brings into a project's package, although the user didn't name them.
import { basename } from "node:path";
import { isNodeModule } from "@quorate/sandbox/internal/project";
import { isSecretFile, mayBeSecret } from "../secrets.ts";
import { isInside, toRelative } from "./disk.ts";
import type { Layout } from "./layout.ts";

/**
 * @param folder The package that the file belongs to, unless it's the project's own.
 * @param isByProgram Whether the program's own code imports it, and not a dependency or a script among the data.
 */
export function maySendJavaScript(
  layout: Layout,
  file: string,
  folder: string | undefined,
  isByProgram: boolean,
): boolean {
  const { data, top } = layout;
  if (isNodeModule(file)) return false;
  // JSON that the user calls data stays data.
  if (data.has(file)) return !file.endsWith(".json");

  if (folder === undefined) return isByProgram && mayFollow(layout, top, file);
  return /[\\/]node_modules[\\/]/.test(folder) || mayFollow(layout, folder, file);
}

/** The same for a module outside the virtual environment. */
export function maySendPython(layout: Layout, file: string, isByProgram: boolean): boolean {
  return isByProgram && (layout.data.has(file) || mayFollow(layout, layout.top, file));
}

/** Whether an import alone may send a file. A link mustn't lead to one that it couldn't. */
function mayFollow({ disk }: Layout, folder: string, path: string): boolean {
  const isOrdinary = (file: string): boolean => isInside(folder, file) && !mayBeSecret(toRelative(folder, file));
  return isOrdinary(path) && isOrdinary(disk.toRealPath(path)) && !isSecretFile(basename(path), path);
}
