import { equalBytes, ownFiles, type Package } from "@quorate/core/internal";
import { readProject } from "@quorate/sandbox/internal/project";
import { isDataFile } from "../../programs/identify/data-files.ts";
import { identifyProgram } from "../../programs/identify/identify-program.ts";

/**
 * Whether a paid package has the arguments and all the data of one that another loader made. Code can't be compared,
 * since it was bundled then, and neither can paths.
 *
 * @returns Undefined if only the scripts' names differ, as they do for a link.
 */
export function isSameWork(paid: Package, loaded: Package): boolean | undefined {
  const contents = [...paid.files.values()];
  const isPaidFor = (name: string): boolean =>
    contents.some((content) => equalBytes(content, loaded.files.get(name) as Uint8Array));

  const [before, now] = [describeCall(paid), describeCall(loaded)];
  if (before.args !== now.args || !ownFiles(loaded).filter(isDataFile).every(isPaidFor)) return false;
  return before.name === now.name || undefined;
}

function describeCall(pkg: Package): { readonly name?: string; readonly args?: string } {
  const program = identifyProgram(pkg);
  if (!("file" in program)) return {};

  const path = readProject(pkg)?.project.entry ?? program.file;
  const stem = path.replace(/^.*\//, "").replace(/\.\w+$/, "");
  // A bundle's name had only the letters that a package allows.
  return { name: stem.normalize("NFD").replaceAll(/[^A-Za-z0-9]/g, ""), args: JSON.stringify(program.args) };
}
