// What a project's text and files show before it runs. These only warn, so they can be refined.
import type { Package } from "@quorate/core";
import { decodeName } from "@quorate/sandbox/internal/project";
import { encodeFiles } from "../../internal/encode-files.ts";
import { importRuntimes } from "../import-runtimes.ts";
import { needsSecretWarning } from "../secrets.ts";
import type { LoadContext, ProgramSource } from "../types.ts";
import type { CollectedProject } from "./collect-project.ts";
import { MAY_DIFFER } from "./collected.ts";
import { toRelative } from "./disk.ts";

const VARIABLE = /\b(?:environ(?:\.get)?|getenv|process\.env)(?:\.|[[(]\s*["'`])([A-Za-z_]\w*)/g;
/** An interpreter reads these itself. */
const SEARCH_VARIABLES = { python: "PYTHONPATH", javascript: "NODE_PATH" };
const REAL_PATH = /\b(resolve|realpath|readlink)\(/;
const STANDARD_INPUT = /\b(sys|process)\.stdin\b|(?<![.\w])input\(|\breadFileSync\(\s*0\b|\/dev\/stdin/;

export async function findProjectWarnings(
  pkg: Package,
  project: CollectedProject,
  source: ProgramSource,
  context: LoadContext,
): Promise<readonly string[]> {
  const { leftOut, cwd } = project.layout;
  return [
    ...[...leftOut].map(([path, reason]) => `${toRelative(cwd, path)} isn't sent, because ${reason}.`),
    ...findSecrets(project, context),
    ...findLinkedModules(project),
    ...project.warnings,
    ...project.missing.map(({ message }) => message),
    ...findLostInputs(project, source, context),
    ...(await findOtherVersions(pkg, project)),
  ];
}

function findSecrets(
  { layout: { disk, data, cwd }, code }: CollectedProject,
  { tasks = [] }: LoadContext,
): readonly string[] {
  const shared = [...new Set([...data, ...code])].map((file) => [toRelative(cwd, file), disk.read(file)] as const);
  const ofTasks = tasks.flatMap(({ files = {} }) =>
    [...encodeFiles(files)].map(([name, bytes]) => [decodeName(name), bytes] as const),
  );

  return [...new Map([...shared, ...ofTasks])]
    .filter(([name, content]) => needsSecretWarning(name, content))
    .map(([name]) => `${name} may hold a secret. It's sent, and providers can read it.`);
}

/** Node runs a module where it really is. Python runs it at the link, whose target the sandbox doesn't know. */
function findLinkedModules({ layout: { disk, cwd }, code }: CollectedProject): readonly string[] {
  return [...code]
    .filter((file) => disk.toRealPath(file) !== file && REAL_PATH.test(disk.readText(file) as string))
    .map(
      (file) =>
        `${toRelative(cwd, file)} is a link, and is sent as a copy, so it can't find its real folder. ${MAY_DIFFER}`,
    );
}

/** What a shell gives a program, and a job doesn't. */
function findLostInputs(
  { layout, code, isBuilt }: CollectedProject,
  { env = {}, stdin }: ProgramSource,
  context: LoadContext,
): readonly string[] {
  if (layout.language === "other" || isBuilt) return [];

  const own = [...code].filter((file) => !file.endsWith(".json"));
  const text = own.map((file) => layout.disk.readText(file)).join("\n");

  const names = new Set([
    SEARCH_VARIABLES[layout.language],
    ...Array.from(text.matchAll(VARIABLE), ([, name = ""]) => name),
  ]);
  // biome-ignore lint/plugin: only the names count, to say what a run in this shell would get.
  const lost = [...names].filter((name) => Object.hasOwn(process.env, name) && !Object.hasOwn(env, name));
  const warnings = lost.map(
    (name) => `${name} is set in your shell, but a job only gets the variables of ${context.spelling.option("env")}.`,
  );

  const hasInput = stdin !== undefined || context.tasks?.some((task) => task.stdin !== undefined);
  if (!hasInput && STANDARD_INPUT.test(text))
    warnings.push(`The program may read standard input, which is empty without ${context.spelling.option("stdin")}.`);
  return warnings;
}

/** The sandbox may have another major version of numpy or pandas than the project. */
async function findOtherVersions(pkg: Package, { installedVersions }: CollectedProject): Promise<readonly string[]> {
  if (installedVersions === undefined) return [];

  const versions = (await importRuntimes())?.describeVersions(pkg) ?? "";
  return Array.from(versions.matchAll(/(numpy|pandas) (\d+)[\d.]*/g)).flatMap(([sandbox, name = "", major]) => {
    const installed = installedVersions.get(name);
    if (installed === undefined || installed.split(".")[0] === major) return [];
    return `The project has ${name} ${installed}, but the program gets the sandbox's ${sandbox}. Compare the result with your own.`;
  });
}
