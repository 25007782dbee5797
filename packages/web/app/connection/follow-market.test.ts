import "fake-indexeddb/auto";
import assert from "node:assert/strict";
import { test } from "node:test";
import { marketDirectoryAbi } from "@quorate/abi";
import type { NetworkClients } from "@quorate/sdk/internal";
import { testAddress } from "@quorate/testkit";
import {
  createPublicClient,
  custom,
  decodeFunctionData,
  encodeAbiParameters,
  encodeFunctionResult,
  getAbiItem,
  type Hex,
  sha256,
  slice,
  stringToHex,
  toHex,
} from "viem";
import { parseNetwork } from "../../src/config.ts";
import { readSetting, writeSetting } from "../data/settings.ts";
import { followMarket } from "./follow-market.ts";
import { networkKey, trustKey } from "./networks.ts";

const abi = marketDirectoryAbi;
const kept = { provider: testAddress(1), name: "Kept" };
const removed = { provider: testAddress(2), name: "Removed" };
const own = { provider: testAddress(3) };

const tokens = [{ address: testAddress(5), symbol: "USDC", decimals: 6 }];
const file = { name: "Listed", chainId: 31_337, market: testAddress(4) };
const configured = parseNetwork({
  ...file,
  tokens,
  rpc: ["http://127.0.0.1:8545"],
  relays: [],
  listedServers: [],
  foundingProviders: [kept, removed],
});

/** Answers as a directory whose roster has lost a founder. */
function callDirectory(data: Hex): Hex {
  const deployment = stringToHex(JSON.stringify({ network: { version: 1, ...file } }));
  const roster = encodeAbiParameters(
    [getAbiItem({ abi, name: "vote" }).inputs[2]],
    [{ founders: [kept], members: [], amendments: [] }],
  );
  const getId = (document: Hex): Hex => slice(sha256(document), 0, 20);
  const listing = {
    deployment: getId(deployment),
    revision: 1,
    version: 1,
    roster: getId(roster),
    launcher: own.provider,
  };

  const { functionName, args } = decodeFunctionData({ abi, data });
  const results: Record<string, unknown> = {
    listings: Object.values(listing),
    getListing: [listing, { founders: [], members: [], amendments: [] }, [], []],
    getDocument: [deployment, roster].find((document) => getId(document) === args?.[0]),
  };
  return encodeFunctionResult({ abi, functionName, result: results[functionName] } as never);
}

function connect(call: (data: Hex) => Hex): NetworkClients {
  const request = async ({ method, params }: { method: string; params: [{ data: Hex }] }): Promise<Hex> =>
    method === "eth_call" ? call(params[0].data) : toHex(file.chainId);
  const client = createPublicClient({ transport: custom({ request }, { retryCount: 0 }) });
  return { network: { ...configured }, jobs: { ...file, public: client } } as unknown as NetworkClients;
}

test("a removed founder is no longer trusted, and stays removed while the chain can't be read", async () => {
  const key = trustKey(networkKey(configured));
  await writeSetting(key, { version: 1, allow: [kept, removed, own] });

  assert.deepEqual((await followMarket(configured, connect(callDirectory))).foundingProviders, [kept]);
  assert.deepEqual(await readSetting(key), { version: 1, allow: [kept, own] });

  const offline = connect(() => assert.fail("The endpoint is down."));
  assert.deepEqual((await followMarket(configured, offline)).foundingProviders, [kept]);
  assert.deepEqual(offline.network.foundingProviders, [kept]);
});
