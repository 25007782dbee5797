// Loads on demand. A package only names its interpreter here, and the worker that needs it downloads it.
import type { Package } from "@quorate/core";
import { packGivenFiles } from "@quorate/sdk/internal/project";
import type { Parts } from "./draft.ts";

const loaded = new WeakMap<Parts, Promise<Package>>();

/**
 * Makes the package of a form. The user's own program is a project of exactly the form's files.
 *
 * @throws FatalError `USAGE_RUNTIME`, `USAGE_FILE`, `PROGRAM_UNUSABLE`
 */
export function loadParts(parts: Parts): Promise<Package> {
  const loading = loaded.get(parts) ?? load(parts);
  loaded.set(parts, loading);
  // A download may have failed.
  loading.catch(() => loaded.delete(parts));
  return loading;
}

async function load({ manifest, files, isOwn }: Parts): Promise<Package> {
  if (!isOwn) return { manifest, files };

  const { program, args, stdin, limits } = manifest;
  const source = { program, args, stdin, limits, files: Object.fromEntries(files), localFiles: false };
  const pkg = await packGivenFiles(source, { isNamedOnly: true });
  return { manifest: pkg.manifest, files: pkg.files };
}
