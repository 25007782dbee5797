// Brings node_modules to the state of package-lock.json, once, and knows when that is done already.
import { existsSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { getPlatform, NODE_PACKAGES, SetupError } from "./platform.mjs";
import { quietEnvironment, runCommand } from "./run.mjs";

/**
 * @typedef {object} LockEntry
 * @property {string} [version]
 * @property {string} [integrity]
 * @property {boolean} [link]
 * @property {boolean} [optional]
 * @property {boolean} [extraneous]
 * @property {string | string[]} [os]
 * @property {string | string[]} [cpu]
 */
/** @typedef {Record<string, LockEntry>} LockEntries */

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
function readLockfile(root) {
  const packages = readJson(join(root, "package-lock.json"))?.packages;
  if (packages !== undefined) return packages;
  throw new SetupError("package-lock.json is missing or broken. Restore it: git checkout package-lock.json");
}

/** The lockfile's key for the pinned Node. */
const getNodePath = () => `node_modules/${NODE_PACKAGES[getPlatform()]}`;

/**
 * Compares the tree that npm says it has made (its hidden lockfile, written when it is done) with the lockfile and the disk.
 * @param {string} root
 * @returns {string | undefined} what is wrong, undefined if nothing
 */
function findDefect(root) {
  /** @type {LockEntries | undefined} */
  const installed = readJson(join(root, "node_modules", ".package-lock.json"))?.packages;
  const wanted = readLockfile(root);
  if (installed === undefined) return "nothing is installed";
  for (const [path, entry] of Object.entries(installed)) {
    if (!existsSync(join(root, path, "package.json"))) return `${path} is missing`;
    if (entry.extraneous === true) return `${path} is not in the lockfile`;
  }
  for (const [path, entry] of Object.entries(wanted)) {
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
 * @returns {string[]} each as `name@version`
 */
function findMissingBuilds(root) {
  const allows = (/** @type {LockEntry["os"]} */ list, /** @type {string} */ value) =>
    list === undefined || [list].flat().includes(value);
  // The name decides about musl, because `npm install` with npm 10 removes `libc` from the lockfile.
  return Object.entries(readLockfile(root))
    .filter(([, { os }]) => os !== undefined && allows(os, process.platform))
    .filter(([path, { cpu }]) => allows(cpu, process.arch) && !path.endsWith("-musl"))
    .filter(([path, { version }]) => path !== getNodePath() || version !== process.versions.node)
    .filter(([path]) => !existsSync(join(root, path, "package.json")))
    .map(([path, { version }]) => `${path.split("node_modules/").at(-1)}@${version}`);
}

/** Whether everything that the lockfile names for this platform is installed. @param {string} root */
export const isInstalled = (root) => findDefect(root) === undefined && findMissingBuilds(root).length === 0;

/**
 * Installs when something is missing, and leaves a whole tree alone without touching the network.
 * @param {string} root
 * @param {(line: string) => void} say
 * @throws {SetupError} when npm fails or the platform lacks a native part
 */
export async function ensureInstalled(root, say) {
  if (isInstalled(root)) return;
  const count = Object.keys(readLockfile(root)).length;
  say(`Installing about ${count} packages from the lockfile (once; a minute or two)…`);
  const started = Date.now();
  await npmCi(root, say);
  const defect = findDefect(root);
  if (defect !== undefined)
    throw new SetupError(
      `npm ci succeeded, but ${defect}. Look for a setting of npm that leaves packages out: npm config list`,
    );
  const missing = findMissingBuilds(root);
  if (missing.length > 0) {
    const { version } = readLockfile(root)[getNodePath()] ?? {};
    const alternative = missing.includes(`${NODE_PACKAGES[getPlatform()]}@${version}`)
      ? `\nIf it lacks Node, install Node ${version} from https://nodejs.org/dist/v${version}/ and run the command with that.`
      : "";
    throw new SetupError(
      `npm skipped packages that ${getPlatform()} needs: ${missing.join(", ")}.\n` +
        `Check that your registry has them (npm view ${missing[0]}), then run the command again.${alternative}`,
    );
  }
  say(`Installed in ${Math.round((Date.now() - started) / 1000)} s.`);
}

/**
 * The `npm ci` that installs a checkout.
 * @param {string} root
 * @returns {{ file: string, args: string[], env: NodeJS.ProcessEnv }} npm exits when its standard input closes
 */
export function getInstallCommand(root) {
  // The npm that called us, else the one on the path.
  const script = process.env.npm_execpath ?? "";
  const [file, ...start] =
    /^npm(-cli)?\.c?js$/.test(basename(script)) && existsSync(script) ? [process.execPath, script] : ["npm"];
  const args = [
    ...start,
    "ci",
    "--ignore-scripts",
    // A NODE_ENV=production or omit=optional of the user would leave a tree that cannot run.
    "--include=dev",
    "--include=optional",
    // .npmrc keeps the workspaces from whoever installs the command line from git.
    "--workspaces",
    "--include-workspace-root",
    // A connection that stalls is given up and made anew, instead of after five minutes.
    "--prefer-offline",
    "--fetch-timeout=60000",
    "--fetch-retries=4",
    "--no-audit",
    "--no-fund",
    "--loglevel=error",
  ];
  const preload = [
    // npm ends with this process, however that ends: else it would go on writing beside the next one.
    'process.stdin.on("close", () => process.exit(1)).resume().unref()',
    // npm skips optional packages whose `engines` exclude its own Node, such as Hardhat's engine on Node 20. They will run on the
    // pinned Node, and npm has no option to say so.
    `Object.defineProperty(process, "version", { value: "v${readLockfile(root)[getNodePath()]?.version}" })`,
  ].join(";");
  const env = {
    ...quietEnvironment(process.env, []),
    npm_config_update_notifier: "false",
    NODE_OPTIONS: `${process.env.NODE_OPTIONS ?? ""} --import=data:text/javascript,${encodeURIComponent(preload)}`,
  };
  return { file, args, env };
}

/** @param {string} root @param {(line: string) => void} say */
async function npmCi(root, say) {
  const code = await runCommand({ ...getInstallCommand(root), say, cwd: root, stdio: ["pipe", 2, 2] }).catch(
    (error) => {
      throw new SetupError(`npm couldn't be started (${error.message}). Install Node with npm: https://nodejs.org`);
    },
  );
  if (code > 128) throw new SetupError("Interrupted while installing; the next command starts the install again.", 130);
  if (code !== 0) {
    throw new SetupError(
      `npm ci failed (exit code ${code}). Fix the error that npm printed above, then run the command again.`,
    );
  }
}
