// Installs npm packages into a folder in the user's cache. The folder appears atomically.
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { homedir } from "node:os";
import { basename, dirname, isAbsolute, join } from "node:path";

export function getPartsFolder() {
  const folder = join(getCacheFolder(), "quorate", "parts");
  // A relative path would run whatever the working directory has under that name.
  if (!isAbsolute(folder)) throw Object.assign(new Error("your home folder is unknown"), { syscall: "homedir" });
  return folder;
}

function getCacheFolder() {
  const { XDG_CACHE_HOME = "" } = process.env;
  if (isAbsolute(XDG_CACHE_HOME)) return XDG_CACHE_HOME;
  return join(homedir(), process.platform === "darwin" ? "Library/Caches" : ".cache");
}

/** The npm that started this process, or else the one on the PATH. */
function findNpm() {
  const { npm_execpath: script = "" } = process.env;
  const isNpm = basename(script) === "npm-cli.js" && existsSync(script);
  return isNpm ? { file: process.execPath, args: [script] } : { file: "npm", args: [] };
}

/** @param {string} folder @param {string} nodeVersion */
function runNpmInstall(folder, nodeVersion) {
  const { file, args } = findNpm();
  const scope = ["--no-global", "--include=optional", "--ignore-scripts", "--package-lock"];
  const options = ["--prefer-offline", "--fetch-timeout=60000", "--no-audit", "--no-fund", "--loglevel=error"];
  // npm skips optional packages whose `engines` exclude its own Node, and has no option for the target version.
  const preload = encodeURIComponent(`Object.defineProperty(process, "version", { value: "v${nodeVersion}" })`);
  const { status, error } = spawnSync(file, [...args, "install", ...scope, ...options], {
    // Not --prefix: that would hide the machine's npmrc, which may name a proxy or a certificate authority.
    cwd: folder,
    stdio: ["ignore", 2, 2],
    env: {
      ...process.env,
      // npm 11.19 copies this from .npmrc to the environment, and then refuses it there.
      npm_config_allow_scripts: undefined,
      NODE_OPTIONS: `${process.env.NODE_OPTIONS ?? ""} --import=data:text/javascript,${preload}`,
    },
  });
  if (error !== undefined) throw "code" in error && error.code === "ENOENT" ? new Error("npm wasn't found") : error;
  if (status !== 0) throw new Error("npm failed with the error above");
}

/** @param {number} pid */
function isRunning(pid) {
  try {
    return process.kill(pid, 0);
  } catch (error) {
    return /** @type {NodeJS.ErrnoException} */ (error).code === "EPERM";
  }
}

/** Removes this process's drafts, and those of commands that were killed. @param {string} parent */
function removeDrafts(parent) {
  for (const name of readdirSync(parent)) {
    const pid = Number(/^draft-(\d+)-/.exec(name)?.[1]);
    if (Number.isNaN(pid) || (pid !== process.pid && isRunning(pid))) continue;
    try {
      rmSync(join(parent, name), { recursive: true, force: true });
    } catch {
      // The npm process of a killed command is still writing there. The next download removes it.
    }
  }
}

/**
 * npm refuses a package that doesn't match its hash in the lockfile.
 * @param {Record<string, string>} dependencies
 * @param {Record<string, string>} hashes
 */
function createLockfile(dependencies, hashes) {
  /** @type {Record<string, object>} */
  const packages = { "": { dependencies } };
  for (const [name, integrity] of Object.entries(hashes))
    packages[`node_modules/${name}`] = { version: dependencies[name], integrity };
  return { lockfileVersion: 3, packages };
}

/**
 * Installs into a temporary folder, then renames it. If two commands race, the first rename wins and both use it.
 * @param {string} folder
 * @param {object} options
 * @param {Record<string, string>} options.dependencies versions by package name
 * @param {Record<string, string>} [options.integrity] hashes by name, for packages without dependencies
 * @param {string} options.nodeVersion of the Node that will run them
 * @param {(folder: string) => boolean} options.isComplete
 */
export function download(folder, { dependencies, integrity, nodeVersion, isComplete }) {
  const parent = dirname(folder);
  mkdirSync(parent, { recursive: true, mode: 0o700 });
  const draft = mkdtempSync(join(parent, `draft-${process.pid}-`));
  try {
    writeFileSync(join(draft, "package.json"), JSON.stringify({ private: true, dependencies }));
    if (integrity !== undefined)
      writeFileSync(join(draft, "package-lock.json"), JSON.stringify(createLockfile(dependencies, integrity)));
    runNpmInstall(draft, nodeVersion);
    if (!isComplete(draft)) throw new Error("npm skipped the build for this platform");
    // A cache cleaner may have deleted some of an earlier download.
    if (existsSync(folder) && !isComplete(folder)) rmSync(folder, { recursive: true, force: true });
    renameSync(draft, folder);
  } catch (error) {
    if (!isComplete(folder)) throw error;
  } finally {
    removeDrafts(parent);
  }
}
