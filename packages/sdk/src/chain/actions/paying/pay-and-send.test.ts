import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { FatalError, pause } from "@quorate/core/internal";
import { assertCode, testAddress, testDomain, testHash } from "@quorate/testkit";
import { domainSeparator } from "viem";
import {
  CALL,
  createTestSender,
  FakeChain,
  type FakeTransaction,
  failWith,
  hangUp,
  PAYER,
  revertWith,
  rpcError,
  signPayment,
  TOKEN,
} from "../../../testing/fake-chain.ts";
import { skipWaits } from "../../../testing/skip-waits.ts";
import { toContractError } from "../../errors/errors.ts";
import { drain, withBalanceLock } from "../../sending/balance-lock.ts";
import { type Spending, withNonceLock } from "../../sending/nonce-lock.ts";
import type { JournaledSender } from "../../sending/send-journal.ts";
import { type Funding, getApprovalCalls, payAndSend, sendJournaled } from "./pay-and-send.ts";
import { sendWithPermit, withPermit } from "./send-with-permit.ts";

const IN_STEPS = ["approve", "deposit", "withdraw"];
const decline = failWith(rpcError("User rejected the request", 4_001));

function setUp(t: TestContext, free: bigint) {
  skipWaits(t);
  const chain = new FakeChain();
  chain.views.accountOf = () => [free, 0n];
  return { chain, key: createTestSender(chain.keyClient), wallet: createTestSender(chain.walletClient) };
}

function pay(sender: JournaledSender<string>, funding: Funding = "auto"): ReturnType<typeof payAndSend> {
  return payAndSend(sender, "open", { token: TOKEN, needed: 10n, funding, call: CALL });
}

function enablePermits({ views }: FakeChain): void {
  views.nonces = () => 0n;
  views.eip712Domain = () => ["0x01", "Token"];
  views.DOMAIN_SEPARATOR = () => domainSeparator({ domain: { name: "Token" } });
}

/** Leaves a payment of one base unit pending. */
async function spendOne(chain: FakeChain, changes: Partial<Spending> = {}): Promise<FakeTransaction> {
  const spends = { market: testDomain.market, token: TOKEN, amount: 1n, ...changes };
  const pending = { nonce: 0, versions: [signPayment().raw], signedAt: Date.now(), spends };
  await withNonceLock(chain.keyClient, PAYER, (lock) => lock.keep(pending));
  return chain.add(signPayment());
}

for (const [free, funding, hasPermits, expected] of [
  [10n, "none", false, ["withdraw"]],
  [9n, "none", true, "FUNDS_MISSING"],
  [9n, "auto", true, ["multicall"]],
  [9n, "auto", false, IN_STEPS],
  [9n, "deposit", true, IN_STEPS],
  [9n, "permit", false, "PERMIT_UNSUPPORTED"],
] as const) {
  test(`paying 10 of ${free} with funding "${funding}", ${hasPermits ? "with" : "without"} permits: ${expected}`, async (t) => {
    const { chain, key } = setUp(t, free);
    if (hasPermits) enablePermits(chain);

    await (typeof expected === "string" ? assertCode(pay(key, funding), expected) : pay(key, funding));
    assert.deepEqual(chain.listCalls(), typeof expected === "string" ? [] : expected);
    assert.deepEqual(
      (await key.load()).transactions.map(({ hash }) => hash),
      chain.sent.map(({ hash }) => hash),
    );
  });
}

test("a payment by permit that stays pending isn't made again by deposit", async (t) => {
  const { chain, key } = setUp(t, 0n);
  enablePermits(chain);
  chain.isMining = false;
  await assertCode(pay({ ...key, timeoutMs: 0 }), "TRANSACTION_UNKNOWN");
  assert.deepEqual(chain.listCalls(), ["multicall"]);
});

test("a key sends as many payments at once as its balance covers", async (t) => {
  const { chain, key } = setUp(t, 20n);
  chain.isMining = false;
  const paying = [1, 2, 3].map(() => assertCode(pay({ ...key, timeoutMs: 2_000 }), "TRANSACTION_UNKNOWN"));
  await pause(1_000);
  assert.deepEqual(
    chain.sent.map(({ nonce }) => nonce),
    [0, 1],
  );
  await Promise.all(paying);
});

