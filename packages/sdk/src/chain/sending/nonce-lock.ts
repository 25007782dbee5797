import { isLocalChain } from "@quorate/chain";
import type { Address, Hex } from "viem";
import * as z from "zod";
import type { MarketClient } from "../clients/market-client.ts";
import { memorySendingStore, type SendingStore } from "../clients/sending-store.ts";
import { read } from "../reading/read.ts";

/** What a transaction takes from its sender's available balance in a market. */
export type Spending = {
  readonly market: Address;
  readonly token: Address;
  /** In base units. */
  readonly amount: bigint;
};

/** A local account's transaction that may be pending. */
export type PendingTransaction = {
  readonly nonce: number;
  /** The serialized versions, oldest first, each with a higher fee. At most one is ever mined. */
  readonly versions: readonly Hex[];
  /** When the newest version was signed, in Unix milliseconds. */
  readonly signedAt: number;
  readonly spends?: Spending | undefined;
};

/** The exclusive right to sign transactions for an account. */
export type NonceLock = {
  /** The next nonce. */
  readonly next: number;
  /** Unmined transactions, lowest nonce first. */
  readonly pending: readonly PendingTransaction[];
  /** Stores a transaction durably, replacing any with the same nonce. */
  keep(outgoing: PendingTransaction): Promise<void>;
  /** Removes a rejected transaction, which frees its nonce. */
  forget(nonce: number): Promise<void>;
  /** Removes a mined transaction. */
  settle(nonce: number): Promise<void>;
};

/** An entry this old belongs to a process that has exited or stopped waiting. */
const ABANDONED_MS = 600_000;

/** How often to poll an RPC endpoint that is behind what this process has seen mined. */
const MAX_POLLS = 5;

/** The longest pause between those polls. */
const MAX_POLL_INTERVAL_MS = 500;

const hex = z.templateLiteral(["0x", z.string()]);
const journalSchema = z.array(
  z.object({
    nonce: z.int().min(0),
    versions: z.array(hex).min(1),
    signedAt: z.number(),
    spends: z.object({ market: hex, token: hex, amount: z.coerce.bigint() }).optional(),
  }),
);

/** Where an account's pending transactions are stored. */
type JournalLocation = {
  readonly store: SendingStore;
  /** The store key for this chain and account. */
  readonly account: string;
};

/**
 * By store and account: one more than the highest nonce that this process has seen mined. A lagging endpoint would hand
 * that nonce out again.
 */
const seen = new WeakMap<SendingStore, Map<string, number>>();

function getSeenNonces(store: SendingStore): Map<string, number> {
  const numbers = seen.get(store) ?? new Map<string, number>();
  seen.set(store, numbers);
  return numbers;
}

/** Removes a mined transaction, for a caller that doesn't hold the lock. */
export async function removeMined(client: MarketClient, address: Address, nonce: number): Promise<void> {
  const location = await locateJournal(client, address);
  recordMined(location, nonce);
  await location.store.alone(location.account, async () => {
    const journal = await readJournal(location);
    const rest = journal.filter((each) => each.nonce !== nonce);
    if (rest.length < journal.length) await writeJournal(location, rest);
  });
}

function recordMined({ store, account }: JournalLocation, nonce: number): void {
  const numbers = getSeenNonces(store);
  numbers.set(account, Math.max(numbers.get(account) ?? 0, nonce + 1));
}

/** Reads a pending transaction without taking the lock. Another sender may have bumped its fee. */
export async function findPending(
  client: MarketClient,
  address: Address,
  nonce: number,
): Promise<PendingTransaction | undefined> {
  return (await readJournal(await locateJournal(client, address))).find((each) => each.nonce === nonce);
}

/**
 * Runs a task under the account's nonce lock.
 *
 * @param signal Stops waiting for the lock.
 * @throws The task's errors; RetryableError `NODE_UNREACHABLE`, `NODE_REFUSED`; the signal's reason.
 */
export async function withNonceLock<T>(
  client: MarketClient,
  address: Address,
  task: (lock: NonceLock) => Promise<T>,
  signal?: AbortSignal,
): Promise<T> {
  const location = await locateJournal(client, address);
  const run = async (): Promise<T> => await task(await createLock(client, address, location));
  return location.store.alone(location.account, run, signal);
}

