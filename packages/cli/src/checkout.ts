// A checkout builds on demand what an installation already contains.
import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { FatalError } from "@quorate/core";

const run = promisify(execFile);

export function isCheckout(root: string): boolean {
  return existsSync(join(root, "scripts", "setup.mjs"));
}

/**
 * Builds the web app, unless its build is current.
 *
 * @throws FatalError `WEB_NOT_BUILT`
 */
export async function buildWebApp(root: string, signal: AbortSignal): Promise<void> {
  try {
    await run(process.execPath, [join(root, "scripts", "web.ts")], { signal });
  } catch (cause) {
    signal.throwIfAborted();
    throw new FatalError("WEB_NOT_BUILT", `The web app couldn't be built.\n${(cause as Error).message}`, { cause });
  }
}

/** Fills a new folder with the files of an installation. */
export async function buildInstallation(root: string, folder: string, signal: AbortSignal): Promise<void> {
  await run(process.execPath, [join(root, "scripts", "stage.ts"), folder], { signal });
}
