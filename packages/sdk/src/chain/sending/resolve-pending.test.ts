import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { assertCode, testAddress } from "@quorate/testkit";
import type { Hex } from "viem";
import {
  createTestSender,
  FakeChain,
  failWith,
  hangUp,
  PAYER,
  rpcError,
  type Signed,
  signPayment,
  TOKEN,
} from "../../testing/fake-chain.ts";
import { skipWaits } from "../../testing/skip-waits.ts";
import type { MarketClient } from "../clients/market-client.ts";
import { withFundingJournal } from "./funding-journal.ts";
import { findPending, withNonceLock } from "./nonce-lock.ts";
import { mayTakeEffect, resolvePending, resolveTransaction } from "./resolve-pending.ts";
import type { JournaledSender, SentTransaction } from "./send-journal.ts";

const rival = signPayment(0, { value: 1n });

/** As a wallet's transaction is journaled before its nonce is known. */
const viaWallet = (signed: Signed): SentTransaction => ({ ...signed, raw: undefined, nonce: undefined });

function setUp(t: TestContext) {
  skipWaits(t);
  const chain = new FakeChain();
  const journal = (transactions: readonly SentTransaction[], options: Partial<JournaledSender<string>> = {}) =>
    createTestSender(chain.keyClient, { transactions }, options);
  return { chain, journal, payment: signPayment() };
}

const resolve = async (sender: JournaledSender<string>) => (await resolvePending(sender, "open"))?.hash;

for (const [fate, arrange, isPaid] of [
  ["was mined", (chain, payment) => chain.mine(payment), true],
  ["reverted", (chain, payment) => chain.mine(payment, { status: "reverted" }), false],
  ["was replaced", (chain) => chain.mine(rival), false],
] satisfies [string, (chain: FakeChain, payment: Signed) => unknown, boolean][]) {
  test(`a payment that ${fate} is resolved without waiting`, async (t) => {
    const { chain, journal, payment } = setUp(t);
    const [sender, expected] = [journal([payment]), isPaid ? payment.hash : undefined];
    arrange(chain, payment);

    assert.deepEqual([await mayTakeEffect(sender, "open"), await resolve(sender), chain.sent], [isPaid, expected, []]);
    assert.deepEqual([(await resolveTransaction(sender))?.hash, performance.now()], [expected, 0]);
  });

  test(`a pending payment is waited for until it ${fate}`, async (t) => {
    const { chain, journal, payment } = setUp(t);
    chain.isMining = false;
    setTimeout(() => arrange(chain, payment), 2_000);
    assert.equal(await resolve(journal([payment])), isPaid ? payment.hash : undefined);
  });
}

test("a signed payment that stays pending is never written off, however old, and whatever the user says", async (t) => {
  const { chain, journal, payment } = setUp(t);
  const sender = journal([{ ...payment, sentAt: 0 }], { nothingIsPending: true, timeoutMs: 0 });
  chain.isMining = false;

  assert.equal(await mayTakeEffect(sender, "open"), true);
  await assertCode(resolve(sender), "TRANSACTION_UNKNOWN");
  await assertCode(resolveTransaction(sender), "TRANSACTION_UNKNOWN");
});

test("a deposit is finished, but isn't taken for the payment", async (t) => {
  const { chain, journal, payment } = setUp(t);
  const sender = journal([{ ...payment, purpose: "deposit" }]);
  assert.deepEqual([await resolve(sender), await resolve(sender), chain.sent.length], [undefined, undefined, 1]);
  assert.equal(await mayTakeEffect(sender, "open"), false);
  assert.equal(await resolveTransaction(journal([])), undefined);
});

test("of a payment's versions, the newest is sent, and any may be mined", async (t) => {
  const { chain, journal, payment } = setUp(t);
  const bumped = signPayment(0, { maxFeePerGas: 200n });
  chain.isMining = false;
  setTimeout(() => chain.mine(payment), 500);

  assert.equal(await resolve(journal([payment, bumped], { timeoutMs: 2_000 })), payment.hash);
  assert.equal(await resolve(journal([payment, bumped])), payment.hash);
  assert.deepEqual(
    chain.sent.map(({ hash }) => hash),
    [bumped.hash],
  );
});

test("a revert says nothing about a payment with another nonce or account, or an unknown nonce", async (t) => {
  const { chain, journal, payment } = setUp(t);
  const foreign = { ...rival, from: testAddress(9) };
  chain.mine(rival, { status: "reverted", from: foreign.from });

  for (const both of [[payment, { ...rival, nonce: 1 }], [payment, foreign], [payment, rival].map(viaWallet)])
    assert.equal(await mayTakeEffect(journal(both), "open"), true);
});

test("a used nonce without a receipt ends a payment after ten minutes, unless a block shows it", async (t) => {
  const { chain, journal, payment } = setUp(t);
  const isPossibleAfter = (ms: number) => mayTakeEffect(journal([{ ...payment, sentAt: Date.now() - ms }]), "open");
  const mined = chain.mine(payment, { lacksReceipt: true });
  assert.equal(await isPossibleAfter(600_001), true);

  chain.node.getBlock = hangUp;
  assert.deepEqual([await isPossibleAfter(600_000), await isPossibleAfter(600_001)], [true, false]);

  // The receipt arrives during the search.
  chain.node.getBlock = () => {
    mined.lacksReceipt = false;
    return hangUp();
  };
  assert.equal(await isPossibleAfter(600_001), true);

  chain.node.getTransactionReceipt = hangUp;
  await assertCode(isPossibleAfter(600_001), "NODE_UNREACHABLE");
});

