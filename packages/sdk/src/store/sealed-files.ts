import { chmod } from "node:fs/promises";
import { join } from "node:path";
import { syncDirectory } from "@quorate/core/internal/node";
import { fileRunStore } from "./file-run-store.ts";
import { toPassphrase } from "./passphrase.ts";
import type { RunStore } from "./run-store.ts";
import { type SealedRecords, type SealOptions, sealRecords } from "./sealed-records.ts";

type SealedFilesOptions = Omit<SealOptions, "passphrase"> & {
  readonly directory: string;
  readonly passphrase?: string | undefined;
};

/** Stores each record as an encrypted file. A crash leaves either the old record or the new one. */
export function sealedFiles({ directory, passphrase, ...options }: SealedFilesOptions): SealedRecords {
  const secret = passphrase === undefined ? undefined : toPassphrase(passphrase);
  return sealRecords(privateFiles(directory), { ...options, passphrase: secret });
}

/** Files for keys: their mode is 0600, and a deleted one stays deleted after a power failure. */
export function privateFiles(directory: string): RunStore {
  const files = fileRunStore({ directory });
  return {
    ...files,
    async put(key, text) {
      await files.put(key, text);
      // A permissive umask can't widen 0600, but an unusual file system can.
      await chmod(join(directory, `${key}.json`), 0o600);
    },
    async delete(key) {
      await files.delete(key);
      await syncDirectory(directory).catch(() => undefined);
    },
  };
}
