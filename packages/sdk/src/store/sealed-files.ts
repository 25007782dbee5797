import { chmod } from "node:fs/promises";
import { join } from "node:path";
import { syncDirectory } from "@quorate/core/internal/node";
import { fileRunStore } from "./file-run-store.ts";
import { toPassphrase } from "./passphrase.ts";
import { type SealedRecords, type SealOptions, sealRecords } from "./sealed-records.ts";

type SealedFilesOptions = Omit<SealOptions, "passphrase"> & {
  readonly directory: string;
  readonly passphrase?: string | undefined;
};

/** Stores each record as a file with mode 0600. A crash leaves either the old record or the new one. */
export function sealedFiles({ directory, passphrase, ...options }: SealedFilesOptions): SealedRecords {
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
  const secret = passphrase === undefined ? undefined : toPassphrase(passphrase);
  return sealRecords({ ...files, put, delete: remove }, { ...options, passphrase: secret });
}

/** Whether any record is encrypted with a key, and not with a passphrase. */
export async function needsKey(records: SealedRecords): Promise<boolean> {
  for (const id of await records.ids()) {
    const found = await records.peek(id);
    if (found !== undefined && "kdf" in found && found.kdf === "key") return true;
  }
  return false;
}
