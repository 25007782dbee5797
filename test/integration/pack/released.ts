// What each release promised to programs: its declarations, and programs that were written against them.
// The declarations up to 0.2.0 are archives in released/. Later ones come from the git history.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { existsSync, globSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join, posix } from "node:path";
import { TSC } from "../../../scripts/lib/compile.ts";
import { compilePackage, writeFiles } from "../../../scripts/lib/emit.ts";
import { collectInterfaces } from "../../../scripts/lib/interfaces.ts";
import { checkOutRelease, RELEASE_COMMITS, RELEASE_VERSIONS, type Release } from "../../../scripts/lib/releases.ts";
import { entriesOf, packageNames, readManifest, root } from "../../../scripts/lib/workspace.ts";
import { packedManifest } from "../../../scripts/pack.ts";
import { run } from "./install.ts";

const stored = join(import.meta.dirname, "released");

type Exceptions = {
  /** Exports whose results have widened, by entry point. They still accept the same inputs. */
  readonly changed: Readonly<Record<string, readonly string[]>>;
  /** Exports whose parameters have changed. */
  readonly takeMore: readonly string[];
};

/** Each release by its commit. */
export const RELEASES: Readonly<Record<string, Exceptions>> = {
  a7a4c89: {
    // ABIs, events, effects, advice, mappings and messages have new members. A receipt isn't `ok` if nobody said what
    // it must say.
    changed: {
      core: ["commitmentSetTypes", "signedCommitmentTypes"],
      abi: ["jobMarketAbi", "mortgageDeskAbi", "queryMarketAbi"],
      "abi/artifacts": ["jobMarketArtifact", "mortgageDeskArtifact", "queryMarketArtifact"],
      agent: ["reduce", "wantedEffects"],
      chain: ["decodeMarketLog", "marketEvents"],
      domain: ["importMappingSchema", "parseImportMapping"],
      proofs: ["verifyReceipt"],
      sdk: ["createRequester", "decodeQueryMarketLog", "jobViewOf"],
      wire: ["createRelayClient", "envelopeSchema", "hashBody", "parseEnvelope", "signEnvelope"],
    },
    // Digests name the terms of the job as well: newer contracts ask for it. A check of receipts tells `onStep` of one
    // more step. The last two take the market that `startLocalMarket` returns, which has new members.
    takeMore: ["commitmentSetDigest", "signedCommitmentDigest", "checkReceipt", "listenToRequester", "runStories"],
  },
  "01d8f3d9": { changed: {}, takeMore: [] },
  c8374195: { changed: {}, takeMore: [] },
  ...Object.fromEntries(Object.values(RELEASE_COMMITS).map((commit) => [commit, { changed: {}, takeMore: [] }])),
};

/** The names that a Solidity source declares. */
function listSolidityNames(text: string): readonly string[] {
  const declarations = /^\s*(?:function|event|error|struct|enum|type|interface|library|\w+ constant) (\w+)/gm;
  return [...new Set(Array.from(text.matchAll(declarations), ([, name = ""]) => name))].sort();
}

function compile(folder: string, files: readonly string[], more: object = {}): string {
  const compilerOptions = {
    target: "es2022",
    lib: ["es2024", "dom", "dom.iterable", "esnext.disposable"],
    module: "nodenext",
    strict: true,
    skipLibCheck: true,
    types: ["node"],
    typeRoots: [join(root, "node_modules/@types")],
    ...more,
  };
  writeFileSync(join(folder, "tsconfig.json"), JSON.stringify({ compilerOptions, files }));
  return spawnSync(process.execPath, [...TSC, folder], { cwd: folder, encoding: "utf8" }).stdout;
}

/**
 * Puts the declarations of a release into a folder of a project, where they come before what is installed. Returns the
 * folder.
 */
function unpackRelease(project: string, release: string): string {
  const packages = join(project, release, "node_modules/@quorate");
  mkdirSync(packages, { recursive: true });

  const version = RELEASE_VERSIONS.find((each) => RELEASE_COMMITS[each] === release);
  if (version === undefined) run("tar", ["xzf", join(stored, `${release}.tgz`), "-C", packages], project);
  else writeDeclarations(version, packages);
  return join(project, release);
}

/** Writes each package's declarations, and the names that it exports, as the archives have them. */
function writeDeclarations(release: Release, target: string): void {
  const sources = checkOutRelease(release);
  const solidity = [...collectInterfaces(sources)].map(([file, text]) => [file, listSolidityNames(text)]);
  writeFiles(target, [["exports/contracts.json", JSON.stringify(Object.fromEntries(solidity))]]);

  for (const name of packageNames(sources)) {
    const surface = join(sources, "test/vectors/exports", `${name}.json`);
    // The command line is private in the workspace, but it's packed with its exit codes.
    const isCli = name === "cli";
    if (!existsSync(surface) && !isCli) continue;

    const folder = join(sources, "packages", name);
    const manifest = { ...packedManifest(readManifest(folder)), version: `${release}-released` };
    const declarations = [...compilePackage(folder)].filter(([path]) =>
      isCli ? /^dist\/(index|framework\/exit-codes)\.d\.ts$/.test(path) : path.endsWith(".d.ts"),
    );
    writeFiles(join(target, name), [...declarations, ["package.json", JSON.stringify(manifest)]]);
    writeFiles(target, [[`exports/${name}.json`, isCli ? '{".":["ExitCode"]}' : readFileSync(surface, "utf8")]]);
  }
}

