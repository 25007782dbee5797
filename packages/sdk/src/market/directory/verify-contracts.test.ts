import assert from "node:assert/strict";
import { test } from "node:test";
import { jobMarketArtifact, jobOrdersArtifact, poseidon2Artifact, queryMarketArtifact } from "@quorate/abi/artifacts";
import { assertCode, testAddress, testHash } from "@quorate/testkit";
import {
  type Address,
  BaseError,
  concatHex,
  getContractAddress,
  type Hex,
  keccak256,
  type PublicClient,
  toHex,
} from "viem";
import type { Network } from "../../chain/clients/network.ts";
import { skipWaits } from "../../testing/skip-waits.ts";
import { addDeploymentBlock, createDeploymentFinder } from "./find-deployment.ts";
import { describeUnconfirmed, MARKET_WINDOWS, verifyContracts } from "./verify-contracts.ts";

const LAUNCHER = testAddress(1);
const getCreated = (nonce: number): Address =>
  getContractAddress({ from: LAUNCHER, nonce: BigInt(nonce) }).toLowerCase() as Address;
const [MARKET, ORDERS, QUERIES, POSEIDON] = [getCreated(1), getCreated(2), getCreated(3), getCreated(4)];
const [VERIFIER, STRANGER] = [testAddress(5), testAddress(6)];

/** What an endpoint shows of a contract, and of the transaction that the network names for it. */
type Shown = {
  readonly code?: Hex | undefined;
  readonly input?: Hex;
  readonly to?: Address;
  readonly from?: Address;
  readonly nonce?: number;
  readonly market?: Address;
  readonly minWindow?: number;
  readonly poseidon2?: Address;
};

function deploy(artifact: Record<"bytecode" | "deployedBytecode", Hex>, ...args: (number | Address)[]): Shown {
  const words = args.map((value) => toHex(BigInt(value), { size: 32 }));
  return { code: artifact.deployedBytecode, input: concatHex([artifact.bytecode, ...words]) };
}

const GENUINE: Readonly<Record<Address, Shown>> = {
  [MARKET]: deploy(jobMarketArtifact, ...MARKET_WINDOWS),
  [ORDERS]: { ...deploy(jobOrdersArtifact, MARKET), market: MARKET },
  [QUERIES]: deploy(queryMarketArtifact, ...MARKET_WINDOWS, POSEIDON),
  [POSEIDON]: deploy(poseidon2Artifact),
  [VERIFIER]: { code: "0xfe" },
};

const jobsOnly = { chainId: 8453, market: MARKET, fromBlock: 1_000, deployments: { market: testHash(1) } } as Network;
const network: Network = {
  ...jobsOnly,
  jobOrders: ORDERS,
  jobOrdersDeployment: testHash(2),
  queryMarket: QUERIES,
  deployments: { market: testHash(1), queryMarket: testHash(3) },
  verifiers: { scorecard: [keccak256("0xfe")] },
  verifierAddresses: { scorecard: VERIFIER },
};

type Changes = Readonly<Record<Address, Shown>>;

/** Transaction `n` has the hash and the nonce `n`. */
function createEndpoint(changes: Changes = {}) {
  const [minWindow, maxWindow] = MARKET_WINDOWS;
  const show = (at: Address) => ({ minWindow, maxWindow, poseidon2: POSEIDON, ...GENUINE[at], ...changes[at] });
  return {
    getCode: async ({ address }: { address: Address }) => show(address).code,
    readContract: async (call: { address: Address; functionName: keyof Shown }) =>
      show(call.address)[call.functionName as "market"],
    async getTransaction({ hash }: { hash: Hex }) {
      const nonce = Number(BigInt(hash));
      return { hash, from: LAUNCHER, nonce, ...show(getCreated(nonce)) };
    },
  };
}

