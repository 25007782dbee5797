import { createRequire } from "node:module";
import { defineConfig } from "hardhat/config";

export default defineConfig({
  solidity: {
    version: "0.8.37",
    // The compiler comes from npm, so that builds need no download.
    path: createRequire(import.meta.url).resolve("solc/soljson.js"),
    settings: { evmVersion: "cancun" },
  },
  // Each call in a test is its own transaction, so a callback uses the gas that it will use on chain.
  test: { solidity: { isolate: true } },
});
