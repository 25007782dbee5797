// Chooses where a connection stores its account's records, and under which secret.
import { FatalError, type Store } from "@quorate/core/internal";
import type { MarketClient } from "../../chain/clients/market-client.ts";
import type { SendingStore } from "../../chain/clients/sending-store.ts";
import { requireAccount } from "../../chain/sending/send-call.ts";
import { toPassphrase } from "../../store/passphrase.ts";
import { type AccountFolder, getDefaultRoot } from "./account-folders.ts";
import { openSendingStore } from "./account-journal.ts";
import { type AccountStore, SEALED_SECTIONS } from "./account-store.ts";
import { type FolderAccess, getProtection, openFolderStore } from "./folder-store.ts";
import { locateAccountFolder } from "./locate-folder.ts";
import { moveFolder, requireReadable } from "./move-folder.ts";
import { requireNotMoved } from "./moved-marker.ts";
import { toSendingStore } from "./sending-store.ts";
import { openSharedStore } from "./shared-store.ts";
import { derivePrivateSecrets, deriveStoreSecrets, toStoreKey } from "./store-secrets.ts";
import { encryptPlainRecords, peekAll, upgradeFolder } from "./upgrade-folder.ts";

type StoreOptions = {
  readonly home: string;
  readonly directory?: string | undefined;
  readonly passphrase?: string | undefined;
  readonly store?: Store | undefined;
  readonly fromBlock: number;
  warn(message: string): void;
};

type OpenedStore = {
  /** The account's folder, even if a shared store stands in for it. */
  readonly directory: string;
  readonly store: AccountStore;
  /** The account's journal of pending transactions. */
  readonly sending: SendingStore;
  /** The wallet's secrets, if they encrypt the store. */
  readonly secrets: readonly Uint8Array[];
};

/** @throws FatalError `STORE_NEEDS_PASSPHRASE`, `FOLDER_MOVED`, `FILE_UNUSABLE`, `KEY_STORE_…` */
export async function openStore(client: MarketClient, options: StoreOptions): Promise<OpenedStore> {
  const { home, directory = getDefaultRoot(home), fromBlock, store } = options;
  const folder = await locateAccountFolder(directory, client, { account: requireAccount(client).address, fromBlock });
  const opened = store === undefined ? openFolder(client, folder, options) : openShared(client, folder, store, options);
  return { directory: folder.path, ...(await opened) };
}

async function openShared(
  client: MarketClient,
  folder: AccountFolder,
  given: Store,
  options: StoreOptions,
): Promise<Omit<OpenedStore, "directory">> {
  const secrets = options.passphrase === undefined ? await derivePrivateSecrets(client) : [];
  const access = getAccess(client, folder, { ...options, warn: () => {} }, secrets);
  const [secret] = secrets;
  const key = secret && (async () => toStoreKey(secret));

  // The passphrase may be new, and then it's no reason to refuse the folder's plain records.
  const files = openFolderStore(folder, { ...access, protection: "none" });
  await requireReadable(folder, files);
  const store = await openSharedStore(given, folder, { passphrase: access.passphrase, key });
  await moveFolder({ ...options, client, folder, from: files, to: store });

  return { store, sending: toSendingStore(store.sending), secrets };
}

async function openFolder(
  client: MarketClient,
  folder: AccountFolder,
  options: StoreOptions,
): Promise<Omit<OpenedStore, "directory">> {
  const { home, directory, passphrase, warn } = options;
  requireNotMoved(folder);

  const secrets = passphrase === undefined ? await deriveStoreSecrets(client, folder, warn) : [];
  const access = getAccess(client, folder, options, secrets);
  const store = openFolderStore(folder, access);
  if (access.protection === "none") await requirePlainRecords(folder, store, warn);
  if (access.protection === "passphrase") await requireSamePassphrase(folder, store);

  await upgradeFolder(folder);
  if (access.protection !== "none") await encryptPlainRecords(store);
  return { store, sending: openSendingStore(home, folder, directory && folder.path), secrets };
}

/** With a passphrase, the wallet only signs if a record is under its signature. */
function getAccess(
  client: MarketClient,
  folder: AccountFolder,
  { passphrase, warn }: StoreOptions,
  [secret]: readonly Uint8Array[],
): FolderAccess {
  if (secret !== undefined) return { protection: "signature", signature: async () => toStoreKey(secret) };

  let signed: Uint8Array | undefined;
  return {
    protection: passphrase === undefined ? "none" : "passphrase",
    passphrase: passphrase === undefined ? undefined : toPassphrase(passphrase),
    async signature() {
      signed ??= (await deriveStoreSecrets(client, folder, warn))[0];
      return signed && toStoreKey(signed);
    },
  };
}

/** Records under a mistyped passphrase couldn't be finished with the right one. */
async function requireSamePassphrase({ path }: AccountFolder, store: AccountStore): Promise<void> {
  let cause: unknown;
  for (const name of SEALED_SECTIONS) {
    for (const id of await store[name].ids()) {
      const found = await store[name].peek(id);
      if (found === undefined || getProtection(found) !== "passphrase") continue;

      try {
        return void (await store[name].get(id));
      } catch (error) {
        cause = error;
      }
    }
  }

  if (cause === undefined) return;
  const message = `The keys in ${path} are encrypted under another passphrase. Pass that one, or another directory.`;
  throw new FatalError("KEY_STORE_PASSPHRASE_WRONG", message, { cause });
}

/** Without a secret, a connection can only finish what an earlier release stored in the clear. */
async function requirePlainRecords(
  { path }: AccountFolder,
  store: AccountStore,
  warn: StoreOptions["warn"],
): Promise<void> {
  const reason = "This wallet's signatures vary or may be seen by others, so they can't encrypt your keys.";
  if (!(await peekAll(store)).some(({ found }) => "text" in found))
    throw new FatalError("STORE_NEEDS_PASSPHRASE", `${reason} Pass a passphrase to connect.`);
  warn(`${reason} Pass a passphrase, which encrypts those in ${path}. Until then, you can't start anything new.`);
}