/** Reads the account's nonces and journal. The caller must hold the store's lock for as long as it uses the result. */
async function createLock(client: MarketClient, address: Address, location: JournalLocation): Promise<NonceLock> {
  const { mined, known } = await readNonces(client, address, location);
  const getFirstUnknown = (): number => Math.max(known, getSeenNonces(location.store).get(location.account) ?? 0);

  const stored = await readJournal(location);
  let journal = stored.filter(
    ({ nonce, signedAt }) => nonce >= mined || Math.abs(Date.now() - signedAt) < ABANDONED_MS,
  );
  const without = (nonce: number): PendingTransaction[] => journal.filter((each) => each.nonce !== nonce);
  const save = async (next: readonly PendingTransaction[]): Promise<void> => {
    journal = [...next].sort((a, b) => a.nonce - b.nonce);
    await writeJournal(location, journal);
  };

  return {
    get next() {
      let next = getFirstUnknown();
      while (journal.some(({ nonce }) => nonce === next)) next += 1;
      return next;
    },
    get pending() {
      // Transactions after a nonce gap can't be mined, so they reserve neither a nonce nor funds.
      let reach = getFirstUnknown();
      return journal.filter(({ nonce }) => {
        if (nonce < mined || nonce > reach) return false;
        reach = Math.max(reach, nonce + 1);
        return true;
      });
    },
    keep: (outgoing) => save([...without(outgoing.nonce), outgoing]),
    forget: (nonce) => save(without(nonce)),
    settle(nonce) {
      recordMined(location, nonce);
      return save(without(nonce));
    },
  };
}

async function readNonces(
  client: MarketClient,
  address: Address,
  { store, account }: JournalLocation,
): Promise<{ readonly mined: number; readonly known: number }> {
  const numbers = getSeenNonces(store);
  const min = numbers.get(account) ?? 0;

  for (let poll = 1; ; poll++) {
    const mined = await read(client.public.getTransactionCount({ address, blockTag: "latest" }));
    if (mined >= min || poll === MAX_POLLS) {
      if (mined < min) numbers.delete(account);
      const known = await read(client.public.getTransactionCount({ address, blockTag: "pending" }));
      return { mined, known: Math.max(mined, known) };
    }
    await new Promise((resolve) => setTimeout(resolve, Math.min(client.public.pollingInterval, MAX_POLL_INTERVAL_MS)));
  }
}

async function readJournal({ store, account }: JournalLocation): Promise<readonly PendingTransaction[]> {
  return parseJournal(await store.read(account));
}

function parseJournal(text: string | undefined): readonly PendingTransaction[] {
  if (text === undefined) return [];
  try {
    return journalSchema.parse(JSON.parse(text)) as readonly PendingTransaction[];
  } catch {
    // The journal is only an aid: nonces and balances come from the chain.
    return [];
  }
}

async function writeJournal(
  { store, account }: JournalLocation,
  journal: readonly PendingTransaction[],
): Promise<void> {
  await store.write(account, encodeJournal(journal));
}

function encodeJournal(journal: readonly PendingTransaction[]): string {
  return JSON.stringify(journal, (_, value: unknown) => (typeof value === "bigint" ? value.toString() : value));
}

/** Whether a key of a sending store holds an account's pending transactions, and not another note. */
export function isJournalKey(key: string): boolean {
  return /^\d+(-[0-9a-f]{8})?-0x[0-9a-f]{40}$/.test(key);
}

/** Combines copies of an account's journal. For each nonce, the entry that was signed last counts. */
export function mergeJournals(texts: readonly (string | undefined)[]): string {
  const entries = texts.flatMap(parseJournal).sort((a, b) => a.nonce - b.nonce || a.signedAt - b.signedAt);
  const byNonce = new Map(entries.map((entry) => [entry.nonce, entry]));
  return encodeJournal([...byNonce.values()]);
}

/** Finds the store and key for an account's pending transactions. */
export async function locateJournal(client: MarketClient, address: Address): Promise<JournalLocation> {
  const { sending: store = getStore(client.public) } = client;
  return { store, account: `${await getChainKey(client)}-${address.toLowerCase()}` };
}

/** In-memory stores for clients that don't have one. Clients with the same RPC URL share a store. */
const storesByUrl = new Map<string, SendingStore>();
const storesByClient = new WeakMap<object, SendingStore>();

function getStore(publicClient: MarketClient["public"]): SendingStore {
  const { url } = publicClient.transport as { readonly url?: unknown };
  const known = typeof url === "string" ? storesByUrl.get(url) : storesByClient.get(publicClient);
  if (known !== undefined) return known;

  const store = memorySendingStore();
  if (typeof url === "string") storesByUrl.set(url, store);
  else storesByClient.set(publicClient, store);
  return store;
}

const chains = new WeakMap<object, Promise<string>>();

/** A restarted local chain has the same ID, so its genesis block tells them apart. */
async function getChainKey(client: MarketClient): Promise<string> {
  const { chainId } = client;
  if (client.sending === undefined || !isLocalChain(chainId)) return String(chainId);

  let chain = chains.get(client.public);
  if (chain === undefined) {
    chain = read(client.public.getBlock({ blockNumber: 0n })).then(({ hash }) => `${chainId}-${hash?.slice(2, 10)}`);
    chains.set(client.public, chain);
    chain.catch(() => chains.delete(client.public));
  }
  return await chain;
}
