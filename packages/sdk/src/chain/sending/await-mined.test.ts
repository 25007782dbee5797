import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { pause } from "@quorate/core/internal";
import { assertCode, testHash } from "@quorate/testkit";
import { parseGwei, type TransactionReceipt } from "viem";
import { FakeChain, hangUp, PAYER, payerKey, type Signed, signPayment } from "../../testing/fake-chain.ts";
import { skipWaits } from "../../testing/skip-waits.ts";
import { memorySendingStore } from "../clients/sending-store.ts";
import { type AwaitMinedOptions, awaitMined } from "./await-mined.ts";
import { awaitVisible } from "./await-visible.ts";
import { findPending, type PendingTransaction, withNonceLock } from "./nonce-lock.ts";
import { untilMined } from "./until-mined.ts";

function toPending({ nonce, raw }: Signed, ageMs = 0): PendingTransaction {
  return { nonce, versions: [raw], signedAt: Date.now() - ageMs };
}

/** A transaction is rebroadcast every 2 seconds, and stuck after 4. */
function setUp(t: TestContext, changes: Partial<FakeChain> = {}) {
  skipWaits(t);
  const chain = Object.assign(new FakeChain(), changes);
  const client = { ...chain.keyClient, outbidAfterMs: 4_000, sending: memorySendingStore() };
  const keep = (pending: PendingTransaction) => withNonceLock(client, PAYER, (lock) => lock.keep(pending));
  const wait = async (pending: PendingTransaction, options: AwaitMinedOptions = {}) => {
    await keep(pending);
    return await awaitMined(client, payerKey, pending, { timeoutMs: 20_000, ...options });
  };
  return { chain, client, keep, wait };
}

for (const [claim, ageMs, sentFees, endMs] of [
  ["a new transaction is rebroadcast, and bumped once it's stuck", 0, [110n, 412n], 5_000],
  ["an old signature is bumped at once", 4_000, [412n], 1_000],
  ["a clock that was set back doesn't delay a bump", -1, [412n], 1_000],
] as const) {
  test(claim, async (t) => {
    const { chain, wait } = setUp(t, { baseFee: 200n });
    const { hash } = await wait(toPending(signPayment(), ageMs));
    assert.deepEqual(
      chain.sent.map(({ maxFeePerGas }) => maxFeePerGas),
      sentFees,
    );
    assert.deepEqual([hash, performance.now()], [chain.sent.at(-1)?.hash, endMs]);
  });
}

test("earlier transactions are bumped in turn, but only the awaited one is reported, and no later one is sent", async (t) => {
  const { chain, keep, wait } = setUp(t, { baseFee: 200n });
  for (const nonce of [0, 2]) await keep(toPending(signPayment(nonce), 4_000));

  const reported: number[] = [];
  await wait(toPending(signPayment(1), 4_000), { onSigned: ({ nonce }) => void reported.push(nonce) });
  assert.deepEqual([chain.sent.map(({ nonce }) => nonce), reported], [[0, 1, 1], [1]]);
});

test("a lock's holder doesn't resend what was mined since, and has its journal updated before it goes on", async (t) => {
  const { chain, client, keep } = setUp(t);
  const second = toPending(signPayment(1));
  for (const pending of [toPending(signPayment(0)), second]) await keep(pending);
  const { write } = client.sending;
  client.sending.write = (key, text) => pause(1_000).then(() => write(key, text));

  await withNonceLock(client, PAYER, async (lock) => {
    chain.mine(signPayment(0));
    await awaitMined(client, payerKey, second, { lock, timeoutMs: 20_000 });
    assert.deepEqual([chain.sent.map(({ nonce }) => nonce), await findPending(client, PAYER, 1)], [[1], undefined]);
  });
});

test("a receipt is returned while somebody else holds the lock", async (t) => {
  const { chain, client } = setUp(t);
  const { hash } = chain.mine(signPayment());
  const result = await withNonceLock(client, PAYER, () => awaitMined(client, payerKey, toPending(signPayment()), {}));
  assert.equal(result.hash, hash);
});

test("rebroadcasts don't pile up behind a slow endpoint", async (t) => {
  const { chain, wait } = setUp(t);
  const send = t.mock.method(chain.node, "sendRawTransaction", () => pause(8_500));
  await assertCode(wait(toPending(signPayment()), { timeoutMs: 10_000 }), "TRANSACTION_UNKNOWN");
  assert.deepEqual([send.mock.callCount(), performance.now()], [1, 11_000]);
});

test("a timeout blames the fee limit only if that holds up the awaited transaction", async (t) => {
  const { chain, client, wait } = setUp(t, { isMining: false });
  await assert.rejects(wait(toPending(signPayment())), /may still be mined/);

  chain.baseFee = parseGwei("201");
  await assert.rejects(wait(toPending(signPayment())), /more than your limit/);

  const displaced = toPending(signPayment(0, { value: 1n }));
  await assert.rejects(awaitMined(client, payerKey, displaced, { timeoutMs: 9_000 }), /may still be mined/);
});

test("a replacement is reported after five polls with a used nonce", async (t) => {
  const { chain, wait } = setUp(t);
  chain.mine(signPayment(0, { value: 1n }));
  await assertCode(wait(toPending(signPayment())), "TRANSACTION_REPLACED");
  // The fourth poll is the first to read the nonce.
  assert.equal(performance.now(), 7_000);
});

test("an unused nonce starts no search for a replacement", async (t) => {
  const { chain, wait } = setUp(t, { isMining: false });
  const readHead = t.mock.method(chain.node, "request");
  await assertCode(wait(toPending(signPayment())), "TRANSACTION_UNKNOWN");
  assert.equal(readHead.mock.callCount(), 0);
});

test("a used nonce is no replacement while the endpoint can't show its block", async (t) => {
  const { chain, wait } = setUp(t);
  chain.mine(signPayment(0, { value: 1n }));
  chain.node.request = hangUp;
  await assertCode(wait(toPending(signPayment())), "TRANSACTION_UNKNOWN");
});

test("an early receipt that disappears is waited for until the timeout has passed", async (t) => {
  const { client } = setUp(t);
  const early = { transactionHash: testHash(1), blockNumber: 99n } as TransactionReceipt;
  await assertCode(awaitVisible(client, early, { timeoutMs: 2_000 }), "TRANSACTION_UNKNOWN");
  assert.equal(performance.now(), 3_000);
});

test("the wait for an account's transactions ends with the timeout, or once none is pending", async (t) => {
  const { chain, client } = setUp(t);
  const pending = chain.add(signPayment());
  await untilMined(client, { timeoutMs: 2_000 });
  assert.equal(performance.now(), 2_000);

  chain.mine(pending);
  await untilMined(client, { timeoutMs: 2_000 });
  assert.equal(performance.now(), 2_000);
});

test("a transaction that the journal has lost isn't said to wait behind itself", async (t) => {
  const { client } = setUp(t);
  await assert.rejects(awaitMined(client, payerKey, toPending(signPayment()), { timeoutMs: 0 }), /may still be mined/);
});
