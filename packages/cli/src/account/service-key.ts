// A service can't prompt, so its passphrase is saved. The operator's may open the account's key too. So a service gets a
// copy of its agent's key, under a random passphrase.
import { randomBytes } from "node:crypto";
import { existsSync, lchownSync, rmSync, statSync } from "node:fs";
import { basename } from "node:path";
import { FatalError } from "@quorate/core";
import { copyKeystore, type KeyAccount, loadKeystore } from "@quorate/service/internal";
import { keyFile, keyFolder, readKeyAddress } from "./key-files.ts";

export function isServicePassphrase(passphrase: string): boolean {
  return /^service-[0-9a-f]{64}$/.test(passphrase);
}

/** No key's name has a dot, so copies aren't listed. */
function getCopyName(name: string): string {
  return `${name}.service`;
}

export function hasServiceKey(home: string, name: string): boolean {
  return existsSync(keyFile(home, getCopyName(name)));
}

/** Replaces a key's copy, and returns the new one's passphrase. */
export async function createServiceKey(home: string, name: string, current: string): Promise<string> {
  const original = keyFile(home, name);
  const copy = keyFile(home, getCopyName(name));
  const passphrase = `service-${randomBytes(32).toString("hex")}`;

  rmSync(copy, { force: true });
  await copyKeystore(original, current, keyFolder(home), { passphrase, name: basename(copy) });

  const { uid, gid } = statSync(original);
  if (process.getuid?.() === 0) lchownSync(copy, uid, gid);
  return passphrase;
}

/** @throws FatalError `USAGE_SERVICE` if the agent's key has changed since the service was installed. */
export async function loadServiceKey(home: string, name: string, passphrase: string): Promise<KeyAccount> {
  const isCurrent = hasServiceKey(home, name) && readKeyAddress(home, getCopyName(name)) === readKeyAddress(home, name);
  if (isCurrent) return await loadKeystore(keyFile(home, getCopyName(name)), passphrase);

  throw new FatalError(
    "USAGE_SERVICE",
    `This service has no copy of the key ${name}. Run quorate provider install or quorate data-provider install again.`,
  );
}
