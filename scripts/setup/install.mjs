// Brings node_modules to the state of package-lock.json, as far as a command needs it.
import { existsSync, mkdirSync, realpathSync, rmSync, symlinkSync, utimesSync, writeFileSync } from "node:fs";
import { basename, join, relative } from "node:path";
import { findDefect, findMissingBuilds, getNodePath, isInstalled, readLockfile } from "./installed.mjs";
import { getPlatform, NODE_PACKAGES, SetupError } from "./platform.mjs";
import { quietEnvironment, runCommand } from "./run.mjs";

/** @typedef {import("./installed.mjs").Scope} Scope */

/** Exists while the test tools are being added. If npm is killed meanwhile, it can leave half of a package. */
const UNFINISHED = "node_modules/.adding-tools";

/**
 * Installs when something is missing, and leaves a whole tree alone without touching the network.
 * @param {string} root
 * @param {Scope} scope
 * @param {(line: string) => void} say
 * @throws {SetupError} when npm fails or the platform lacks a native part
 */
export async function ensureInstalled(root, scope, say) {
  if (!isInstalled(root, scope)) await install(root, scope, say);

  // Hardhat's configuration loads test tools, so until they're installed, `npx hardhat` has to go through setup.
  const hasTools = scope === "all" || isInstalled(root, "all");
  linkCommand(root, "hardhat", hasTools ? "node_modules/hardhat/dist/src/cli.js" : "scripts/setup/hardhat/hardhat.mjs");
  linkCommand(root, "quorate-dev", "scripts/quorate.ts");
}

/** @param {string} root @param {Scope} scope @param {(line: string) => void} say */
async function install(root, scope, say) {
  const started = Date.now();
  const lacksOnlyTools = isInstalled(root, "product") && !existsSync(join(root, UNFINISHED));
  say(`Installing the ${lacksOnlyTools ? "test tools" : "dependencies"} from the lockfile (once; a minute or two)…`);

  if (lacksOnlyTools) await addTools(root, say);
  else await runNpm(root, scope, "ci", say);

  requireComplete(root, scope);
  rmSync(join(root, UNFINISHED), { force: true });
  say(`Installed in ${Math.round((Date.now() - started) / 1000)} s.`);
}

/**
 * Leaves the other packages in place, since a local market may be running from them.
 * @param {string} root
 * @param {(line: string) => void} say
 */
async function addTools(root, say) {
  writeFileSync(join(root, UNFINISHED), "");
  // npm ignores its record of the tree if any folder is newer, as after a build, and would replace every package.
  utimesSync(join(root, "node_modules", ".package-lock.json"), new Date(), new Date());

  await runNpm(root, "all", "install", say);
}

/** @param {string} root @param {Scope} scope */
function requireComplete(root, scope) {
  const defect = findDefect(root, scope);
  if (defect !== undefined)
    throw new SetupError(
      `npm succeeded, but ${defect}. Look for a setting of npm that leaves packages out: npm config list`,
    );

  const missing = findMissingBuilds(root, scope);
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
}

/** @param {string} root @param {string} name @param {string} script relative to the root */
function linkCommand(root, name, script) {
  const folder = join(root, "node_modules", ".bin");
  const [link, target] = [join(folder, name), join(root, script)];
  if (!existsSync(target)) return;
  if (existsSync(link) && realpathSync(link) === realpathSync(target)) return;

  mkdirSync(folder, { recursive: true });
  rmSync(link, { force: true });
  symlinkSync(relative(folder, target), link);
}

/**
 * The npm command that installs a checkout.
 * @param {string} root
 * @param {Scope} scope
 * @param {"ci" | "install"} verb `ci` empties node_modules first
 * @returns {{ file: string, args: string[], env: NodeJS.ProcessEnv }} npm exits when its standard input closes
 */
export function getInstallCommand(root, scope, verb) {
  // The npm that called us, else the one on the path.
  const script = process.env.npm_execpath ?? "";
  const [file, ...start] =
    /^npm(-cli)?\.c?js$/.test(basename(script)) && existsSync(script) ? [process.execPath, script] : ["npm"];
  const args = [
    ...start,
    verb,
    "--ignore-scripts",
    // A NODE_ENV=production or omit=optional of the user would leave a tree that cannot run.
    "--include=dev",
    "--include=optional",
    // .npmrc keeps the workspaces from whoever installs the command line from git.
    "--workspaces",
    "--include-workspace-root",
    ...(scope === "product" ? ["--workspace=packages"] : []),
    // Read the lockfile whatever the user's settings are, and never change it.
    "--package-lock",
    "--no-save",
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
    // npm 11.19 copies this from .npmrc to the environment, and then refuses it there.
    npm_config_allow_scripts: undefined,
    NODE_OPTIONS: `${process.env.NODE_OPTIONS ?? ""} --import=data:text/javascript,${encodeURIComponent(preload)}`,
  };
  return { file, args, env };
}

/** @param {string} root @param {Scope} scope @param {"ci" | "install"} verb @param {(line: string) => void} say */
async function runNpm(root, scope, verb, say) {
  const command = getInstallCommand(root, scope, verb);
  const code = await runCommand({ ...command, say, cwd: root, stdio: ["pipe", 2, 2] }).catch((error) => {
    throw new SetupError(`npm couldn't be started (${error.message}). Install Node with npm: https://nodejs.org`);
  });
  if (code > 128) throw new SetupError("Interrupted while installing; the next command starts the install again.", 130);
  if (code !== 0) {
    throw new SetupError(
      `npm ${verb} failed (exit code ${code}). Fix the error that npm printed above, then run the command again.`,
    );
  }
}
