// Compares node_modules with package-lock.json.
import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { getPlatform, NODE_PACKAGES, SetupError } from "./platform.mjs";

/**
 * @typedef {object} LockEntry
 * @property {string} [version]
 * @property {string} [integrity]
 * @property {boolean} [link]
 * @property {boolean} [optional]
 * @property {boolean} [extraneous]
 * @property {string | string[]} [os]
 * @property {string | string[]} [cpu]
 * @property {Record<string, string>} [dependencies]
 * @property {Record<string, string>} [devDependencies]
 * @property {Record<string, string>} [optionalDependencies]
 * @property {Record<string, string>} [peerDependencies]
 * @property {Record<string, { optional?: boolean }>} [peerDependenciesMeta]
 */
/** @typedef {Record<string, LockEntry>} LockEntries */
/** @typedef {"product" | "all"} Scope `product` leaves out the test tools of scripts/package.json. */

/** Only leads `npx hardhat` here, so an installation is complete without it. */
const LAUNCHER = "node_modules/quorate-hardhat";

/** Parsed JSON, undefined if the file is missing or broken. @param {string} file @returns {any} */
function readJson(file) {
  try {
    return JSON.parse(readFileSync(file, "utf8"));
  } catch {
    return undefined;
  }
}

/** @param {string} root @returns {LockEntries} */
export function readLockfile(root) {
  const packages = readJson(join(root, "package-lock.json"))?.packages;
  if (packages !== undefined) return packages;
  throw new SetupError("package-lock.json is missing or broken. Restore it: git checkout package-lock.json");
}

/** The lockfile's key for the pinned Node. */
export const getNodePath = () => `node_modules/${NODE_PACKAGES[getPlatform()]}`;

/** @param {LockEntry} entry @returns {string[]} */
function listDependencies(entry) {
  const peers = Object.keys(entry.peerDependencies ?? {});
  const requiredPeers = peers.filter((name) => entry.peerDependenciesMeta?.[name]?.optional !== true);
  const others = Object.keys({ ...entry.dependencies, ...entry.devDependencies, ...entry.optionalDependencies });
  return [...others, ...requiredPeers];
}

/**
 * The lockfile's entries that a scope needs.
 * @param {string} root
 * @param {Scope} scope
 * @returns {[string, LockEntry][]}
 */
export function listNeeded(root, scope) {
  const packages = readLockfile(root);
  if (scope === "all") return Object.entries(packages);

  // The loop also visits the paths that it adds.
  const needed = new Set(Object.keys(packages).filter((path) => /^(packages\/[^/]+)?$/.test(path)));
  for (const path of needed) {
    for (const name of listDependencies(packages[path] ?? {})) {
      let folder = path;
      while (folder !== "." && !(join(folder, "node_modules", name) in packages)) folder = dirname(folder);
      needed.add(join(folder, "node_modules", name));
    }
  }
  return Object.entries(packages).filter(([path]) => needed.has(path));
}

/**
 * Compares the tree that npm says it has made (its hidden lockfile, written when it is done) with the lockfile and the disk.
 * @param {string} root
 * @param {Scope} scope
 * @returns {string | undefined} what is wrong, undefined if nothing
 */
export function findDefect(root, scope) {
  /** @type {LockEntries | undefined} */
  const installed = readJson(join(root, "node_modules", ".package-lock.json"))?.packages;
  const wanted = listNeeded(root, scope);
  if (installed === undefined) return "nothing is installed";
  for (const [path, entry] of Object.entries(installed)) {
    if (!existsSync(join(root, path, "package.json"))) return `${path} is missing`;
    if (entry.extraneous === true) return `${path} is not in the lockfile`;
  }
  for (const [path, entry] of wanted) {
    if (!path.includes("node_modules/") || path === LAUNCHER) continue;
    const found = installed[path];
    if (found === undefined) {
      // npm leaves out the optional packages of other platforms.
      if (entry.optional === true) continue;
      return `${path} is missing`;
    }
    // Some builds for other platforms are locked by version alone (scripts/lockfile.ts).
    const isSameContent = entry.integrity === undefined || found.integrity === entry.integrity;
    if (found.version !== entry.version || !isSameContent || found.link !== entry.link) return `${path} is out of date`;
  }
  return undefined;
}

/**
 * The native builds for this platform that aren't installed. They're optional packages, so npm skips them silently if a download fails.
 * @param {string} root
 * @param {Scope} scope
 * @returns {string[]} each as `name@version`
 */
export function findMissingBuilds(root, scope) {
  const allows = (/** @type {LockEntry["os"]} */ list, /** @type {string} */ value) =>
    list === undefined || [list].flat().includes(value);
  // The name decides about musl, because `npm install` with npm 10 removes `libc` from the lockfile.
  return listNeeded(root, scope)
    .filter(([, { os }]) => os !== undefined && allows(os, process.platform))
    .filter(([path, { cpu }]) => allows(cpu, process.arch) && !path.endsWith("-musl"))
    .filter(([path, { version }]) => path !== getNodePath() || version !== process.versions.node)
    .filter(([path]) => !existsSync(join(root, path, "package.json")))
    .map(([path, { version }]) => `${path.split("node_modules/").at(-1)}@${version}`);
}

/** Whether every package of a scope is installed for this platform. @param {string} root @param {Scope} scope */
export function isInstalled(root, scope) {
  return findDefect(root, scope) === undefined && findMissingBuilds(root, scope).length === 0;
}
