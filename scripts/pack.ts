// Packs every published package: JavaScript and declarations instead of TypeScript, a matching package.json, the
// license and a README. Node won't strip types inside node_modules, so the workspace sources can't be published as they
// are.
import { spawnSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join, posix, relative, resolve } from "node:path";
import { unpackArtifacts } from "./circuits/stored.ts";
import { relocateLinks } from "./docs/markdown.ts";
import { isMain, readOptions } from "./lib/check.ts";
import { buildCommand } from "./lib/command.ts";
import { addLicenseAndScript, compiledEntry, compileImports, compilePackage, writeFiles } from "./lib/emit.ts";
import { collectInterfaces } from "./lib/interfaces.ts";
import { addLibraries, SDK_LIBRARIES } from "./lib/libraries.ts";
import { type Manifest, packageNames, readManifest, root } from "./lib/workspace.ts";
import { ensureBuilt } from "./web.ts";

/** The package of Solidity sources: interfaces, and the types that they import, from `contracts/`. */
const SOLIDITY_PACKAGE = "contracts";
/** The command line with the web app and the libraries: what an installation from git gives too. */
const COMMAND = "quorate";
/** The same package with only the SDK and the Solidity interfaces. */
const SLIM = "slim";

export type Packed = { readonly name: string; readonly tarball: string; readonly bytes: number };

