import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { queryMarketAbi } from "@quorate/abi";
import type { RawLog } from "@quorate/chain/internal";
import type { Hex } from "@quorate/core/internal";
import { testAddress, testDomain, testHash } from "@quorate/testkit";
import { encodeAbiParameters, encodeEventTopics, keccak256, type PublicClient } from "viem";
import { privateKeyToAccount } from "viem/accounts";
import { createChainReader, decodeDomainEvent } from "./chain-reader.ts";

const owner = privateKeyToAccount(testHash(7));
const digest = testHash(8);

/** An RPC endpoint that serves some bytecode and contract calls, and fails everything else. */
function fakeEndpoint(parts: { code?: Hex; isValid?: boolean; fails?: boolean }): {
  client: PublicClient;
  asked: string[];
} {
  const asked: string[] = [];
  const client = {
    getCode: async () => {
      asked.push("code");
      if (parts.fails === true) throw new Error("down");
      return parts.code;
    },
    request: async () => {
      if (parts.fails === true) throw new Error("down");
      if (parts.isValid !== true) throw new Error("execution reverted");
      return "0x1626ba7e".padEnd(66, "0");
    },
    verifyHash: async () => {
      asked.push("verify");
      if (parts.fails === true) throw new Error("down");
      return parts.isValid ?? false;
    },
  };
  return { client: client as unknown as PublicClient, asked };
}

describe("an asker's signature", () => {
  it("is verified without an RPC call for an EOA", async () => {
    const { client, asked } = fakeEndpoint({ fails: true });
    const signature = await owner.sign({ hash: digest });
    assert.equal(await createChainReader([client], testDomain).isSigned(owner.address, digest, signature), true);
    assert.deepEqual(asked, []);
  });

  it("from another signer is only valid if the asker is a contract that accepts it (ERC-1271)", async () => {
    const signature = await owner.sign({ hash: digest });
    const asker = testAddress(5);
    for (const [parts, expected] of [
      [{}, false],
      [{ code: "0x" as Hex }, false],
      [{ code: "0x60" as Hex, isValid: false }, false],
      [{ code: "0x60" as Hex, isValid: true }, true],
    ] as const) {
      const { client } = fakeEndpoint(parts);
      assert.equal(await createChainReader([client], testDomain).isSigned(asker, digest, signature), expected);
      assert.equal(await createChainReader([client], testDomain).isSigned(asker, digest, "0x1234"), expected);
      assert.equal(await createChainReader([client], testDomain).isSigned(asker, digest, "0x"), expected);
    }
  });

  it("is checked by the next endpoint if one is down, and fails if all are", async () => {
    const [down, up] = [fakeEndpoint({ fails: true }), fakeEndpoint({ code: "0x60", isValid: true })];
    assert.equal(
      await createChainReader([down.client, up.client], testDomain).isSigned(testAddress(5), digest, "0x"),
      true,
    );
    await assert.rejects(createChainReader([down.client], testDomain).isSigned(testAddress(5), digest, "0x"), /down/);
  });
});

describe("several endpoints", () => {
  const silent = new Promise<never>(() => {});
  const saying = (
    answers: Partial<Record<"readContract" | "getBalance" | "getGasPrice" | "getCode", unknown>>,
  ): PublicClient =>
    Object.fromEntries(
      Object.entries(answers).map(([method, answer]) => [
        method,
        async () => {
          if (answer instanceof Error) throw answer;
          return answer;
        },
      ]),
    ) as unknown as PublicClient;

  for (const [responses, expected] of [
    [[true], "used"],
    [[false], "free"],
    [[true, false], "unsure"],
    [[true, false, false], "free"],
    [[false, true, true], "used"],
    [[true, new Error("down")], "unsure"],
    [[false, new Error("down"), new Error("down")], "free"],
    [[true, false, new Error("down")], "unsure"],
  ] as const) {
    it(`that report ${responses.map(String).join(", ")} for a used nullifier make it ${expected}`, async () => {
      const reader = createChainReader(
        responses.map((readContract) => saying({ readContract })),
        testDomain,
      );
      assert.equal(await reader.nullifier(owner.address, 5n), expected);
    });
  }

  it("yield the balance that at least half confirm, and the median price", async () => {
    const readerOf = (...amounts: readonly bigint[]): ReturnType<typeof createChainReader> =>
      createChainReader(
        amounts.map((amount) => saying({ readContract: [amount, 0n], getBalance: amount, getGasPrice: amount })),
        testDomain,
      );
    for (const [amounts, least, price] of [
      [[7n], 7n, 7n],
      [[9n, 7n], 7n, 9n],
      [[7n, 10n ** 30n, 7n], 7n, 7n],
      [[0n, 7n, 7n], 7n, 7n],
    ] as const) {
      const reader = readerOf(...amounts);
      assert.equal(await reader.free(owner.address, owner.address), least);
      assert.equal(await reader.gasBalance(owner.address), least);
      assert.equal(await reader.gasPrice(), price);
    }
  });

  it("outvote one that reports different verifier code", async () => {
    const reader = createChainReader(
      ["0x01", "0x60", "0x60"].map((getCode) => saying({ getCode })),
      testDomain,
    );
    assert.equal(await reader.codeHash(owner.address), keccak256("0x60"));
  });

  it("wait only once for one that never responds", { timeout: 10_000 }, async (t) => {
    t.mock.timers.enable({ apis: ["setTimeout"] });
    const reader = createChainReader([saying({ getBalance: 5n }), saying({ getBalance: silent })], testDomain);
    const first = reader.gasBalance(owner.address);
    await new Promise((resolve) => setImmediate(resolve));
    t.mock.timers.tick(1_000);
    assert.equal(await first, 5n);
    assert.equal(await reader.gasBalance(owner.address), 5n, "the clock stands still");
  });
});

describe("an event", () => {
  const provider = testAddress(1);
  const logOf = (topics: readonly Hex[], data: Hex): RawLog => ({
    address: testDomain.market,
    topics,
    data,
    blockNumber: 1,
    blockHash: testHash(1),
    transactionHash: testHash(1),
    transactionIndex: 0,
    logIndex: 0,
  });
  const answered = (of: Hex): RawLog =>
    logOf(
      encodeEventTopics({
        abi: queryMarketAbi,
        eventName: "QuestionAnswered",
        args: { id: testHash(9), provider: of, asker: testAddress(3) },
      }) as Hex[],
      encodeAbiParameters([{ type: "uint256" }, { type: "uint256" }, { type: "uint256" }], [1n, 2n, 3n]),
    );

  it("is decoded for this provider's questions only", () => {
    assert.deepEqual(decodeDomainEvent(answered(provider), provider), { name: "QuestionAnswered", id: testHash(9) });
    assert.equal(decodeDomainEvent(answered(testAddress(2)), provider), undefined);
  });

  it("is ignored if it's unknown or truncated", () => {
    assert.equal(decodeDomainEvent(logOf([testHash(4)], "0x"), provider), undefined);
    assert.equal(decodeDomainEvent(logOf([], "0x"), provider), undefined);
    const { topics } = answered(provider);
    assert.equal(decodeDomainEvent(logOf(topics.slice(0, 2), "0x"), provider), undefined);
  });
});
