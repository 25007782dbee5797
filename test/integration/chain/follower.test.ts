import assert from "node:assert/strict";
import { DatabaseSync } from "node:sqlite";
import { afterEach, beforeEach, test } from "node:test";
import {
  type Batch,
  bloomOf,
  createFollower,
  type FollowedBlock,
  type Follower,
  type FollowerOptions,
  headerHash,
  memoryStore,
  type RpcHeader,
  viemBlockSource,
} from "@quorate/chain/internal";
import { sqliteStore } from "@quorate/chain/sqlite";
import { isQuorateError } from "@quorate/core";
import { emptyLogs, type FaultProxy, seededRandom, startFaultProxy } from "@quorate/testkit";
import { type Address, getAddress, type Hex } from "viem";
import { type Anvil, deploy, emit, emitterDeployment, startAnvil } from "./anvil.ts";

let anvil: Anvil;
let emitter: Address;
const proxies: FaultProxy[] = [];

// Followers read from the first block, so each test gets its own short chain.
beforeEach(async () => {
  anvil = await startAnvil();
  emitter = await deploy(anvil, emitterDeployment);
});
afterEach(async () => {
  for (const proxy of proxies.splice(0)) await proxy.close();
  await anvil.stop();
});

const SEED = 19;

async function proxied(): Promise<FaultProxy> {
  const proxy = await startFaultProxy({ target: anvil.url, random: seededRandom(SEED).next });
  proxies.push(proxy);
  return proxy;
}

async function emitNow(count: number): Promise<void> {
  for (let i = 0; i < count; i += 1) {
    await anvil.wallet.sendTransaction({
      to: emitter,
      data: emit(i, i),
      gas: 100_000n,
      account: anvil.wallet.account ?? null,
      chain: anvil.public.chain ?? null,
    });
  }
}

/** Blocks that a consumer holds, by its own rollbacks. */
function consumer(): { blocks: FollowedBlock[]; onBatch: (batch: Batch) => void; rollbacks: number } {
  const held = {
    blocks: [] as FollowedBlock[],
    rollbacks: 0,
    onBatch(batch: Batch): void {
      const { rollback } = batch;
      if (rollback !== undefined) {
        held.rollbacks += 1;
        held.blocks = held.blocks.filter((block) => block.number <= rollback.toBlock);
      }
      for (const block of batch.blocks) {
        assert.equal(block.number, held.blocks.length);
        held.blocks.push(block);
      }
    },
  };
  return held;
}

function createTestFollower(
  urls: string[],
  onBatch: (batch: Batch) => void,
  extra: Partial<FollowerOptions<undefined>> = {},
): Follower {
  return createFollower<undefined>({
    sources: urls.map((url) => viemBlockSource(url)),
    store: memoryStore(),
    filter: { address: emitter },
    chainId: 31337,
    fromBlock: 0,
    confirmations: 4,
    pollIntervalMs: 10,
    maxPollIntervalMs: 100,
    requestTimeoutMs: 500,
    onBatch,
    ...extra,
  });
}

/** Reads the chain independently, from each block's receipts. */
async function truth(): Promise<{ hash: Hex; logs: string[] }[]> {
  const height = Number(await anvil.public.getBlockNumber());
  const blocks: { hash: Hex; logs: string[] }[] = [];
  for (let number = 0; number <= height; number += 1) {
    const receipts = (await anvil.rpc("eth_getBlockReceipts", `0x${number.toString(16)}`)) as {
      logs: { address: Hex; topics: Hex[]; transactionHash: Hex }[];
    }[];
    const block = await anvil.public.getBlock({ blockNumber: BigInt(number) });
    const logs = receipts.flatMap((receipt) =>
      receipt.logs
        .filter((log) => getAddress(log.address) === getAddress(emitter))
        .map((log) => `${log.transactionHash}/${log.topics[0]}`),
    );
    blocks.push({ hash: block.hash, logs });
  }
  return blocks;
}
const heldView = (blocks: FollowedBlock[]): { hash: Hex; logs: string[] }[] =>
  blocks.map(({ hash, logs }) => ({ hash, logs: logs.map((log) => `${log.transactionHash}/${log.topics[0]}`) }));
const signal = (): AbortSignal => AbortSignal.timeout(30_000);

