import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { createPublicClient, custom, encodeAbiParameters, fallback, type PublicClient, toEventSelector } from "viem";
import {
  decodeOrigins,
  type EventsRecipe,
  encodeOrigins,
  type OriginRecipe,
  parseOriginRecipe,
} from "../../chain/origins/recipe.ts";
import {
  changeLogs,
  createArchive,
  type Endpoint,
  FINAL_BLOCK,
  getAccount,
  getBlockHash,
  makeTransfer,
  TOKEN,
  TRANSFER,
  toWords,
} from "../../testing/origin-chain.ts";
import { type FetchedOrigin, fetchOrigins } from "./fetch-origins.ts";

const onChain = { version: 1, chainId: 31_337, contract: TOKEN } as const;
const transfers: EventsRecipe = { ...onChain, kind: "events", event: TRANSFER, fromBlock: 10 };
const balances = {
  ...onChain,
  kind: "calls",
  function: "balanceOf(address account) returns (uint256 balance)",
} as const;
const logs = Array.from({ length: 60 }, (_, index) => makeTransfer(10 + 70 * (index >> 1), 0, 0xa0 + index, index));
const archive = createArchive(logs);

async function fetchOne(
  recipe: OriginRecipe,
  ...endpoints: readonly Endpoint[]
): Promise<FetchedOrigin & { text: string }> {
  const transports = endpoints.map((answer) => custom({ request: async (call) => answer(call) }, { retryCount: 0 }));
  const client = createPublicClient({ transport: fallback(transports) }) as PublicClient;
  const [fetched] = await fetchOrigins([recipe], { client });
  assert.ok(fetched);
  return { ...fetched, text: new TextDecoder().decode(fetched.bytes) };
}

const unavailable = (reason: string) => ({ code: "ORIGIN_UNAVAILABLE", details: { reason } });
const fail = (message: string): never => {
  throw Object.assign(new Error(message), { code: -32_000 });
};
const replace =
  (method: string, answer: Endpoint, base: Endpoint = archive): Endpoint =>
  (call) =>
    (call.method === method ? answer : base)(call);

