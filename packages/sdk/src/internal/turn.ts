import type { Address, Hex } from "viem";
import * as z from "zod";
import type { MarketClient } from "../client.ts";
import { memorySendingStore, type SendingStore } from "../sending-store.ts";
import { read } from "./read.ts";

/** Money that a transaction takes out of its sender's free balance in a market. */
export type Spending = {
  readonly market: Address;
  readonly token: Address;
  /** Base units. */
  readonly amount: bigint;
};

/** A transaction of a local account that may be out. */
export type Outgoing = {
  readonly nonce: number;
  /** Serialized, oldest first: the same call under rising fees. At most one of them is ever mined. */
  readonly versions: readonly Hex[];
  /** When the newest version was signed, unix ms. */
  readonly signedAt: number;
  readonly spends?: Spending | undefined;
};

/** The account's turn to send: nothing else of it is signed meanwhile. */
export type Turn = {
  /** Number for the next transaction. */
  readonly next: number;
  /** What no block holds yet, lowest number first. */
  readonly pending: readonly Outgoing[];
  /** Keeps a transaction, in place of an earlier entry of its number. Durable when the promise resolves. */
  keep(outgoing: Outgoing): Promise<void>;
  /** Forgets a transaction that was refused: its number is free again. */
  forget(nonce: number): Promise<void>;
  /** Forgets a transaction that was mined. */
  settle(nonce: number): Promise<void>;
};

const LOCAL_CHAINS: readonly number[] = [1_337, 31_337];

/** Whoever sent it waits no longer: an entry of a process that is gone. */
const ABANDONED_MS = 600_000;

/** Looks at a node that has not yet seen what this process saw mined. */
const LOOKS = 5;

/** Longest pause between two of them, milliseconds. */
const LOOK_MS = 500;

const hex = z.templateLiteral(["0x", z.string()]);
const bookSchema = z.array(
  z.object({
    nonce: z.int().min(0),
    versions: z.array(hex).min(1),
    signedAt: z.number(),
    spends: z.object({ market: hex, token: hex, amount: z.coerce.bigint() }).optional(),
  }),
);

/** What the account's store and this process know. */
type Ledger = {
  readonly store: SendingStore;
  /** Names chain and account in the store. */
  readonly account: string;
};

/**
 * By store and account: one more than the highest number that this process saw mined. A node that lags would give it out again.
 */
const seen = new WeakMap<SendingStore, Map<string, number>>();

function seenIn(store: SendingStore): Map<string, number> {
  const numbers = seen.get(store) ?? new Map<string, number>();
  seen.set(store, numbers);
  return numbers;
}

/**
 * Forgets a transaction that was mined, outside of a turn.
 *
 * @param client Market client.
 * @param address Sender.
 * @param nonce Its number.
 */
export async function settleOutgoing(client: MarketClient, address: Address, nonce: number): Promise<void> {
  const ledger = await ledgerOf(client, address);
  noteMined(ledger, nonce);
  await ledger.store.alone(ledger.account, async () => {
    const book = await readBook(ledger);
    const rest = book.filter((each) => each.nonce !== nonce);
    if (rest.length < book.length) await writeBook(ledger, rest);
  });
}

function noteMined({ store, account }: Ledger, nonce: number): void {
  const numbers = seenIn(store);
  numbers.set(account, Math.max(numbers.get(account) ?? 0, nonce + 1));
}

/**
 * What the store has of one transaction, without a turn: another sender may have raised its fee.
 *
 * @param client Market client.
 * @param address Sender.
 * @param nonce Its number.
 */
export async function findOutgoing(
  client: MarketClient,
  address: Address,
  nonce: number,
): Promise<Outgoing | undefined> {
  return (await readBook(await ledgerOf(client, address))).find((each) => each.nonce === nonce);
}

/**
 * Waits for the account's turn to send, and runs a task in it.
 *
 * @param client Market client.
 * @param address Sender.
 * @param task Signs and sends.
 * @param signal Ends the wait for the turn.
 * @throws What the task throws; RetryableError `NODE_UNREACHABLE`, `NODE_REFUSED`; the signal's reason.
 */
