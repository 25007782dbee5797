// Finds what a run missed in the sandbox, and would have found on this computer.
import { realpathSync } from "node:fs";
import { homedir } from "node:os";
import { basename, dirname, join, relative, resolve } from "node:path";
import type { TraceEvent } from "@quorate/sandbox/internal/project";
import type { CollectedProject } from "./collect-project.ts";
import { COMPILED } from "./collected.ts";
import { isInside, listAncestors } from "./disk.ts";
import { ROOT } from "./layout.ts";
import { listNames, stat } from "./local-files.ts";
import { SITE_PACKAGES } from "./python/collect-python.ts";
import { normalizeName } from "./python/environment.ts";
import { normalize, type SentFiles } from "./sent-files.ts";

/**
 * - `unsent`: a file or folder that it looked for.
 * - `absolute`: the same, by a path that only this computer has.
 * - `misplaced`: a path that it looked for, and that is the last name of the data in `names`.
 * - `listed`: a folder that it listed or made, and that has the unsent `names`.
 * - `asScript`: a file beside a package's module, which it would have found as a script.
 * - `lateImport`: code that no fixed import names.
 * - `lateOptional`: such a package that has compiled parts, or only its metadata. The program may do without it.
 * - `compiled`: a package whose compiled parts it looked for.
 * - `temporary`: a folder whose files aren't returned.
 */
export type Gap = {
  readonly kind:
    | "unsent"
    | "absolute"
    | "misplaced"
    | "listed"
    | "asScript"
    | "lateImport"
    | "lateOptional"
    | "compiled"
    | "temporary";
  /** From the working directory, or a package's name. */
  readonly path: string;
  readonly names?: readonly string[];
};

/** Python looks for these on its way to the launcher's Keccak. */
const KECCAK_PACKAGES = ["Crypto", "Cryptodome"];
/** The launchers' home folder. */
const HOME = /^\/home\/user(?=\/|$)/;
/** Libraries look here for facts about the computer, which a job never gets. */
const SYSTEM_FOLDER = /^\/(bin|dev|etc|lib(32|64)?|proc|sbin|sys|usr|System|Library)(\/|$)/;

/** @param written The result's files, on this computer. */
export function findGaps(
  project: CollectedProject,
  sent: SentFiles,
  events: readonly TraceEvent[],
  written: readonly string[],
): readonly Gap[] {
  const finder = new GapFinder(project, sent, events, written);
  const gaps = events.flatMap((event) => finder.check(event));
  const distinct = [...new Map(gaps.map((gap) => [`${gap.kind} ${gap.path}`, gap])).values()];

  // Naming a file also names its folder.
  const hasInner = ({ path }: Gap): boolean =>
    path.endsWith("/") &&
    distinct.some((other) => other.kind === "unsent" && other.path !== path && other.path.startsWith(path));
  return distinct.filter((gap) => gap.kind !== "unsent" || !hasInner(gap));
}

class GapFinder {
  readonly #project: CollectedProject;
  readonly #sent: SentFiles;
  readonly #created: ReadonlySet<string>;
  readonly #written: ReadonlySet<string>;

  constructor(project: CollectedProject, sent: SentFiles, events: readonly TraceEvent[], written: readonly string[]) {
    this.#project = project;
    this.#sent = sent;
    this.#created = new Set(events.flatMap((event) => (event[0] === "created" ? normalize(event[1]) : [])));
    this.#written = new Set(written.flatMap(listAncestors));
  }

