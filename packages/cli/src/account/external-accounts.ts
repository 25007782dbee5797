// Accounts whose key isn't in the state folder. Their records sit beside the key files, so they have names like keys.
import { join } from "node:path";
import { type Address, addressSetting, FatalError } from "@quorate/core/internal";
import * as z from "zod";
import { parseFile } from "../input/json-file.ts";
import { safeWriteFile } from "../state/atomic-write.ts";
import { findKey, keyFile, keyFolder } from "./key-files.ts";

/** An account at a JSON-RPC signer. Clef returns signed transactions. A wallet, such as Frame, sends them itself. */
export type SignerAccount = {
  readonly type: "clef" | "wallet";
  readonly address: Address;
  /** An HTTP URL, or the path of an IPC socket. */
  readonly endpoint: string;
  /** Its owner says that nobody else sees its signatures, although it's on another machine. */
  readonly isTrusted?: boolean | undefined;
};

export type ExternalAccount = SignerAccount | { readonly type: "safe"; readonly address: Address };

const common = { version: z.literal(1), address: addressSetting };
const schema = z.discriminatedUnion("type", [
  z.object({
    ...common,
    type: z.enum(["clef", "wallet"]),
    endpoint: z.string().min(1),
    isTrusted: z.boolean().optional(),
  }),
  z.object({ ...common, type: z.literal("safe") }),
]);

/**
 * Reads an external account's record. Undefined for a key file.
 *
 * @throws FatalError `KEYSTORE_INVALID`
 */
export function readExternalAccount(home: string, name: string): ExternalAccount | undefined {
  const file = keyFile(home, name);
  let json: unknown;
  try {
    json = parseFile(file);
  } catch {
    // Opening it as a key file says what's wrong.
    return undefined;
  }
  if (!Object.hasOwn(Object(json), "type") || Object.hasOwn(Object(json), "crypto")) return undefined;
  const { data } = schema.safeParse(json);
  if (data !== undefined) return data as ExternalAccount;
  throw new FatalError(
    "KEYSTORE_INVALID",
    `${file} is damaged, or from a newer version. It holds no key: move it away, and run quorate account connect.`,
  );
}

/** Whether an account was connected as a Safe. */
export function isSafe(home: string, account: Address): boolean {
  const name = findKey(home, account);
  return name !== undefined && readExternalAccount(home, name)?.type === "safe";
}

export function writeExternalAccount(home: string, name: string, account: ExternalAccount): void {
  safeWriteFile(keyFile(home, name), `${JSON.stringify({ version: 1, ...account }, null, 2)}\n`);
}

/** The key file that encrypts a signer's jobs and queries in the state folder. It never signs. */
export function getStorageKeyFile(home: string, name: string): string {
  return join(keyFolder(home), `${name}.storage.json`);
}

/** Says where an account's key is, as in "the account is …". */
export function describeExternalAccount(account: ExternalAccount): string {
  return account.type === "safe" ? "a Safe" : `in ${account.type === "clef" ? "Clef" : "an external wallet"}`;
}

/**
 * Rejects an external account where a program signs unattended.
 *
 * @throws FatalError `USAGE_KEY_FILE_NEEDED`
 */
export function requireKeyFile(home: string, name: string): void {
  const external = readExternalAccount(home, name);
  if (external === undefined) return;
  throw new FatalError(
    "USAGE_KEY_FILE_NEEDED",
    `The account "${name}" is ${describeExternalAccount(external)}, but this needs a key file, which signs ` +
      "unattended. Nothing was sent. Name another key, or make one with quorate account new NAME.",
  );
}
