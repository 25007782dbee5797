import { randomBytes } from "node:crypto";
import { mkdir, readFile, stat } from "node:fs/promises";
import { join, resolve } from "node:path";
import { FatalError } from "@quorate/core";
import { type Address, bytesToHex, type Hex } from "viem";
import { type KeyAccount, keyAccountFrom } from "./account.ts";
import { writeSecretFile } from "./files.ts";
import { loadEthers } from "./load-ethers.ts";
import { unlock } from "./unlock.ts";

/** Settings of {@link createKeystore}. */
export type CreateKeystoreOptions = {
  readonly passphrase: string;
  /** The key to store. A random one by default. */
  readonly privateKey?: Hex;
  /** File name without directory; `<address>.json` by default. */
  readonly name?: string;
  /** Cost of scrypt; N = 131072 by default, lower only in tests. */
  readonly scrypt?: { readonly N: number };
};

/**
 * Creates an encrypted keystore (Web3 Secret Storage, version 3) that only its owner can read. Creates the directory if
 * needed.
 *
 * @throws `FILE_EXISTS`, `PASSPHRASE_EMPTY`.
 */
export async function createKeystore(
  directory: string,
  options: CreateKeystoreOptions,
): Promise<{ file: string; address: Address }> {
  if (options.passphrase === "")
    throw new FatalError("PASSPHRASE_EMPTY", "An empty passphrase protects nothing. Choose one.");

  const privateKey = options.privateKey ?? bytesToHex(randomBytes(32));
  const { address } = keyAccountFrom(privateKey);
  const { encryptKeystoreJson } = await loadEthers();
  const content = await encryptKeystoreJson({ address, privateKey }, options.passphrase, {
    scrypt: { N: options.scrypt?.N ?? 131_072 },
  });

  await mkdir(directory, { recursive: true, mode: 0o700 });
  const file = resolve(join(directory, options.name ?? `${address.toLowerCase()}.json`));
  await writeSecretFile(file, `${content}\n`);
  return { file, address };
}

/**
 * Opens a Web3 Secret Storage file from any tool.
 *
 * @throws `KEYSTORE_MISSING`, `KEYSTORE_OPEN_TO_OTHERS`, `KEYSTORE_INVALID`, `PASSPHRASE_WRONG`.
 */
export async function loadKeystore(file: string, passphrase: string): Promise<KeyAccount> {
  return (await openKeystore(file, passphrase)).account;
}

/**
 * Writes a key file's key to a new file, with another passphrase.
 *
 * @throws What {@link loadKeystore} and {@link createKeystore} throw.
 */
export async function copyKeystore(
  file: string,
  passphrase: string,
  directory: string,
  options: Omit<CreateKeystoreOptions, "privateKey">,
): Promise<void> {
  const { privateKey } = await openKeystore(file, passphrase);
  await createKeystore(directory, { ...options, privateKey });
}

async function openKeystore(file: string, passphrase: string): Promise<{ account: KeyAccount; privateKey: Hex }> {
  let content: string;
  try {
    const { mode } = await stat(file);
    if (process.platform !== "win32" && (mode & 0o077) !== 0)
      throw new FatalError(
        "KEYSTORE_OPEN_TO_OTHERS",
        `${file} can be read by other users (mode ${(mode & 0o777).toString(8)}). Run: chmod 600 ${file}`,
        { details: { file } },
      );
    content = await readFile(file, "utf8");
  } catch (error) {
    if ((error as { code?: string }).code !== "ENOENT") throw error;
    throw new FatalError("KEYSTORE_MISSING", `There is no key file ${file}. Check the path, or create a key.`, {
      cause: error,
      details: { file },
    });
  }

  const unlocked = await unlock(content, passphrase);
  if (unlocked.kind === "damaged") throw invalid(file, unlocked.why);
  if (unlocked.kind === "wrong-passphrase")
    throw new FatalError("PASSPHRASE_WRONG", `Wrong passphrase for ${file}, or the file was changed.`, {
      details: { file },
    });

  let account: KeyAccount;
  try {
    account = keyAccountFrom(unlocked.privateKey);
  } catch {
    // Omit the cause, which may contain the key.
    throw invalid(file, "What it holds isn't a key.");
  }

  const named = unlocked.address?.toLowerCase().replace(/^(0x)?/, "0x");
  if (named !== undefined && named !== account.address.toLowerCase())
    throw invalid(file, "Its key doesn't belong to its address.");

  return { account, privateKey: unlocked.privateKey };
}

function invalid(file: string, why: string): FatalError {
  return new FatalError(
    "KEYSTORE_INVALID",
    `${file} isn't a readable key file (Web3 Secret Storage, version 3). ${why} Restore it from a copy.`,
    { details: { file } },
  );
}
