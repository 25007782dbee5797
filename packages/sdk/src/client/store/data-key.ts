import { randomBytes, randomUUID } from "node:crypto";
import { FatalError, isQuorateError } from "@quorate/core";
import { zeroHash } from "viem";
import * as z from "zod";
import type { RunStore } from "../../store/run-store.ts";
import { type SealOptions, sealRecords } from "../../store/sealed-records.ts";
import { toSendingStore } from "./sending-store.ts";

/** The random key that encrypts an account's records in a store, and an ID that tells this store from others. */
export type DataKey = { readonly key: Uint8Array; readonly storeId: string };

const schema = z.object({ version: z.literal(1), key: z.base64(), storeId: z.string() });

/**
 * Decrypts an account's data key, or creates it. So a replica with another secret fails before it writes anything.
 *
 * @throws FatalError `STORE_NEEDS_PASSPHRASE`, `KEY_STORE_PASSPHRASE_WRONG`, `STORE_VERSION_UNKNOWN`
 */
export async function openDataKey(
  section: RunStore,
  secret: Pick<SealOptions, "passphrase" | "key">,
): Promise<DataKey> {
  if (secret.passphrase === undefined && secret.key === undefined) {
    throw new FatalError(
      "STORE_NEEDS_PASSPHRASE",
      "This wallet's signatures vary or may be seen by others, so they can't encrypt the keys in a store. " +
        "Pass the same passphrase on every replica.",
    );
  }

  const records = sealRecords(section, { ...secret, refusesPlain: true, what: "key" });
  const read = (): Promise<string | undefined> => records.get(zeroHash).catch(explainWrongSecret);
  const create = async (): Promise<string> => {
    const created = JSON.stringify({ version: 1, key: randomBytes(32).toString("base64"), storeId: randomUUID() });
    await records.put(zeroHash, created);
    return created;
  };
  const text = (await read()) ?? (await toSendingStore(section).alone("key", async () => (await read()) ?? create()));

  const { data } = schema.safeParse(JSON.parse(text));
  if (data !== undefined) return { key: Buffer.from(data.key, "base64"), storeId: data.storeId };
  throw new FatalError("STORE_VERSION_UNKNOWN", "A newer version of Quorate wrote this store. Update this program.");
}

function explainWrongSecret(cause: unknown): never {
  if (!isQuorateError(cause, "KEY_STORE_LOCKED") && !isQuorateError(cause, "KEY_STORE_PASSPHRASE_WRONG")) throw cause;
  throw new FatalError(
    "KEY_STORE_PASSPHRASE_WRONG",
    "This account's keys in the store are encrypted under another secret. " +
      "Pass the passphrase that its first connection had, or none if that had none.",
    { cause },
  );
}
