import { join, posix } from "node:path";
import type { CollectedProject } from "./collect-project.ts";
import { listAncestors, toRelative } from "./disk.ts";
import { ROOT, toSandboxPath } from "./layout.ts";

/** What a project sends, and where the sandbox's paths lead on this computer. */
export class SentFiles {
  readonly #project: CollectedProject;
  readonly #paths: ReadonlySet<string>;

  constructor(project: CollectedProject) {
    const { data, folders, cwd } = project.layout;
    this.#project = project;

    const readable = project.project.files.filter(({ source }) => source !== undefined);
    const code = readable.flatMap(({ path }) => this.toLocal(path) ?? []);
    // A dependency's data may have been named through a link to its folder.
    const named = [...data].filter((file) => !project.code.has(file));
    const linked = named.flatMap((file) => this.toLocal(toSandboxPath(project.layout, file)) ?? []);
    this.#paths = new Set([...data, ...linked, ...folders, ...code, cwd].flatMap(listAncestors));
  }

  /** Also true for a folder with a file that is sent. */
  has(local: string): boolean {
    return this.#paths.has(local);
  }

  /** The sandbox's folder of the dependency that a path belongs to. */
  findMount(path: string): string | undefined {
    return [...this.#project.mounts.keys()].find((mount) => `${path}/`.startsWith(`${mount}/`));
  }

  /** Undefined for a path outside the project and its dependencies. */
  toLocal(given: string): string | undefined {
    const path = normalize(given);
    const mount = this.findMount(path);
    if (mount !== undefined) return join(this.#project.mounts.get(mount) as string, path.slice(mount.length));
    return `${path}/`.startsWith(`${ROOT}/`) ? join(this.#project.layout.top, path.slice(ROOT.length)) : undefined;
  }

  /** As the user would type it. */
  show(local: string): string {
    return toRelative(this.#project.layout.cwd, local) || ".";
  }
}

export function normalize(sandboxPath: string): string {
  return posix.resolve("/", sandboxPath);
}