/** Copies the declarations of packages without private members, with which a class equals no copy of itself. */
function copyDeclarations(from: string, to: string): void {
  const files = globSync(["*/package.json", "*/*.d.ts", "*/dist/**/*.d.ts"], { cwd: from });
  writeFiles(
    to,
    files.map((file) => [file, readFileSync(join(from, file), "utf8").replaceAll("#private;", "")] as const),
  );
}

/**
 * Finds a release's exports that are now missing, accept less or return something else, apart from the listed
 * exceptions.
 */
export function findNarrower(project: string, release: string): readonly string[] {
  const { changed, takeMore } = RELEASES[release] ?? assert.fail(`${release} is no release`);
  const packages = join(unpackRelease(project, release), "node_modules/@quorate");
  const findings: string[] = [];
  const today = join(project, release, "today");
  copyDeclarations(join(project, "node_modules/@quorate"), join(today, "node_modules/@quorate"));
  copyDeclarations(packages, packages);
  // TypeScript deduplicates packages with the same name and version, and would compare nothing.
  assert.notEqual(
    readManifest(join(packages, "core")).version,
    readManifest(join(today, "node_modules/@quorate/core")).version,
  );
  // The first line proves that the compiler reports what is missing.
  const lines = [{ label: "control", text: 'import type { NeverExported } from "@quorate/core";' }];
  for (const name of readdirSync(join(packages, "exports")).map((file) => file.replace(/\.json$/, ""))) {
    const surface = JSON.parse(readFileSync(join(packages, "exports", `${name}.json`), "utf8")) as Record<
      string,
      string[]
    >;
    for (const [subpath, exported] of Object.entries(surface)) {
      const entry = posix.join(name, subpath);
      if (name === "contracts") {
        const file = join(project, "node_modules/@quorate", entry);
        const now = existsSync(file) ? listSolidityNames(readFileSync(file, "utf8")) : [];
        findings.push(...exported.filter((each) => !now.includes(each)).map((each) => `${entry}: ${each} is gone`));
        continue;
      }
      const file = entriesOf(readManifest(join(packages, name))).find((each) => each.subpath === subpath)?.file;
      const [before, after] = [`old${lines.length}`, `new${lines.length}`];
      lines.push(
        { label: entry, text: `import type * as ${before} from "../node_modules/@quorate/${name}/${file}";` },
        { label: entry, text: `import type * as ${after} from "@quorate/${entry}";` },
      );
      for (const each of exported) {
        const old = `typeof ${before}.${each}`;
        const sameParameters = `${old} extends (...given: infer T) => unknown ? (...given: T) => unknown : unknown`;
        const compatible = changed[entry]?.includes(each) ? sameParameters : old;
        const wanted = takeMore.includes(each) ? "unknown" : compatible;
        const now = `typeof ${after}.${each}`;
        const isAbi = name === "abi" && wanted === old && /(Abi|Artifact)$/.test(each);
        const check = isAbi ? keepsAbiItems(old, now) : `(now: ${now}): ${wanted} => now`;
        const text = each.startsWith("type ")
          ? `import { ${each} as _${lines.length} } from "@quorate/${entry}";`
          : `export const _${lines.length} = ${check};`;
        lines.push({ label: `${entry}: ${each}`, text });
      }
    }
  }
  writeFileSync(join(today, "surface.ts"), lines.map(({ text }) => text).join("\n"));
  const printed = compile(today, ["surface.ts"], { noEmit: true });
  const [control, ...errors] = Array.from(
    printed.matchAll(/^surface\.ts\((\d+),.*?: (error .*(?:\n .*)*)/gm),
    ([, line, error]) => `${lines[Number(line) - 1]?.label}: ${error}`,
  );
  assert.match(control ?? printed, /^control: error TS2305/);
  return [...findings, ...errors];
}

/** An expression that compiles if an ABI, or an artifact, has every item that it had. It may have more. */
function keepsAbiItems(old: string, now: string): string {
  if (old.endsWith("Abi")) return `(item: (${old})[number]): (${now})[number] => item`;
  return `[(item: (${old}.abi)[number]): (${now}.abi)[number] => item, (now: ${now}): Omit<${old}, "abi"> => now]`;
}

/**
 * Compiles programs against a release.
 *
 * @returns the folder with the JavaScript, which imports what the project has installed
 */
export function buildPrograms(project: string, release: string, files: readonly string[]): string {
  const folder = unpackRelease(project, release);
  for (const file of files) writeFileSync(join(folder, file), readFileSync(join(stored, file)));
  const built = join(project, "built");
  assert.equal(compile(folder, files, { outDir: built }), "");
  return built;
}