describe("events", () => {
  test("become a CSV file at the latest final block", async () => {
    const chain = createArchive([
      makeTransfer(10, 0, 0xaa, 5),
      makeTransfer(12, 0xaa, 2, 3),
      makeTransfer(5_001, 2, 3, 1),
    ]);
    const { text, origin, description } = await fetchOne(transfers, chain, chain);
    assert.deepEqual(text.split("\n"), [
      "block,transaction,from,to,value",
      `10,${toWords(1)},${getAccount(0)},${getAccount(0xaa)},5`,
      `12,${toWords(2)},${getAccount(0xaa)},${getAccount(2)},3`,
      "",
    ]);
    const pin = { block: FINAL_BLOCK, blockHash: getBlockHash(FINAL_BLOCK) };
    assert.deepEqual(origin, { ...transfers, ...pin, file: "events.csv" });
    assert.match(
      description,
      /from block 10 to block 5000: 2 in all\. That range goes back to the contract's creation/,
    );
    assert.doesNotMatch(description, /Only one/);
    const late = await fetchOne({ ...transfers, fromBlock: 12 }, chain);
    assert.match(late.description, /may have earlier events.* Only one RPC endpoint confirms/);
  });

  test("go back to the contract's creation if one endpoint can tell, and no other contradicts it", async () => {
    const getText = async (answer: Endpoint): Promise<string> =>
      (await fetchOne(transfers, replace("eth_getCode", answer), archive)).description;
    assert.match(await getText(() => fail("missing trie node")), /goes back to the contract's creation/);
    assert.match(await getText(() => "0x00"), /may have earlier events/);
  });

  const shout = (text: unknown): unknown => String(text).toUpperCase().replaceAll("0X", "0x");
  const quirks: Readonly<Record<string, Parameters<typeof changeLogs>[1]>> = {
    "returns logs backward": (all) => all.toReversed(),
    "writes capital letters": (all) =>
      all.map((log) => ({ ...log, address: shout(log.address), topics: [log.topics].flat().map(shout) })),
    "names its range limit": (all, { from, to }) => (to - from < 500 ? all : fail("block range is limited to 500")),
    "is overloaded by wide ranges": (all, { from, to }) =>
      to - from < 500 ? all : fail("no backend is currently healthy"),
    "refuses large responses": (all) => (all.length <= 7 ? all : fail("query returned more than 7 results")),
    "silently keeps the first logs": (all) => all.slice(0, 7),
    "silently keeps the last logs": (all) => all.slice(-7),
    "silently keeps one block's worth of logs": (all) => all.slice(0, 2),
    "silently searches only the start of a range": (all, { from }) =>
      all.filter(({ blockNumber }) => Number(blockNumber) < from + 1_000),
  };
  for (const [quirk, change] of Object.entries(quirks)) {
    test(`are the same from an endpoint that ${quirk}`, async () => {
      const { text } = await fetchOne(transfers, changeLogs(archive, change));
      assert.equal(text, (await fetchOne(transfers, archive)).text);
      assert.equal(text.split("\n").length, 62);
    });
  }

  test("of a block with more logs than the endpoint's cap come from its receipts", async () => {
    const airdrop = createArchive(Array.from({ length: 130 }, (_, index) => makeTransfer(10, 0, index + 1, 1)));
    const capped = changeLogs(airdrop, (all) => all.slice(0, 100));
    assert.equal((await fetchOne(transfers, capped)).text, (await fetchOne(transfers, airdrop)).text);
    await assert.rejects(
      fetchOne(
        transfers,
        replace("eth_getBlockReceipts", () => null, capped),
      ),
      unavailable("silent"),
    );
  });

  test("that only look alike are left out and counted, unless there are no others", async () => {
    const nft = {
      block: 11,
      topics: [toEventSelector(TRANSFER), toWords(1), toWords(2), toWords(3)],
      data: "0x",
    } as const;
    const mixed = await fetchOne(transfers, createArchive([makeTransfer(10, 0, 1, 5), nft]));
    assert.match(mixed.description, /1 in all\..* other indexed parameters are left out: 1 in all/);
    await assert.rejects(fetchOne(transfers, createArchive([nft])), { code: "ORIGIN_MISMATCH", message: /NFT/ });
  });

  test("that can't be decoded are never dropped or guessed", async () => {
    const good = makeTransfer(10, 0, 1, 5);
    const dirtyAddress = good.topics.with(2, toWords(2n ** 200n));
    for (const bad of [{ data: "0x01" as const }, { data: "0x" as const }, { topics: dirtyAddress }])
      await assert.rejects(fetchOne(transfers, createArchive([good, { ...good, ...bad }])), {
        code: "ORIGIN_MISMATCH",
      });
  });

  test("have one spelling for every type", async () => {
    const event = "Said(string indexed tag, int8 mood, bool loud, bytes2 code, uint256[] to, string text)";
    const types = ["int8", "bool", "bytes2", "uint256[]", "bytes"].map((type) => ({ type }));
    const data = encodeAbiParameters(types, [-3, true, "0xBEEF", [1n, 2n ** 70n], "0x22612c0aff"]);
    const chain = createArchive([{ block: 10, topics: [toEventSelector(event), toWords(9)], data }]);
    const { text } = await fetchOne({ ...transfers, event }, chain);
    const row = `10,${toWords(1)},${toWords(9)},-3,true,0xbeef,1 1180591620717411303424,"""a,\n\ufffd"`;
    assert.equal(text, `block,transaction,tag,mood,loud,code,to,text\n${row}\n`);
  });
});

describe("an endpoint gives no data if it", () => {
  const pruned = changeLogs(archive, (all) => all.filter(({ blockNumber }) => Number(blockNumber) > 1_000));
  const stateless = replace(
    "eth_getCode",
    () => fail("missing trie node"),
    createArchive([makeTransfer(900, 0, 1, 1)]),
  );
  const cases: Readonly<Record<string, readonly [reason: string, Endpoint, Partial<EventsRecipe>?]>> = {
    "has silently pruned old logs": ["archive", pruned],
    "has silently pruned old logs, after some empty blocks": ["archive", pruned, { fromBlock: 0 }],
    "can't show that a quiet range is complete": ["archive", stateless],
    "says that it has pruned old logs": ["archive", changeLogs(archive, () => fail("pruned history unavailable"))],
    "hasn't finalized the block": ["notFinal", archive, { block: FINAL_BLOCK + 1 }],
    "serves another chain": ["noEndpoint", archive, { chainId: 1 }],
    "repeats a log": ["silent", changeLogs(archive, (all) => [...all, ...all])],
    "ignores the filter": [
      "silent",
      changeLogs(archive, (all) => all.map((log) => ({ ...log, address: getAccount(1) }))),
    ],
    "sends nonsense": ["silent", changeLogs(archive, () => "no")],
  };
  for (const [title, [reason, endpoint, changes]] of Object.entries(cases))
    test(title, () => assert.rejects(fetchOne({ ...transfers, ...changes }, endpoint), unavailable(reason)));

  test("is contradicted by another", async () => {
    const lying = changeLogs(archive, (all) => all.filter(({ logIndex }) => Number(logIndex) !== 31));
    await assert.rejects(fetchOne(transfers, lying, archive), unavailable("disagree"));
  });

  test("allows so few blocks that the work would never end", async () => {
    const narrow = changeLogs(archive, (all, { from, to }) =>
      from === to ? all : fail("block range is limited to 1"),
    );
    const far = replace(
      "eth_getBlockByNumber",
      (call) => archive(call.params?.[0] === "finalized" ? { ...call, params: [2 ** 30] } : call),
      narrow,
    );
    await assert.rejects(fetchOne(transfers, far), { code: "ORIGIN_TOO_LARGE" });
  });

  test("fails, but then the next one is asked", async () => {
    const { description } = await fetchOne(transfers, pruned, () => fail("down"), archive, archive);
    assert.match(description, /60 in all/);
    assert.doesNotMatch(description, /Only one/);
  });
});

describe("before it's fetched, an origin", () => {
  const MONTH_OF_BASE = 12_960_000;

  /** Records warnings and log requests in the order in which they happen. */
  function start(chainId: number, changes: readonly Partial<EventsRecipe>[], endpoint = archive, logRange = {}) {
    const events: string[] = [];
    const request: Endpoint = async (call) => {
      if (call.method === "eth_chainId") return `0x${chainId.toString(16)}`;
      if (call.method === "eth_getLogs") events.push("search");
      return endpoint(call.params?.[0] === "finalized" ? { ...call, params: [2 ** 30] } : call);
    };
    const client = { request, transport: { logRange } } as unknown as PublicClient;
    const recipes = changes.map((change) => ({ ...transfers, chainId, ...change }));
    return { events, fetching: fetchOrigins(recipes, { client, onWarning: (message) => events.push(message) }) };
  }

  async function listWarnings(chainId: number, ...changes: readonly Partial<EventsRecipe>[]): Promise<string[]> {
    const { events, fetching } = start(chainId, changes);
    await fetching;
    return events.filter((event) => event !== "search");
  }

  test("is refused as soon as the endpoint's range is known to be too narrow", async () => {
    for (const [message, logRange, maxSearches] of [
      ["no", { limit: 500 }, 0],
      ["eth_getLogs is limited to a 500 range", {}, 1],
      ["block range is too wide", {}, 1_100],
    ] as const) {
      const narrow = changeLogs(archive, (all, { from, to }) => (to - from < 500 ? all : fail(message)));
      const { events, fetching } = start(31_337, [{ block: 2 * MONTH_OF_BASE }], narrow, logRange);

      await assert.rejects(fetching, { code: "ORIGIN_TOO_LARGE", message: /spans 25919991 blocks.* \d{3} at a time/ });
      assert.ok(events.length <= maxSearches, `${message}: ${events.length}`);
    }
  });

  test("warns if readers can't check it at a public endpoint", async () => {
    const { events, fetching } = start(8_453, [{ block: MONTH_OF_BASE }]);
    await fetching;

    assert.match(`${events.shift()}`, /^Readers may be unable to check the origin of events\.csv\..* about 87 at/);
    assert.deepEqual(new Set(events), new Set(["search"]));
  });

  test("counts its logs and the job's other origins toward that warning", async () => {
    assert.deepEqual(await listWarnings(8_453, { block: 600_000 }), []);
    assert.equal((await listWarnings(8_453, { block: 740_000 })).length, 1);
    assert.equal((await listWarnings(8_453, { block: 600_000 }, { block: 600_000, file: "more.csv" })).length, 1);
  });

  test("warns of Polygon's older bridge deposits", async () => {
    assert.match((await listWarnings(137, { block: 5_000 })).join(), /^events\.csv: Some of Polygon's/);
    assert.deepEqual(await listWarnings(137, { fromBlock: 80_084_800, block: 80_084_801 }), []);
  });
});

test("a block is pinned by its hash", async () => {
  const recipe = { ...transfers, block: 99, blockHash: getBlockHash(98) };
  await assert.rejects(fetchOne(recipe, archive), { code: "ORIGIN_MISMATCH", message: /another hash/ });
});

describe("calls", () => {
  const recipe = { ...balances, args: [[getAccount(2)], [getAccount(1)]] };
  const failOne = (message: string): Endpoint =>
    createArchive([], (data) => (data.endsWith("01") ? fail(message) : toWords(7)));

  test("keep their order, and a revert is a row", async () => {
    for (const message of ["execution reverted", "execution reverted: archive is closed"]) {
      const { text, description } = await fetchOne(recipe, failOne(message));
      assert.equal(text, `account,status,balance\n${getAccount(2)},ok,7\n${getAccount(1)},reverted,\n`);
      assert.match(description, /refused 1 of these calls/);
    }
  });

  test("that the endpoint couldn't finish aren't reverts", async () => {
    await assert.rejects(fetchOne(recipe, failOne("out of gas")), unavailable("silent"));
    await assert.rejects(fetchOne(recipe, failOne("missing trie node 5f")), unavailable("archive"));
  });

  test("to an address without a contract fail", () =>
    assert.rejects(
      fetchOne(
        recipe,
        createArchive([], () => "0x"),
      ),
      { code: "ORIGIN_MISMATCH" },
    ));
});

describe("a recipe", () => {
  test("has one spelling", () => {
    const event = " event Transfer(address  indexed from,address indexed to,\nuint value);";
    assert.deepEqual(parseOriginRecipe({ ...transfers, event }), transfers);
    const call = "function get(uint8 id, bool all) external view returns (string memory name)";
    assert.deepEqual(parseOriginRecipe({ ...balances, function: call, args: [["007", true]] }), {
      ...balances,
      function: "get(uint8 id, bool all) returns (string name)",
      args: [["7", "true"]],
    });
  });

  test("with a mistake names it", () => {
    const mistakes: readonly (readonly [object, RegExp])[] = [
      [{ ...transfers, rpc: "http://127.0.0.1:1" }, /Unrecognized key/],
      [{ ...transfers, version: 2 }, /version/],
      [{ ...transfers, file: "../x" }, /file: /],
      [{ ...transfers, contract: `0xAb${TOKEN.slice(4)}` }, /valid checksum/],
      [{ ...transfers, block: 9 }, /fromBlock: it's after block/],
      [{ ...transfers, blockHash: getBlockHash(1) }, /add the block's number/],
      [{ ...transfers, event: "Transfer" }, /event: write it like/],
      [{ ...transfers, event: "Transfer(address,address,uint256)" }, /name every parameter/],
      [{ ...transfers, event: "Mined(uint256 Block)" }, /same name/],
      [{ ...transfers, event: "Big(uint256[99999999] all)" }, /aren't supported/],
      [{ ...balances, function: "balanceOf(address account)" }, /function: write it like/],
      [balances, /args\.0: they don't fit/],
      [{ ...balances, function: "get(uint8 id) returns (bool b)", args: [[256]] }, /args\.0/],
      [{ ...balances, function: "get(uint256 id) returns (bool b)", args: [[1e21]] }, /in quotes/],
    ];
    for (const [recipe, message] of mistakes)
      assert.throws(() => parseOriginRecipe(recipe), { code: "ORIGIN_INVALID", message });
  });

  test("with a thousand calls fits a manifest, in only one encoding", () => {
    const args = Array.from({ length: 1_000 }, (_, index) => [getAccount(index)]);
    const origin = { ...balances, file: "a.csv", args, block: 1, blockHash: getBlockHash(1) };
    const env = encodeOrigins([origin]);
    assert.deepEqual(decodeOrigins({ env }), [origin]);
    const { QUORATE_ORIGINS_0: first = "" } = env;
    for (const change of [
      { QUORATE_ORIGINS_0: ` ${first}` },
      { QUORATE_ORIGINS_99: "" },
      { QUORATE_ORIGINS_00: first },
    ])
      assert.equal(decodeOrigins({ env: { ...env, ...change } }), "malformed");
  });
});
