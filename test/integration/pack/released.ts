// What the first release promised to programs: its declarations as they were packed, and programs that were written against them.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { TSC } from "../../../scripts/lib/compile.ts";
import { entriesOf, readManifest, root } from "../../../scripts/lib/workspace.ts";
import { run } from "./install.ts";

const stored = join(import.meta.dirname, "released");

/**
 * Exports that give more than in the first release, by entry point. They still take what they took.
 * - ABIs, events, effects, advice, mappings and messages have got new members.
 * - A receipt isn't `ok` if nobody said what it must say.
 * - A class with private members equals no copy of itself.
 */
const CHANGED: Readonly<Record<string, readonly string[]>> = {
  core: ["commitmentSetTypes", "signedCommitmentTypes"],
  abi: ["jobMarketAbi", "mortgageDeskAbi", "queryMarketAbi"],
  "abi/artifacts": ["jobMarketArtifact", "mortgageDeskArtifact", "queryMarketArtifact"],
  agent: ["reduce", "wantedEffects"],
  chain: ["decodeMarketLog", "marketEvents"],
  domain: ["importMappingSchema", "parseImportMapping"],
  proofs: ["verifyReceipt"],
  sdk: ["createRequester", "decodeQueryMarketLog", "jobViewOf"],
  service: ["StateDatabase", "openDatabase"],
  wire: ["createRelayClient", "envelopeSchema", "hashBody", "parseEnvelope", "signEnvelope"],
};

/** Digests name the terms of the job as well: contracts that were deployed since ask for it. A check of receipts tells `onStep` of one more step. */
const TAKE_MORE = ["commitmentSetDigest", "signedCommitmentDigest", "checkReceipt"];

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
 * Puts the declarations of the first release into a project, in a folder where they come before what is installed.
 *
 * @returns the folder
 */
export function unpackRelease(project: string): string {
  const packages = join(project, "released/node_modules/@quorate");
  mkdirSync(packages, { recursive: true });
  run("tar", ["xzf", join(stored, "declarations.tgz"), "-C", packages], project);
  return join(project, "released");
}

/** Exports of the first release that are gone from the packages of a project, take less or give something else, but for {@link CHANGED}. */
export function findNarrower(project: string): readonly string[] {
  const packages = join(unpackRelease(project), "node_modules/@quorate");
  const names: string[] = [];
  const lines: string[] = [];
  const findings: string[] = [];
  for (const name of [
    "abi",
    "agent",
    "chain",
    "core",
    "domain",
    "proofs",
    "relay",
    "sandbox",
    "sdk",
    "service",
    "web",
    "wire",
  ]) {
    const surfaceIn = (folder: string) =>
      JSON.parse(readFileSync(join(folder, `${name}.json`), "utf8")) as Readonly<Record<string, readonly string[]>>;
    const now = surfaceIn(join(root, "test/vectors/exports"));
    for (const [subpath, exported] of Object.entries(surfaceIn(join(packages, "exports")))) {
      const entry = join(name, subpath);
      findings.push(
        ...exported.filter((each) => !now[subpath]?.includes(each)).map((each) => `${entry}: ${each} is gone`),
      );
      const file = entriesOf(readManifest(join(packages, name))).find((each) => each.subpath === subpath)?.file;
      const [before, after] = [`old${lines.length}`, `new${lines.length}`];
      names.push("");
      lines.push(
        `import type * as ${before} from "./released/node_modules/@quorate/${name}/${file}"; import type * as ${after} from "@quorate/${entry}";`,
      );
      for (const each of exported.filter((each) => !each.startsWith("type ") && !TAKE_MORE.includes(each))) {
        names.push(`${entry}: ${each}`);
        const wanted = CHANGED[entry]?.includes(each)
          ? `typeof ${before}.${each} extends (...given: infer T) => unknown ? (...given: T) => unknown : unknown`
          : `typeof ${before}.${each}`;
        lines.push(`export const _${lines.length} = (now: typeof ${after}.${each}): ${wanted} => now;`);
      }
    }
  }
  writeFileSync(join(project, "surface.ts"), lines.join("\n"));
  const errors = compile(project, ["surface.ts"], { noEmit: true }).matchAll(/^surface\.ts\((\d+),.*: (error .*)$/gm);
  return [...findings, ...Array.from(errors, ([, line, error]) => `${names[Number(line) - 1]}: ${error}`)];
}

/**
 * Compiles the programs against the first release.
 *
 * @returns the folder with the JavaScript, which imports what the project has installed
 */
export function buildPrograms(project: string): string {
  const folder = unpackRelease(project);
  const files = ["provider.ts", "question.ts", "request.ts"];
  for (const file of files) writeFileSync(join(folder, file), readFileSync(join(stored, file)));
  const built = join(project, "built");
  assert.equal(compile(folder, files, { outDir: built }), "");
  return built;
}
