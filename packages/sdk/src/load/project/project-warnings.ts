// What a project's text and files show before it runs. These only warn, so they can be refined.
import { decodeName } from "@quorate/sandbox/internal/project";
import { encodeFiles } from "../../common/encode-files.ts";
import { needsSecretWarning } from "../secrets.ts";
import type { LoadContext, ProgramSource } from "../types.ts";
import type { CollectedProject } from "./collect-project.ts";
import { MAY_DIFFER } from "./collected.ts";
import { toRelative } from "./disk.ts";

/** An interpreter reads these itself. */
const SEARCH_VARIABLES = { python: "PYTHONPATH", javascript: "NODE_PATH" };
const REAL_PATH = /\b(resolve|realpath|readlink)\(/;

export function findProjectWarnings(
  project: CollectedProject,
  source: ProgramSource,
  context: LoadContext,
): readonly string[] {
  const { leftOut, cwd } = project.layout;
  return [
    ...[...leftOut].map(([path, reason]) => `${toRelative(cwd, path)} isn't sent, because ${reason}.`),
    ...findSecrets(project, context),
    ...findLinkedModules(project),
    ...project.warnings,
    ...project.missing.map(({ message }) => message),
    ...findLostSearchPath(project, source, context),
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

function findLostSearchPath(
  { layout }: CollectedProject,
  { env = {} }: ProgramSource,
  context: LoadContext,
): readonly string[] {
  const name = layout.language === "other" ? undefined : SEARCH_VARIABLES[layout.language];
  // biome-ignore lint/plugin: only the name counts, to say what a run in this shell would get.
  const isLost = name !== undefined && Object.hasOwn(process.env, name) && !Object.hasOwn(env, name);
  return isLost
    ? [`${name} is set in your shell, but a job only gets the variables of ${context.spelling.option("env")}.`]
    : [];
}
