// Brings node_modules to the state of package-lock.json, once, and knows when that is done already.
import { existsSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { checkPlatform, findRuntime, missingPart, SetupError } from "./platform.mjs";
import { quietEnvironment, runCommand } from "./run.mjs";

/** @typedef {Record<string, { version?: string, integrity?: string, link?: boolean, optional?: boolean, extraneous?: boolean }>} LockEntries */

/** Parsed JSON, undefined if the file is missing or broken. @param {string} file @returns {any} */
function readJson(file) {
  try {
    return JSON.parse(readFileSync(file, "utf8"));
  } catch {
    return undefined;
  }
}

/**
 * Compares the tree that npm says it has made (its hidden lockfile, written when it is done) with the lockfile and the disk.
 * @param {string} root
 * @returns {string | undefined} what is wrong, undefined if nothing
 */
export function findDefect(root) {
  /** @type {LockEntries | undefined} */
  const installed = readJson(join(root, "node_modules", ".package-lock.json"))?.packages;
  /** @type {LockEntries | undefined} */
  const wanted = readJson(join(root, "package-lock.json"))?.packages;
  if (wanted === undefined)
    throw new SetupError("package-lock.json is missing or broken. Restore it: git checkout package-lock.json");
  if (installed === undefined) return "nothing is installed";
  for (const [path, entry] of Object.entries(installed)) {
    if (!existsSync(join(root, path, "package.json"))) return `${path} is missing`;
    if (entry.extraneous === true) return `${path} is not in the lockfile`;
  }
  for (const [path, entry] of Object.entries(wanted)) {
    if (!path.includes("node_modules/")) continue;
    const found = installed[path];
    if (found === undefined) {
      // npm leaves out the optional packages of other platforms.
      if (entry.optional === true) continue;
      return `${path} is missing`;
    }
    if (found.version !== entry.version || found.integrity !== entry.integrity || found.link !== entry.link)
      return `${path} is out of date`;
  }
  return undefined;
}

/** Whether everything is there that the lockfile names, for this platform: a tree of another one carries its binaries. @param {string} root */
export const isInstalled = (root) => findDefect(root) === undefined && missingPart(root) === undefined;

/**
 * Installs when something is missing, and leaves a whole tree alone without touching the network.
 * @param {string} root
 * @param {(line: string) => void} say
 * @throws {SetupError} when npm fails or the platform lacks a native part
 */
export async function ensureInstalled(root, say) {
  checkPlatform();
  if (isInstalled(root)) return;
  const count = Object.keys(readJson(join(root, "package-lock.json")).packages).length;
  say(`Installing about ${count} packages from the lockfile (once; a minute or two)…`);
  const started = Date.now();
  await npmCi(root, say);
  const defect = findDefect(root);
  if (defect !== undefined)
    throw new SetupError(
      `npm ci ended well, but ${defect}. Look for a setting of npm that leaves packages out: npm config list`,
    );
  const missing = missingPart(root);
  if (missing !== undefined) throw missing;
  findRuntime(root);
  say(`Installed in ${Math.round((Date.now() - started) / 1000)} s.`);
}

/** @param {string} root @param {(line: string) => void} say */
async function npmCi(root, say) {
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
  // npm ends with this process, however that ends: else it would go on writing beside the next one.
  const leash = 'process.stdin.on("close", () => process.exit(1)).resume().unref()';
  const env = {
    ...quietEnvironment(process.env, []),
    npm_config_update_notifier: "false",
    NODE_OPTIONS: `${process.env.NODE_OPTIONS ?? ""} --import=data:text/javascript,${encodeURIComponent(leash)}`,
  };
  const code = await runCommand({ file, args, env, say, cwd: root, stdio: ["pipe", 2, 2] }).catch((error) => {
    throw new SetupError(`npm could not be started (${error.message}). Install npm: apt-get install -y npm`);
  });
  if (code > 128) throw new SetupError("Interrupted while installing; the next command starts the install again.", 130);
  if (code !== 0) {
    throw new SetupError(
      `npm ci failed (exit code ${code}); its words are above.\n` +
        "The first install needs the npm registry, or npm's cache; later commands work without a network. Then run the command again.",
    );
  }
}
