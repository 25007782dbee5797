import assert from "node:assert/strict";
import { test } from "node:test";
import { recordingLogger } from "@quorate/testkit";
import { numberToHex } from "viem";
import { memoryStore } from "../memory-store.ts";
import { viemBlockSource } from "../sources/viem-source.ts";
import { fakeTime, filter } from "../testing/fake-chain.ts";
import { RpcChain } from "../testing/rpc-chain.ts";
import { ChainWatch } from "./chain-watch.ts";
import { createFollower } from "./follower.ts";
import type { FollowerOptions } from "./options.ts";

function follow(chain: RpcChain, options: Partial<FollowerOptions<undefined>> = {}) {
  const logger = recordingLogger();
  const follower = createFollower<undefined>({
    sources: [viemBlockSource(chain, { name: "node" })],
    store: memoryStore(),
    filter,
    chainId: chain.chainId,
    fromBlock: 1,
    confirmations: 3,
    sparse: true,
    onBatch: () => {},
    logger,
    ...fakeTime(),
    ...options,
  });
  const sync = async () => {
    const { finalTo = 0, warnings = [], blockMs } = await follower.sync(new AbortController().signal);
    const finalAge = chain.getTime(chain.head) - chain.getTime(finalTo);
    return { finalDepth: chain.head - finalTo, finalAge, blockMs, codes: warnings.map(({ code }) => code) };
  };
  const listLogged = (): readonly string[] =>
    logger.entries
      .filter(({ event }) => event === "follower.chain-changed")
      .map(({ fields }) => String(fields.message));
  return { sync, listLogged };
}

test("keeps its finality in time when blocks become faster, looks back further, and says so once", async (t) => {
  const getPace = t.mock.method(ChainWatch.prototype, "getPace");
  const chain = new RpcChain(10);
  chain.mine(40, 2_000);
  const { sync, listLogged } = follow(chain);
  assert.deepEqual(await sync(), { finalDepth: 3, finalAge: 6, blockMs: 2_000, codes: [] });
  assert.deepEqual(getPace.mock.calls.at(-1)?.result, { blockMs: 2_000, tipBlocks: 15 });
  chain.mine(15, 400);
  assert.equal((await sync()).finalAge, 6, "finality doesn't wait for a measurement");
  for (let minute = 0; minute < 2; minute += 1) {
    chain.mine(150, 400);
    const { finalAge, blockMs, codes } = await sync();
    assert.deepEqual([finalAge, blockMs, codes], [6, 400, ["block-time", "short-wait"]]);
  }
  assert.deepEqual(getPace.mock.calls.at(-1)?.result, { blockMs: 400, tipBlocks: 75 });
  assert.equal(listLogged().length, 2);
  assert.match(listLogged()[0] ?? "", /OP Mainnet makes a block every 0.4 s, not every 2 s/);
});

test("keeps headers by their age, too", async () => {
  const chain = new RpcChain(8_453);
  chain.mine(400, 200);
  const store = memoryStore();
  await follow(chain, { store, sparse: false, keepHeaders: 10, keepSeconds: 60 }).sync();
  assert.equal(chain.getTime(chain.head) - ((await store.load())?.tail[0]?.timestamp ?? 0), 59);
});

test("timestamps that claim slow blocks can't reduce the number of confirmations", async () => {
  const chain = new RpcChain(8_453);
  const { sync } = follow(chain, { confirmations: 30 });
  chain.mine(40, 60_000);
  await sync();
  chain.mine(40, 60_000);
  const { finalDepth, codes } = await sync();
  assert.deepEqual([finalDepth, codes], [30, ["block-time"]]);
});

test("says once that it can't check headers with a field that it doesn't know, and keeps following", async () => {
  const chain = new RpcChain(1);
  const { sync, listLogged } = follow(chain);
  chain.mine(5, 12_000);
  assert.deepEqual((await sync()).codes, []);
  chain.mine(2, 12_000, { futureRoot: "0x01", isOpaque: true });
  await sync();
  chain.mine(2, 12_000, { futureRoot: "0x02", isOpaque: true });
  assert.deepEqual((await sync()).codes, ["header-format"]);
  assert.equal(listLogged().length, 1);
  assert.match(listLogged()[0] ?? "", /block 7 from node can't be checked .*unknown fields: futureRoot\)/);
});

test("still checks headers after a first block in another format, and with members that aren't hashed", async () => {
  const chain = new RpcChain(8_453, { isOpaque: true });
  chain.mine(1, 200, { timestampMs: numberToHex(200) });
  chain.mine(1, 200, { timestampMs: numberToHex(400), isOpaque: true });
  const source = viemBlockSource(chain);
  const verified = [await source.header(0), await source.header(1), await source.header(0)].map(
    (each) => each?.verified,
  );
  assert.deepEqual([verified, source.headerWarning?.()], [[false, true, false], undefined]);
  await assert.rejects(source.header(2), { code: "SOURCE_LIED" });
});
