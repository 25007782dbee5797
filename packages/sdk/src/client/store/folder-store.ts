// An account's store in a folder, which the command line and `connect` share. Each may have another secret, so a record
// says which one it's under, and keeps it.
import { join } from "node:path";
import { FatalError } from "@quorate/core";
import { fileRunStore } from "../../store/file-run-store.ts";
import { privateFiles } from "../../store/sealed-files.ts";
import { type Peeked, type SealedRecords, type SealOptions, sealRecords } from "../../store/sealed-records.ts";
import type { AccountFolder } from "./account-folders.ts";
import { type AccountStore, createAccountStore, isFromCommandLine } from "./account-store.ts";
import { requireNotMoved, untilMoved } from "./moved-marker.ts";

/** What a record is encrypted with. `storageKey` is the command line's own key for an account at an external signer. */
export type Protection = "signature" | "passphrase" | "storageKey" | "none";

/** Who opens a folder. A secret is only asked for when a record needs it. */
export type FolderAccess = {
  /** For new records. With `none`, there can't be any. */
  readonly protection: Protection;
  readonly passphrase?: SealOptions["passphrase"];
  readonly signature?: (() => Promise<Uint8Array | undefined>) | undefined;
  readonly storageKey?: (() => Promise<Uint8Array>) | undefined;
  readonly isCommandLine?: boolean;
};

/** Opens an account's folder. It reads and writes nothing yet. */
export function openFolderStore(folder: AccountFolder, access: FolderAccess): AccountStore {
  const runs = fileRunStore({ directory: folder.runs });
  return createAccountStore(access.isCommandLine ? runs : untilMoved(folder, runs), (name, what) =>
    openRecords(folder, name, what, access),
  );
}

/** What a stored record is encrypted with. */
export function getProtection(record: Peeked): Protection {
  if ("text" in record) return "none";
  if (record.kdf === "scrypt") return "passphrase";
  return record.open.secret === "storageKey" ? "storageKey" : "signature";
}

function openRecords(
  folder: AccountFolder,
  name: string,
  what: SealOptions["what"],
  access: FolderAccess,
): SealedRecords {
  const files = privateFiles(join(folder.path, name));
  const passphrase = access.passphrase ?? { isEmpty: false, stretch: () => rejectLocked(folder, "passphrase") };
  const key: SealOptions["key"] = async ({ secret }) => {
    const needed = secret === "storageKey" ? secret : "signature";
    return (await access[needed]?.()) ?? rejectLocked(folder, needed);
  };

  const keyed = sealRecords(files, { what, key, passphrase, refusesPlain: access.protection === "passphrase" });
  const writers: Readonly<Record<Protection, SealedRecords>> = {
    signature: keyed,
    storageKey: keyed,
    passphrase: sealRecords(files, { what, passphrase }),
    none: sealRecords(files, { what }),
  };

  return {
    ...keyed,
    async get(id) {
      const found = access.isCommandLine ? await keyed.peek(id) : undefined;
      if (found !== undefined && !isFromCommandLine(found)) requireNotMoved(folder);
      return await keyed.get(id);
    },

    async put(id, text, open) {
      const stored = await keyed.peek(id);
      const kept = stored === undefined ? access.protection : getProtection(stored);
      const protection = kept === "none" && !access.isCommandLine ? access.protection : kept;

      const isCommandLine = stored === undefined ? access.isCommandLine : isFromCommandLine(stored);
      const secret = protection === "storageKey" ? protection : undefined;
      await writers[protection].put(id, text, { ...open, secret, source: isCommandLine ? "cli" : undefined });
    },
  };
}

const ADVICE = {
  passphrase: "the passphrase that connect was given. Pass that one",
  signature: "the wallet's signature, but this wallet's vary or may be seen by others. Use the wallet that stored it",
  storageKey: "the command line's key for this account. Continue its job with quorate job resume",
};

async function rejectLocked({ path }: AccountFolder, needed: keyof typeof ADVICE): Promise<never> {
  throw new FatalError(
    "KEY_STORE_LOCKED",
    `A record in ${path} is encrypted with ${ADVICE[needed]}. It may be paid for, so nothing more was paid.`,
  );
}
