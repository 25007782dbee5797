import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, test } from "node:test";
import { type ChainProfile, chainOf } from "@quorate/chain/internal";
import { isQuorateError } from "@quorate/core";
import {
  createOutbox,
  inTransaction,
  type Outbox,
  type OutboxItem,
  type OutboxOptions,
  type OutboxPolicy,
  openDatabase,
  readGasCosts,
  type StateDatabase,
} from "@quorate/service/internal";
import { type FaultProxy, postJson, startFaultProxy, startLimitedNode } from "@quorate/testkit";
import { type Address, createPublicClient, type Hex, http, type PublicClient, parseGwei } from "viem";
import { generatePrivateKey, type PrivateKeyAccount, privateKeyToAccount } from "viem/accounts";
import {
  type Anvil,
  coffeeAbi,
  deploy,
  emit,
  emitterDeployment,
  localChain,
  reverterDeployment,
  startAnvil,
} from "./anvil.ts";
import { withChainRules } from "./chain-rules.ts";

let anvil: Anvil;
let proxy: FaultProxy;
let emitter: Address;
let reverter: Address;
let directory: string;
let db: StateDatabase;
let account: PrivateKeyAccount;
let now: number;
const policy: OutboxPolicy = {
  maxFeeCap: parseGwei("500"),
  confirmations: 2,
  bumpAfterMs: 20_000,
  rebroadcastMs: 5_000,
  // A busy machine may stop this process for seconds.
  requestTimeoutMs: 10_000,
};

// Tests change the chain's fees, clock and pool, so each gets its own.
beforeEach(async () => {
  anvil = await startAnvil();
  proxy = await startFaultProxy({ target: anvil.url });
  emitter = await deploy(anvil, emitterDeployment);
  reverter = await deploy(anvil, reverterDeployment);
  directory = mkdtempSync(join(tmpdir(), "quorate-outbox-"));
  db = openDatabase(join(directory, "state.db"));
  account = privateKeyToAccount(generatePrivateKey());
  await anvil.rpc("anvil_setBalance", account.address, "0x56bc75e2d63100000");
  now = 1_800_000_000_000;
});
afterEach(async () => {
  await proxy.close();
  await anvil.stop();
  db.close();
  rmSync(directory, { recursive: true, force: true });
});

const makeClient = (url: string): PublicClient =>
  createPublicClient({ chain: localChain, transport: http(url, { fetchFn: postJson }), cacheTime: 0 });

function createTestOutbox(extra: Partial<OutboxOptions> = {}, urls: string[] = [proxy.url]): Outbox {
  return createOutbox({
    db,
    clients: urls.map(makeClient),
    account,
    chainId: 31337,
    policy,
    abi: coffeeAbi,
    clock: { now: () => now },
    ...extra,
  });
}

/** Logs that this test's key caused, by its transactions in canonical blocks. */
async function effects(): Promise<number> {
  const logs = await anvil.public.getLogs({ address: emitter, fromBlock: 0n, toBlock: "latest" });
  const senders = await Promise.all(
    logs.map(async (log) => (await anvil.public.getTransaction({ hash: log.transactionHash as Hex })).from),
  );
  return senders.filter((sender) => sender.toLowerCase() === account.address.toLowerCase()).length;
}
const getNonce = (): Promise<number> => anvil.public.getTransactionCount({ address: account.address });
const item = (outbox: Outbox, key: string): OutboxItem => {
  const found = outbox.status(key);
  assert.ok(found);
  return found;
};
const call = (key: string): { key: string; to: Address; data: Hex; gas: bigint } => ({
  key,
  to: emitter,
  data: emit(1, 2),
  gas: 100_000n,
});

/** Ticks and mines until the items have ended; every round is a block and a second. */
async function drive(outbox: Outbox, rounds = 12): Promise<void> {
  for (let i = 0; i < rounds && outbox.pending().length > 0; i += 1) {
    await outbox.tick();
    await anvil.mine();
    now += 1000;
  }
  await outbox.tick();
}

