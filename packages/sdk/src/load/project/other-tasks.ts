import { basename, dirname, extname, join, resolve } from "node:path";
import type { MapTask } from "../../programs/tasks/package-tasks.ts";
import { sampleTasks } from "../../programs/tasks/trial.ts";
import { CONFIG_FILE, JAVASCRIPT } from "./collected.ts";
import { listTaskFiles } from "./describe-sent.ts";
import { isInside } from "./disk.ts";
import type { Layout } from "./layout.ts";
import { listNames, stat } from "./local-files.ts";
import type { SentFiles } from "./sent-files.ts";

/**
 * A batch only tries a few tasks. This lists the unsent files that the others name, or that lie beside a file which
 * those few looked for.
 *
 * @param wanted What they missed or opened, on this computer.
 */
export function findFilesOfOtherTasks(
  { cwd, top }: Layout,
  sent: SentFiles,
  tasks: readonly MapTask[],
  wanted: readonly string[],
): readonly string[] {
  if (tasks.length === 0 || sampleTasks(tasks).length === tasks.length) return [];

  const ofTasks = new Set(listTaskFiles(tasks).map((path) => resolve(cwd, path)));
  const isShared = (path: string): boolean => isInside(top, path) && !ofTasks.has(path);
  const isData = (path: string): boolean =>
    !/^\.|\.py$/.test(basename(path)) && !JAVASCRIPT.test(path) && !CONFIG_FILE.test(basename(path));

  const examples = wanted.filter((path) => isShared(path) && isData(path) && !path.includes("node_modules"));
  const patterns = new Set(examples.map((path) => join(dirname(path), `*${extname(path)}`)));
  const neighbors = [...patterns].flatMap((pattern) =>
    listNames(dirname(pattern)).flatMap((name) =>
      extname(name) === extname(pattern) ? join(dirname(pattern), name) : [],
    ),
  );

  const named = tasks.flatMap(({ args }) => args.map((arg) => resolve(cwd, arg)));
  const candidates = new Set([...named, ...neighbors.filter(isData)]);
  return [...candidates].filter((path) => isShared(path) && !sent.has(path) && stat(path)?.isFile() === true);
}
