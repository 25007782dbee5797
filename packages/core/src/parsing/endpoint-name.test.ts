import assert from "node:assert/strict";
import { test } from "node:test";
import { endpointName } from "./endpoint-name.ts";

test("names an endpoint without the key in its path, query, credentials or subdomain", () => {
  for (const [url, name] of [
    ["https://eth-mainnet.g.alchemy.com/v2/key", "eth-mainnet.g.alchemy.com"],
    ["https://user:p@ss@rpc.test:8545?key=1", "rpc.test:8545"],
    ["https://0A1b2c3d4e5f6a7b.eth.rpc.test", "….eth.rpc.test"],
    ["http://averylongsecretword.localhost:8545", "….localhost:8545"],
    ["http://127.0.0.1:8545/key", "127.0.0.1:8545"],
    ["wss://rpc.test/key", "rpc.test"],
    ["rpc.test/v2/key", "rpc.test"],
  ] as const)
    assert.equal(endpointName(url), name);
});
