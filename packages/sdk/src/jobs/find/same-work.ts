import { equalBytes, ownFiles, type Package } from "@quorate/core/internal";
import { readProject } from "@quorate/sandbox/internal/project";
import { isDataFile } from "../../certificates/data-files.ts";
import { identifyProgram } from "../../certificates/identify-program.ts";

/**
 * Whether a paid package has the script's name, the arguments and all the data of one that another loader made. Code
 * can't be compared, since it was bundled then, and neither can paths.
 */
export function isSameWork(paid: Package, loaded: Package): boolean {
  const contents = [...paid.files.values()];
  const isPaidFor = (name: string): boolean =>
    contents.some((content) => equalBytes(content, loaded.files.get(name) as Uint8Array));
  return describeCall(paid) === describeCall(loaded) && ownFiles(loaded).filter(isDataFile).every(isPaidFor);
}

function describeCall(pkg: Package): string {
  const program = identifyProgram(pkg);
  if (!("file" in program)) return "";

  const path = readProject(pkg)?.project.entry ?? program.file;
  const stem = path.replace(/^.*\//, "").replace(/\.\w+$/, "");
  // A bundle's name had only the letters that a package allows.
  return JSON.stringify([stem.normalize("NFD").replaceAll(/[^A-Za-z0-9]/g, ""), program.args]);
}