for (const name of ["market", "token"]) {
  test(`a pending payment in another ${name} holds none of the balance`, async (t) => {
    const { chain, key } = setUp(t, 10n);
    await spendOne(chain, { [name]: testAddress(9) });
    await assertCode(pay({ ...key, timeoutMs: 0 }), "TRANSACTION_UNKNOWN");
    assert.equal(chain.sent.length, 1);
  });
}

test("a balance that a reverted payment leaves is used without a deposit", async (t) => {
  const { chain, key } = setUp(t, 10n);
  const pending = await spendOne(chain);
  setTimeout(() => chain.mine(pending, { status: "reverted" }), 1_000);
  await pay(key, "none");
  assert.deepEqual(chain.listCalls(), ["withdraw"]);
});

test("the wait for earlier payments passes on an abort", async (t) => {
  const { chain } = setUp(t, 0n);
  await spendOne(chain);
  const signal = AbortSignal.abort(new Error("stop"));
  await assert.rejects(
    withNonceLock(chain.keyClient, PAYER, (lock) => drain(chain.keyClient, lock, { signal })),
    /stop/,
  );
});

test("a wallet's payment waits for its other transactions, but not for long", async (t) => {
  const { chain, wallet } = setUp(t, 10n);
  await pay(wallet);
  assert.equal(performance.now(), 0);

  chain.add(signPayment(1));
  await assertCode(pay({ ...wallet, timeoutMs: 0 }), "TRANSACTION_UNKNOWN");
  assert.equal(performance.now(), 9_000);
  assert.deepEqual(
    (await wallet.load()).transactions.map(({ nonce }) => nonce),
    [0, 2],
  );
});

test("a stale balance is tried again only while that costs neither gas nor a prompt", async (t) => {
  const { keyClient, walletClient } = setUp(t, 0n).chain;
  const stale = revertWith("allowance");
  for (const [client, error, code, attempts] of [
    [keyClient, toContractError(stale), "ACCOUNT_BUSY", 4],
    [keyClient, toContractError(stale, { hash: testHash(1) }), "ACCOUNT_BUSY", 1],
    [walletClient, toContractError(stale), "ACCOUNT_BUSY", 1],
    [keyClient, toContractError(revertWith("balance")), "TOKEN_BALANCE_TOO_LOW", 1],
  ] as const) {
    const attempt = t.mock.fn(failWith(error));
    await assertCode(withBalanceLock(client, {}, attempt), code);
    assert.equal(attempt.mock.callCount(), attempts);
  }
});

test("an allowance is raised only if it's too low, and through zero if the token insists", async () => {
  const { views, node, keyClient } = new FakeChain();
  const listApproved = async (allowance: bigint): Promise<string> => {
    views.allowance = () => allowance;
    return (await getApprovalCalls(keyClient, TOKEN, 9n)).map(({ data }) => data.at(-1)).join();
  };
  assert.deepEqual([await listApproved(9n), await listApproved(8n)], ["", "9"]);

  node.call = failWith(revertWith(""));
  assert.deepEqual([await listApproved(0n), await listApproved(8n)], ["9", "0,9"]);
});

test("a wallet funds and pays in one batch, unless it's told otherwise or can't", async (t) => {
  const { chain, wallet } = setUp(t, 0n);
  const batches = chain.enableBatches();
  await pay(wallet);
  assert.deepEqual(chain.sent, []);

  await pay(wallet, "deposit");
  delete chain.wallet.wallet_sendCalls;
  await pay(wallet);
  assert.deepEqual([batches, chain.listCalls()], [[IN_STEPS], [...IN_STEPS, ...IN_STEPS]]);
});

for (const [what, method, handler, code, isRemembered] of [
  ["declines a transaction", "eth_sendTransaction", decline, "WALLET_REFUSED", false],
  ["doesn't answer a transaction", "eth_sendTransaction", hangUp, "TRANSACTION_UNKNOWN", true],
  ["declines a batch", "wallet_sendCalls", decline, "WALLET_REFUSED", false],
  ["doesn't answer a batch", "wallet_sendCalls", hangUp, "TRANSACTION_UNKNOWN", true],
  ["reports a failed batch", "wallet_getCallsStatus", () => ({ status: 500 }), "TRANSACTION_REVERTED", false],
  ["forgets a batch", "wallet_getCallsStatus", hangUp, "TRANSACTION_UNKNOWN", true],
] as const) {
  test(`if a wallet ${what}, the request is ${isRemembered ? "remembered" : "forgotten"}`, async (t) => {
    const { chain, wallet } = setUp(t, 0n);
    chain.enableBatches({ paymasterService: { supported: true } });
    if (method === "eth_sendTransaction") delete chain.wallet.wallet_sendCalls;
    chain.wallet[method] = handler;

    await assertCode(sendJournaled(wallet, "open", CALL), code);
    assert.equal("askedWalletAt" in (await wallet.load()), isRemembered);
  });
}