test("a call is mined once and confirmed, and its key identifies it permanently", async () => {
  const outbox = createTestOutbox();
  const first = await outbox.submit({ ...call("a"), context: { job: 7n } });
  assert.equal(first.status, "queued");
  assert.equal((await outbox.submit(call("a"))).id, first.id);
  assert.throws(
    () => outbox.enqueue({ ...call("a"), data: emit(9, 9) }),
    (error) => isQuorateError(error, "OUTBOX_KEY_CONFLICT"),
  );
  await outbox.tick();
  assert.equal(item(outbox, "a").status, "broadcast");
  await anvil.mine();
  await outbox.tick();
  assert.equal(item(outbox, "a").status, "included");
  await anvil.mine(2);
  await outbox.tick();
  assert.equal(item(outbox, "a").status, "mined");
  assert.deepEqual(item(outbox, "a").context, { job: 7n });
  assert.equal((await outbox.submit(call("a"))).status, "mined");
  await drive(outbox);
  assert.equal(await effects(), 1);
  const result = await outbox.wait("a", AbortSignal.timeout(1000));
  assert.equal(result.status, "mined");
  assert.equal(result.receipt?.transactionHash, item(outbox, "a").minedHash);
});

test("tracks costs to the wei, and gives an upper bound for a database that predates cost tracking", async () => {
  const before = await anvil.public.getBalance({ address: account.address });
  const outbox = createTestOutbox();
  await outbox.submit(call("a"));
  await drive(outbox);
  const paid = before - (await anvil.public.getBalance({ address: account.address }));
  assert.ok(paid > 0n);
  assert.deepEqual(readGasCosts(db), [{ at: item(outbox, "a").updatedAt, wei: paid }]);

  db.exec("ALTER TABLE outbox_item DROP COLUMN fee");
  const [atMost] = readGasCosts(db);
  assert.ok(atMost !== undefined && atMost.wei >= paid);
  const later = createTestOutbox();
  await later.submit(call("b"));
  await drive(later);
  assert.equal(item(later, "a").fee, undefined);
  assert.equal(item(later, "b").fee, readGasCosts(db)[1]?.wei);
});

test("run works until aborted and wakes waiters", async () => {
  const outbox = createTestOutbox({
    policy: { ...policy, confirmations: 0, pollIntervalMs: 20 },
    clock: { now: () => Date.now() },
  });
  const abort = new AbortController();
  const running = outbox.run(abort.signal);
  await assert.rejects(outbox.wait("nothing", abort.signal), (error) => isQuorateError(error, "OUTBOX_UNKNOWN_KEY"));
  await outbox.submit(call("a"));
  const waiting = outbox.wait("a", AbortSignal.timeout(10_000));
  while (item(outbox, "a").status !== "broadcast") await new Promise((resolve) => setImmediate(resolve));
  await assert.rejects(outbox.wait("a", AbortSignal.abort(new Error("enough"))), /enough/);
  await anvil.mine();
  assert.equal((await waiting).status, "mined");
  abort.abort();
  await running;
});

test("several calls get consecutive nonces in the order of submission", async () => {
  const outbox = createTestOutbox();
  for (const key of ["a", "b", "c", "d"]) await outbox.submit(call(key));
  await drive(outbox);
  assert.deepEqual(
    ["a", "b", "c", "d"].map((key) => item(outbox, key).nonce),
    [0, 1, 2, 3],
  );
  assert.equal(await effects(), 4);
});

test("an intent commits atomically with the writes beside it", () => {
  const outbox = createTestOutbox();
  assert.throws(() =>
    inTransaction(db, () => {
      outbox.enqueue(call("a"));
      throw new Error("journal refused");
    }),
  );
  assert.equal(outbox.status("a"), undefined);
  inTransaction(db, () => outbox.enqueue(call("a")));
  assert.equal(item(outbox, "a").status, "queued");
});

test("after a lost reply, the same transaction is resent and takes effect once", async () => {
  const outbox = createTestOutbox();
  proxy.add({ do: "lose-reply", method: "eth_sendRawTransaction", times: 2 });
  await outbox.submit(call("a"));
  await outbox.tick();
  assert.equal(item(outbox, "a").status, "broadcast");
  now += 6000;
  await outbox.tick();
  await drive(outbox);
  assert.equal(item(outbox, "a").status, "mined");
  assert.equal(item(outbox, "a").hashes.length, 1);
  assert.equal(proxy.struck.get("lose-reply"), 2);
  assert.equal(await effects(), 1);
});

test("resends a transaction that was dropped or lost with the mempool", async () => {
  const outbox = createTestOutbox();
  await outbox.submit(call("a"));
  await outbox.tick();
  await anvil.rpc("anvil_dropTransaction", item(outbox, "a").hashes[0]);
  await anvil.mine(3);
  assert.equal(await getNonce(), 0);
  await drive(outbox);
  assert.equal(item(outbox, "a").status, "mined");
  assert.equal(await effects(), 1);
});

