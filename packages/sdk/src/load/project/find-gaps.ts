// Finds what a run missed in the sandbox, and would have found on this computer.
import { basename, dirname, extname, join, posix, resolve } from "node:path";
import { decodeName, type TraceEvent } from "@quorate/sandbox/internal/project";
import type { MapTask } from "../../tasks/package-tasks.ts";
import type { CollectedProject } from "./collect-project.ts";
import { COMPILED } from "./collected.ts";
import { isInside, listAncestors, listNames, stat, toRelative } from "./disk.ts";
import { CONFIG_FILE, JAVASCRIPT } from "./javascript/collect-javascript.ts";
import { ROOT } from "./layout.ts";
import { SITE_PACKAGES } from "./python/collect-python.ts";

/**
 * - `unsent`: a file or folder that it looked for.
 * - `absolute`: the same, by a path that only this computer has.
 * - `listed`: a folder that it listed or made, and that has the unsent `names`.
 * - `otherTasks`: unsent `names` that a batch's other tasks may look for.
 * - `lateImport`: an installed package that no fixed import names.
 * - `compiled`: a package whose compiled parts it looked for.
 * - `temporary`: a folder whose files aren't returned.
 */
export type Gap = {
  readonly kind: "unsent" | "absolute" | "listed" | "otherTasks" | "lateImport" | "compiled" | "temporary";
  /** From the working directory, or a package's name. */
  readonly path: string;
  readonly names?: readonly string[];
};

type Project = CollectedProject & { readonly tasks: readonly MapTask[] | undefined };

/** Libraries look here for facts about the computer, which a job never gets. */
const SYSTEM_FOLDER = /^\/(bin|dev|etc|lib\w*|opt|proc|sbin|sys|usr|var|System|Library)(\/|$)/;

export function findGaps(project: Project, events: readonly TraceEvent[], opened: readonly string[]): readonly Gap[] {
  const finder = new GapFinder(project, events);
  const gaps = [...events.flatMap((event) => finder.check(event)), ...finder.checkOtherTasks(events, opened)];
  const distinct = [...new Map(gaps.map((gap) => [`${gap.kind} ${gap.path}`, gap])).values()];

  // Naming a file also names its folder.
  const hasInner = ({ path }: Gap): boolean =>
    path.endsWith("/") &&
    distinct.some((other) => other.kind === "unsent" && other.path !== path && other.path.startsWith(path));
  return distinct.filter((gap) => gap.kind !== "unsent" || !hasInner(gap));
}

class GapFinder {
  readonly #project: Project;
  /** The files that were sent, with their folders, on this computer. */
  readonly #sent: ReadonlySet<string>;
  readonly #created: ReadonlySet<string>;

