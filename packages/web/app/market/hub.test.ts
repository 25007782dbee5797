import "fake-indexeddb/auto";
import assert from "node:assert/strict";
import { afterEach, describe, test } from "node:test";
import { type BlockHeader, type BlockSource, bloomOf, type RawLog } from "@quorate/chain/internal";
import { testAddress, testHash } from "@quorate/testkit";
import { followerStore, type HistoryOrigin, historySetting } from "../data/follower-store.ts";
import { readSetting } from "../data/settings.ts";
import { holdAttention } from "../lib/attention.ts";
import { whenChainIsBack } from "../lib/chain-is-back.ts";
import { type HubOptions, type HubState, MarketHub } from "./hub.ts";
import { BEGIN, jobLog, markets, opened } from "./testing.ts";

/** A chain that grows, with a deposit in every tenth block. */
class Chain {
  height: number;
  /** Blocks from this number on are those of another fork. */
  forkedAt = Number.POSITIVE_INFINITY;

  constructor(height: number) {
    this.height = height;
  }

  #hash(number: number) {
    return testHash(number >= this.forkedAt ? 1_000_000 + number : number);
  }

  header(number: number): BlockHeader | undefined {
    if (number > this.height) return undefined;
    const [hash, parentHash] = [this.#hash(number), this.#hash(number - 1)];
    const logsBloom = bloomOf(this.logs(number, number));
    return { number, hash, parentHash, timestamp: BEGIN + number * 10, logsBloom, verified: true };
  }

  logs(from: number, to: number): RawLog[] {
    const logs: RawLog[] = [];
    for (let number = from; number <= Math.min(to, this.height); number++) {
      if (number % 10 !== 0 || number >= this.forkedAt) continue;
      const account = testAddress(number);
      const deposit = { account, token: testAddress(1), payer: account, amount: 1n };
      const { timestamp: _, ...log } = jobLog("Deposited", deposit, number);
      logs.push({ ...log, blockHash: this.#hash(number) });
    }
    return logs;
  }

  source(name: string, changes: Partial<BlockSource> = {}): BlockSource {
    const at = async (number: number): Promise<BlockHeader | undefined> => this.header(number);
    return {
      name,
      chainId: async () => 31_337,
      latest: async () => this.header(this.height) as BlockHeader,
      header: async (reference) =>
        typeof reference === "number"
          ? at(reference)
          : Array.from({ length: this.height + 1 }, (_, n) => this.header(n)).find(
              (header) => header?.hash === reference,
            ),
      headers: async (from, to) =>
        (await Promise.all(Array.from({ length: to - from + 1 }, (_, n) => at(from + n)))).filter(
          (header) => header !== undefined,
        ),
      logs: async (hash) => this.logs(0, this.height).filter(({ blockHash }) => blockHash === hash),
      logsRange: async (from, to) => this.logs(from, to),
      allLogs: async (hash) => this.logs(0, this.height).filter(({ blockHash }) => blockHash === hash),
      ...changes,
    };
  }
}

const hubs: MarketHub[] = [];
let networks = 0;

/** Settings of a network that this browser has not seen. */
function network(chain: Chain, changes: Partial<HubOptions> = {}): HubOptions {
  return {
    key: `network-${++networks}`,
    chainId: 31_337,
    ...markets,
    fromBlock: 1,
    confirmations: 1,
    firstVisitBlocks: 50,
    sources: [chain.source("node.example")],
    clients: {} as HubOptions["clients"],
    ...changes,
  };
}

/** Opens a tab. */
function open(options: HubOptions): MarketHub {
  const hub = new MarketHub(options);
  hubs.push(hub);
  hub.start();
  return hub;
}

/** Waits for a state of a tab. */
async function until(hub: MarketHub, holds: (state: HubState) => boolean): Promise<HubState> {
  return await new Promise((resolve, reject) => {
    const timer = setTimeout(
      () => reject(new Error(`it came to ${JSON.stringify({ ...hub.state(), model: 0 })}`)),
      20_000,
    );
    const look = (): void => {
      if (!holds(hub.state())) return;
      clearTimeout(timer);
      leave();
      resolve(hub.state());
    };
    const leave = hub.subscribe(look);
    look();
  });
}

/** Blocks of the deposits that a tab knows. */
const known = ({ model }: HubState): readonly number[] => model.movements.map(({ at }) => (at - BEGIN) / 10);
const upTo = (height: number) => (state: HubState) => state.isCurrent && state.cursor === height;
const tens = (from: number, to: number): readonly number[] =>
  Array.from({ length: Math.floor((to - from) / 10) + 1 }, (_, n) => from + 10 * n);

// Without this, the tabs would go idle once the process is ten seconds old.
holdAttention();

afterEach(() => {
  for (const hub of hubs.splice(0)) hub.stop();
});

describe("a tab follows the market", () => {
  test("from the newest blocks of a first visit on, and goes on where it was", async () => {
    const chain = new Chain(200);
    const options = network(chain);
    const first = open(options);
    const state = await until(first, upTo(200));
    assert.deepEqual([state.since, known(state)], [150, tens(150, 200)]);
    first.stop();
    chain.height = 320;
    const again = await until(open(options), upTo(320));
    assert.deepEqual([again.since, known(again)], [150, tens(150, 320)]);
  });

  test("and rolls back after a reorg", async () => {
    const chain = new Chain(200);
    const hub = open(network(chain));
    await until(hub, upTo(200));
    chain.forkedAt = 185;
    chain.height = 203;
    assert.deepEqual(known(await until(hub, upTo(203))), tens(150, 184));
  });

  test("and tells another one, which takes over when it is closed", async () => {
    const chain = new Chain(120);
    const options = network(chain);
    const [one, two] = [open(options), open(options)];
    await until(one, upTo(120));
    assert.deepEqual(known(await until(two, upTo(120))), tens(70, 120));
    one.stop();
    chain.height = 140;
    assert.deepEqual(known(await until(two, upTo(140))), tens(70, 140));
  });

  test("and takes over from a hidden tab that still answers", async (t) => {
    const options = network(new Chain(120));
    const name = `quorate/follow/${options.key}`;
    const replaced = assert.rejects(navigator.locks.request(name, () => new Promise(() => {})));

    const hidden = new BroadcastChannel(name);
    t.after(() => hidden.close());
    hidden.onmessage = () => hidden.postMessage({ kind: "status", cursor: -1, isHidden: true });

    assert.deepEqual(known(await until(open(options), upTo(120))), tens(70, 120));
    await replaced;
  });

  test("and leads again once the tab that replaced it is gone", async () => {
    const chain = new Chain(120);
    const options = network(chain);
    const hub = open(options);
    await until(hub, upTo(120));

    await navigator.locks.request(`quorate/follow/${options.key}`, { steal: true }, async () => {});
    chain.height = 140;
    const state = await until(hub, upTo(140));
    assert.deepEqual([known(state), state.problem], [tens(70, 140), undefined]);
  });

  test("and can't write over what its successor has stored", async (t) => {
    const options = network(new Chain(120));
    const onOvertaken = t.mock.fn();
    const stale = followerStore(options.key, onOvertaken);
    await stale.load();
    await until(open(options), upTo(120));

    await assert.rejects(
      stale.commit({ append: [], pruneBelow: 0 }, async () => {}),
      /Another tab/,
    );
    assert.equal(onOvertaken.mock.callCount(), 1);
  });

  test("and reports an unreachable RPC endpoint while it waits", async () => {
    const chain = new Chain(60);
    let isDown = true;
    const node = chain.source("node.example", {
      latest: async () => {
        if (isDown) throw new Error("no route to the node");
        return chain.header(chain.height) as BlockHeader;
      },
    });
    const hub = open(network(chain, { sources: [node] }));
    const { problem } = await until(hub, (state) => state.problem !== undefined);
    assert.match(problem?.message ?? "", /no route/);
    isDown = false;
    assert.equal((await until(hub, upTo(60))).problem, undefined);
  });

  test("and reports the end of an outage once, however long it takes to catch up", async (t) => {
    const chain = new Chain(60);
    let isDown = false;
    let slowReads = 0;
    const node = chain.source("node.example", {
      latest: async () => {
        if (isDown) throw new Error("no route to the node");
        return chain.header(chain.height) as BlockHeader;
      },
      logsRange: async (from, to) => {
        if (ends.mock.callCount() > 0 && slowReads++ === 0) await new Promise((done) => setTimeout(done, 1_300));
        return chain.logs(from, to);
      },
    });
    const ends = t.mock.fn();
    t.after(whenChainIsBack(ends));
    const hub = open(network(chain, { sources: [node] }));
    await until(hub, upTo(60));
    isDown = true;
    await until(hub, (state) => state.problem !== undefined);
    chain.height = 3_000;
    isDown = false;
    await until(hub, upTo(3_000));
    assert.ok(slowReads > 0);
    assert.equal(ends.mock.callCount(), 1);
  });
});

describe("a visitor who returns after the endpoint has pruned the gap", () => {
  const [ended, abandoned] = [testHash(0xe), testHash(0xa)];
  const NO_PROGRESS = {
    committed: 0,
    declined: 0,
    opened: 0,
    used: 0,
    lastCommitAt: 0,
    lastDeclineAt: 0,
    bySet: false,
  };
  const readContract = async ({ functionName, args: [jobId] }: { functionName: string; args: readonly string[] }) => {
    if (functionName !== "jobState") return testHash(1);
    return jobId === ended ? { phase: 2 } : { ...NO_PROGRESS, phase: 1, openedAt: BEGIN + 1_820, committed: 0b10 };
  };

  for (const kind of ["refuses", "answers with an empty list"]) {
    test(`gets the current market, and is told what's missing, if it ${kind}`, async () => {
      const chain = new Chain(200);
      const deposits = chain.logs.bind(chain);
      const openings = [opened(ended, 181), opened(abandoned, 182)];
      chain.logs = (from, to) => [
        ...deposits(from, to),
        ...openings.filter(({ blockNumber }) => blockNumber >= from && blockNumber <= to),
      ];

      const logsRange = async (from: number, to: number) => {
        if (from > chain.height - 100) return chain.logs(from, to);
        return kind === "refuses" ? Promise.reject(Object.assign(new Error("pruned"), { code: 4444 })) : [];
      };
      const clients = { jobs: { public: { readContract } } } as unknown as HubOptions["clients"];
      const options = network(chain, { sources: [chain.source("node.example", { logsRange })], clients });
      const first = open(options);
      assert.equal((await until(first, upTo(200))).model.jobs.size, 2);
      first.stop();

      chain.height = 5_000;
      for (const tab of ["the one that reads the gap", "a later one"]) {
        const hub = open(options);
        const state = await until(hub, upTo(5_000));
        const { model, missing, problem } = state;
        hub.stop();

        assert.deepEqual([problem, missing?.to], [undefined, 4_988], tab);
        assert.deepEqual(known(state), [...tens(150, 200), ...tens(4_950, 5_000)]);
        assert.deepEqual(
          [...model.jobs].map(([jobId, { facts }]) => [jobId, facts.committed]),
          [[abandoned, [1]]],
        );
      }
    });
  }
});

describe("older history from an index", () => {
  const readOrigin = (options: HubOptions) => readSetting<HistoryOrigin>(historySetting(options.key));

  test("is taken over on a first visit, and when a visit is far behind", async () => {
    const chain = new Chain(200);
    const options = network(chain, { index: chain.source("index.example") });
    const first = open(options);
    const state = await until(first, upTo(200));
    assert.deepEqual([state.since, state.index, known(state)], [1, undefined, tens(10, 200)]);
    const { host, through } = (await readOrigin(options)) ?? {};
    assert.deepEqual([host, through], ["index.example", 149]);
    first.stop();

    chain.height = 400;
    const later = await until(open(options), upTo(400));
    assert.deepEqual([later.since, known(later)], [1, tens(10, 400)]);
    assert.equal((await readOrigin(options))?.through, 349);
  });

  test("is rejected with a reason if it differs from the chain, and the market loads without it", async () => {
    const chain = new Chain(200);
    for (const [index, why] of [
      [
        chain.source("index.example", { logsRange: async () => [] }),
        /reports different events than your RPC endpoints/,
      ],
      [chain.source("index.example", { chainId: () => Promise.reject(new Error("nobody there")) }), /nobody there/],
    ] as const) {
      const options = network(chain, { index });
      const state = await until(open(options), upTo(200));
      assert.deepEqual([state.since, known(state)], [150, tens(150, 200)]);
      assert.equal(state.index?.kind, "refused");
      assert.match(state.index.message, why);
      assert.equal(await readOrigin(options), undefined);
    }
  });

  test("is not asked about a chain that is not the one of the last visit", async () => {
    const chain = new Chain(200);
    const options = network(chain);
    const first = open(options);
    await until(first, upTo(200));
    first.stop();
    const before = await followerStore(options.key).load();
    chain.forkedAt = 190;
    chain.height = 400;
    const state = await until(open({ ...options, index: chain.source("index.example") }), upTo(400));
    assert.match(state.index?.kind === "refused" ? state.index.message : "", /the last block that this browser read/);
    assert.deepEqual([state.since, known(state)], [before?.fromBlock, tens(150, 189)]);
  });
});