export async function takeTurn<T>(
  client: MarketClient,
  address: Address,
  task: (turn: Turn) => Promise<T>,
  signal?: AbortSignal,
): Promise<T> {
  const ledger = await ledgerOf(client, address);
  return ledger.store.alone(
    ledger.account,
    async () => {
      const { mined, known } = await countsOf(client, address, ledger);
      let book = (await readBook(ledger)).filter(
        ({ nonce, signedAt }) => nonce >= mined || Math.abs(Date.now() - signedAt) < ABANDONED_MS,
      );
      const save = async (next: readonly Outgoing[]): Promise<void> => {
        book = [...next].sort((a, b) => a.nonce - b.nonce);
        await writeBook(ledger, book);
      };
      const reached = (): number => Math.max(known, seenIn(ledger.store).get(ledger.account) ?? 0);
      return await task({
        get next() {
          let next = reached();
          while (book.some(({ nonce }) => nonce === next)) next += 1;
          return next;
        },
        get pending() {
          // What lies behind a gap cannot be mined, and neither holds a number nor money.
          let reach = reached();
          return book.filter(({ nonce }) => {
            if (nonce < mined || nonce > reach) return false;
            reach = Math.max(reach, nonce + 1);
            return true;
          });
        },
        keep: (outgoing) => save([...book.filter(({ nonce }) => nonce !== outgoing.nonce), outgoing]),
        forget: (nonce) => save(book.filter((each) => each.nonce !== nonce)),
        settle(nonce) {
          noteMined(ledger, nonce);
          return save(book.filter((each) => each.nonce !== nonce));
        },
      });
    },
    signal,
  );
}

async function countsOf(
  client: MarketClient,
  address: Address,
  { store, account }: Ledger,
): Promise<{ readonly mined: number; readonly known: number }> {
  const numbers = seenIn(store);
  const least = numbers.get(account) ?? 0;
  for (let look = 1; ; look++) {
    const mined = await read(client.public.getTransactionCount({ address, blockTag: "latest" }));
    if (mined >= least || look === LOOKS) {
      if (mined < least) numbers.delete(account);
      const known = await read(client.public.getTransactionCount({ address, blockTag: "pending" }));
      return { mined, known: Math.max(mined, known) };
    }
    await new Promise((resolve) => setTimeout(resolve, Math.min(client.public.pollingInterval, LOOK_MS)));
  }
}

async function readBook({ store, account }: Ledger): Promise<readonly Outgoing[]> {
  const text = await store.read(account);
  if (text === undefined) return [];
  try {
    return bookSchema.parse(JSON.parse(text)) as readonly Outgoing[];
  } catch {
    // It only helps: numbers and balances come from the chain.
    return [];
  }
}

async function writeBook({ store, account }: Ledger, book: readonly Outgoing[]): Promise<void> {
  const text = JSON.stringify(book, (_, value: unknown) => (typeof value === "bigint" ? value.toString() : value));
  await store.write(account, text);
}

/**
 * Where the state of an account is kept.
 *
 * @param client Market client.
 * @param address The account.
 */
export async function ledgerOf(client: MarketClient, address: Address): Promise<Ledger> {
  const { sending: store = storeOf(client.public) } = client;
  return { store, account: `${await nameOfChain(client)}-${address.toLowerCase()}` };
}

/** Stores of this process, for clients without one of their own: one a node, however many clients ask it. */
const byUrl = new Map<string, SendingStore>();
const byClient = new WeakMap<object, SendingStore>();

function storeOf(node: MarketClient["public"]): SendingStore {
  const { url } = node.transport as { readonly url?: unknown };
  const known = typeof url === "string" ? byUrl.get(url) : byClient.get(node);
  if (known !== undefined) return known;
  const store = memorySendingStore();
  if (typeof url === "string") byUrl.set(url, store);
  else byClient.set(node, store);
  return store;
}

const chains = new WeakMap<object, Promise<string>>();

/** A local chain begins again with the same id; its first block tells it apart. */
async function nameOfChain(client: MarketClient): Promise<string> {
  const { chainId } = client;
  if (client.sending === undefined || !LOCAL_CHAINS.includes(chainId)) return String(chainId);
  let chain = chains.get(client.public);
  if (chain === undefined) {
    chain = read(client.public.getBlock({ blockNumber: 0n })).then(({ hash }) => `${chainId}-${hash?.slice(2, 10)}`);
    chains.set(client.public, chain);
    chain.catch(() => chains.delete(client.public));
  }
  return await chain;
}
