import { join } from "node:path";
import { fileCheckStore } from "../checks/file-check-store.ts";
import type { CheckClient } from "../checks/types.ts";
import type { MarketClient } from "../client.ts";
import { requireAccount } from "../internal/sending/send-call.ts";
import type { JobClient } from "../jobs/client.ts";
import { fileRunStore } from "../jobs/storage/file-run-store.ts";
import { fileQueryStore } from "../queries/storage/file-query-store.ts";
import { fileKeyStore } from "../requester/storage/file-key-store.ts";
import type { SendingStore } from "../sending-store.ts";
import { createAccountFolder, getDefaultRoot } from "./account-folders.ts";
import { openSendingStore } from "./account-journal.ts";
import { toSendingStore } from "./sending-store.ts";
import { deriveStoreSecrets, toStoreKey } from "./store-secrets.ts";

/** What one account stores on one market. */
export type AccountStores = {
  readonly directory: string;
  readonly jobs: Pick<JobClient, "keyStore" | "runStore" | "earlierSecrets" | "sending">;
  readonly queries: Pick<CheckClient, "queryStore" | "checkStore" | "sending">;
};

type StoreOptions = {
  readonly home: string;
  readonly directory?: string | undefined;
  readonly passphrase?: string | undefined;
  readonly fromBlock: number;
  warn(message: string): void;
};

/** Opens the stores of the client's account, and its journal of pending transactions. */
export async function openStores(
  client: MarketClient,
  { home, directory, passphrase, fromBlock, warn }: StoreOptions,
): Promise<{ readonly stores: AccountStores; readonly sending: SendingStore }> {
  const owner = { account: requireAccount(client).address, fromBlock };
  const folder = await createAccountFolder(directory ?? getDefaultRoot(home), client, owner);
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
  const runStore = fileRunStore({ directory: folder.runs });
  const locks = toSendingStore(runStore);

  const stores: AccountStores = {
    directory: folder.path,
    jobs: { keyStore, runStore, earlierSecrets: secrets },
    queries: {
      queryStore: fileQueryStore({ directory: join(folder.path, "queries"), ...encryption }),
      checkStore: fileCheckStore({ directory: join(folder.path, "checks"), ...encryption }),
      // Two processes that request a quote at once would encrypt two queries to one single-use key.
      sending: (send, queryId, signal) => locks.alone(queryId, send, signal),
    },
  };
  return { stores, sending };
}
