import assert from "node:assert/strict";
import { test } from "node:test";
import { testDomain } from "@quorate/testkit";
import { FakeChain, hangUp, PAYER, signPayment } from "../../testing/fake-chain.ts";
import { skipWaits } from "../../testing/skip-waits.ts";
import type { MarketClient } from "../clients/market-client.ts";
import { memorySendingStore } from "../clients/sending-store.ts";
import {
  findPending,
  locateJournal,
  mergeJournals,
  type PendingTransaction,
  removeMined,
  withNonceLock,
} from "./nonce-lock.ts";

const createEntry = (nonce: number, signedAt = Date.now()): PendingTransaction => ({
  nonce,
  versions: ["0x01"],
  signedAt,
});

async function keep(client: MarketClient, ...entries: readonly PendingTransaction[]): Promise<void> {
  await withNonceLock(client, PAYER, async (lock) => {
    for (const entry of entries) await lock.keep(entry);
  });
}

function readLock(client: MarketClient): Promise<object> {
  return withNonceLock(client, PAYER, async ({ next, pending }) => ({
    next,
    pending: pending.map(({ nonce }) => nonce),
  }));
}

test("journaled transactions hold their nonces, unless they're mined or behind a gap", async () => {
  const chain = new FakeChain();
  await keep(chain.keyClient, ...[0, 1, 2, 4].map((nonce) => createEntry(nonce)));
  chain.mine(signPayment(0));
  assert.deepEqual(await readLock(chain.keyClient), { next: 3, pending: [1, 2] });
});

test("an entry is dropped only once it's both mined and ten minutes old", async (t) => {
  t.mock.timers.enable({ apis: ["Date"], now: 600_000 });
  const chain = new FakeChain();
  await keep(chain.keyClient, createEntry(0, 0), createEntry(1, 1), createEntry(2, 0));
  chain.mine(signPayment(1));
  await keep(chain.keyClient, createEntry(3));

  const found = await Promise.all([0, 1, 2].map((nonce) => findPending(chain.keyClient, PAYER, nonce)));
  assert.deepEqual(
    found.map((entry) => entry?.nonce),
    [undefined, 1, 2],
  );
});

test("removing a mined transaction keeps the others, and writes only if it was there", async (t) => {
  const client = { ...new FakeChain().keyClient, sending: memorySendingStore() };
  await keep(client, createEntry(0), createEntry(1, 1));
  const write = t.mock.method(client.sending, "write");
  await removeMined(client, PAYER, 0);
  await removeMined(client, PAYER, 0);

  assert.deepEqual(
    write.mock.calls.map(({ arguments: [, text] }) => JSON.parse(text)),
    [[createEntry(1, 1)]],
  );
});

test("a nonce that was mined under the lock isn't handed out again", async () => {
  await withNonceLock(new FakeChain().keyClient, PAYER, async (lock) => {
    await lock.settle(1);
    await lock.settle(0);
    assert.equal(lock.next, 2);
  });
});

test("an endpoint that falls behind a mined nonce is believed only after five polls", async (t) => {
  skipWaits(t);
  const chain = new FakeChain();
  chain.mine(signPayment(0));
  await removeMined(chain.keyClient, PAYER, 0);
  assert.deepEqual([await readLock(chain.keyClient), performance.now()], [{ next: 1, pending: [] }, 0]);

  chain.node.getTransactionCount = async () => 0;
  assert.deepEqual([await readLock(chain.keyClient), performance.now()], [{ next: 0, pending: [] }, 2_000]);
});

test("clients without a store share a journal if they have the same URL", async () => {
  const locate = async (url?: string) => {
    const client = { ...testDomain, public: { transport: { url } } } as unknown as MarketClient;
    return (await locateJournal(client, PAYER)).store;
  };
  const url = `https://a.example/${crypto.randomUUID()}`;
  assert.equal(await locate(url), await locate(url));
  assert.notEqual(await locate(url), await locate("https://b.example"));
  assert.notEqual(await locate(), await locate());
});

test("a store tells local chains apart by their genesis block, which is read once", async () => {
  const { keyClient, node } = new FakeChain();
  const getKey = async (chainId: number): Promise<string> =>
    (await locateJournal({ ...keyClient, chainId, sending: memorySendingStore() }, PAYER)).account;

  for (const getBlock of [async () => ({ hash: "0xabcdef0123" }), hangUp]) {
    node.getBlock = getBlock;
    assert.deepEqual([await getKey(31_337), await getKey(10)], [`31337-abcdef01-${PAYER}`, `10-${PAYER}`]);
  }
});

test("merged journals keep each nonce's last signature, and skip a damaged copy", () => {
  const copies = [[createEntry(1, 2)], [createEntry(1, 1), createEntry(0, 3)]].map((copy) => JSON.stringify(copy));
  assert.deepEqual(JSON.parse(mergeJournals([...copies, "{", undefined])), [createEntry(0, 3), createEntry(1, 2)]);
});
