// A subject's recovery keys in the state folder, encrypted with the account's storage key.
import { copyFileSync, existsSync } from "node:fs";
import { join } from "node:path";
import { type Address, FatalError, isQuorateError, openNote, sealNote } from "@quorate/core/internal";
import { bytesToHex } from "viem";
import * as z from "zod";
import type { Context } from "../framework/context.ts";
import { parseFile } from "../input/json-file.ts";
import { safeWriteFile } from "../state/atomic-write.ts";

/** The recovery keys for one data provider. */
export type RecoveryKeys = {
  /** Takes the place of the key that's derived from the account. */
  readonly current?: string | undefined;
  /** A new key that the data provider hasn't confirmed. It may have it all the same, if its reply was lost. */
  readonly pending?: string | undefined;
  /** Newest first. A code replaces the key of one reference, so these may still open others. */
  readonly earlier?: readonly string[] | undefined;
};

const fileSchema = z.object({ version: z.literal(1), sealed: z.string() });

/** @throws FatalError `KEY_STORE_DAMAGED` */
export async function readRecoveryKeys(context: Context, provider: Address): Promise<RecoveryKeys> {
  const file = getFile(context, provider);
  if (!existsSync(file)) return {};

  const text = await openNote(readSealed(file), await getFileKey(context));
  if (text !== undefined) return JSON.parse(text) as RecoveryKeys;
  throw new FatalError(
    "KEY_STORE_DAMAGED",
    `${file} is damaged, or from a newer version. Enter your recovery key again: ${context.next("subject recover")}`,
  );
}

/** Stores a new key before it's sent, or returns the one that's already pending. Needs the state lock. */
export async function reservePendingKey(context: Context, provider: Address, newKey: string): Promise<string> {
  const keys = await readRecoveryKeys(context, provider);
  const pending = keys.pending ?? newKey;
  await writeRecoveryKeys(context, provider, { ...keys, pending });
  return pending;
}

/** Switches to a key that the data provider has confirmed, and keeps all others. Needs the state lock. */
export async function activateRecoveryKey(context: Context, provider: Address, key: string): Promise<void> {
  const { current, pending, earlier = [] } = await readOrSetAside(context, provider);
  const others = [pending, current, ...earlier].filter(
    (other): other is string => other !== undefined && other !== key,
  );
  await writeRecoveryKeys(context, provider, { current: key, earlier: others });

  if (current === undefined || current === key) return;
  context.output.warn(
    "Your previous recovery key still opens any records that you haven't moved with a new code. " +
      `To see it: ${context.next(`subject recovery-keys --provider ${provider}`)}`,
  );
}

/** Keeps a copy of an unreadable file, because a newer version may be able to read it. */
async function readOrSetAside(context: Context, provider: Address): Promise<RecoveryKeys> {
  try {
    return await readRecoveryKeys(context, provider);
  } catch (error) {
    if (!isQuorateError(error, "KEY_STORE_DAMAGED")) throw error;
    const file = getFile(context, provider);
    copyFileSync(file, `${file}.${Date.now()}.unreadable`);
    return {};
  }
}

async function writeRecoveryKeys(context: Context, provider: Address, keys: RecoveryKeys): Promise<void> {
  const sealed = await sealNote(JSON.stringify(keys), await getFileKey(context));
  safeWriteFile(getFile(context, provider), `${JSON.stringify({ version: 1, sealed })}\n`);
}

/** Empty for a damaged file. */
function readSealed(file: string): string {
  try {
    return fileSchema.parse(parseFile(file)).sealed;
  } catch {
    return "";
  }
}

function getFile(context: Context, provider: Address): string {
  return join(context.home, "subject", context.address().toLowerCase(), `recovery-${provider.toLowerCase()}.json`);
}

async function getFileKey(context: Context): Promise<string> {
  const account = await context.storageKey();
  return bytesToHex(account.deriveSecret("recovery-keys"));
}
