import { ownFiles, type Package, safeFileNames, utf8 } from "@quorate/core/internal";
import { decodeName, readProject, toStdinName, toText } from "@quorate/sandbox/internal/project";
import type { DraftFile } from "./draft.ts";

/** A package as the user gave it. */
export type UnpackedProgram = {
  readonly program: DraftFile;
  readonly data: readonly DraftFile[];
  /** Without those of an interpreter or a launcher. */
  readonly args: readonly string[];
  readonly stdin: string;
};

/** Undoes what the loader has done to a form's files. Undefined if the program is missing. */
export function unpackProgram(pkg: Package): UnpackedProgram | undefined {
  const { manifest, files } = pkg;
  const names = ownFiles(pkg);
  const command = [manifest.program, ...manifest.args];
  const at = command.findIndex((word) => names.includes(word));
  const main = command[at];
  if (main === undefined) return undefined;

  const toFile = (name: string): DraftFile => toDraftFile(decodeName(name), files.get(name) as Uint8Array);
  const [program = toFile(main), ...modules] = listOwnCode(pkg);
  const others = names.filter((name) => name !== main);

  // A launcher hides a file of this name, and the form's stdin is one of its files.
  const { stdin = "" } = manifest;
  const input = stdin === toStdinName(stdin) ? stdin.replace(/^quorate-/, "") : toFile(stdin || main).name;
  const data = others.map((name) => (name === stdin ? { ...toFile(name), name: input } : toFile(name)));
  return { program, data: [...modules, ...data], args: command.slice(at + 1), stdin: stdin && input };
}

/** The files inside a project's program, with its entry first. One with dependencies stays in one piece. */
function listOwnCode(pkg: Package): readonly DraftFile[] {
  const { launcher, project } = readProject(pkg) ?? {};
  if (launcher === undefined || project === undefined) return [];
  if (project.language === "javascript" && project.files.some(({ isDependency }) => isDependency)) return [];

  return project.files
    .filter(({ isDependency }) => !isDependency)
    .toSorted((one, other) => Number(other.path === project.entry) - Number(one.path === project.entry))
    .map(({ path, source }) => toDraftFile(path.replace(/^\/project\//, ""), utf8(toText(source))));
}

function toDraftFile(path: string, bytes: Uint8Array): DraftFile {
  const name = path
    .split("/")
    .flatMap((part) => safeFileNames([part]))
    .join("/");
  return { name, bytes, ...(name !== path && { givenName: path }) };
}
