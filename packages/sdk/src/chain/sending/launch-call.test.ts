import assert from "node:assert/strict";
import { test } from "node:test";
import { assertCode, testAddress } from "@quorate/testkit";
import { BaseError, type Hex, type TransactionReceipt } from "viem";
import {
  CALL,
  FakeChain,
  failWith,
  hangUp,
  PAYER,
  revertWith,
  rpcError,
  signPayment,
  TOKEN,
} from "../../testing/fake-chain.ts";
import { skipWaits } from "../../testing/skip-waits.ts";
import { broadcast, getShortMessage } from "./broadcast.ts";
import { CREATE2_PROXY, deploySingleton } from "./deploy-singleton.ts";
import { withNonceLock } from "./nonce-lock.ts";
import { findRevertReason } from "./revert-reason.ts";
import { NOTE_ADDRESS, sendCall, simulateCall } from "./send-call.ts";

const SPONSORED = { paymasterService: { supported: true } };
const { raw, hash } = signPayment();

for (const [error, expected, waitedMs] of [
  [rpcError("nonce too low"), /was faster/, 9_000],
  [rpcError("transaction underpriced", -32_603), /gas costs more now/, 0],
  [rpcError("insufficient funds for gas * price + value"), /can't pay for gas/, 0],
  [rpcError("no reason"), /: no reason\. Nothing was sent\. Try again, or use another/, 0],
] as const) {
  test(`"${Object(error).details}" is a rejection only if the endpoint says that it lacks the transaction`, async (t) => {
    skipWaits(t);
    const chain = new FakeChain();
    chain.node.sendRawTransaction = failWith(new BaseError("wrapped", { cause: error }));
    const lookUp = t.mock.method(chain.node, "getTransaction");
    await assert.rejects(broadcast(chain.keyClient, raw, hash), expected);
    assert.deepEqual([performance.now(), lookUp.mock.callCount()], [waitedMs, 1 + waitedMs / 1_000]);

    chain.add(signPayment());
    await broadcast(chain.keyClient, raw, hash);
    chain.node.getTransaction = hangUp;
    await broadcast(chain.keyClient, raw, hash);
  });
}

test("a broadcast that is known already, or unanswered, counts as sent although a lookup would miss it", async () => {
  const { node, keyClient } = new FakeChain();
  for (const send of [failWith(rpcError("already known")), hangUp]) {
    node.sendRawTransaction = send;
    await assert.doesNotReject(broadcast(keyClient, raw, hash));
  }
});

test("an error's summary is its first line", () => {
  assert.deepEqual([new Error("a\nb"), new BaseError("a"), "a"].map(getShortMessage), ["a", "a", "a"]);
});

test("only a call with data to somebody else needs a contract, which is looked up once", async () => {
  const { node, keyClient, sent } = new FakeChain();
  await sendCall(keyClient, CALL);
  node.getCode = async () => undefined;

  const to = testAddress(9);
  await assertCode(sendCall(keyClient, { ...CALL, to }), "CONTRACT_MISSING");
  for (const change of [{}, { to: undefined }, { to, data: "0x" }, { to: NOTE_ADDRESS }, { to: PAYER }] as const)
    await sendCall(keyClient, { ...CALL, ...change });
  assert.equal(sent.length, 6);
});

test("two machines with one key don't sign the same payment", async (t) => {
  let draws = 0;
  t.mock.method(crypto, "getRandomValues", (array: Uint16Array) => array.fill(++draws));
  const pay = async (): Promise<Hex> => (await sendCall(new FakeChain().keyClient, CALL)).hash;
  assert.notEqual(await pay(), await pay());
});

test("a simulation without output gives empty data", async () => {
  assert.equal(await simulateCall(new FakeChain().keyClient, CALL, PAYER), "0x");
});

test("a sponsored wallet gets a batch, except for deployments and notes, or if it can't take one", async () => {
  const chain = new FakeChain();
  const batches = chain.enableBatches(SPONSORED);
  for (const to of [CALL.to, undefined, NOTE_ADDRESS, PAYER]) await sendCall(chain.walletClient, { ...CALL, to });
  assert.deepEqual([batches, chain.sent.length], [[["withdraw"]], 3]);

  delete chain.wallet.wallet_sendCalls;
  await sendCall(chain.walletClient, CALL);
  assert.equal(chain.sent.length, 4);
});

test("a wallet with atomic batches gets a single call as one only for a contract account", async () => {
  const chain = new FakeChain();
  const batches = chain.enableBatches();
  await sendCall(chain.walletClient, CALL);
  assert.equal(batches.length, 0);

  chain.node.getCode = async () => "0xfe";
  await sendCall(chain.walletClient, CALL);
  assert.equal(batches.length, 1);
});

test("a batch that fails had no effect, and one that the wallet forgets may still have one", async () => {
  const chain = new FakeChain();
  chain.enableBatches(SPONSORED);
  chain.wallet.wallet_getCallsStatus = () => ({ status: 500 });
  await assertCode(sendCall(chain.walletClient, CALL, { timeoutMs: 0 }), "TRANSACTION_REVERTED");

  chain.wallet.wallet_getCallsStatus = failWith(rpcError("Unknown bundle", 5_730));
  await assert.rejects(sendCall(chain.walletClient, CALL, { timeoutMs: 0 }), /doesn't say what became of it/);
});

test("a revert has no reason without its call, its sender or the endpoint's answer", async () => {
  const { node, keyClient } = new FakeChain();
  const receipt = { transactionHash: hash, blockNumber: 1n } as TransactionReceipt;
  const reverts = failWith(revertWith("allowance"));

  for (const [call, from, replay] of [
    [undefined, PAYER, reverts],
    [CALL, undefined, reverts],
    [CALL, PAYER, hangUp],
  ] as const) {
    node.call = replay;
    assert.equal((await findRevertReason(keyClient, receipt, call, from)).code, "TRANSACTION_REVERTED");
  }
});

function setUpSingleton(...contracts: Hex[]) {
  const { node, keyClient } = new FakeChain();
  const { request = hangUp } = node;
  node.getCode = async ({ address }) => (contracts.includes(address) ? "0xfe" : undefined);
  node.request = async (call) => (call.method === "hardhat_setCode" ? contracts.push(call.params[0]) : request(call));

  const deploy = (chainId = 31_337, signal?: AbortSignal) => {
    node.getChainId = async () => chainId;
    return deploySingleton({ ...keyClient, chainId }, { address: TOKEN, code: "0xfe" }, { signal });
  };
  return { node, contracts, deploy };
}

test("a singleton is deployed if it's missing, and its proxy is installed only on a local chain", async () => {
  assert.equal(await setUpSingleton(TOKEN).deploy(), "found");
  assert.equal(await setUpSingleton(CREATE2_PROXY).deploy(10), "deployed");
  assert.equal(await setUpSingleton().deploy(10), "unsupported");
  assert.equal(await setUpSingleton().deploy(), "deployed");
});

test("a singleton's failed deployment is no error if somebody else was faster, unless it was aborted", async () => {
  const fail = (appears: readonly Hex[], controller?: AbortController) => {
    const { node, contracts, deploy } = setUpSingleton();
    node.call = () => {
      contracts.push(...appears);
      controller?.abort();
      return hangUp();
    };
    return deploy(31_337, controller?.signal);
  };
  assert.equal(await fail([TOKEN]), "found");
  await assertCode(fail([]), "NODE_UNREACHABLE");
  await assertCode(fail([TOKEN], new AbortController()), "NODE_UNREACHABLE");
});

test("a singleton's deployment is waited for only if the wallet may have sent it, and the call goes on", async (t) => {
  skipWaits(t);
  const deploy = (error: Error, controller?: AbortController) => {
    const chain = new FakeChain();
    chain.node.getCode = async ({ address }) => (address === CREATE2_PROXY || chain.head > 20n ? "0xfe" : undefined);
    chain.wallet.eth_sendTransaction = () => {
      const pending = chain.add(signPayment());
      setTimeout(() => chain.mine(pending), 60_000);
      controller?.abort();
      throw error;
    };
    return deploySingleton(chain.walletClient, { address: TOKEN, code: "0xfe" }, { signal: controller?.signal });
  };

  const lost = new Error("The connection was closed.");
  assert.equal(await deploy(lost), "found");
  await assertCode(deploy(lost, new AbortController()), "TRANSACTION_UNKNOWN");
  await assertCode(deploy(rpcError("User rejected the request.", 4_001)), "WALLET_REFUSED");
});

test("a call that spends nothing still holds its nonce while no endpoint has it", async (t) => {
  skipWaits(t);
  const { node, keyClient } = new FakeChain();
  node.sendRawTransaction = hangUp;
  await assertCode(sendCall(keyClient, CALL, { timeoutMs: 0 }), "TRANSACTION_UNKNOWN");
  assert.equal(await withNonceLock(keyClient, PAYER, async ({ next }) => next), 1);
});
