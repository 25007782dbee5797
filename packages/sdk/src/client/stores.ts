import { join } from "node:path";
import type { Store } from "@quorate/core/internal";
import type { MarketClient } from "../chain/clients/market-client.ts";
import type { SendingStore } from "../chain/clients/sending-store.ts";
import { requireAccount } from "../chain/sending/send-call.ts";
import type { JobClient } from "../jobs/client.ts";
import { fileKeyStore } from "../jobs/steps/storage/file-key-store.ts";
import { toKeyStore } from "../jobs/steps/storage/key-store.ts";
import { fileCheckStore } from "../queries/checks/file-check-store.ts";
import type { LifecycleClient } from "../queries/checks/types.ts";
import { fileQueryStore, toQueryStore } from "../queries/storage/file-query-store.ts";
import { fileRunStore } from "../store/file-run-store.ts";
import { toPassphrase } from "../store/passphrase.ts";
import type { RunStore } from "../store/run-store.ts";
import { type AccountFolder, createAccountFolder, getDefaultRoot, locateAccountFolder } from "./account-folders.ts";
import { openSendingStore } from "./account-journal.ts";
import { toSendingStore } from "./sending-store.ts";
import { openAccountSections } from "./shared/account-sections.ts";
import { moveFolder, requireReadable } from "./shared/move-folder.ts";
import { untilMoved } from "./shared/moved-marker.ts";
import { derivePrivateSecrets, deriveStoreSecrets, toStoreKey } from "./store-secrets.ts";

/** What one account stores on one market. */
export type AccountStores = {
  readonly directory: string;
  readonly jobs: Pick<JobClient, "keyStore" | "runStore" | "earlierSecrets" | "sending">;
  readonly queries: Pick<LifecycleClient, "queryStore" | "checkStore" | "sending">;
};

type StoreOptions = {
  readonly home: string;
  readonly directory?: string | undefined;
  readonly passphrase?: string | undefined;
  readonly store?: Store | undefined;
  readonly fromBlock: number;
  warn(message: string): void;
};

type OpenedStores = { readonly stores: AccountStores; readonly sending: SendingStore };

/** Opens the stores of the client's account, and its journal of pending transactions. */
export async function openStores(client: MarketClient, options: StoreOptions): Promise<OpenedStores> {
  const { home, directory = getDefaultRoot(home), fromBlock, store } = options;
  const folder = await locateAccountFolder(directory, client, { account: requireAccount(client).address, fromBlock });
  return store === undefined ? openFiles(client, folder, options) : openShared(client, folder, store, options);
}

async function openShared(
  client: MarketClient,
  folder: AccountFolder,
  store: Store,
  options: StoreOptions,
): Promise<OpenedStores> {
  const { passphrase } = options;
  const secrets = passphrase === undefined ? await derivePrivateSecrets(client) : [];
  const key = secrets[0] && toStoreKey(secrets[0]);
  const secret = {
    passphrase: passphrase === undefined ? undefined : toPassphrase(passphrase),
    key: key && (async () => key),
  };

  await requireReadable({ ...options, client, folder });
  const sections = await openAccountSections(store, folder, secret);
  await moveFolder({ ...options, client, folder, sections });

  const { jobs, queries, checks, runs } = sections;
  const stores: AccountStores = {
    directory: folder.path,
    jobs: { keyStore: toKeyStore(jobs), runStore: runs, earlierSecrets: secrets },
    queries: { queryStore: toQueryStore(queries), checkStore: checks, sending: toQueryLock(runs) },
  };
  return { stores, sending: toSendingStore(sections.sending) };
}

async function openFiles(client: MarketClient, folder: AccountFolder, options: StoreOptions): Promise<OpenedStores> {
  const { home, directory, passphrase, warn } = options;
  await createAccountFolder(folder);
  const runStore = untilMoved(folder, fileRunStore({ directory: folder.runs }));
  const sending = openSendingStore(home, folder, directory === undefined ? undefined : folder.path);

  const secrets = passphrase === undefined ? await deriveStoreSecrets(client, folder.path, warn) : [];
  const key = secrets[0] && toStoreKey(secrets[0]);
  if (key === undefined && passphrase === undefined)
    warn(
      `This wallet's signatures vary or may be seen by others, so the keys in ${folder.path} aren't encrypted. ` +
        "To encrypt keys, pass a passphrase and an empty directory.",
    );

  const byPassphrase = passphrase ? { passphrase } : {};
  const encryption = { ...byPassphrase, ...(key && { key }) };
  const keyStore = fileKeyStore({ directory: folder.jobs, ...byPassphrase, ...(key && { key: async () => key }) });

  const stores: AccountStores = {
    directory: folder.path,
    jobs: { keyStore, runStore, earlierSecrets: secrets },
    queries: {
      queryStore: fileQueryStore({ directory: join(folder.path, "queries"), ...encryption }),
      checkStore: fileCheckStore({ directory: join(folder.path, "checks"), ...encryption }),
      sending: toQueryLock(runStore),
    },
  };
  return { stores, sending };
}

/** Two processes that request a quote at once would encrypt two queries to one single-use key. */
function toQueryLock(runStore: RunStore): LifecycleClient["sending"] {
  const locks = toSendingStore(runStore);
  return (send, queryId, signal) => locks.alone(queryId, send, signal);
}