  check(event: TraceEvent): readonly Gap[] {
    switch (event[0]) {
      case "missed":
        return [...this.#checkAsScript(event[1]), ...this.#checkMiss(normalize(event[1]))];
      case "listed":
        return this.#checkListed(normalize(event[1]));
      case "created":
        return `${normalize(event[1])}/`.startsWith(`${ROOT}/tmp/`) ? [{ kind: "temporary", path: "tmp" }] : [];
      case "resolved":
        return this.#checkResolution(event);
      default:
        return [];
    }
  }

  #checkMiss(path: string): readonly Gap[] {
    const local = this.#sent.toLocal(path);
    if (local === undefined) return this.#checkOutside(path);

    const mount = this.#sent.findMount(path);
    if (mount === SITE_PACKAGES) return this.#checkInstalled(local, path.slice(mount.length + 1));
    if (this.#sent.has(local) || local.includes("__pycache__")) return [];
    if (stat(local) === undefined) return this.#checkInShell(local, path);

    if (mount !== undefined && hasCompiledParts(local))
      return [{ kind: "compiled", path: mount.replace(/^.*node_modules\/(\.\d+\/)?/, "") }];
    // It made the folder itself, so it only misses the files there that it doesn't replace.
    return this.#created.has(path) ? this.#checkListing(local, this.#written) : [this.#toUnsent(local)];
  }

  /** Where a program starts in its own folder, a native run would have the caller's working directory instead. */
  #checkInShell(local: string, path: string): readonly Gap[] {
    const { cwd } = this.#project.layout;
    const there = join(process.cwd(), relative(cwd, local));
    const isData = isInside(cwd, local) && !/\.pyc?$/.test(path) && !this.#created.has(path);
    return isData && stat(there)?.isFile() ? [this.#toUnsent(there)] : [];
  }

  /** `-m` puts the working directory first in `sys.path`, where a script has its own folder. */
  #checkAsScript(path: string): readonly Gap[] {
    const { mayBeScript, layout } = this.#project;
    const local = this.#sent.toLocal(path);
    if (!mayBeScript || local === undefined || dirname(local) !== layout.cwd) return [];

    const neighbor = join(dirname(layout.entry), relative(layout.cwd, local));
    const isFound = neighbor !== layout.entry && stat(neighbor)?.isFile() === true;
    return isFound ? [{ kind: "asScript", path: this.#sent.show(neighbor) }] : [];
  }

  /** @param name The path below `site-packages`. */
  #checkInstalled(local: string, name: string): readonly Gap[] {
    const path = (name.split("/")[0] as string).replace(/\.(py|dist-info)$/, "");
    if (name.includes(".dist-info")) return this.#checkMetadata(normalizeName(path));

    const stem = basename(local, ".py");
    const isExtension = listNames(dirname(local)).some((each) => each.startsWith(`${stem}.`) && COMPILED.test(each));
    if (isExtension || KECCAK_PACKAGES.includes(path)) return [{ kind: "compiled", path }];
    if (COMPILED.test(local) && stat(local) !== undefined) return [{ kind: "compiled", path }];
    if (this.#sent.has(local) || stat(local) === undefined) return [];
    // A linked module is found later, among the project's own.
    if (this.#sent.has(realpathSync(local))) return [];

    const folder = join(this.#project.mounts.get(SITE_PACKAGES) as string, path);
    const isCompiled = !["numpy", "pandas"].includes(path) && hasCompiledParts(folder);
    return [{ kind: isCompiled ? "lateOptional" : "lateImport", path }];
  }

  /** @param name `*` if the program goes through all packages, as it does for entry points. */
  #checkMetadata(name: string): readonly Gap[] {
    const { installedVersions, dependencies, plugins = [] } = this.#project;
    if (name === "*") return plugins.map((path) => ({ kind: "lateOptional", path }));

    const version = installedVersions?.get(name);
    return version === undefined || dependencies.includes(`${name} ${version}`)
      ? []
      : [{ kind: "lateOptional", path: name }];
  }

  /** The sandbox has one folder above the project, which stands for each of those here. */
  #checkOutside(path: string): readonly Gap[] {
    if (path.startsWith(SITE_PACKAGES) || this.#created.has(path)) return [];

    const { top } = this.#project.layout;
    const inHome = HOME.test(path) ? join(homedir(), path.replace(HOME, "")) : undefined;
    if (inHome !== undefined && stat(inHome) !== undefined)
      return [{ kind: "absolute", path: path.replace(HOME, "~") }];

    const isAbsolute = (isInside(top, resolve(path)) || !SYSTEM_FOLDER.test(path)) && stat(path) !== undefined;
    const above = listAncestors(dirname(top)).slice(0, -1);
    const found = above.map((folder) => join(folder, path)).find((each) => stat(each) !== undefined);
    if (found !== undefined && !isAbsolute) return [this.#toUnsent(found)];
    return isAbsolute ? [{ kind: "absolute", path }] : [];
  }

  #checkListed(path: string): readonly Gap[] {
    // Python's packages are sent whole.
    if (path.startsWith(`${SITE_PACKAGES}/`)) return [];

    const local = this.#sent.toLocal(path);
    if (local !== undefined) return this.#checkListing(local);
    if (path === "/") return this.#checkListing(dirname(this.#project.layout.top));
    if (!HOME.test(path) || this.#checkListing(join(homedir(), path.replace(HOME, ""))).length === 0) return [];
    return [{ kind: "absolute", path: path.replace(HOME, "~") }];
  }

  #checkListing(folder: string, replaced: ReadonlySet<string> = new Set()): readonly Gap[] {
    const isMissing = (path: string): boolean => !this.#sent.has(path) && !replaced.has(path);
    const names = listNames(folder).filter((name) => name !== "__pycache__" && isMissing(join(folder, name)));
    return names.length === 0 ? [] : [{ kind: "listed", path: this.#sent.show(folder), names }];
  }

  #checkResolution([, importer, kind, specifier, found]: Extract<TraceEvent, { 0: "resolved" }>): readonly Gap[] {
    const [, scheme = "", path] = /^(file:\/\/)?(\/.*)$/.exec(specifier) ?? [];
    const local = path && (this.#sent.toLocal(scheme === "" ? path : decodeURIComponent(path)) ?? path);

    const from = this.#sent.toLocal(importer) ?? this.#project.layout.entry;
    const native = this.#project.resolve?.(from, kind, local ?? specifier);
    if (native === undefined || native.sandboxPath === found) return [];

    const [, name] = /.*node_modules[\\/]((@[^\\/]+[\\/])?[^\\/]+)/.exec(native.path) ?? [];
    if (name !== undefined && COMPILED.test(native.path)) return [{ kind: "compiled", path: name }];
    if (name !== undefined && !/^[./]|^file:/.test(specifier)) return [{ kind: "lateImport", path: specifier }];
    return [{ kind: native.sandboxPath === undefined ? "unsent" : "lateImport", path: this.#sent.show(native.path) }];
  }

  #toUnsent(local: string): Gap {
    return { kind: "unsent", path: this.#sent.show(local) + (stat(local)?.isDirectory() ? "/" : "") };
  }
}

function hasCompiledParts(path: string): boolean {
  const names = listNames(path).filter((name) => name !== "__pycache__");
  return COMPILED.test(path) || names.some((name) => hasCompiledParts(join(path, name)));
}
