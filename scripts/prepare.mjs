// npm runs this in its own clone of the repository when somebody installs from git, and packs what it leaves there.
// Plain JavaScript, because `npm install` in a checkout runs it too, maybe on an older Node.
import { execFileSync } from "node:child_process";
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  unlinkSync,
  writeFileSync,
} from "node:fs";
import { basename, dirname, join } from "node:path";
import { fileURLToPath } from "node:url";

const root = dirname(dirname(fileURLToPath(import.meta.url)));
// The build replaces everything in the folder, so it must never run in somebody's checkout.
if (!/^git-clone/.test(basename(root)) || basename(dirname(dirname(root))) !== "_cacache") {
  console.error("Nothing is built in a checkout. To make the files that users install, run: npm run build");
  process.exit(0);
}

if (Number.parseInt(process.versions.node, 10) < 26) {
  console.error(`Quorate needs Node 26 or newer, and this is ${process.versions.node}. Get it at https://nodejs.org`);
  process.exit(1);
}

// With --global, npm 10 and 11 come here twice. The first time they have linked the clone in place of the package's folder. They would
// unpack through that link, and then delete the clone. Global packages are in lib/node_modules, or in node_modules on Windows.
const link = ["lib/node_modules", "node_modules"]
  .map((folder) => join(process.env.npm_config_global_prefix ?? root, folder, "quorate"))
  .find((path) => existsSync(path) && realpathSync(path) === root);
if (link !== undefined) {
  unlinkSync(link);
  mkdirSync(link);
  process.exit(0);
}

// What npm was told for the installation doesn't apply to the build. npm 11.19 even refuses allow-scripts here.
const OUTER_SETTING =
  /^npm_config_(global|location|prefix|local|omit|include|allow_scripts)(_prefix|_workspace_root)?$/i;
const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !OUTER_SETTING.test(name)));

/**
 * Runs Node in the clone. The build's tools load native code, which Windows can't delete until their process has ended.
 *
 * @param {string[]} args
 */
function node(...args) {
  execFileSync(process.execPath, args, { cwd: root, env: { ...env, NODE_ENV: "production" }, stdio: [0, 2, 2] });
}

/** Installs what the build reads, in the lockfile's versions: no test tools, no Hardhat and no second Node. */
function installBuildTools() {
  const packages = readdirSync(join(root, "packages"), { withFileTypes: true }).filter((entry) => entry.isDirectory());
  const folders = ["scripts", ...packages.map(({ name }) => `packages/${name}`)];
  const originals = new Map();
  for (const folder of folders) {
    const file = join(root, folder, "package.json");
    originals.set(file, readFileSync(file, "utf8"));
    const { devDependencies, optionalDependencies: _, ...manifest } = JSON.parse(originals.get(file));
    // The web app bundles its development dependencies.
    writeFileSync(file, JSON.stringify(folder === "packages/web" ? { ...manifest, devDependencies } : manifest));
  }
  const scope = ["--workspaces", "--include-workspace-root", "--include=dev", "--include=optional", "--omit=peer"];
  const manners = ["--no-save", "--ignore-scripts", "--prefer-offline", "--loglevel=error"];
  node(String(process.env.npm_execpath), "install", ...scope, ...manners);
  for (const [file, text] of originals) writeFileSync(file, text);
}

installBuildTools();
const built = join(root, ".built");
node("scripts/lib/build-clone.ts", built);
for (const name of readdirSync(root))
  if (name !== basename(built) && name !== ".git") rmSync(join(root, name), { recursive: true });
for (const name of readdirSync(built)) renameSync(join(built, name), join(root, name));
