import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { startLimitedNode, testAddress, testHash } from "@quorate/testkit";
import { numberToHex } from "viem";
import { chooseToken } from "../chain/token.ts";
import { createContext } from "../framework/context.ts";
import { addNetwork, type NetworkOptions } from "../network/settings.ts";
import { createOutput } from "../output/output.ts";
import { createDefaultPolicy, getFinalityDepth } from "./init.ts";

const home = mkdtempSync(join(tmpdir(), "quorate-init-"));
after(() => rmSync(home, { recursive: true, force: true }));
let printed = "";
const stream = { write: (text: unknown) => (printed += String(text)) };
const output = createOutput({ json: false, stdout: stream, stderr: stream });
const createTestContext = (network: string) =>
  createContext({ home, network, json: false }, output, new AbortController().signal);
const add = (name: string, options: NetworkOptions) => {
  printed = "";
  const usual = { rpc: ["http://127.0.0.1:9"], market: testAddress(1), fromBlock: "1", agreement: "1" };
  return addNetwork(createTestContext(name), name, { ...usual, ...options });
};

test("a new policy uses the network's maximum fee, or else the chain's", async () => {
  const getFeeCap = async (options: NetworkOptions): Promise<string> => {
    const network = await add("polygon", { chainId: "137", ...options });
    const token = await chooseToken(createTestContext("polygon"), undefined);
    return JSON.parse(createDefaultPolicy(token, {}, network, 64, testAddress(2))).gas.maxFeePerGasWei;
  };
  assert.deepEqual([await getFeeCap({}), await getFeeCap({ maxFee: "80.5" })], ["5000000000000", "80500000000"]);
  assert.equal(await getFinalityDepth(createTestContext("polygon")), 86);
});

test("measures an unknown chain's finality depth, and warns if it can't", async (t) => {
  const node = await startLimitedNode({}, async (method, [number]) => {
    if (method === "eth_blockNumber") return "0x3e8";
    const timestamp = numberToHex(Number(number) / 4);
    return { number, timestamp, hash: testHash(1), parentHash: testHash(2), logsBloom: `0x${"00".repeat(256)}` };
  });
  t.after(() => node.close());
  await add("fast", { chainId: "987654", rpc: [node.url] });
  assert.deepEqual([await getFinalityDepth(createTestContext("fast")), printed], [60, ""]);
  await node.close();
  assert.equal(await getFinalityDepth(createTestContext("fast")), 12);
  assert.match(printed, /raise finality.seconds/);
});

test("warns when adding a network whose RPC endpoint is too slow for the chain's block time", async () => {
  await add("arbitrum", { chainId: "42161", rpcRate: "6" });
  assert.match(printed, /too slow for Arbitrum One at this --rpc-rate/);
  await add("arbitrum", { rpcRate: "15" });
  assert.equal(printed, "");
});

test("a new policy states its waits in time", async () => {
  const network = await add("base", { chainId: "8453" });
  const context = createTestContext("base");
  const [token, depth] = [await chooseToken(context, undefined), await getFinalityDepth(context)];
  const policy = JSON.parse(createDefaultPolicy(token, {}, network, depth, testAddress(2)));
  assert.deepEqual([policy.confirmations, policy.confirmationSeconds], [10, 2]);
  assert.deepEqual(policy.finality, { mode: "depth", depth: 150, seconds: 30, endpoints: 1 });
});

test("warns about a plan and confirmations that suited Base's 2-second blocks", async () => {
  await add("old-base", { chainId: "8453", rpcRate: "5", confirmations: "3" });
  assert.match(printed, /confirmations is too low for a block every 0.2 s, so Quorate waits 2 s.*set it to 10/);
  assert.match(printed, /too slow for Base at this --rpc-rate.*15 calls a second/s);
  await add("old-base", { rpcRate: "15", confirmations: "10" });
  assert.equal(printed, "");
});

test("measures a known chain when it's added, says that it changed, and saves the built-in settings", async (t) => {
  const node = await startLimitedNode({}, async (method, [number]) => {
    if (method === "eth_chainId") return "0xa";
    if (method === "eth_blockNumber") return "0x3e8";
    const timestamp = numberToHex(Number(number) / 10);
    return { number, timestamp, hash: testHash(1), parentHash: testHash(2), logsBloom: `0x${"00".repeat(256)}` };
  });
  t.after(() => node.close());
  assert.equal((await add("optimism", { rpc: [node.url], rpcRate: "15" })).confirmations, 3);
  assert.match(printed, /OP Mainnet makes a block every 0.1 s, not every 2 s.*too slow.*30 calls a second/s);
});
