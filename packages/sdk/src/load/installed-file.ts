import type { SharedFile } from "@quorate/core/internal";
import { importRuntimes } from "./import-runtimes.ts";

/**
 * Returns a shared file if it's part of an installed interpreter.
 *
 * @throws FatalError `RUNTIME_DAMAGED`
 */
export async function readInstalledFile({ cid }: SharedFile): Promise<Uint8Array | undefined> {
  const installed = await importRuntimes();
  for (const runtime of installed?.runtimes ?? []) {
    const name = Object.keys(runtime.files).find((each) => runtime.files[each]?.cid === cid);
    if (name !== undefined) return (await installed?.loadRuntime(runtime.name))?.contents.get(name);
  }
  return undefined;
}