/** Has no transaction index. Each block has a stranger's transaction, followed by the deployment that it's listed for. */
function createUnindexed(changes: Changes = {}, blocks: readonly number[] = [1_000, 1_004, 1_012], oldest = 0) {
  const indexed = createEndpoint(changes);
  const listHashes = (blockNumber: bigint | undefined): readonly Hex[] => {
    if (blockNumber === undefined || blockNumber < oldest) throw new BaseError("pruned");
    const index = blocks.indexOf(Number(blockNumber));
    return index < 0 ? [testHash(9)] : [testHash(9), testHash(index + 1)];
  };
  return {
    ...indexed,
    getBlock: async ({ blockNumber }: { blockNumber: bigint }) => ({ transactions: listHashes(blockNumber) }),
    getTransaction: async ({ blockNumber, index }: { blockNumber?: bigint; index: number }) =>
      indexed.getTransaction({ hash: listHashes(blockNumber)[index] ?? testHash(9) }),
  };
}

const createPruned = (changes?: Changes): object => createUnindexed(changes, [], Number.POSITIVE_INFINITY);

async function countConfirmations(checked: Network, ...endpoints: readonly object[]): Promise<readonly number[]> {
  const nodes = endpoints.map((endpoint) => ["the endpoint", endpoint as PublicClient] as const);
  return (await verifyContracts(checked, nodes)).map(({ confirmedBy }) => confirmedBy);
}

test("each endpoint confirms each genuine contract", async () => {
  assert.deepEqual(await countConfirmations(network, createEndpoint(), createEndpoint()), [2, 2, 2, 2]);
});

const withOtherConstructor = { ...jobMarketArtifact, bytecode: concatHex(["0x5b", jobMarketArtifact.bytecode]) };

