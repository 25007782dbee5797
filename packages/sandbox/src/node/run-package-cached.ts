import { open } from "node:fs/promises";
import type { Package } from "@quorate/core";
import { checkOptions } from "@quorate/core/internal";
import { encodeMetered } from "../internal/frames.ts";
import { type PackageWithHeadroom, withHeadroom } from "../internal/headroom.ts";
import { extractMemoryImage } from "../internal/wasm/memory-image.ts";
import type { RunOptions, RunResult } from "../result.ts";
import { runInProcess } from "../run-package.ts";
import { readCached } from "./cached-program.ts";
import { checkFile, findShared, type SharedProgram } from "./program-cache.ts";

/**
 * Runs a package in this process like `runPackage`, with the cache of interpreters that `runIsolated` uses.
 *
 * @param keep The cache folder. Only this user may have write access.
 */
export async function runPackageCached(
  given: Package,
  keep: string | undefined,
  options: Omit<RunOptions, "signal"> = {},
): Promise<RunResult> {
  checkOptions("runPackageCached", options, { headroom: true, timeShift: true });
  const { headroom, timeShift } = options;
  const pkg = { ...withHeadroom(given, headroom), timeShift };
  const shared = keep === undefined ? undefined : findShared(keep, pkg);
  if (shared === undefined) return await runInProcess(pkg);

  return (await runFromCache(pkg, shared)) ?? (await runAndCache(pkg, shared));
}

/** Returns undefined unless an intact cache file has the program. */
async function runFromCache(pkg: PackageWithHeadroom, shared: SharedProgram): Promise<RunResult | undefined> {
  const file = await open(shared.path).catch(() => undefined);
  if (file === undefined) return undefined;

  try {
    const sha256 = await shared.check({ check: () => checkFile(file) });
    if (sha256 === undefined) return undefined;

    return await runInProcess({ ...pkg, metered: { ...readCached(file.fd), sha256 } });
  } finally {
    await file.close();
  }
}

async function runAndCache(pkg: PackageWithHeadroom, shared: SharedProgram): Promise<RunResult> {
  let writing: Promise<void> | undefined;
  const onMetered = (program: Uint8Array): void => {
    writing ??= shared.keep(Buffer.concat(encodeMetered(extractMemoryImage(program))));
  };

  const result = await runInProcess({ ...pkg, onMetered });
  await writing;
  return result;
}
