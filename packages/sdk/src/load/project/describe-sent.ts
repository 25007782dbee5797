import { decodeName } from "@quorate/sandbox/internal/project";
import type { MapTask } from "../../programs/tasks/package-tasks.ts";
import type { CollectedProject } from "./collect-project.ts";
import { toRelative } from "./disk.ts";

/** The paths of the files that a batch's tasks bring. */
export function listTaskFiles(tasks: readonly MapTask[] = []): readonly string[] {
  return [...new Set(tasks.flatMap(({ files = {} }) => Object.keys(files).map(decodeName)))];
}

/** Says how a project runs, and lists all that is sent. */
export function describeSent(
  { layout, code, dependencies, command }: CollectedProject,
  tasks?: readonly MapTask[],
): string {
  const toNames = (files: Iterable<string>): string[] => [...files].map((file) => toRelative(layout.cwd, file)).sort();

  const groups = {
    code: toNames(code),
    data: [
      ...toNames([...layout.data].filter((file) => !code.has(file))),
      ...toNames(layout.folders).map((name) => `${name}/`),
      ...(layout.stdin === undefined ? [] : ["standard input"]),
    ],
    "tasks' files": listTaskFiles(tasks),
    dependencies: [...new Set(dependencies)].sort(),
  };
  const lines = Object.entries(groups).flatMap(([label, names]) =>
    names.length === 0 ? [] : `  ${label}: ${names.join(", ")}`,
  );
  return [`The project runs as "${command}". A job sends this to its providers:`, ...lines].join("\n");
}