test("anvil's header hashes and blooms are recomputed exactly", async () => {
  await emitNow(2);
  await anvil.mine();
  const block = (await anvil.rpc("eth_getBlockByNumber", "latest", false)) as RpcHeader;
  assert.equal(headerHash(block), block.hash);
  const receipts = (await anvil.rpc("eth_getBlockReceipts", "latest")) as { logs: { address: Hex; topics: Hex[] }[] }[];
  assert.equal(bloomOf(receipts.flatMap((receipt) => receipt.logs)), block.logsBloom);
  assert.notEqual(BigInt(block.logsBloom), 0n);
  assert.equal((await viemBlockSource(anvil.url, { verifyHeaders: "require" }).latest()).verified, true);
  assert.notEqual(headerHash({ ...block, timestamp: "0x1" }), block.hash);
});

test("a forged field of a header is refused once hashes can be recomputed", async () => {
  await emitNow(1);
  await anvil.mine();
  const proxy = await proxied();
  const source = viemBlockSource(proxy.url);
  await source.latest();
  proxy.add({
    do: "rewrite",
    method: "eth_getBlockByNumber",
    result: (block) => ({ ...(block as object), logsBloom: `0x${"00".repeat(256)}` }),
  });
  await assert.rejects(source.latest(), (error) => isQuorateError(error, "SOURCE_LIED"));
});

test("follows the chain through reorgs that replace and drop transactions", async () => {
  const held = consumer();
  const follower = createTestFollower([anvil.url], held.onBatch);
  for (let round = 0; round < 4; round += 1) {
    await emitNow(3);
    await anvil.mine(1 + round);
    await emitNow(1);
    await anvil.mine(2);
    await follower.sync(signal());
    assert.deepEqual(heldView(held.blocks), await truth());
    await anvil.rpc("anvil_reorg", 2 + round, []);
    await follower.sync(signal());
    assert.deepEqual(heldView(held.blocks), await truth());
  }
  assert.equal(held.rollbacks, 4);
});

test("loses and duplicates nothing when an endpoint omits logs, drops, delays and rate-limits", async () => {
  const proxy = await proxied();
  const held = consumer();
  const follower = createTestFollower([proxy.url], held.onBatch);
  // The order of calls varies, so the follower might avoid every lie by chance.
  proxy.add({ ...emptyLogs, times: 1 });
  proxy.add({ ...emptyLogs, chance: 0.6 });
  proxy.add({ do: "drop", chance: 0.05 });
  proxy.add({ do: "delay", ms: 5, chance: 0.1 });
  for (let round = 0; round < 6; round += 1) {
    // Each refusal costs a second's rest, and lowers the rate.
    if (round % 2 === 0) proxy.add({ do: "refuse", httpStatus: 429, times: 1 });
    await emitNow(2);
    await anvil.mine(2);
    if (round % 2 === 1) await anvil.rpc("anvil_reorg", 3, []);
    await follower.sync(signal());
  }
  proxy.heal();
  await anvil.mine();
  const status = await follower.sync(signal());
  assert.deepEqual(heldView(held.blocks), await truth());
  assert.ok((proxy.struck.get("rewrite") ?? 0) > 0);
  assert.equal(proxy.struck.get("refuse"), 3);
  assert.ok(status.counters.omissions > 0);
});

test("reports a restarted local chain and leaves the stored state untouched", async () => {
  const first = await startAnvil();
  const second = await startAnvil("--timestamp", "1600000000");
  const proxy = await startFaultProxy({ target: first.url });
  try {
    await first.mine(5);
    await second.mine(9);
    const db = new DatabaseSync(":memory:");
    const make = (): Follower =>
      createFollower({
        sources: [viemBlockSource(proxy.url)],
        store: sqliteStore(db),
        filter: { address: emitter },
        chainId: 31337,
        fromBlock: 0,
        pollIntervalMs: 10,
        onBatch: () => {},
      });
    const follower = make();
    await follower.sync(signal());
    const before = await sqliteStore(db).load();
    proxy.retarget(second.url);
    await assert.rejects(follower.sync(signal()), (error) => isQuorateError(error, "CHAIN_RESET"));
    await assert.rejects(make().sync(signal()), (error) => isQuorateError(error, "CHAIN_RESET"));
    assert.deepEqual(await sqliteStore(db).load(), before);
  } finally {
    await proxy.close();
    await first.stop();
    await second.stop();
  }
});