test("a clock set back stops neither resending nor fee bumps, which happen once per interval", async () => {
  const outbox = createTestOutbox();
  await outbox.submit(call("a"));
  await outbox.tick();
  now -= 3_600_000;
  await anvil.rpc("anvil_dropAllTransactions");
  await outbox.tick();
  assert.equal(item(outbox, "a").hashes.length, 2);
  await outbox.tick();
  now += 1_000;
  await outbox.tick();
  assert.equal(item(outbox, "a").hashes.length, 2);
  await drive(outbox);
  assert.equal(item(outbox, "a").status, "mined");
  assert.equal(await effects(), 1);
});

test("the waiting call that expires first gets the next nonce", async () => {
  const outbox = createTestOutbox();
  const { timestamp } = await anvil.public.getBlock();
  await outbox.submit(call("any"));
  await outbox.submit({ ...call("late"), validUntil: Number(timestamp) + 9_000 });
  await outbox.submit({ ...call("soon"), validUntil: Number(timestamp) + 5_000 });
  await outbox.tick();
  assert.deepEqual(
    ["soon", "late", "any"].map((key) => item(outbox, key).nonce),
    [0, 1, 2],
  );
  await drive(outbox);
});

test("a call can be withdrawn until it's signed", async () => {
  const outbox = createTestOutbox();
  await outbox.submit(call("a"));
  await outbox.submit(call("b"));
  const waiting = outbox.wait("a", AbortSignal.timeout(10_000));
  assert.equal(outbox.drop("a"), true);
  assert.equal((await waiting).reason?.code, "DROPPED");
  await outbox.tick();
  assert.equal(outbox.drop("b"), false);
  assert.equal(outbox.drop("nothing"), false);
  await drive(outbox);
  assert.equal(item(outbox, "a").status, "abandoned");
  assert.equal(item(outbox, "b").status, "mined");
  assert.equal(await effects(), 1);
});

test("queries several calls concurrently, and the priority fee once", async () => {
  const client = makeClient(anvil.url);
  const asked: string[] = [];
  const together = new Map<string, { count: number; all: PromiseWithResolvers<void> }>();
  const node = {
    ...client,
    request: async (args: { method: string }, options: unknown) => {
      asked.push(args.method);
      // Neither is answered before it was asked for each of the three calls.
      if (args.method === "eth_estimateGas" || args.method === "eth_sendRawTransaction") {
        const group = together.get(args.method) ?? { count: 0, all: Promise.withResolvers<void>() };
        together.set(args.method, group);
        group.count += 1;
        if (group.count === 3) group.all.resolve();
        await group.all.promise;
      }
      return (client.request as (args: unknown, options: unknown) => Promise<unknown>)(args, options);
    },
  } as unknown as PublicClient;
  const outbox = createTestOutbox({ clients: [node] });
  for (const key of ["a", "b", "c"]) await outbox.submit({ key, to: emitter, data: emit(1, 2) });
  await outbox.tick();
  assert.deepEqual(
    ["a", "b", "c"].map((key) => [item(outbox, key).nonce, item(outbox, key).status]),
    [0, 1, 2].map((nonce) => [nonce, "broadcast"]),
  );
  assert.equal(asked.filter((method) => method === "eth_maxPriorityFeePerGas").length, 1);
  await anvil.mine();
  assert.equal(await effects(), 3);
});

test("resends on the next pass if the endpoint drops out-of-order transactions", async () => {
  const client = makeClient(anvil.url);
  let refusals = 1;
  const node = {
    ...client,
    request: async (args: { method: string }, options: unknown) => {
      if (args.method === "eth_sendRawTransaction" && refusals-- > 0)
        throw Object.assign(new Error("Nonce too high. Expected nonce to be 0 but got 1."), { code: -32_000 });
      return (client.request as (args: unknown, options: unknown) => Promise<unknown>)(args, options);
    },
  } as unknown as PublicClient;
  const outbox = createTestOutbox({ clients: [node] });
  await outbox.submit(call("a"));
  await outbox.tick();
  await outbox.tick();
  await anvil.mine();
  assert.equal(await effects(), 1);
});

