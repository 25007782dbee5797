// `connect` and the command line keep keys and runs in ROOT/CHAIN-MARKET/ACCOUNT.
import { readdirSync } from "node:fs";
import { mkdir } from "node:fs/promises";
import { join, resolve } from "node:path";
import { isLocalChain } from "@quorate/chain";
import { FatalError, type MarketDomain } from "@quorate/core";
import { type Address, getAddress } from "viem";
import type { MarketClient } from "../../chain/clients/market-client.ts";
import { read } from "../../chain/reading/read.ts";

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

/** Finds where an account's folder belongs, whether or not it exists. */
export async function locateAccountFolder(
  root: string,
  client: MarketClient,
  { account, fromBlock }: { readonly account: Address; readonly fromBlock: number },
): Promise<AccountFolder> {
  const parts = [client.chainId, client.market.toLowerCase()];
  // A restarted local chain has the same ID and addresses, but none of the earlier jobs.
  if (isLocalChain(client.chainId)) {
    const { hash } = await read(client.public.getBlock({ blockNumber: BigInt(fromBlock) }));
    parts.push(hash.slice(2, 10));
  }

  return toFolder(root, parts.join("-"), account.toLowerCase());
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

function toFolder(root: string, marketName: string, accountName: string): AccountFolder {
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
