import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { type Address, FatalError } from "@quorate/core/internal";
import { getAddress } from "viem";
import * as z from "zod";
import { parseFile } from "../input/json-file.ts";

const KEY_NAME = /^[a-z0-9][a-z0-9-]{0,31}$/;

export function keyFolder(home: string): string {
  return join(home, "keys");
}

export function keyFile(home: string, name: string): string {
  return join(keyFolder(home), `${name}.json`);
}

/** The names of a state folder's key files, sorted. */
export function listKeyNames(home: string): string[] {
  const folder = keyFolder(home);
  if (!existsSync(folder)) return [];
  return readdirSync(folder)
    .filter((file) => KEY_NAME.test(file.slice(0, -5)) && file.endsWith(".json"))
    .map((file) => file.slice(0, -5))
    .sort();
}

const addressSchema = z.object({ address: z.string().regex(/^(0x)?[0-9a-fA-F]{40}$/) });

/**
 * Reads a key file's address, which isn't encrypted.
 *
 * @throws FatalError `KEYSTORE_INVALID` unless the file is a v3 keystore with an address.
 */
export function readKeyAddress(home: string, name: string): Address {
  const file = keyFile(home, name);
  if (!existsSync(file)) {
    throw new FatalError("KEYSTORE_INVALID", `The key file ${file} is gone. Restore it from a backup.`);
  }
  try {
    const { address } = addressSchema.parse(parseFile(file));
    return getAddress(address.startsWith("0x") ? address : `0x${address}`);
  } catch (error) {
    if (error instanceof SyntaxError)
      throw new FatalError("KEYSTORE_INVALID", `The key file ${file} is damaged. Restore it from a backup.`);
    throw new FatalError(
      "KEYSTORE_INVALID",
      `${file} is damaged, or doesn't name its address. Restore it from a backup, or add "address": "0x…" to it.`,
    );
  }
}

/** Lists a state folder's keys with their addresses. A damaged file is skipped with a warning. */
export function listReadableKeys(
  home: string,
  warn: (text: string) => void = () => {},
): readonly { readonly name: string; readonly address: Address }[] {
  return listKeyNames(home).flatMap((name) => {
    try {
      return [{ name, address: readKeyAddress(home, name) }];
    } catch (error) {
      warn((error as Error).message);
      return [];
    }
  });
}

/** The name of an account's key, or undefined if the state folder doesn't have it. */
export function findKey(home: string, account: Address): string | undefined {
  return listReadableKeys(home).find(({ address }) => address === getAddress(account))?.name;
}

/**
 * The path for a new key file.
 *
 * @throws FatalError `USAGE_KEY_NAME`, or `USAGE_KEY_EXISTS`: a key is never overwritten.
 */
export function newKeyFile(home: string, name: string): string {
  if (!KEY_NAME.test(name)) {
    throw new FatalError(
      "USAGE_KEY_NAME",
      `"${name}" isn't a valid key name. Use up to 32 lowercase letters, digits and dashes.`,
    );
  }
  const file = keyFile(home, name);
  if (existsSync(file)) {
    throw new FatalError(
      "USAGE_KEY_EXISTS",
      `A key "${name}" already exists, so it wasn't replaced. Choose another name, or move ${file} away.`,
    );
  }
  return file;
}