test("a batch is remembered by the wallet's ID after an abort, and isn't also sent as a transaction", async (t) => {
  const { chain, wallet } = setUp(t, 0n);
  chain.enableBatches({ paymasterService: { supported: true } });
  await sendJournaled(wallet, "open", CALL);

  const controller = new AbortController();
  chain.wallet.wallet_getCallsStatus = () => controller.abort(new Error("stop"));
  await assert.rejects(sendJournaled({ ...wallet, signal: controller.signal }, "open", CALL), /stop/);
  assert.deepEqual([(await wallet.load()).askedBatch, chain.sent], [{ purpose: "open", id: "batch" }, []]);
});

test("declining a repeat keeps the unanswered request, unless the user has ruled that one out", async (t) => {
  const { chain, wallet } = setUp(t, 0n);
  chain.wallet.eth_sendTransaction = hangUp;
  await assertCode(sendJournaled({ ...wallet, clock: { now: () => 1 } }, "open", CALL), "TRANSACTION_UNKNOWN");

  chain.wallet.eth_sendTransaction = decline;
  for (const hasExplicitNonces of [true, false]) {
    const client = { ...chain.walletClient, hasExplicitNonces };
    await assertCode(sendJournaled({ ...wallet, client }, "open", CALL), "WALLET_REFUSED");
    assert.equal((await wallet.load()).askedWalletAt, hasExplicitNonces ? 1 : undefined);
  }
});

test("a key's call that fails before it's signed leaves the journal alone", async (t) => {
  const { chain, key } = setUp(t, 0n);
  chain.node.call = hangUp;
  await assertCode(sendJournaled({ ...key, save: () => assert.fail() }, "open", CALL), "NODE_UNREACHABLE");
});

test("a failed transfer is blamed on the permit only if the token refuses it, and its nonce is unused", async () => {
  for (const [code, isAccepted, nonce, expected] of [
    ["TOKEN_ALLOWANCE_TOO_LOW", true, 0n, "PERMIT_UNSUPPORTED"],
    ["TOKEN_ALLOWANCE_TOO_LOW", true, 1n, "TOKEN_ALLOWANCE_TOO_LOW"],
    ["TOKEN_TRANSFER_FAILED", false, 0n, "PERMIT_UNSUPPORTED"],
    ["TOKEN_TRANSFER_FAILED", true, 0n, "TOKEN_TRANSFER_FAILED"],
    ["TRANSACTION_UNKNOWN", false, 0n, "TRANSACTION_UNKNOWN"],
  ] as const) {
    const chain = new FakeChain();
    enablePermits(chain);
    if (!isAccepted) chain.node.call = failWith(revertWith(""));

    const sending = withPermit(chain.keyClient, { token: TOKEN, value: 1n }, () => {
      chain.views.nonces = () => nonce;
      throw new FatalError(code, "It failed.");
    });
    await assertCode(sending, expected);
  }
});

test("a permit is signed only if none is given", async () => {
  const { keyClient, sent } = new FakeChain();
  const [deposit, permit] = [
    { token: TOKEN, value: 1n },
    { deadline: 1n, v: 27, r: testHash(1), s: testHash(1) },
  ];
  await assertCode(
    sendWithPermit(keyClient, deposit, () => CALL, {}),
    "PERMIT_UNSUPPORTED",
  );
  await sendWithPermit(keyClient, { ...deposit, permit }, () => CALL, {});
  assert.equal(sent.length, 1);
});

test("a call that needs nothing doesn't wait, even if pending payments exceed the balance", async (t) => {
  const { chain, key } = setUp(t, 0n);
  await spendOne(chain);
  await assertCode(
    payAndSend({ ...key, timeoutMs: 0 }, "open", { token: TOKEN, needed: 0n, call: CALL }),
    "TRANSACTION_UNKNOWN",
  );
  assert.equal(chain.sent.length, 1);
});
