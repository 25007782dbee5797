import { type Package, utf8 } from "@quorate/core";
import { type JavaScriptFile, readProject, toText } from "@quorate/sandbox/internal/project";
import { sha256 } from "viem";

/**
 * The SHA-256 of every launcher ever released. None loads a data file as a module. Published rules hashes cover a
 * launcher's text, so a project that was packed with one keeps it.
 */
const KNOWN_LAUNCHERS: readonly string[] = [
  "0xde760f8a5d754c283e414a4fe835a8df11c96e68421312dac1189052442de860",
  "0x647381a079cb860ab29f58c999e173006b338acee7c8f731cbbac563c6ddb7c2",
];

/** All the code that a project's program can run. Undefined for any other program, and for an unknown launcher. */
export function listProjectCode(pkg: Package): readonly string[] | undefined {
  const { launcher, project } = readProject(pkg) ?? {};
  if (project === undefined || !KNOWN_LAUNCHERS.includes(sha256(utf8(launcher as string)))) return undefined;

  const files: readonly JavaScriptFile[] = project.files;
  const modules = files.filter(({ path }) => path === project.entry || !/\.json$|\.dist-info\/METADATA$/.test(path));
  return modules.map((file) => toText(file.code ?? file.source));
}
