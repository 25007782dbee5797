import type { Engine } from "@quorate/core/internal";

/** The default versions, plus spaces in file names, and streams in JavaScript. Only packages that need them get them. */
export const EXTENDED_ENGINES: Readonly<Record<Engine["name"], Engine>> = {
  "wasi-p1": Object.freeze({ name: "wasi-p1", version: "1.5.0" }),
  quickjs: Object.freeze({ name: "quickjs", version: "0.32.0+10" }),
};

/**
 * This build's engines, with each one's default version first. Any change to the host functions, instrumentation or
 * interpreter that could affect a result or a fuel count requires a new version.
 *
 * Packages that name an earlier version run on the current engine and get the same answer as before. The exceptions are
 * `wasi-p1` 1.0.0 and `quickjs` 0.32.0+1: their wrong answers are corrected, and host calls cost more fuel.
 */
export const engines: readonly Engine[] = Object.freeze([
  Object.freeze({ name: "wasi-p1", version: "1.4.0" }),
  Object.freeze({ name: "quickjs", version: "0.32.0+9" }),
  Object.freeze({ name: "wasi-p1", version: "1.3.0" }),
  Object.freeze({ name: "quickjs", version: "0.32.0+8" }),
  Object.freeze({ name: "quickjs", version: "0.32.0+7" }),
  Object.freeze({ name: "wasi-p1", version: "1.2.0" }),
  Object.freeze({ name: "quickjs", version: "0.32.0+6" }),
  Object.freeze({ name: "quickjs", version: "0.32.0+5" }),
  Object.freeze({ name: "quickjs", version: "0.32.0+4" }),
  Object.freeze({ name: "wasi-p1", version: "1.1.0" }),
  Object.freeze({ name: "quickjs", version: "0.32.0+3" }),
  Object.freeze({ name: "wasi-p1", version: "1.0.0" }),
  Object.freeze({ name: "quickjs", version: "0.32.0+1" }),
  ...Object.values(EXTENDED_ENGINES),
]);

/** Whether this build supports exactly this engine version. */
export function isKnownEngine(engine: Engine): boolean {
  return engines.some(({ name, version }) => name === engine.name && version === engine.version);
}

/** Versions that stored jobs name, so their answers must not change. */
const LEGACY_VERSIONS: readonly string[] = ["0.32.0+1", "1.0.0"];

/**
 * Whether an engine has the legacy behavior: block instructions cost fuel, and JavaScript sees a file's byte order
 * mark.
 */
export function isEarlier({ version }: Engine): boolean {
  return LEGACY_VERSIONS.includes(version);
}

/** Returns the version of an engine for new packages. `withRequiredEngine` raises it for those that need more. */
export function newestEngine(name: Engine["name"]): Engine {
  return engines.find((engine) => engine.name === name) as Engine;
}

/** Versions before programs could write files. */
const BARE_VERSIONS: readonly string[] = [...LEGACY_VERSIONS, "1.1.0", "0.32.0+3"];

/**
 * Whether an engine has the reduced feature set: files are read-only, JavaScript has no web or Node APIs, and
 * WebAssembly metering is slower.
 */
export function isBare({ version }: Engine): boolean {
  return BARE_VERSIONS.includes(version);
}

/** Whether an engine's JavaScript has collation, and `Intl` beyond numbers and dates. */
export function hasIntl(engine: Engine): boolean {
  return !isBare(engine) && engine.version !== "0.32.0+4";
}

/**
 * Whether an engine's JavaScript can recurse as deeply as Node's. Such engines also use the interpreter's own
 * `Math.random`, which is fast and independent of the limits.
 */
export function isLikeNode(engine: Engine): boolean {
  return engine.name === "quickjs" && hasIntl(engine) && engine.version !== "0.32.0+5";
}

/** Whether a program that has enough fuel can get another result with more, because the limit seeds its randomness. */
export function dependsOnFuelLimit(engine: Engine): boolean {
  return !isLikeNode(engine);
}

/** Versions in which `/data` always means the package's root, which hides a file or folder named `data`. */
const HIDES_DATA: readonly string[] = [...BARE_VERSIONS, "1.2.0", "0.32.0+4", "0.32.0+5", "0.32.0+6"];

/** Whether an engine's `BigInt.asUintN` is corrected. In earlier versions it can return a negative number. */
export function hasUnsignedBigInts(engine: Engine): boolean {
  return hasOrdinaryFolders(engine) && engine.version !== "0.32.0+7";
}

/** Whether an engine's JavaScript has the Node compatibility layer in `quickjs/compat`. */
export function hasCompatLayer(engine: Engine): boolean {
  return engine.name === "quickjs" && hasUnsignedBigInts(engine) && engine.version !== "0.32.0+8";
}

/** Whether an engine's JavaScript has the layer in `quickjs/streams`. */
export function hasStreams({ version }: Engine): boolean {
  return version === EXTENDED_ENGINES.quickjs.version;
}

/** The version that seeds random numbers. Moving a package to an extended version doesn't change them. */
export function getSeedVersion(engine: Engine): string {
  if (hasStreams(engine)) return "0.32.0+9";
  return engine.version === "1.5.0" ? "1.4.0" : engine.version;
}

/** Whether an engine gives numpy a SIMD kernel for matrix products, which take less fuel with it. */
export function hasNumpyKernel(engine: Engine): boolean {
  return engine.name === "wasi-p1" && hasOrdinaryFolders(engine) && engine.version !== "1.3.0";
}

/** Whether `out` is listed once it has entries, and `/dev/null` works in a package with its own `dev` folder. */
export function hasOrdinaryFolders({ version }: Engine): boolean {
  return !HIDES_DATA.includes(version);
}

/**
 * Whether `/data` is the package's own file or folder of that name. Otherwise it's an alias for the package's root.
 *
 * @param names The files that the program can read.
 */
export function hasOwnDataPath({ version }: Engine, names: Iterable<string>): boolean {
  return !HIDES_DATA.includes(version) && [...names].some((name) => name === "data" || name.startsWith("data/"));
}
