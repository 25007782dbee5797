import assert from "node:assert/strict";
import { test } from "node:test";
import { queryMarketAbi } from "@quorate/abi";
import { type BlockHeader, type BlockSource, chainOf, type RawLog } from "@quorate/chain";
import { silentLogger, untilAborted } from "@quorate/core";
import { testHash, until } from "@quorate/testkit";
import { encodeEventTopics, type PublicClient, zeroAddress } from "viem";
import { stubProver } from "../testing/stub-prover.ts";
import { startS, World } from "../testing/world.ts";
import { createChainReader } from "./chain/chain-reader.ts";
import { createDomain } from "./domain.ts";

test("an idle data provider skips blocks while view calls show no change, and reads them otherwise", async () => {
  using world = await World.start();
  const { dataset, identity, state, clock } = world;
  const { root = 0n } = world.domain.status().datasets[0] ?? {};
  const publishedAt = state.db.prepare("SELECT published_at FROM publication").get()?.published_at as number;
  const known = { locked: 0n, root, publishedAt, revoked: false, fails: false };
  const chain = { height: 1_000, searched: 0, views: known, logs: [] as RawLog[] };
  const header = (number: number): BlockHeader => ({
    number,
    hash: testHash(number + 1),
    parentHash: testHash(number),
    timestamp: startS + number,
    logsBloom: `0x${"ff".repeat(256)}`,
    verified: true,
  });
  const source: BlockSource = {
    name: "ten blocks a question",
    logRange: () => 10,
    chainId: async () => identity.chainId,
    latest: async () => header(chain.height),
    header: async (number) => header(Number(number)),
    headers: async (from, to) => Array.from({ length: to - from + 1 }, (_, index) => header(from + index)),
    logs: async () => [],
    logsRange: async (from, to) => {
      chain.searched += to - from + 1;
      return chain.logs.filter(({ blockNumber }) => blockNumber >= from && blockNumber <= to);
    },
  };
  const readContract = async ({ functionName, blockNumber }: { functionName: string; blockNumber: bigint }) => {
    const { views } = chain;
    if (views.fails || blockNumber !== BigInt(chain.height - 15)) throw new Error("missing trie node");
    if (functionName === "accountOf") return [0n, views.locked];
    return functionName === "rootOf"
      ? [views.publishedAt, 0, views.revoked]
      : [zeroAddress, 0, zeroAddress, views.root];
  };
  const { confirms } = createChainReader([{ readContract } as unknown as PublicClient], identity);
  /** Runs after 1,000 more blocks, and returns the number scanned and the current root. */
  const follow = async (views: Partial<typeof known> = {}, pending: readonly object[] = []) => {
    Object.assign(chain, { height: chain.height + 1_000, searched: 0, views: { ...known, ...views } });
    const domain = createDomain({
      identity,
      state,
      clock,
      signer: world.account,
      prover: stubProver,
      logger: silentLogger,
      sources: [source],
      config: { ...world.config(), chain: chainOf("optimism") },
      reader: { ...world.market.reader(new Map()), confirms },
      outbox: { ...world.outbox, run: untilAborted, pending: () => pending } as never,
    });
    const stop = new AbortController();
    const running = domain.run(stop.signal);
    await until(() => domain.status().caughtUp).finally(() => stop.abort());
    await running;
    return [chain.searched, domain.status().datasets[0]?.root];
  };
  await follow();
  assert.deepEqual(await follow(), [0, root]);
  for (const change of [{ locked: 1n }, { root: 5n }, { publishedAt: publishedAt + 1 }, { fails: true }])
    assert.deepEqual(await follow(change), [985, root]);
  assert.deepEqual(await follow({}, [{}]), [985, root], "a transaction is under way");
  const blockNumber = chain.height + 500;
  chain.logs.push({
    address: identity.market,
    data: "0x",
    blockNumber,
    blockHash: header(blockNumber).hash,
    transactionHash: testHash(1),
    transactionIndex: 0,
    logIndex: 0,
    topics: encodeEventTopics({ abi: queryMarketAbi, eventName: "RootRevoked", args: { dataset, root } }) as never,
  });
  assert.deepEqual(await follow({ revoked: true }), [985, undefined]);
  assert.deepEqual(await follow({ revoked: true, root: 0n }), [0, undefined]);
});
