import { join } from "node:path";
import { type Address, FatalError, type Hex } from "@quorate/core/internal";
import {
  type AccountFolder,
  type FileKeyStore,
  fileKeyStore,
  getJobProtection,
  toStoreKey,
} from "@quorate/sdk/internal/node";
import { deriveRequesterSecrets } from "@quorate/sdk/steps";
import { findKey } from "../../account/key-files.ts";
import { type Context, getPassphrase } from "../../framework/context.ts";
import { getPrivateSigner } from "../../signer/private-signer.ts";

/** The purpose passed to `KeyAccount.deriveSecret` for the secret that encrypts job files. */
const JOB_FILES = "job-files";

/** The store for jobs' keys and progress, encrypted with a secret derived from the requester's key. */
export function jobStore(context: Pick<Context, "home" | "storageKey">): FileKeyStore {
  return fileKeyStore({
    directory: join(context.home, "jobs"),
    key: async (requester) =>
      (await context.storageKey(requireKeyName(context.home, requester))).deriveSecret(JOB_FILES),
  });
}

/** Opens the store of a job from the SDK. It keeps its encryption, so that `connect` can read what a command adds. */
export async function openSdkJobStore(context: Context, folder: AccountFolder, jobId: Hex): Promise<FileKeyStore> {
  const { jobs: directory, chainId, market, account } = folder;
  const protection = await getJobProtection(folder, jobId);
  if (protection === "none") return fileKeyStore({ directory });
  if (protection === "passphrase")
    return fileKeyStore({ directory, passphrase: await getPassphrase(context, "Passphrase given to connect(): ") });

  const name = requireKeyName(context.home, account);
  await getPrivateSigner(context, "open the job with the SDK", name);
  const [secret] = await deriveRequesterSecrets({ ...(await context.signer(name)), chainId, market });
  return fileKeyStore({ directory, key: async () => toStoreKey(secret) });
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
