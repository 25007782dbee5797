// Checks that each package runs on every Node version in its `engines`: sources compile against the oldest version's
// types, and no dependency needs a newer one. `test/integration/pack` covers runtime behavior on that version.
// The CLI runs on the oldest version until `requirePart` restarts it, and so does what it calls in servers' packages.
import { existsSync, globSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { subset } from "semver";
import { getRequiredPart } from "../packages/cli/src/program.ts";
import { checkMain } from "./lib/check.ts";
import { compile } from "./lib/compile.ts";
import { isTestFile } from "./lib/files.ts";
import { listTransitiveDependencies, readLockfile } from "./lib/lockfile.ts";
import { type Entry, findReachable, type Scope } from "./lib/reachable.ts";
import { packageNames, readManifest, root } from "./lib/workspace.ts";
import { publicPackages } from "./pack.ts";

/** A minimum Node release line: its types, its language level, and the APIs that its types omit. */
type Line = { readonly types: string; readonly lib: readonly string[]; readonly more: string };

const OLDEST = "^20.19.0 || >=22.12.0";
const WITH_SQLITE = "^22.16.0 || >=24.0.0";

/** Keyed by `engines.node`. Odd Node versions reach end of life early and miss later backports. */
export const LINES: Readonly<Record<string, Line>> = {
  // These versions added `require` for ES modules.
  [OLDEST]: {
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
  [WITH_SQLITE]: {
    types: "types-node-22",
    lib: ["es2024", "esnext.array", "esnext.collection", "esnext.iterator"],
    more: `declare module "node:sqlite" { interface DatabaseSyncOptions { timeout?: number } }`,
  },
};

/** Declarations that the search for the CLI's unguarded code leaves out. */
const EXCLUDED = [
  // Each group is searched separately, with its own guard.
  "packages/cli/src/program.ts#groups",
  // Only called for a database, and `quorate backup` requires SQLite if there is one.
  "packages/service/src/database/backup.ts#locked",
  "packages/service/src/database/backup.ts#copyDatabase",
];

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

function locate(error: string): { readonly file: string; readonly position: string } | undefined {
  const [, file, position = ""] = /^(.+?)(\(\d+,\d+\)): error/.exec(error) ?? [];
  return file === undefined ? undefined : { file: resolve(file), position };
}

/** Drops the compiler's errors in files that `mayBeGuarded`, unless an entry reaches them without `requirePart`. */
export function dropGuarded(
  errors: readonly string[],
  entries: readonly Entry[],
  scope: Scope,
  mayBeGuarded: (file: string) => boolean,
): readonly string[] {
  const reachable = findReachable(entries, scope);
  return errors.flatMap((error) => {
    const place = locate(error);
    if (place === undefined || !mayBeGuarded(place.file)) return [error];

    const path = reachable.get(place.file + place.position);
    return path === undefined
      ? []
      : [`${error} No requirePart guards ${path.join(" → ") || "the module's top level"}.`];
  });
}

/** Of the errors on the oldest Node, drops those in code that only runs on a newer one. */
function dropGuardedInCli(errors: readonly string[]): readonly string[] {
  const source = join(root, "packages", "cli", "src");
  const groups = globSync("commands/*.ts", { cwd: source })
    .filter((file) => !isTestFile(file))
    .map(
      (file): Entry => ({
        file: join(source, file),
        isGuarded: (command) => getRequiredPart(basename(file, ".ts"), command) !== undefined,
      }),
    );

  const servers = packageNames().filter(
    (name) => readManifest(join(root, "packages", name)).engines?.node === WITH_SQLITE,
  );
  const scope: Scope = {
    includes: (specifier) => servers.some((name) => `${specifier}/`.startsWith(`@quorate/${name}/`)),
    excluded: EXCLUDED.map((name) => join(root, name)),
  };
  const mayBeGuarded = (file: string): boolean =>
    ["cli", ...servers].some((name) => file.startsWith(join(root, "packages", name, "/")));
  return dropGuarded(errors, [{ file: join(source, "main.ts") }, ...groups], scope, mayBeGuarded);
}

function checkEngines(): readonly string[] {
  const lockfile = readLockfile();
  const findings: string[] = [];
  // The oldest Node comes first, since its errors add files to the next.
  const groups = new Map<string, string[]>([[OLDEST, []]]);
  for (const name of [...publicPackages(), "cli", "devnet"].filter((name) =>
    existsSync(join(root, "packages", name, "src")),
  )) {
    const folder = `packages/${name}`;
    const range = lockfile.packages[folder]?.engines?.node ?? "";
    if (!(range in LINES))
      findings.push(`${folder}: engines.node is "${range}", none of: ${Object.keys(LINES).join(", ")}`);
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
    if (line === undefined) continue;

    const work = join(root, ".cache", "engines", line.types + (isPage ? "-pages" : ""));
    const errors = findTooNew(line, files, work, isPage);
    findings.push(...(group === OLDEST ? dropGuardedInCli(errors) : errors));

    // Guarded code may still run on Node 22. Files that suit the oldest Node need no second look.
    if (group === OLDEST)
      groups.get(WITH_SQLITE)?.push(...files.filter((file) => errors.some((error) => locate(error)?.file === file)));
  }
  return findings;
}

await checkMain(import.meta.url, "Checks that packages run on every Node that their engines name.", checkEngines);