test("a wallet's transaction is written off only if no endpoint has it, and a repeat is safe", async (t) => {
  const { chain, journal, payment } = setUp(t);
  const safe = [{ nothingIsPending: true }, { client: { ...chain.walletClient, hasExplicitNonces: true } }];
  const sent = { ...viaWallet(payment), sentAt: 0 };
  const check = () => Promise.all([{}, ...safe].map((options) => mayTakeEffect(journal([sent], options), "open")));
  assert.deepEqual(await check(), [true, false, false]);

  chain.add(payment);
  assert.deepEqual(await check(), [true, true, true]);
  chain.mine(payment, { status: "reverted" });
  assert.deepEqual(await check(), [false, false, false]);
});

test("a wallet that never answered blocks a second payment until the user has looked", async () => {
  const sender = createTestSender(new FakeChain().walletClient, { askedWalletAt: 1 });
  assert.equal(await mayTakeEffect(sender, "open"), true);
  await assertCode(resolve(sender), "TRANSACTION_UNKNOWN");
  assert.equal(await resolve({ ...sender, nothingIsPending: true }), undefined);
});

test("an earlier batch counts as what its wallet reports", async (t) => {
  const { chain, payment } = setUp(t);
  const ask = (purpose: string) =>
    createTestSender(chain.walletClient, { askedWalletAt: 1, askedBatch: { purpose, id: "batch" } });
  chain.enableBatches();
  assert.deepEqual([await resolve(ask("open")), await resolve(ask("deposit"))], [payment.hash, undefined]);

  const sender = ask("open");
  chain.wallet.wallet_getCallsStatus = hangUp;
  await assert.rejects(resolve(sender), /Your wallet didn't say/);

  chain.wallet.wallet_getCallsStatus = () => ({ status: 500 });
  assert.deepEqual([await resolve(sender), await sender.load()], [undefined, { transactions: [] }]);
});

test("a wallet speeds up an underpriced payment on request, but never a deposit", async (t) => {
  const { chain, journal, payment } = setUp(t);
  const resume = (purpose: string, raiseFee: boolean) =>
    resolve(journal([{ ...payment, raw: undefined, purpose }], { client: chain.walletClient, raiseFee, timeoutMs: 0 }));
  const stillPending = { code: "TRANSACTION_UNKNOWN", details: { hash: chain.add(payment).hash } };
  await assert.rejects(resume("open", true), stillPending);

  chain.baseFee = 200n;
  await assert.rejects(resume("open", false), stillPending);
  await assert.rejects(resume("deposit", true), stillPending);
  assert.deepEqual(
    [await resume("open", true)],
    chain.sent.map(({ hash }) => hash),
  );
});

test("only the key that signed a payment takes it into its nonce journal", async (t) => {
  const { chain, journal, payment } = setUp(t);
  const resume = async (sent: SentTransaction, client: MarketClient) => {
    await assertCode(resolve(journal([sent], { client, timeoutMs: 0 })), "TRANSACTION_UNKNOWN");
    return (await findPending(client, PAYER, 0))?.versions;
  };
  chain.isMining = false;

  assert.equal(await resume(payment, chain.walletClient), undefined);
  assert.equal(await resume({ ...payment, from: testAddress(9) }, chain.keyClient), undefined);
  assert.equal(await resume({ ...payment, nonce: undefined }, chain.keyClient), undefined);
  assert.deepEqual([await resume(payment, chain.keyClient), chain.sent.length], [[payment.raw], 3]);
});

test("resuming neither displaces a payment that has taken the nonce, nor forgets a newer version", async (t) => {
  const { chain, journal, payment } = setUp(t);
  const second = signPayment(1);
  const keep = (nonce: number, versions: readonly Hex[]) =>
    withNonceLock(chain.keyClient, PAYER, (lock) => lock.keep({ nonce, versions, signedAt: Date.now() }));
  await keep(0, [payment.raw]);

  for (const [versions, sends] of [
    [["0x01"], 0],
    [[second.raw, "0x01"], 1],
  ] as const) {
    await keep(1, versions);
    await assertCode(resolve(journal([second], { timeoutMs: 0 })), "TRANSACTION_UNKNOWN");
    assert.deepEqual([(await findPending(chain.keyClient, PAYER, 1))?.versions, chain.sent.length], [versions, sends]);
  }
});

test("a resumed payment that is refused as underpriced is bumped, and one without gas money fails", async (t) => {
  const { chain, journal, payment } = setUp(t);
  const sender = journal([payment]);
  const { mock } = t.mock.method(chain.node, "sendRawTransaction");
  mock.mockImplementationOnce(failWith(rpcError("insufficient funds for gas")));
  await assertCode(resolve(sender), "INSUFFICIENT_GAS_FUNDS");

  chain.baseFee = 200n;
  mock.mockImplementationOnce(failWith(rpcError("transaction underpriced")));
  const mined = await resolve(sender);
  assert.deepEqual(
    (await sender.load()).transactions.map(({ hash }) => hash),
    [payment.hash, mined],
  );
});

test("a top-up is remembered from its first transaction until it's cleared", async () => {
  const { keyClient } = new FakeChain();
  const [target, progress] = [{ token: TOKEN, amount: 1n, gas: 2n }, { transactions: [signPayment()] }];
  const options = { account: testAddress(9) };

  await withFundingJournal(keyClient, options, ({ begin }) => begin(target).save(progress));
  await withFundingJournal(keyClient, options, async ({ earlier, clear }) => {
    assert.deepEqual([earlier?.target, await earlier?.sender.load()], [target, progress]);
    await clear();
  });
  await withFundingJournal(keyClient, options, async ({ earlier }) => assert.equal(earlier, undefined));
});
