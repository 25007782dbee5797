// npm runs this in a clone of the repository when somebody installs the command line from git, and packs what it leaves.
// Plain JavaScript for Node 20, which runs no TypeScript: the build is bundled first.
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, realpathSync, renameSync, unlinkSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";

const root = dirname(dirname(fileURLToPath(import.meta.url)));
// With --global, npm comes here twice. First it links the clone in place of the package's folder, where it installs the bundler
// without --global. It would unpack through that link, and then delete the clone. A checkout that somebody links stays as it is.
const target = join(process.env.npm_config_global_prefix ?? root, "lib", "node_modules", "quorate");
if (existsSync(target) && realpathSync(target) === root) {
  if (process.env._PACOTE_NO_PREPARE_) {
    unlinkSync(target);
    mkdirSync(target);
  }
  process.exit(0);
}
// What npm was told for the installation is not for these.
const env = Object.fromEntries(
  Object.entries(process.env).filter(
    ([name]) => !/^npm_config_(global|location|prefix|local|omit|include)/i.test(name),
  ),
);
const quietly = ["--no-save", "--ignore-scripts", "--prefer-offline"];
const install = (...args) =>
  execFileSync("npm", ["install", ...args, ...quietly], { cwd: root, env, stdio: [0, 2, 2] });
if (!existsSync(join(root, "node_modules"))) install("--include=dev");
// Next to the build; npm would remove the bundler with all that is for development.
const aside = join(root, "bundler");
renameSync(join(root, "node_modules"), aside);
const programs = ["cli", "domain", "proofs", "web"].flatMap((name) => ["-w", `packages/${name}`]);
install("--workspaces", ...programs, "--omit=dev", "--omit=optional", "--omit=peer");
renameSync(aside, join(root, "scripts", "node_modules"));

const { rolldown } = await import("rolldown");
const build = await rolldown({
  input: join(root, "scripts", "lib", "command.ts"),
  external: /^(node:|rolldown)/,
  platform: "node",
});
const file = join(root, "scripts", "lib", "command.mjs");
await build.write({ file });
const { buildCommand } = await import(pathToFileURL(file).href);
await buildCommand(root);
