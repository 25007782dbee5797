import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";

/**
 * An optional component that a command may need: a Node that gives the providers' results, or that Node and the local
 * market. The launcher in `bin/` provides it.
 */
export type Part = "node" | "market";

/** Stops a command before it starts, so that the launcher can install a part. */
export class PartMissing extends Error {
  readonly part: Part;

  constructor(part: Part) {
    super(`${part} is not installed`);
    this.part = part;
  }
}

/**
 * Stops a command that this process can't run.
 *
 * @throws PartMissing
 */
export function requirePart(part: Part): void {
  if (!hasPart(part)) throw new PartMissing(part);
}

/**
 * Finds or downloads the providers' Node in the middle of a command, where a restart would repeat work.
 *
 * @returns The path of its binary.
 */
export async function providePinnedNode(): Promise<string> {
  const launcher = join(dirname(fileURLToPath(import.meta.url)), "..", "bin", "parts.mjs");
  const { provideParts } = await import(pathToFileURL(launcher).href);
  return provideParts("node").node;
}

/** Whether this process can use a part without a restart. A checkout has every part. */
function hasPart(part: Part): boolean {
  const manifest = fileURLToPath(new URL("./package.json", import.meta.url));
  if (!existsSync(manifest)) return true;

  // The launcher sends Windows users to WSL 2.
  if (process.platform === "win32") return false;

  if (![readNodePin(manifest), process.env.QUORATE_VERIFIED_NODE].includes(process.versions.node)) return false;
  return part === "node" || process.env.QUORATE_MARKET_FOLDER !== undefined;
}

/** The package's folder, and the version of Node that its providers run on. */
export function getInstallation(): { readonly root: string; readonly node: string } {
  const folder = dirname(fileURLToPath(import.meta.url));
  const manifest = join(folder, "package.json");
  const pin = existsSync(manifest) ? readNodePin(manifest, "linux") : undefined;
  return { root: join(folder, "..", "..", ".."), node: pin ?? process.versions.node };
}

function readNodePin(manifest: string, platform: string = process.platform): string | undefined {
  const { nodePins } = JSON.parse(readFileSync(manifest, "utf8")) as {
    readonly nodePins: Readonly<Record<string, { readonly version: string }>>;
  };
  const pin = nodePins[`${platform}-${process.arch}`] ?? nodePins["linux-x64"];
  return pin?.version;
}
