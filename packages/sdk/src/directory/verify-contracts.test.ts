import assert from "node:assert/strict";
import { test } from "node:test";
import { jobMarketArtifact, jobOrdersArtifact, poseidon2Artifact, queryMarketArtifact } from "@quorate/abi/artifacts";
import { assertCode, testAddress, testHash } from "@quorate/testkit";
import { type Address, BaseError, concatHex, type Hex, keccak256, type PublicClient, toHex } from "viem";
import type { Network } from "../client/network.ts";
import { skipWaits } from "../testing/skip-waits.ts";
import { describeUnconfirmed, MARKET_WINDOWS, verifyContracts } from "./verify-contracts.ts";

const [MARKET, ORDERS, QUERIES, POSEIDON] = [testAddress(1), testAddress(2), testAddress(3), testAddress(4)];
const [VERIFIER, STRANGER] = [testAddress(5), testAddress(6)];

/** What an endpoint shows of a contract, and of the transaction that the network names for it. */
type Shown = {
  readonly code?: Hex | undefined;
  readonly input?: Hex;
  readonly to?: Address;
  readonly status?: string;
  readonly contractAddress?: Address | null;
  readonly market?: Address;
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

const jobsOnly = { chainId: 8453, market: MARKET, deployments: { market: testHash(1) } } as Network;
const network: Network = {
  ...jobsOnly,
  jobOrders: ORDERS,
  jobOrdersDeployment: testHash(2),
  queryMarket: QUERIES,
  deployments: { market: testHash(1), queryMarket: testHash(3) },
  verifiers: { scorecard: [keccak256("0xfe")] },
  verifierAddresses: { scorecard: VERIFIER },
};

function createEndpoint(changes: Readonly<Record<Address, Shown>> = {}): object {
  const show = (at: Address): Shown => ({ status: "success", contractAddress: at, ...GENUINE[at], ...changes[at] });
  const showTransaction = async ({ hash }: { hash: Hex }): Promise<Shown> => show(testAddress(Number(BigInt(hash))));
  return {
    getCode: async ({ address }: { address: Address }) => show(address).code,
    readContract: async ({ address }: { address: Address }) => show(address).market,
    getTransaction: showTransaction,
    getTransactionReceipt: showTransaction,
  };
}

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
  ["a market that names another market's deployment", MARKET, { contractAddress: STRANGER }, /wasn't made by/],
  ["a market that names a call", MARKET, { to: STRANGER }, /wasn't made by/],
  ["a market that names a reverted deployment", MARKET, { status: "reverted" }, /wasn't made by/],
  ["a market that names a transaction without a contract", MARKET, { contractAddress: null }, /wasn't made by/],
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
    const checking = countConfirmations(network, createEndpoint(), createEndpoint({ [address]: change }));
    assert.match((await assertCode(checking, "BYTECODE_DIFFERS")).message, reason);
  });
}

test("checks the previous order contract, and refuses a verifier that is listed for another circuit", async () => {
  for (const change of [{ previousJobOrders: VERIFIER }, { verifierAddresses: { "sealed-answer": VERIFIER } }])
    await assertCode(countConfirmations({ ...network, ...change }, createEndpoint()), "BYTECODE_DIFFERS");
});

test("the right code alone confirms nothing, and the warning says what is missing", async () => {
  const pruned = { ...createEndpoint(), getTransaction: () => Promise.reject(new BaseError("pruned")) };
  const unnamed = { ...jobsOnly, deployments: undefined };
  assert.deepEqual(await countConfirmations(jobsOnly, pruned), [0]);
  assert.deepEqual(await countConfirmations(unnamed, createEndpoint()), [0]);

  const finding = { contract: "job market", address: MARKET, confirmedBy: 0 };
  assert.match(`${describeUnconfirmed(jobsOnly, [finding])}`, /the job market.*keeps old transactions/);
  assert.match(`${describeUnconfirmed(unnamed, [finding])}`, /takes the network file/);
  assert.equal(describeUnconfirmed(jobsOnly, [{ ...finding, confirmedBy: 1 }]), undefined);
});

test("a contract is missing only if no endpoint shows it in five polls", async (t) => {
  skipWaits(t);
  const lagging = { getCode: t.mock.fn(async () => undefined) };
  await assertCode(countConfirmations(jobsOnly, lagging), "CONTRACT_MISSING");
  assert.equal(lagging.getCode.mock.callCount(), 5);
  assert.deepEqual(await countConfirmations(jobsOnly, lagging, createEndpoint()), [1]);
});
