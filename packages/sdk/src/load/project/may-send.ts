// Which files an import brings into a project's package, although the user didn't name them.
import { basename } from "node:path";
import { isNodeModule } from "@quorate/sandbox/internal/project";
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
  const { data } = layout;
  if (isNodeModule(file)) return false;
  // JSON that the user calls data stays data.
  if (data.has(file)) return !file.endsWith(".json");

  if (folder === undefined) return isByProgram && mayFollowOwn(layout, file);
  return /[\\/]node_modules[\\/]/.test(folder) || mayFollow(layout, folder, file);
}

/** The same for a module outside the virtual environment. */
export function maySendPython(layout: Layout, file: string, isByProgram: boolean): boolean {
  return isByProgram && (layout.data.has(file) || mayFollowOwn(layout, file));
}

/** A module of settings often has a password. Only `project` has the user read the list of what is sent. */
function mayFollowOwn(layout: Layout, file: string): boolean {
  const { disk, computer, top, helper, isAsNative } = layout;
  if (file === helper) return true;
  if (!mayFollow(layout, top, file)) return false;
  return isAsNative || computer?.needsSecretWarning(basename(file), disk.read(file)) !== true;
}

/** Whether an import alone may send a file. A link mustn't lead to one that it couldn't. */
function mayFollow({ disk, computer }: Layout, folder: string, path: string): boolean {
  if (computer === undefined) return true;

  const { isSecretFile, mayBeSecret } = computer;
  const isOrdinary = (file: string): boolean => isInside(folder, file) && !mayBeSecret(toRelative(folder, file));
  return isOrdinary(path) && isOrdinary(disk.toRealPath(path)) && !isSecretFile(basename(path), path);
}
