import { createWriteStream, readFileSync } from "node:fs";
import { join, posix } from "node:path";
import { pipeline } from "node:stream/promises";
import { FatalError } from "@quorate/core";
import { buildInstallation, isCheckout } from "../checkout.ts";

type Manifest = { readonly name: string; readonly version: string; readonly files: readonly string[] };

/** npm packs these whether or not `files` lists them. */
const ALWAYS_PACKED = ["package.json", "README.md", "LICENSE"];

/** What running an example in place leaves behind, keys included. */
const LEFTOVERS = /(^|\/)examples\/(.*\/)?(node_modules|\.quorate|\.env|\.npmrc|\.git)$/;

/**
 * Packs the package or checkout at `root` into `destination`, and returns the tarball's path.
 *
 * @throws FatalError `PACK_FAILED`
 */
export async function packInstallation(root: string, destination: string, signal: AbortSignal): Promise<string> {
  const { name, version } = readManifest(root);
  if (name !== "quorate")
    throw new FatalError("PACK_FAILED", `${name} doesn't include the SDK. Install the package quorate instead.`);

  const tarball = join(destination, `quorate-${version}.tgz`);
  try {
    const source = isCheckout(root) ? join(destination, "package") : root;
    if (source !== root) await buildInstallation(root, source, signal);
    await writeTarball(source, tarball, signal);
  } catch (cause) {
    signal.throwIfAborted();
    const advice = "Quorate couldn't be packed for the project. Check that the disk has room.";
    throw new FatalError("PACK_FAILED", `${advice}\n${(cause as Error).message}`, { cause });
  }
  return tarball;
}

function readManifest(folder: string): Manifest {
  return JSON.parse(readFileSync(join(folder, "package.json"), "utf8")) as Manifest;
}

/** `npm pack` takes five times as long, for a slightly smaller file. */
async function writeTarball(folder: string, tarball: string, signal: AbortSignal): Promise<void> {
  const { create } = await import("tar");
  const paths = [...ALWAYS_PACKED, ...readManifest(folder).files.map((path) => posix.normalize(path))];

  const archive = create(
    {
      cwd: folder,
      prefix: "package",
      gzip: { level: 1 },
      portable: true,
      noMtime: true,
      strict: true,
      filter(path, stats) {
        // tar can go on reading after its output is closed.
        if (signal.aborted) return false;

        // pnpm hard-links identical files, and npm doesn't unpack links.
        Object.assign(stats, { nlink: 1 });
        return !LEFTOVERS.test(path);
      },
    },
    paths,
  );
  await pipeline(archive, createWriteStream(tarball), { signal });
}