test("a transaction dropped by a reorg still takes effect once", async () => {
  const outbox = createTestOutbox();
  await outbox.submit(call("a"));
  await outbox.tick();
  await anvil.mine();
  await outbox.tick();
  assert.equal(item(outbox, "a").status, "included");
  await anvil.rpc("anvil_reorg", 1, []);
  await anvil.rpc("anvil_dropAllTransactions");
  await outbox.tick();
  assert.equal(item(outbox, "a").status, "broadcast");
  assert.equal(item(outbox, "a").minedHash, undefined);
  await drive(outbox);
  assert.equal(item(outbox, "a").status, "mined");
  assert.equal(await effects(), 1);
});

test("a rise of the base fee leads to replacements within the cap; whichever is mined counts", async () => {
  const outbox = createTestOutbox();
  await outbox.submit(call("a"));
  await outbox.tick();
  await anvil.rpc("anvil_setNextBlockBaseFeePerGas", `0x${parseGwei("60").toString(16)}`);
  await anvil.mine();
  await outbox.tick();
  assert.equal(item(outbox, "a").status, "broadcast");
  now += 21_000;
  await anvil.rpc("anvil_setNextBlockBaseFeePerGas", `0x${parseGwei("60").toString(16)}`);
  await outbox.tick();
  assert.equal(item(outbox, "a").hashes.length, 2);
  await anvil.rpc("anvil_setNextBlockBaseFeePerGas", `0x${parseGwei("60").toString(16)}`);
  await anvil.mine();
  await drive(outbox);
  assert.equal(item(outbox, "a").status, "mined");
  assert.equal(item(outbox, "a").minedHash, item(outbox, "a").hashes[1]);
  assert.equal(await effects(), 1);
});

test("an older transaction that is mined after a replacement was signed counts as well", async () => {
  const outbox = createTestOutbox();
  await outbox.submit(call("a"));
  await outbox.tick();
  // The replacement never arrives, the first one is mined.
  proxy.add({ do: "drop", method: "eth_sendRawTransaction" });
  now += 21_000;
  await outbox.tick();
  const { hashes } = item(outbox, "a");
  assert.equal(hashes.length, 2);
  await drive(outbox);
  assert.equal(item(outbox, "a").status, "mined");
  assert.equal(item(outbox, "a").minedHash, hashes[0]);
  assert.equal(await effects(), 1);
});

test("above the fee cap nothing is signed, the item says why, and goes on when fees fall", async () => {
  const outbox = createTestOutbox({ policy: { ...policy, maxFeeCap: 1000n } });
  await outbox.submit(call("a"));
  await outbox.tick();
  assert.equal(item(outbox, "a").problem?.code, "FEE_CAP_REACHED");
  assert.equal(item(outbox, "a").hashes.length, 0);
  const generous = createTestOutbox();
  await drive(generous);
  assert.equal(item(generous, "a").status, "mined");
  assert.equal(item(generous, "a").problem, undefined);
});

test("cancels an expired call, so that later nonces aren't blocked", async () => {
  const outbox = createTestOutbox();
  const { timestamp } = await anvil.public.getBlock();
  proxy.add({ do: "lose-reply", method: "eth_sendRawTransaction", times: 1 });
  await outbox.submit({ ...call("a"), validUntil: Number(timestamp) + 100 });
  await outbox.tick();
  await anvil.rpc("anvil_dropAllTransactions");
  await outbox.submit(call("b"));
  await anvil.rpc("evm_increaseTime", 200);
  await anvil.mine();
  await drive(outbox);
  assert.equal(item(outbox, "a").status, "abandoned");
  assert.equal(item(outbox, "a").reason?.code, "EXPIRED");
  assert.equal(item(outbox, "b").status, "mined");
  assert.equal(await effects(), 1);
  await outbox.submit({ ...call("late"), validUntil: Number(timestamp) });
  await outbox.tick();
  assert.equal(item(outbox, "late").status, "abandoned");
  assert.equal(item(outbox, "late").nonce, undefined);
});

for (const name of ["polygon", "arbitrum"]) {
  test(`under the rules of ${name}, an expired call is canceled and the next one is mined`, async (t) => {
    const node = await startLimitedNode({}, withChainRules(anvil.url, chainOf(name) as ChainProfile));
    t.after(() => node.close());
    const outbox = createTestOutbox({}, [node.url]);
    const { timestamp } = await anvil.public.getBlock();
    await outbox.submit({ ...call("a"), validUntil: Number(timestamp) + 100 });
    await outbox.tick();
    assert.equal(item(outbox, "a").status, "broadcast");
    await anvil.rpc("anvil_dropAllTransactions");
    await outbox.submit(call("b"));
    await anvil.rpc("evm_increaseTime", 200);
    await anvil.mine();
    await drive(outbox);
    assert.deepEqual([item(outbox, "a").reason?.code, item(outbox, "b").status], ["EXPIRED", "mined"]);
    assert.equal(await effects(), 1);
  });
}

