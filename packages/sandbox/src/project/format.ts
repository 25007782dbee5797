// A project's program is a fixed launcher, and a call of it with all of the project's code as JSON. To providers and to
// earlier checkers, that's an ordinary script.
import { type Package, utf8 } from "@quorate/core/internal";
import { ONE_FILE_LAUNCHERS } from "../internal/launcher-files.ts";
import { LAUNCHER_FILES } from "../internal/trace.ts";
import type { Content, Project } from "./types.ts";

const CALLS = {
  javascript: { start: "\nlaunch(", end: ");\n" },
  python: { start: "\nlaunch(r'''", end: "''')\n" },
} as const;

/** The text before the call, and the project that it's called with. A one-file script has no such text. */
type ReadProject = { readonly launcher?: string; readonly project: Project };

const read = new WeakMap<Uint8Array, ReadProject | undefined>();

/** Returns the bytes of a project's program. Published rules hashes depend on them. */
export function writeProgram(launcher: string, project: Project): Uint8Array {
  const { start, end } = CALLS[project.language];
  // Three quotes would end Python's string.
  const json = JSON.stringify(project, undefined, 1).replaceAll(/'(?='')/g, "\\u0027");
  return utf8(launcher + start + json + end);
}

/** Undefined if no launcher starts a package's program. It doesn't check that the launcher is a released one. */
export function readProject(pkg: Package): ReadProject | undefined {
  const { manifest, files } = pkg;
  const language = manifest.engine.name === "quickjs" ? "javascript" : "python";
  const name = LAUNCHER_FILES[language];
  const bytes = [manifest.program, ...manifest.args.slice(0, 2)].includes(name) ? files.get(name) : undefined;
  if (bytes === undefined) return readOneFile(pkg, language);

  if (!read.has(bytes)) read.set(bytes, parseProgram(new TextDecoder().decode(bytes), language));
  return read.get(bytes);
}

/** Other bytes become one letter each. Malformed content is empty, since no launcher would run it. */
export function toText(content: Content | undefined): string {
  if (typeof content === "string") return content;
  if (Array.isArray(content)) return content.join("\n");

  try {
    return atob((content as { readonly base64: string }).base64);
  } catch {
    return "";
  }
}

function readOneFile({ manifest, files }: Package, language: Project["language"]): ReadProject | undefined {
  const command = [manifest.program, ...manifest.args];
  const at = command.slice(0, 3).indexOf(ONE_FILE_LAUNCHERS[language]);
  const script = at === -1 ? "" : (command[at + 1] ?? "");
  if (!files.has(script)) return undefined;

  const entry = `/project/${script}`;
  const file = { path: entry, source: new TextDecoder().decode(files.get(script)) };
  return { project: { language, entry, cwd: "/project", folders: [], searchPath: [], files: [file] } as Project };
}

/** Undefined for a text that {@link writeProgram} didn't write. */
export function parseProgram(text: string, language: Project["language"]): ReadProject | undefined {
  const { start, end } = CALLS[language];
  const at = text.indexOf(start);
  const json = text.slice(at + start.length, -end.length);
  if (at === -1 || !text.endsWith(end) || json.includes("'''")) return undefined;

  try {
    const project = JSON.parse(json, refusePrototype) as Project;
    const isValid = project.language === language && project.files.every(({ path }) => typeof path === "string");
    return isValid ? { launcher: text.slice(0, at), project } : undefined;
  } catch {
    return undefined;
  }
}

/** The launcher reads the text as code, where this key would add members that JSON doesn't show. */
function refusePrototype(key: string, value: unknown): unknown {
  if (key === "__proto__") throw new SyntaxError(key);
  return value;
}
