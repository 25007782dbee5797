// Checks that each package runs on every Node version in its `engines`: sources compile against the oldest version's
// types, and no dependency needs a newer one. `test/integration/pack` covers runtime behavior on that version.
import { existsSync, globSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { subset } from "semver";
import { checkMain } from "./lib/check.ts";
import { compile } from "./lib/compile.ts";
import { isTestFile } from "./lib/files.ts";
import { listTransitiveDependencies, readLockfile } from "./lib/lockfile.ts";
import { root } from "./lib/workspace.ts";
import { publicPackages } from "./pack.ts";

/** A minimum Node release line: its types, its language level, and the APIs that its types omit. */
type Line = { readonly types: string; readonly lib: readonly string[]; readonly more: string };

/** Keyed by `engines.node`. Odd Node versions reach end of life early and miss later backports. */
export const LINES: Readonly<Record<string, Line>> = {
  // These versions added `require` for ES modules.
  "^20.19.0 || >=22.12.0": {
    types: "types-node-20",
    lib: ["es2023", "es2024.string"],
    // The module's types may be used, but it doesn't exist at run time.
    more: `declare module "node:sqlite" {
      type Row = Record<string, unknown>;
      type Statement = { get(...values: unknown[]): Row | undefined; all(...values: unknown[]): Row[]; run(...values: unknown[]): unknown };
      type DatabaseSync = { isOpen: boolean; isTransaction: boolean; exec(sql: string): void; prepare(sql: string): Statement };
    }`,
  },
  // `node:sqlite` with `backup`, `timeout` and `isTransaction`.
  "^22.16.0 || >=24.0.0": {
    types: "types-node-22",
    lib: ["es2024", "esnext.array", "esnext.collection", "esnext.iterator"],
    more: `declare module "node:sqlite" { interface DatabaseSyncOptions { timeout?: number } }`,
  },
};
/** The CLI launches a newer Node that is installed with it: see `packages/cli/bin`. */
const RUN_BY: Readonly<Record<string, string>> = { cli: "^22.16.0 || >=24.0.0" };

/** Globals that all these versions have, but that only the DOM types declare. */
function globals(): string {
  const dom = readFileSync(join(root, "node_modules/typescript/lib/lib.dom.d.ts"), "utf8");
  return `${/^declare namespace WebAssembly \{\n[\s\S]*?^\}$/m.exec(dom)?.[0]}
    type BufferSource = ArrayBufferView | ArrayBuffer;
    type Crypto = import("node:crypto").webcrypto.Crypto;
    type CryptoKeyPair = import("node:crypto").webcrypto.CryptoKeyPair;`;
}

/**
 * Compiles files (absolute paths) against an old Node's types, plus the DOM's for browser code, and returns the errors.
 * Incremental state is kept in the folder `work`.
 */
export function findTooNew(
  { types, lib, more }: Line,
  files: readonly string[],
  work: string,
  isPage = false,
): readonly string[] {
  // Every reference to Node's types resolves to this version.
  mkdirSync(join(work, "types"), { recursive: true });
  rmSync(join(work, "types", "node"), { force: true });
  symlinkSync(join(root, "node_modules", types), join(work, "types", "node"));
  writeFileSync(join(work, "globals.d.ts"), more + (isPage ? "" : globals()));
  const compilerOptions = {
    incremental: true,
    tsBuildInfoFile: join(work, "found.tsbuildinfo"),
    lib: isPage ? [...lib, "dom", "dom.iterable"] : lib,
    typeRoots: [join(work, "types")],
    types: ["node"],
  };
  return compile(work, { compilerOptions, files: ["globals.d.ts", ...files] });
}

function checkEngines(): readonly string[] {
  const lockfile = readLockfile();
  const findings: string[] = [];
  const groups = new Map<string, string[]>();
  for (const name of publicPackages().filter((name) => existsSync(join(root, "packages", name, "src")))) {
    const folder = `packages/${name}`;
    const stated = lockfile.packages[folder]?.engines?.node ?? "";
    const range = RUN_BY[name] ?? stated;
    if (!(stated in LINES))
      findings.push(`${folder}: engines.node is "${stated}", none of: ${Object.keys(LINES).join(", ")}`);
    // Our own packages are checked separately.
    const names = listTransitiveDependencies(lockfile, folder, ({ dependencies = {} }) =>
      Object.keys(dependencies).filter((dependency) => !dependency.startsWith("@quorate/")),
    );
    for (const { entry, way } of names) {
      const wanted = entry.engines?.node;
      if (wanted !== undefined && !subset(range, wanted))
        findings.push(`${[folder, ...way].join(" → ")} wants Node ${wanted}, the package runs on ${range}`);
    }
    for (const file of globSync("src/**/*.ts", { cwd: join(root, folder) }).filter((file) => !isTestFile(file))) {
      // Sources that also run in browsers need the DOM types.
      const isPage = name === "web" || name === "receipt-check" || file.startsWith("src/page/");
      const group = `${range}${isPage ? "+" : ""}`;
      groups.set(group, [...(groups.get(group) ?? []), join(root, folder, file)]);
    }
  }
  for (const [group, files] of groups) {
    const line = LINES[group.replace("+", "")];
    const isPage = group.endsWith("+");
    if (line !== undefined)
      findings.push(
        ...findTooNew(line, files, join(root, ".cache", "engines", line.types + (isPage ? "-pages" : "")), isPage),
      );
  }
  return findings;
}

await checkMain(import.meta.url, "Checks that packages run on every Node that their engines name.", checkEngines);