test("a call stays open until its confirmations have taken their time, however fast blocks come", async () => {
  const outbox = createTestOutbox({ policy: { ...policy, confirmationSeconds: 600 } });
  await outbox.submit(call("a"));
  await drive(outbox);
  assert.equal(item(outbox, "a").status, "included");
  await anvil.rpc("evm_increaseTime", 600);
  await drive(outbox);
  assert.equal(item(outbox, "a").status, "mined");
});

test("a call mined in time counts, even if the outbox learns of it after the deadline", async () => {
  const outbox = createTestOutbox();
  const { timestamp } = await anvil.public.getBlock();
  await outbox.submit({ ...call("a"), validUntil: Number(timestamp) + 100 });
  await outbox.tick();
  await anvil.mine();
  await anvil.rpc("evm_increaseTime", 500);
  await anvil.mine(3);
  await drive(outbox);
  assert.equal(item(outbox, "a").status, "mined");
  assert.equal(item(outbox, "a").hashes.length, 1);
});

test("a reverted transaction ends with the contract's error by name", async () => {
  const outbox = createTestOutbox();
  await outbox.submit({ ...call("a"), to: reverter });
  await drive(outbox);
  assert.equal(item(outbox, "a").status, "reverted");
  assert.equal(item(outbox, "a").reason?.errorName, "Coffee");
  assert.equal((await outbox.wait("a", AbortSignal.timeout(1000))).receipt?.status, "reverted");
});

test("a simulation that reverts costs nothing and names the error; an endpoint that fails is not a revert", async () => {
  const outbox = createTestOutbox();
  await outbox.submit({ ...call("a"), to: reverter, simulate: true });
  await outbox.submit({ key: "b", to: reverter, data: "0x01" });
  for (let i = 0; i < 4; i += 1) await outbox.tick();
  for (const key of ["a", "b"]) {
    assert.equal(item(outbox, key).status, "abandoned");
    assert.equal(item(outbox, key).reason?.code, "SIMULATION_REVERTED");
    assert.equal(item(outbox, key).reason?.errorName, "Coffee");
  }
  assert.equal(await getNonce(), 0);
  proxy.add({ do: "drop", method: /eth_call|eth_estimateGas/, times: 8 });
  await outbox.submit({ ...call("c"), simulate: true });
  for (let i = 0; i < 9; i += 1) await outbox.tick();
  await drive(outbox);
  assert.equal(item(outbox, "c").status, "mined");
});

test("gas is estimated when it is not given", async () => {
  const outbox = createTestOutbox();
  await outbox.submit({ key: "a", to: emitter, data: emit(3, 4) });
  await drive(outbox);
  assert.equal(item(outbox, "a").status, "mined");
  assert.ok((item(outbox, "a").gasUsed ?? 0n) < 30_000n);
});

test("without funds the transaction waits and says so, then continues once funded", async () => {
  await anvil.rpc("anvil_setBalance", account.address, "0x0");
  const outbox = createTestOutbox();
  await outbox.submit(call("a"));
  await outbox.tick();
  assert.equal(item(outbox, "a").problem?.code, "INSUFFICIENT_FUNDS");
  await anvil.rpc("anvil_setBalance", account.address, "0x56bc75e2d63100000");
  now += 6000;
  await drive(outbox);
  assert.equal(item(outbox, "a").status, "mined");
  assert.equal(item(outbox, "a").problem, undefined);
});

test("a call that was mined during a long stop isn't sent again when its receipt is pruned", async (t) => {
  const stopped = createTestOutbox();
  await stopped.submit(call("a"));
  await stopped.tick();
  await anvil.rpc("anvil_mine", 10);
  now += 35 * 86_400_000;

  const node = await startLimitedNode({ keepsIndex: 5 }, (method, params) => anvil.rpc(method, ...params));
  t.after(() => node.close());
  await drive(createTestOutbox({}, [node.url]));

  const { status, reason } = item(stopped, "a");
  assert.deepEqual([status, reason?.code, await effects()], ["abandoned", "OUTCOME_UNKNOWN", 1]);
});