for (const [what, address, change, reason] of [
  ["a market with other code", MARKET, { code: "0xfe" }, /job market .* the code/],
  ["a market that names another market's deployment", MARKET, { nonce: 9 }, /wasn't made by/],
  ["a market that names a call", MARKET, { to: STRANGER }, /wasn't made by/],
  ["a market that names another account's deployment", MARKET, { from: STRANGER }, /wasn't made by/],
  ["a market from another constructor", MARKET, deploy(withOtherConstructor, ...MARKET_WINDOWS), /job market/],
  ["a market with other windows", MARKET, deploy(jobMarketArtifact, 1, MARKET_WINDOWS[1]), /job market/],
  ["an order contract with other code", ORDERS, { code: "0xfe" }, /order contract .* the code/],
  ["an order contract that pays into another market", ORDERS, { market: STRANGER }, /belongs to the market/],
  ["an order contract with another argument", ORDERS, deploy(jobOrdersArtifact, STRANGER), /order contract/],
  ["a query market with other code", QUERIES, { code: "0xfe" }, /query market/],
  ["a query market with other windows", QUERIES, deploy(queryMarketArtifact, 1, 2, POSEIDON), /query market/],
  ["a query market with another hash function", POSEIDON, { code: "0xfe" }, /query market/],
  ["a query market without its hash function", POSEIDON, { code: undefined }, /query market/],
  ["a verifier with other code", VERIFIER, { code: "0xfd" }, /verifier of scorecard/],
] as const) {
  test(`refuses ${what}, whatever another endpoint says`, async () => {
    for (const create of [createEndpoint, createUnindexed]) {
      const checking = countConfirmations(network, create(), create({ [address]: change }));
      assert.match((await assertCode(checking, "BYTECODE_DIFFERS")).message, reason);
    }
  });
}

test("checks the previous order contract, and refuses a verifier that is listed for another circuit", async () => {
  for (const change of [{ previousJobOrders: VERIFIER }, { verifierAddresses: { "sealed-answer": VERIFIER } }])
    await assertCode(countConfirmations({ ...network, ...change }, createEndpoint()), "BYTECODE_DIFFERS");
});

test("finds the deployments without a transaction index, and reads each block once", async (t) => {
  const endpoints = [createUnindexed(), createUnindexed()];
  const reads = endpoints.map((endpoint) => t.mock.method(endpoint, "getBlock"));

  assert.deepEqual(await countConfirmations(network, ...endpoints), [2, 2, 2, 2]);
  assert.equal(
    reads.reduce((sum, { mock }) => sum + mock.callCount(), 0),
    13,
  );
});

test("a creation that was never mined confirms nothing", async () => {
  const indexed = createEndpoint();
  const getTransaction = async (asked: { hash: Hex }) => ({
    ...(await indexed.getTransaction(asked)),
    blockNumber: null,
  });

  assert.deepEqual(await countConfirmations(jobsOnly, { ...createUnindexed({}, []), getTransaction }), [0]);
});

test("an endpoint with old blocks confirms, whatever the one before it lacks or hides", async () => {
  const hiding = createUnindexed({}, []);
  const misleading = createUnindexed({}, [1_000, 1_001, 1_002]);

  for (const first of [createPruned(), hiding, misleading]) {
    const counts = await countConfirmations(network, first, createUnindexed());
    assert.ok(
      counts.every((count) => count > 0),
      `${counts}`,
    );
  }
});

test("finds a contract that was deployed much later only by its noted block", async () => {
  const blocks = [1_000, 1_299, 90_000];
  const noted = blocks.reduce(addDeploymentBlock, network);

  assert.deepEqual(noted.deploymentBlocks, [90_000]);
  assert.deepEqual(addDeploymentBlock(network, 1_300).deploymentBlocks, [1_300]);
  assert.deepEqual(await countConfirmations(network, createUnindexed({}, blocks)), [1, 1, 0, 1]);
  assert.deepEqual(await countConfirmations(noted, createUnindexed({}, blocks)), [1, 1, 1, 1]);
  assert.deepEqual(await countConfirmations(noted, createUnindexed({}, blocks, 50_000)), [0, 0, 1, 1]);
});

test("a search ends at the first block that was pruned, and doesn't hide a fault of its own", async (t) => {
  const pruned = createUnindexed({}, [], Number.POSITIVE_INFINITY);
  const getBlock = t.mock.method(pruned, "getBlock");
  assert.deepEqual([await countConfirmations(jobsOnly, pruned), getBlock.mock.callCount()], [[0], 1]);

  const faulty = { getTransaction: () => Promise.reject(new RangeError()) } as unknown as PublicClient;
  await assert.rejects(createDeploymentFinder(jobsOnly)(faulty, testHash(1)), RangeError);
});

test("a contract that one endpoint confirms isn't known by its code only", async () => {
  const nodes = [createPruned(), createEndpoint()].map((node) => ["the endpoint", node as PublicClient] as const);
  assert.deepEqual(await verifyContracts(jobsOnly, nodes), [
    { contract: "job market", address: MARKET, confirmedBy: 1 },
  ]);
});

test("without old blocks, refuses what the contracts' state shows to be wrong", async () => {
  const changes = [
    { [MARKET]: { minWindow: 1 } },
    { [QUERIES]: { minWindow: 1 } },
    { [QUERIES]: { poseidon2: VERIFIER } },
  ];
  for (const change of changes) await assertCode(countConfirmations(network, createPruned(change)), "BYTECODE_DIFFERS");
});

test("the right code alone confirms nothing, and the warning says what is missing", async () => {
  const warn = async (checked: Network, endpoint: object): Promise<string> =>
    `${describeUnconfirmed(checked, await verifyContracts(checked, [["the endpoint", endpoint as PublicClient]]))}`;
  const failing = { getCode: () => Promise.reject(new BaseError("down")) };

  assert.match(await warn(jobsOnly, createPruned()), /the job market.*code is right.*keeps old transactions/);
  assert.match(await warn({ ...jobsOnly, deployments: undefined }, createEndpoint()), /takes the network file/);
  assert.match(await warn(jobsOnly, failing), /deployed it\. Your RPC endpoints didn't answer/);
  assert.equal(await warn(jobsOnly, createEndpoint()), "undefined");
});

test("a contract is missing only if no endpoint shows it in five polls", async (t) => {
  skipWaits(t);
  const lagging = { getCode: t.mock.fn(async () => undefined) };
  await assertCode(countConfirmations(jobsOnly, lagging), "CONTRACT_MISSING");
  assert.equal(lagging.getCode.mock.callCount(), 5);
  assert.deepEqual(await countConfirmations(jobsOnly, lagging, createEndpoint()), [1]);
});
