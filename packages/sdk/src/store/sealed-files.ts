import { chmod } from "node:fs/promises";
import { join } from "node:path";
import { syncDirectory } from "@quorate/core/internal/node";
import { fileRunStore } from "./file-run-store.ts";
import { type SealedRecords, type SealOptions, sealRecords } from "./sealed-records.ts";

/** Stores each record as a file with mode 0600. A crash leaves either the old record or the new one. */
export function sealedFiles({ directory, ...options }: SealOptions & { readonly directory: string }): SealedRecords {
  const files = fileRunStore({ directory });

  const put = async (key: string, text: string): Promise<void> => {
    await files.put(key, text);
    // A permissive umask can't widen 0600, but an unusual file system can.
    await chmod(join(directory, `${key}.json`), 0o600);
  };
  const remove = async (key: string): Promise<void> => {
    await files.delete(key);
    await syncDirectory(directory).catch(() => undefined);
  };
  return sealRecords({ ...files, put, delete: remove }, options);
}
