// The command line's access to an account's store, which is the one that `connect` uses in the same state folder.
import { type Address, FatalError, type Hex } from "@quorate/core/internal";
import {
  type AccountFolder,
  type AccountStore,
  type FolderAccess,
  getProtection,
  isFromCommandLine,
  openFolderStore,
  toPassphrase,
  toStoreKey,
} from "@quorate/sdk/internal/node";
import { deriveRequesterSecrets } from "@quorate/sdk/steps";
import { readExternalAccount } from "../../account/external-accounts.ts";
import { findKey } from "../../account/key-files.ts";
import { type Context, getPassphrase } from "../../framework/context.ts";
import { getPrivateSigner } from "../../signer/private-signer.ts";

/** The purpose passed to `KeyAccount.deriveSecret`. Stored jobs depend on it. */
const JOB_FILES = "job-files";

/** Opens an account's folder. An external signer would have to sign twice for each command, so it has a storage key. */
export function openAccountStore(context: Context, folder: AccountFolder): AccountStore {
  const name = findKey(context.home, folder.account);
  const isExternal = name !== undefined && readExternalAccount(context.home, name) !== undefined;
  const protection = isExternal ? "storageKey" : "signature";
  return openFolderStore(folder, { ...getSecrets(context, folder), protection, isCommandLine: true });
}

/** Opens a folder as whoever stored a record does, so that they can read what a command adds, such as a second panel. */
export async function openLikeRecord(
  context: Context,
  folder: AccountFolder,
  section: "jobs" | "queries",
  id: Hex,
): Promise<AccountStore> {
  const own = openAccountStore(context, folder);
  const record = await own[section].peek(id);
  if (record === undefined || isFromCommandLine(record)) return own;
  return openFolderStore(folder, { ...getSecrets(context, folder), protection: getProtection(record) });
}

function getSecrets(context: Context, { account, chainId, market }: AccountFolder): Omit<FolderAccess, "protection"> {
  const readPassphrase = once(async () =>
    toPassphrase(await getPassphrase(context, "Passphrase given to connect(): ")),
  );
  return {
    passphrase: { isEmpty: false, stretch: async (n, salt) => (await readPassphrase()).stretch(n, salt) },
    storageKey: () => getStorageKey(context, account),
    signature: once(async () => {
      const name = requireKeyName(context.home, account);
      await getPrivateSigner(context, "open it with the SDK", name);
      const [secret] = await deriveRequesterSecrets({ ...(await context.signer(name)), chainId, market });
      return toStoreKey(secret);
    }),
  };
}

function once<T>(get: () => Promise<T>): () => Promise<T> {
  let result: Promise<T> | undefined;
  return () => (result ??= get());
}

/** A secret that only this state folder's key files give. */
export async function getStorageKey(
  context: Pick<Context, "home" | "storageKey">,
  account: Address,
): Promise<Uint8Array> {
  return (await context.storageKey(requireKeyName(context.home, account))).deriveSecret(JOB_FILES);
}

/** The key file of an account that requested a job. */
export function requireKeyName(home: string, requester: Address): string {
  const name = findKey(home, requester);
  if (name !== undefined) return name;
  throw new FatalError(
    "JOB_KEY_MISSING",
    `The job was requested by ${requester}, and only that account's key can decrypt its file. ` +
      "This state folder doesn't have that key. Import it with quorate account import NAME, or restore a backup.",
  );
}