/** Packs packages by their folder names under `packages/`, or `quorate` or `slim`. The default is all of them. */
export async function packPackages(
  destination: string,
  names: readonly string[] = [COMMAND, SLIM, ...publicPackages()],
): Promise<readonly Packed[]> {
  mkdirSync(destination, { recursive: true });
  // It ships as built files.
  if (names.includes("web") || names.includes(COMMAND)) await ensureBuilt(console.error);
  mkdirSync(join(root, ".cache"), { recursive: true });
  const work = mkdtempSync(join(root, ".cache", "pack-"));
  try {
    const packed: Packed[] = [];
    if (names.includes(SLIM)) {
      // npm names the tarball after the package, and the full package has the same name.
      const [slim] = npmPack([await stageSlim(join(work, SLIM))], work) as [Packed];
      const tarball = join(destination, `quorate-${SLIM}-${readManifest(root).version}.tgz`);
      cpSync(slim.tarball, tarball);
      packed.push({ ...slim, name: `${COMMAND} (${SLIM})`, tarball });
    }
    const staged: string[] = [];
    for (const name of names.filter((each) => each !== COMMAND && each !== SLIM)) staged.push(await stage(name, work));
    if (names.includes(COMMAND)) {
      await buildCommand(join(work, COMMAND));
      staged.push(join(work, COMMAND));
    }
    return [...packed, ...npmPack(staged, resolve(destination))];
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
}

function npmPack(folders: readonly string[], destination: string): readonly Packed[] {
  const [cwd] = folders;
  if (cwd === undefined) return [];
  const args = [
    "pack",
    "--json",
    "--ignore-scripts",
    "--loglevel=error",
    "--pack-destination",
    destination,
    ...folders,
  ];
  // On Windows `npm` is a batch file, which only a shell can start.
  const script = process.env.npm_execpath;
  const options = { cwd, encoding: "utf8", maxBuffer: 64 << 20 } as const;
  const npm = script ? spawnSync(process.execPath, [script, ...args], options) : spawnSync("npm", args, options);
  if (npm.status !== 0) throw new Error(`npm pack failed: ${npm.error ?? ""}${npm.stderr}${npm.stdout}`);
  // npm 10 prints a list, npm 11 an object by name.
  const report = Object.values(JSON.parse(npm.stdout)) as { name: string; filename: string; size: number }[];
  return report.map(({ name, filename, size }) => ({ name, tarball: join(destination, filename), bytes: size }));
}

/** Folder names of the packages that users install: those not marked private. */
export function publicPackages(): readonly string[] {
  return packageNames().filter((name) => readManifest(join(root, "packages", name)).private !== true);
}

async function stageSlim(target: string): Promise<string> {
  const { name, version, engines, peerDependencies } = readManifest(root);
  const description = "The SDK and the Solidity interfaces of Quorate";
  const manifest = {
    name,
    version,
    private: true,
    description,
    license: "MIT",
    type: "module",
    engines,
    peerDependencies,
  };
  writeFiles(target, [["package.json", JSON.stringify(manifest)]]);
  await addLibraries(target, SDK_LIBRARIES);
  cpSync(join(root, "LICENSE"), join(target, "LICENSE"));
  writeFileSync(join(target, "README.md"), renderSlimReadme(readManifest(target)));
  return target;
}

/** Assembles one package for npm. */
async function stage(name: string, work: string): Promise<string> {
  const source = join(root, "packages", name);
  const target = join(work, "packages", name);
  writeFiles(target, name === SOLIDITY_PACKAGE ? collectInterfaces() : compilePackage(source));
  await addLicenseAndScript(name, target);
  const manifest = readManifest(source);
  for (const extra of manifest.files ?? []) {
    if (extra !== "dist" && existsSync(join(source, extra)))
      cpSync(join(source, extra), join(target, extra), { recursive: true });
  }
  // A fresh clone has them only compressed.
  if (name === "proofs") unpackArtifacts(join(target, "artifacts"));
  const readme = `packages/${name}/README.md`;
  const locate = (path: string): string | undefined =>
    path === readme || (path.startsWith(`packages/${name}/`) && existsSync(join(work, path))) ? path : undefined;
  writeFileSync(join(work, readme), relocateLinks(readFileSync(join(root, readme), "utf8"), readme, locate));
  writeFileSync(join(target, "package.json"), `${JSON.stringify(packedManifest(manifest), undefined, 2)}\n`);
  return target;
}

/**
 * The package.json that is published: exports name JavaScript and types, and what only the workspace needs is left out.
 */
export function packedManifest(manifest: Manifest): Record<string, unknown> {
  const { private: _, devDependencies: _dev, scripts: _scripts, exports, files = [], ...rest } = manifest;
  // Without `exports`, any file can be imported, which Solidity compilers need.
  if (exports === undefined) return { ...rest, files };
  const entries = Object.entries(exports).map(([subpath, target]) => {
    if (typeof target === "string") return [subpath, compiledEntry(target)];
    return [subpath, Object.fromEntries(Object.entries(target).map(([key, file]) => [key, compiledEntry(file)]))];
  });
  const published = Object.fromEntries([...entries, ["./package.json", "./package.json"]]);
  return { ...rest, ...compileImports(manifest), exports: published, files: [...new Set([...files, "dist"])] };
}

function renderSlimReadme({ name, description, engines, license, exports = {} }: Manifest): string {
  const entries = Object.keys(exports).map((subpath) => `- \`${posix.join(name, subpath)}\``);
  return `# ${name}

${description}.

Quorate is an escrow marketplace for replicated computing on EVM blockchains. The guide is \`docs/integrate/sdk.md\` in
the repository. Entry points:

${entries.join("\n")}

Node ${engines?.node}. License: ${license}.
`;
}

if (isMain(import.meta.url)) {
  const usage = `usage: npm run build -- [--out <folder>] [--deb] [package…]

Packs these as tarballs, into dist/ by default: quorate (command line, web app, SDK and Solidity interfaces), slim (only
the last two), and each package on its own, such as sdk or contracts. Without names it packs all. --deb adds a Debian
package of the command line.`;
  const options = { out: { type: "string", default: join(root, "dist") }, deb: { type: "boolean" } } as const;
  const { out, deb, positionals } = readOptions(usage, options);
  const known = [COMMAND, SLIM, ...publicPackages()];
  const unknown = positionals.find((name) => !known.includes(name));
  if (unknown !== undefined) {
    console.error(`There is no package "${unknown}". Choose from: ${known.join(", ")}.`);
    process.exit(2);
  }
  for (const { name, tarball, bytes } of await packPackages(out, positionals.length > 0 ? positionals : undefined)) {
    console.log(`${name.padEnd(20)} ${(bytes / 1024).toFixed(1).padStart(8)} KiB  ${relative(process.cwd(), tarball)}`);
    if (deb && name === COMMAND)
      process.exitCode = spawnSync(join(root, "packaging/build-deb.sh"), [tarball], { stdio: "inherit" }).status ?? 1;
  }
}