  constructor(project: Project, events: readonly TraceEvent[]) {
    const { data, folders, cwd } = project.layout;
    this.#project = project;

    const code = project.project.files.flatMap(({ path, source }) =>
      source === undefined ? [] : (this.#toLocal(path) ?? []),
    );
    this.#sent = new Set([...data, ...folders, ...code, cwd].flatMap(listAncestors));
    this.#created = new Set(events.flatMap((event) => (event[0] === "created" ? normalize(event[1]) : [])));
  }

  check(event: TraceEvent): readonly Gap[] {
    switch (event[0]) {
      case "missed":
        return this.#checkMiss(normalize(event[1]));
      case "listed":
        return this.#checkListing(this.#toLocal(normalize(event[1])));
      case "created":
        return `${normalize(event[1])}/`.startsWith(`${ROOT}/tmp/`) ? [{ kind: "temporary", path: "tmp" }] : [];
      case "resolved":
        return this.#checkResolution(event);
      default:
        return [];
    }
  }

  /** A batch only tries a few tasks. The others may name a file, or read one beside those that these looked for. */
  checkOtherTasks(events: readonly TraceEvent[], opened: readonly string[]): readonly Gap[] {
    const { tasks = [], layout } = this.#project;
    if (tasks.length <= 3) return [];

    const ofTasks = new Set(
      tasks.flatMap(({ files = {} }) => Object.keys(files).map((name) => resolve(layout.cwd, decodeName(name)))),
    );
    const missed = events.flatMap((event) => (event[0] === "missed" ? (this.#toLocal(normalize(event[1])) ?? []) : []));
    const wanted = [...missed, ...opened.map((name) => resolve(layout.cwd, decodeName(name)))].filter(
      (path) =>
        isInside(layout.top, path) && !ofTasks.has(path) && !/\.py$|node_modules/.test(path) && !JAVASCRIPT.test(path),
    );

    const kinds = new Set(wanted.map((path) => join(dirname(path), `*${extname(path)}`)));
    const neighbors = [...kinds].flatMap((kind) =>
      listNames(dirname(kind)).flatMap((name) => (extname(name) === extname(kind) ? join(dirname(kind), name) : [])),
    );
    const named = tasks.flatMap(({ args }) => args.map((arg) => resolve(layout.cwd, arg)));

    const isUnsent = (path: string): boolean =>
      isInside(layout.top, path) && !this.#sent.has(path) && !ofTasks.has(path) && stat(path)?.isFile() === true;
    const isData = (path: string): boolean => !basename(path).startsWith(".") && !CONFIG_FILE.test(basename(path));
    const names = [...new Set([...named, ...neighbors.filter(isData)])]
      .filter(isUnsent)
      .map((path) => this.#show(path));
    return names.length === 0 ? [] : [{ kind: "otherTasks", path: ".", names }];
  }

  #checkMiss(path: string): readonly Gap[] {
    const local = this.#toLocal(path);
    if (local === undefined) return this.#checkOutside(path);

    const mount = this.#findMount(path);
    if (mount === SITE_PACKAGES) return this.#checkInstalled(local, path.slice(mount.length + 1));
    if (this.#sent.has(local) || stat(local) === undefined || local.includes("__pycache__")) return [];

    if (mount !== undefined && hasCompiledParts(local))
      return [{ kind: "compiled", path: mount.replace(/^.*node_modules\/(\.\d+\/)?/, "") }];
    // It made the folder itself, so it only misses what that holds here.
    return this.#created.has(path) ? this.#checkListing(local) : [this.#toUnsent(local)];
  }

  /** @param name The path below `site-packages`. */
  #checkInstalled(local: string, name: string): readonly Gap[] {
    if (/\.dist-info|__pycache__/.test(name)) return [];

    const sitePackages = this.#project.mounts.get(SITE_PACKAGES) as string;
    const path = (name.split("/")[0] as string).replace(/\.py$/, "");

    const stem = basename(local, ".py");
    const isExtension = listNames(dirname(local)).some((each) => each.startsWith(`${stem}.`) && COMPILED.test(each));
    if (isExtension || (COMPILED.test(local) && stat(local) !== undefined)) return [{ kind: "compiled", path }];
    if (this.#sent.has(local) || stat(local) === undefined) return [];

    const isCompiled = !["numpy", "pandas"].includes(path) && hasCompiledParts(join(sitePackages, path));
    return [{ kind: isCompiled ? "compiled" : "lateImport", path }];
  }

  /** The sandbox has one folder above the project, which stands for each of those here. */
  #checkOutside(path: string): readonly Gap[] {
    const { top } = this.#project.layout;
    if (isInside(top, resolve(path))) return stat(path) === undefined ? [] : [{ kind: "absolute", path }];
    if (SYSTEM_FOLDER.test(path) || path.startsWith(SITE_PACKAGES) || this.#created.has(path)) return [];

    const found = listAncestors(dirname(top))
      .map((folder) => join(folder, path))
      .find((each) => stat(each) !== undefined);
    if (found === undefined) return [];
    return [found === resolve(path) ? { kind: "absolute", path } : this.#toUnsent(found)];
  }

  #checkListing(folder: string | undefined): readonly Gap[] {
    if (folder === undefined || [...this.#project.mounts.values()].some((mount) => isInside(mount, folder))) return [];

    const names = listNames(folder).filter((name) => name !== "__pycache__" && !this.#sent.has(join(folder, name)));
    return names.length === 0 ? [] : [{ kind: "listed", path: this.#show(folder), names }];
  }

  #checkResolution([, importer, kind, specifier, found]: Extract<TraceEvent, { 0: "resolved" }>): readonly Gap[] {
    const [, scheme = "", path] = /^(file:\/\/)?(\/.*)$/.exec(specifier) ?? [];
    const local = path && (this.#toLocal(scheme === "" ? path : decodeURIComponent(path)) ?? path);

    const from = this.#toLocal(importer) ?? this.#project.layout.entry;
    const native = this.#project.resolve?.(from, kind, local ?? specifier);
    if (native === undefined || native.sandboxPath === found) return [];

    const [, name] = /.*node_modules[\\/]((@[^\\/]+[\\/])?[^\\/]+)/.exec(native.path) ?? [];
    if (name !== undefined && COMPILED.test(native.path)) return [{ kind: "compiled", path: name }];
    if (name !== undefined && !/^[./]|^file:/.test(specifier)) return [{ kind: "lateImport", path: specifier }];
    return [{ kind: native.sandboxPath === undefined ? "unsent" : "lateImport", path: this.#show(native.path) }];
  }

  #toUnsent(local: string): Gap {
    return { kind: "unsent", path: this.#show(local) + (stat(local)?.isDirectory() ? "/" : "") };
  }

  #findMount(path: string): string | undefined {
    return [...this.#project.mounts.keys()].find((mount) => `${path}/`.startsWith(`${mount}/`));
  }

  /** Undefined for a path outside the project and its dependencies. */
  #toLocal(path: string): string | undefined {
    const mount = this.#findMount(path);
    if (mount !== undefined) return join(this.#project.mounts.get(mount) as string, path.slice(mount.length));
    return `${path}/`.startsWith(`${ROOT}/`) ? join(this.#project.layout.top, path.slice(ROOT.length)) : undefined;
  }

  #show(local: string): string {
    return toRelative(this.#project.layout.cwd, local) || ".";
  }
}

function normalize(path: string): string {
  return posix.resolve("/", path);
}

function hasCompiledParts(path: string): boolean {
  const names = listNames(path).filter((name) => name !== "__pycache__");
  return COMPILED.test(path) || names.some((name) => hasCompiledParts(join(path, name)));
}
