// Bundles this checkout's programs, so that each start loads a few files instead of a thousand modules. Bundles are
// kept in .cache/programs and rebuilt when a source changes. The CLI checks here before it loads anything else.
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { basename, join } from "node:path";
import { pathToFileURL } from "node:url";
import { root } from "./workspace.ts";

const folder = join(root, ".cache", "programs");
const stampFile = join(folder, "current.json");
/** Running processes may still load chunks of an older bundle. */
const RETENTION_MS = 86_400_000;

/**
 * The CLI and the local market's actors, by output name without `.js`. Actors expect to find each other in the same
 * folder.
 */
export const commandLine: Readonly<Record<string, string>> = {
  main: "packages/cli/src/main.ts",
  "preview-thread": "packages/sdk/src/load/preview-thread.ts",
  devnet: "packages/devnet/src/index.ts",
  ...Object.fromEntries(
    [
      "exit-with-parent",
      "agent-process",
      "chain-process",
      "relay-process",
      "requester-process",
      "web-process",
      ...["applicant-process", "data-provider-process", "lender-process"].map((name) => `queries/${name}`),
    ].map((name) => [name, `packages/devnet/src/${name}.ts`]),
  ),
};
/** Programs that tests repeatedly kill and restart. */
const victims = ["agent/agent-process", "relay/relay-process", "domain/agent-process"];
const programs = {
  ...commandLine,
  // Programs that benchmarks measure in their installed form.
  sandbox: "packages/sandbox/src/node/internal.ts",
  sdk: "packages/sdk/src/node.ts",
  ...Object.fromEntries(victims.map((name) => [name, `test/integration/${name}.ts`])),
  "domain/kill-child": "packages/domain/src/testing/kill-child.ts",
};
/** Found in node_modules at run time: they load their own files, or are a compiler. */
const external = /^(hardhat|@nomicfoundation|graphile-worker|oidc-provider|snarkjs|vite)(\/|$)/;
/**
 * Local market modules resolve paths next to the bundle, the sandbox next to its child, and others next to their
 * source.
 */
function place(work: string, text: string, name: string, inside: string): string {
  if (name === "devnet") return text;
  if (startsPreviewThread(name, inside)) return pointAtScripts(text);
  if (name === "sandbox") return placeInSandbox(work, text, inside);
  const source = pathToFileURL(join(root, "packages", name, "src", `${inside}.ts`));
  return text.replaceAll("import.meta.url", JSON.stringify(source.href));
}

/**
 * This module finds its thread beside the bundle. The SDK's own file needs viem, which only users of the SDK install.
 */
export function startsPreviewThread(name: string, inside: string): boolean {
  return name === "sdk" && inside === "load/preview";
}

/** Makes a module look for `.js` files where it names `.ts` files relative to itself. */
export function pointAtScripts(text: string): string {
  return text.replaceAll('.ts", import.meta.url', '.js", import.meta.url');
}

/** A module of the sandbox that starts its processes from a bundle. */
export function placeInSandbox(work: string, text: string, inside: string): string {
  const url = JSON.stringify(pathToFileURL(join(work, "sandbox", "dist", `${inside}.js`)).href);
  return pointAtScripts(text).replaceAll("import.meta.url", url);
}

/** The latest bundle, with a fingerprint of each input file. */
type Stamp = { readonly made: string; readonly sources: Readonly<Record<string, string>> };

/** A file's size and modification time. Every write changes the latter, and a stat costs a tenth of a read. */
function look(path: string): string {
  const stats = statSync(join(root, path), { throwIfNoEntry: false });
  return stats === undefined ? "" : `${stats.size} ${stats.ctimeMs}`;
}

function readStamp(): Stamp | undefined {
  try {
    return JSON.parse(readFileSync(stampFile, "utf8")) as Stamp;
  } catch {
    return undefined;
  }
}

/** Returns this checkout's bundle folder, with one file per program. Rebuilds it if any input changed. */
export async function currentPrograms(): Promise<string> {
  const stamp = readStamp();
  const isCurrent = Object.entries(stamp?.sources ?? {}).every(([path, seen]) => look(path) === seen);
  if (stamp !== undefined && isCurrent && existsSync(join(folder, stamp.made))) return join(folder, stamp.made);
  mkdirSync(folder, { recursive: true });
  for (const name of readdirSync(folder)) {
    const path = join(folder, name);
    const isOld = Date.now() - (statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? Date.now()) > RETENTION_MS;
    if (isOld) rmSync(path, { recursive: true, force: true });
  }
  const { bundle } = await import("./bundle.ts");
  const work = mkdtempSync(join(folder, "bundle-"));
  const sources: Record<string, string> = {};
  /** Stat before reading, so that a concurrent change is noticed next time. */
  const note = (path: string): void => {
    const [manifest] = /^packages\/\w+\//.exec(path) ?? [];
    for (const file of [path, ...(manifest ? [`${manifest}package.json`] : [])]) sources[file] ??= look(file);
  };
  for (const path of ["package-lock.json", "scripts/lib/bundle.ts", "scripts/lib/programs.ts"]) note(path);
  const options = { external, place: place.bind(undefined, work), note, sourcemap: true };
  await bundle({ ...options, entries: programs, folder: work });
  const children = ["node/child", "testing/batch-child", "testing/hostile-child"];
  const entries = Object.fromEntries(children.map((name) => [name, `packages/sandbox/src/${name}.ts`]));
  await bundle({ ...options, entries, folder: join(work, "sandbox", "dist") });
  copyFileSync(join(root, "packages", "sandbox", "package.json"), join(work, "sandbox", "package.json"));
  // Another command may be writing its own bundle concurrently.
  const draft = `${stampFile}.${process.pid}`;
  writeFileSync(draft, JSON.stringify({ made: basename(work), sources } satisfies Stamp));
  renameSync(draft, stampFile);
  return work;
}

/** Loads the local market from the bundle, so that its processes start from there too. */
export async function bundledDevnet(): Promise<typeof import("@quorate/devnet")> {
  return (await import(
    pathToFileURL(join(await currentPrograms(), "devnet.js")).href
  )) as typeof import("@quorate/devnet");
}

/** Loads the sandbox from the bundle, so that its processes start as fast as in an installation. */
export async function bundledSandbox(): Promise<typeof import("@quorate/sandbox/internal/node")> {
  return (await import(
    pathToFileURL(join(await currentPrograms(), "sandbox.js")).href
  )) as typeof import("@quorate/sandbox/internal/node");
}

/** Loads the SDK from the bundle, so that its local runs start as fast as in an installation. */
export async function bundledSdk(): Promise<typeof import("@quorate/sdk/node")> {
  return (await import(
    pathToFileURL(join(await currentPrograms(), "sdk.js")).href
  )) as typeof import("@quorate/sdk/node");
}
