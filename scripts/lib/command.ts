// Builds the installable CLI: self-contained bundles, laid out like the checkout. Large optional parts are listed in a
// package.json beside them, and packages/cli/bin/parts.mjs downloads them on demand.
import { cpSync, existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { basename, join } from "node:path";
import type { Plugin } from "rolldown";
import { NODE_PINS } from "../../packages/sandbox/src/generated/node-pins.ts";
import { unpackArtifacts } from "../circuits/stored.ts";
import { relocateLinks } from "../docs/markdown.ts";
import { bundle } from "./bundle.ts";
import { listFiles } from "./emit.ts";
import { ALL_LIBRARIES, addLibraries } from "./libraries.ts";
import { commandLine, pointAtScripts, startsPreviewThread } from "./programs.ts";
import { readManifest, root } from "./workspace.ts";

/** Dependencies of the local market that load their own files or are platform-specific, plus optional imports. */
const EXTERNAL = /^(hardhat|@nomicfoundation|oidc-provider|pg-cloudflare|pg-native|supports-color|typescript)(\/|$)/;

/** The interpreters, which come with the web app, their build scripts, and the records of the web app's build. */
const EXCLUDED = /[\\/](runtimes[\\/][\w-]+[\\/](build|.*\.br)|\.built-from|site[\\/]chunks\.json)$/;

/** What running a template in place leaves behind, keys included. */
const LEFTOVERS = /[\\/](node_modules|\.quorate|\.env)$/;

const SANDBOX_CHILDREN = {
  "node/child": "packages/sandbox/src/node/child.ts",
  "testing/batch-child": "packages/sandbox/src/testing/batch-child.ts",
};

/** What the launcher checks a newer Node against. */
const RECORDED_RESULTS = ["answers.json", "answers-packages.br"];

const ENGINE_CHUNK = /^quickjs-module-.*\.js$/;

/** The libraries bring this file too, so the command line reads their copy. */
const SECP256K1 = "secp256k1.wasm";
const sharedSecp256k1: Plugin = {
  name: "one copy of secp256k1",
  transform: {
    filter: { id: /tiny-secp256k1.*wasm_loader/ },
    handler: (code) => code.replace(SECP256K1, `../../node_modules/tiny-secp256k1/lib/${SECP256K1}`),
  },
};

/** The prover starts its threads from this module's file, so it must stay a separate file. */
const THREADS = "web-worker";
const threads: Plugin = {
  name: "file of threads",
  resolveId: {
    filter: { id: new RegExp(`^${THREADS}$`) },
    handler: () => ({ id: `./${THREADS}.cjs`, external: true }),
  },
};

/**
 * Builds the package `quorate` in a new folder: the command line, the web app (which must be built) and the libraries.
 */
export async function buildCommand(target: string): Promise<void> {
  const { files = [], devDependencies: _, scripts: __, workspaces: ___, ...manifest } = readManifest(root);
  const filter = (path: string): boolean => ![EXCLUDED, LEFTOVERS].some((each) => each.test(path.slice(root.length)));
  for (const file of [...files, "README.md", "LICENSE"])
    cpSync(join(root, file), join(target, file), { recursive: true, filter });
  // npm warns of scripts that it doesn't run.
  writeFileSync(join(target, "package.json"), JSON.stringify({ ...manifest, files, overrides: undefined }));
  const pages = listFiles(target).filter((file) => file.endsWith(".md"));
  const dist = (name: string): string => join(target, "packages", name, "dist");
  const useSiteFiles = (text: string, name: string): string => (name === "runtimes" ? pointAtSite(text) : text);
  const place = (text: string, name: string, inside: string): string => {
    if (name === "cli" || name === "devnet") return text;
    if (startsPreviewThread(name, inside)) return pointAtScripts(text);
    const url = `new URL(${JSON.stringify(`../../${name}/dist/${inside}.js`)}, import.meta.url).href`;
    return pointAtScripts(useSiteFiles(text, name)).replaceAll("import.meta.url", url);
  };
  const shared = { external: EXTERNAL, place };
  const [sandbox, prover] = [dist("sandbox"), join(dist("proofs"), "prover")];
  /** A process that may only read its own folder, and starts its threads from there. */
  const bundleStandalone = (child: string, folder: string) =>
    bundle({
      ...shared,
      entries: { [basename(child, ".ts")]: child },
      folder,
      whole: true,
      plugins: [threads],
    });
  const require = createRequire(join(root, "packages", "proofs", "package.json"));
  const modules = [
    ...(await bundle({ ...shared, entries: commandLine, folder: dist("cli"), plugins: [sharedSecp256k1] })),
    // Split into chunks, so that a process loads only one engine.
    ...(await bundle({ ...shared, entries: SANDBOX_CHILDREN, folder: sandbox })),
    ...(await bundleStandalone("packages/sandbox/src/testing/check-node.ts", sandbox)),
    ...(await bundleStandalone("packages/proofs/src/prover/child.ts", prover)),
    ...(await bundleStandalone("packages/proofs/src/prover/setup-child.ts", prover)),
    ...(await bundleStandalone("packages/cluster/src/state/child.ts", join(dist("cluster"), "state"))),
    ...(await bundleStandalone("packages/service/src/host/health-child.ts", join(dist("service"), "host"))),
    require.resolve(THREADS),
  ];
  rmSync(join(dist("cli"), SECP256K1));
  shareEngines(dist("cli"), sandbox);
  cpSync(require.resolve(THREADS), join(prover, `${THREADS}.cjs`));
  for (const file of RECORDED_RESULTS) cpSync(join(root, "test", "vectors", file), join(sandbox, file));
  unpackArtifacts(join(target, "packages", "proofs", "artifacts"));
  const market = readManifest(join(root, "packages", "devnet")).optionalDependencies;
  const node = readManifest(join(root, "packages", "agent")).optionalDependencies;
  const parts = {
    private: true,
    type: "module",
    optionalDependencies: node,
    devDependencies: market,
    nodePins: NODE_PINS,
  };
  writeFileSync(join(dist("cli"), "package.json"), `${JSON.stringify(parts, undefined, 2)}\n`);
  writeFileSync(join(dist("cli"), "licences.md"), collectLicenses(modules));
  await addLibraries(target, ALL_LIBRARIES, useSiteFiles);
  const locate = (path: string): string | undefined => (existsSync(join(target, path)) ? path : undefined);
  for (const page of pages)
    writeFileSync(join(target, page), relocateLinks(readFileSync(join(target, page), "utf8"), page, locate));
}

/** QuickJS's builds are in both bundles. The sandbox's process may only read its own folder, so they stay there. */
function shareEngines(cli: string, sandbox: string): void {
  // A chunk's name has the hash of its content.
  const shared = readdirSync(cli).filter((file) => ENGINE_CHUNK.test(file) && existsSync(join(sandbox, file)));
  for (const file of shared) writeFileSync(join(cli, file), `export * from "../../sandbox/dist/${file}";\n`);
}

/** Points the addresses of the interpreters at the web app's copies, so that the package has them once. */
function pointAtSite(text: string): string {
  const assets = join(root, "packages", "web", "site", "assets");
  return text.replaceAll(/(?<=new URL\(")\.\.\/\.\.\/(runtimes\/[^"]+\.br)/g, (_, file: string) => {
    const bytes = readFileSync(join(root, "packages", "runtimes", file));
    const copy = readdirSync(assets).find(
      (name) => name.startsWith(basename(file, ".br")) && readFileSync(join(assets, name)).equals(bytes),
    );
    if (copy === undefined) throw new Error(`The built web app has no copy of packages/runtimes/${file}`);
    return `../../../web/site/assets/${copy}`;
  });
}

/** Names and licenses of the third-party packages that the modules belong to. Equal texts stand once. */
function collectLicenses(modules: readonly string[]): string {
  const folders = modules.flatMap((path) => /^.*[\\/]node_modules[\\/](@[^\\/]+[\\/])?[^\\/]+/.exec(path)?.[0] ?? []);
  const parts = [...new Set(folders)].sort().map((folder) => {
    const { name, version, license = "" } = readManifest(folder);
    const texts = readdirSync(folder).filter((file) => /^(licen[cs]e|copying|notice)/i.test(file));
    const text = texts
      .sort()
      .map((file) => readFileSync(join(folder, file), "utf8").trim())
      .join("\n\n");
    return { label: `${name} ${version} (${license})`, text };
  });

  const sections = [...new Set(parts.map(({ text }) => text))].map((text) => {
    const labels = parts.filter((part) => part.text === text).map(({ label }) => label);
    return `## ${labels.join(", ")}\n\n${text}`;
  });
  return `# Licences of what is in this bundle\n\n${sections.join("\n\n")}\n`;
}
