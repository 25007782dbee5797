import { join, posix } from "node:path";
import type { TraceEvent } from "@quorate/sandbox/internal/project";
import type { CollectedProject } from "./collect-project.ts";
import { isInside, listAncestors, toRelative } from "./disk.ts";
import { ROOT, toSandboxPath } from "./layout.ts";
import { stat } from "./local-files.ts";

/** What the sandbox or an interpreter has of its own. */
const OWN_FOLDER = /^\/(dev|tmp|usr)(\/|$)/;

/** What a project sends, and where the sandbox's paths lead on this computer. */
export class SentFiles {
  readonly #project: CollectedProject;
  readonly #paths: ReadonlySet<string>;

  constructor(project: CollectedProject) {
    const { data, folders, cwd, entry } = project.layout;
    this.#project = project;

    const readable = project.project.files.filter(({ source }) => source !== undefined);
    const code = readable.flatMap(({ path }) => this.toLocal(path) ?? []);
    // A dependency's data may have been named through a link to its folder.
    const named = [...data].filter((file) => !project.code.has(file));
    const linked = named.flatMap((file) => this.toLocal(toSandboxPath(project.layout, file)) ?? []);
    this.#paths = new Set([...data, ...linked, ...folders, ...code, cwd, entry].flatMap(listAncestors));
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
    const isNear = this.#project.layout.cwd === process.cwd() || isInside(process.cwd(), local);
    return isNear ? toRelative(process.cwd(), local) || "." : local;
  }

  /** Without a launcher, the sandbox's root is the working directory. This gives an event the path of a project's. */
  fromRoot(event: TraceEvent): readonly TraceEvent[] {
    const [kind, path] = event;
    if (kind !== "missed" && kind !== "listed" && kind !== "created") return [];
    if (OWN_FOLDER.test(normalize(path))) return [];

    // Programs make no difference between `/a` and `a`, so this computer decides which was meant.
    const isAbsolute = normalize(path).split("/").length > 2 && stat(normalize(path)) !== undefined;
    return [[kind, isAbsolute ? path : ROOT + path]];
  }
}

export function normalize(sandboxPath: string): string {
  return posix.resolve("/", sandboxPath);
}
