import { type Package, utf8 } from "@quorate/core/internal";
import { type JavaScriptFile, readProject, toText } from "@quorate/sandbox/internal/project";
import { sha256 } from "viem";

/**
 * The SHA-256 of every launcher ever released. None loads a data file as a module. Published rules hashes cover a
 * launcher's text, so a project that was packed with one keeps it.
 */
const KNOWN_LAUNCHERS: readonly string[] = [
  "0x9cc231f8f4e74404abda1f1253514303f3f2c43938f15e0bf818e055ac4c77fc",
  "0x1a8faab465b5b114ff21895ff59cecef7b464185bc92a54245b53f9dbac27393",
  "0x54917ce3c896c860a5d7d28a626ba6e85b0d032184394c86df1ba9394e41aa65",
];

/** All the code that a project's program can run. Undefined for any other program, and for an unknown launcher. */
export function listProjectCode(pkg: Package): readonly string[] | undefined {
  const { launcher, project } = readProject(pkg) ?? {};
  if (project === undefined || !KNOWN_LAUNCHERS.includes(sha256(utf8(launcher ?? "")))) return undefined;

  // A loader puts the entry among the code. In a package that was made by hand, it could be a data file.
  if (!project.files.some(({ path }) => path === project.entry)) return undefined;

  const files: readonly JavaScriptFile[] = project.files;
  const modules = files.filter(({ path }) => path === project.entry || !/\.json$|\.dist-info\/METADATA$/.test(path));
  return modules.map((file) => toText(file.code ?? file.source));
}
