import type { Engine } from "@quorate/core";

/**
 * Engines of this build, of each name the current one first. Any change that could change one byte of one program's
 * result or count, in the host functions, the instrumentation or the interpreter, is a new version.
 *
 * Packages that name an earlier version are run by the current engine and get the answer that they had. Those of
 * `wasi-p1` 1.0.0 and `quickjs` 0.32.0+1 get another where theirs was wrong, and count more fuel for calls of the host.
 */
export const engines: readonly Engine[] = Object.freeze([
  Object.freeze({ name: "wasi-p1", version: "1.3.0" }),
  Object.freeze({ name: "quickjs", version: "0.32.0+7" }),
  Object.freeze({ name: "wasi-p1", version: "1.2.0" }),
  Object.freeze({ name: "quickjs", version: "0.32.0+6" }),
  Object.freeze({ name: "quickjs", version: "0.32.0+5" }),
  Object.freeze({ name: "quickjs", version: "0.32.0+4" }),
  Object.freeze({ name: "wasi-p1", version: "1.1.0" }),
  Object.freeze({ name: "quickjs", version: "0.32.0+3" }),
  Object.freeze({ name: "wasi-p1", version: "1.0.0" }),
  Object.freeze({ name: "quickjs", version: "0.32.0+1" }),
]);

/** Tells whether this build runs packages that name exactly this version. */
export function isKnownEngine(engine: Engine): boolean {
  return engines.some(({ name, version }) => name === engine.name && version === engine.version);
}

/** Versions that hosts of earlier builds run too, so that their answers may not change. */
const LEGACY_VERSIONS: readonly string[] = ["0.32.0+1", "1.0.0"];

/**
 * Tells whether an engine keeps what later versions do otherwise: blocks of instructions cost fuel though they take no
 * time, and a JavaScript program finds the byte order mark of a file in its text.
 */
export function isEarlier({ version }: Engine): boolean {
  return LEGACY_VERSIONS.includes(version);
}

/**
 * The newest version of an engine.
 *
 * @param name Of the engine.
 */
export function newestEngine(name: Engine["name"]): Engine {
  return engines.find((engine) => engine.name === name) as Engine;
}

/** Versions before programs could write files. */
const BARE_VERSIONS: readonly string[] = [...LEGACY_VERSIONS, "1.1.0", "0.32.0+3"];

/**
 * Tells whether an engine's programs have less than those of later versions: they can only read files, JavaScript has
 * the language alone, without what pages and Node add to it, and WebAssembly counts its fuel more slowly.
 */
export function isBare({ version }: Engine): boolean {
  return BARE_VERSIONS.includes(version);
}

/**
 * Tells whether an engine's JavaScript sorts texts as a dictionary does, and has more of `Intl` than numbers and dates.
 */
export function hasIntl(engine: Engine): boolean {
  return !isBare(engine) && engine.version !== "0.32.0+4";
}

/**
 * Tells whether an engine runs JavaScript that goes as deep as Node's. Its `Math.random` is the interpreter's own,
 * which is as fast as other calls, and doesn't depend on the limits.
 */
export function isLikeNode(engine: Engine): boolean {
  return engine.name === "quickjs" && hasIntl(engine) && engine.version !== "0.32.0+5";
}

/** Versions in which `/data` always means the package's root, which hides a file or folder named `data`. */
const HIDES_DATA: readonly string[] = [...BARE_VERSIONS, "1.2.0", "0.32.0+4", "0.32.0+5", "0.32.0+6"];

/**
 * Tells whether `out` is listed once it has entries, and `/dev/null` works in a package that has its own folder `dev`.
 */
export function hasOrdinaryFolders({ version }: Engine): boolean {
  return !HIDES_DATA.includes(version);
}

/**
 * Tells whether `/data` is the package's own file or folder of that name. Otherwise it's an alias for the package's
 * root.
 *
 * @param names Of the files that the program can read.
 */
export function hasOwnDataPath({ version }: Engine, names: Iterable<string>): boolean {
  return !HIDES_DATA.includes(version) && [...names].some((name) => name === "data" || name.startsWith("data/"));
}