test("if another program uses the nonce, the call gets a new one once every endpoint reports that as final", async () => {
  const outbox = createTestOutbox();
  proxy.add({ do: "drop", method: "eth_sendRawTransaction", times: 1 });
  await outbox.submit(call("a"));
  await outbox.tick();
  await anvil.wallet.sendTransaction({
    account,
    chain: localChain,
    to: account.address,
    value: 1n,
    nonce: 0,
    gas: 21_000n,
  });
  await anvil.mine();
  await outbox.tick();
  assert.equal(item(outbox, "a").nonce, 0);
  await anvil.mine(3);
  for (let i = 0; i < 4; i += 1) await outbox.tick();
  await drive(outbox);
  assert.equal(item(outbox, "a").status, "mined");
  assert.equal(item(outbox, "a").nonce, 1);
  assert.equal(await effects(), 1);
});

test("an unknown pending transaction of the key is outbid", async () => {
  await anvil.wallet.sendTransaction({
    account,
    chain: localChain,
    to: account.address,
    value: 1n,
    nonce: 0,
    gas: 21_000n,
    maxFeePerGas: parseGwei("9"),
    maxPriorityFeePerGas: parseGwei("3"),
  });
  const outbox = createTestOutbox();
  await outbox.submit(call("a"));
  const accepted = async (): Promise<boolean> =>
    (await anvil.rpc("eth_getTransactionByHash", item(outbox, "a").hashes.at(-1))) !== null;
  for (let i = 0; i < 20 && !(item(outbox, "a").hashes.length > 0 && (await accepted())); i += 1) {
    await outbox.tick();
    now += 6000;
  }
  assert.equal(await accepted(), true);
  await drive(outbox);
  assert.equal(item(outbox, "a").status, "mined");
  assert.equal(item(outbox, "a").nonce, 0);
  assert.equal(await effects(), 1);
});

test("a restarted outbox resumes from its stored state", async () => {
  const first = createTestOutbox();
  await first.submit(call("a"));
  await first.tick();
  db.close();
  db = openDatabase(join(directory, "state.db"));
  const second = createTestOutbox();
  assert.equal(item(second, "a").status, "broadcast");
  await drive(second);
  assert.equal(item(second, "a").status, "mined");
  assert.equal(item(second, "a").hashes.length, 1);
  assert.equal(await effects(), 1);
});

test("one endpoint that hangs and one of another chain do not stop the outbox", async () => {
  const hung = await startFaultProxy({ target: anvil.url });
  const foreign = await startFaultProxy({ target: anvil.url });
  hung.add({ do: "hang" });
  foreign.add({ do: "rewrite", method: "eth_chainId", result: () => "0x1" });
  try {
    const impatient = { ...policy, agreement: 1, requestTimeoutMs: 2_000 };
    const outbox = createTestOutbox({ policy: impatient }, [hung.url, foreign.url, proxy.url]);
    await outbox.submit(call("a"));
    await drive(outbox);
    assert.equal(item(outbox, "a").status, "mined");
    assert.equal(foreign.seen.filter((request) => request.method === "eth_sendRawTransaction").length, 0);
  } finally {
    await hung.close();
    await foreign.close();
  }
});

test("one of three endpoints that fakes a failure neither ends nor delays an item", async () => {
  const liar = await startFaultProxy({ target: anvil.url });
  const later = "0xffff00";
  liar.add({
    do: "rewrite",
    method: "eth_getTransactionReceipt",
    result: (_, { params: [transactionHash] }) => ({
      transactionHash,
      blockNumber: later,
      blockHash: `0x${"11".repeat(32)}`,
      status: "0x0",
      gasUsed: "0x1",
    }),
  });
  liar.add({ do: "rewrite", method: "eth_getTransactionCount", result: () => "0x9" });
  liar.add({
    do: "rewrite",
    method: "eth_getBlockByNumber",
    result: (block) => ({ ...(block as object), number: "0xffffff" }),
  });
  liar.add({ do: "refuse", method: "eth_sendRawTransaction", message: "already known" });
  try {
    const outbox = createTestOutbox({}, [liar.url, proxy.url, anvil.url]);
    await outbox.submit(call("a"));
    proxy.add({ do: "drop", method: "eth_getTransactionReceipt" });
    await drive(outbox, 6);
    assert.equal(item(outbox, "a").status, "included");
    proxy.heal();
    await drive(outbox);
    assert.equal(item(outbox, "a").status, "mined");
    assert.equal(item(outbox, "a").nonce, 0);
    assert.equal(await effects(), 1);
  } finally {
    await liar.close();
  }
});
