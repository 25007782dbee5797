// `connect` and the command line keep keys and runs in ROOT/CHAIN-MARKET/ACCOUNT.
import { readdirSync } from "node:fs";
import { mkdir } from "node:fs/promises";
import { join, resolve } from "node:path";
import { FatalError, type MarketDomain } from "@quorate/core";
import { type Address, getAddress } from "viem";

/** The folder of one market and account. */
export type AccountFolder = MarketDomain & {
  readonly account: Address;
  /** The last two parts of its path, which also name the account in a store. */
  readonly name: string;
  readonly path: string;
  /** The key store's directory. */
  readonly jobs: string;
  /** The run store's directory. */
  readonly runs: string;
};

const MARKET_NAME = /^\d+-0x[0-9a-f]{40}(-[0-9a-f]{8})?$/;
const ACCOUNT_NAME = /^0x[0-9a-f]{40}$/;

/** Where a state folder keeps its account folders. */
export function getDefaultRoot(home: string): string {
  return join(home, "sdk");
}

/**
 * Creates an account's folder, unless it exists.
 *
 * @throws FatalError `FILE_UNUSABLE`
 */
export async function createAccountFolder(folder: AccountFolder): Promise<void> {
  try {
    await mkdir(folder.path, { recursive: true, mode: 0o700 });
  } catch (cause) {
    throw new FatalError(
      "FILE_UNUSABLE",
      `Can't create ${folder.path}. Pass a directory that you can write to, and that survives a restart.`,
      { cause },
    );
  }
}

/** Lists a state folder's account folders. */
export function listAccountFolders(home: string): readonly AccountFolder[] {
  const root = getDefaultRoot(home);
  return listNames(root, MARKET_NAME).flatMap((market) =>
    listNames(join(root, market), ACCOUNT_NAME).map((account) => toFolder(root, market, account)),
  );
}

/** The folder with these two names. */
export function toFolder(root: string, marketName: string, accountName: string): AccountFolder {
  const [chainId, market] = marketName.split("-");
  const path = resolve(root, marketName, accountName);
  return {
    chainId: Number(chainId),
    market: getAddress(market as string),
    account: getAddress(accountName),
    name: `${marketName}/${accountName}`,
    path,
    jobs: join(path, "jobs"),
    runs: join(path, "runs"),
  };
}

function listNames(directory: string, pattern: RegExp): readonly string[] {
  try {
    return readdirSync(directory).filter((name) => pattern.test(name));
  } catch (error) {
    // Another user's backend may keep its folder here.
    if (["ENOENT", "ENOTDIR", "EACCES"].includes((error as NodeJS.ErrnoException).code ?? "")) return [];
    throw error;
  }
}
