import assert from "node:assert/strict";
import { test } from "node:test";
import type { CompilerInput, CompilerOutput } from "hardhat/types/solidity";
import { fillCode, selectTests, settingsForTests } from "./solidity-tests.ts";

test("tests use the same compiler and EVM version, without the optimizer", () => {
  const settings = { evmVersion: "osaka", viaIR: true, optimizer: { enabled: true, runs: 200 } };
  const deployed = { version: "0.8.37", path: "soljson.js", settings };
  const wanted = { evmVersion: "osaka", viaIR: false, optimizer: { enabled: false } };
  assert.deepEqual(settingsForTests(deployed), { ...deployed, settings: wanted });
});

test("requests bytecode for tests only, and every syntax tree", () => {
  const everything = { "": ["ast"], "*": ["abi", "evm.bytecode.object"] };
  const input: CompilerInput = {
    language: "Solidity",
    sources: { "project/contracts/Market.sol": { content: "" }, "project/test/Market.t.sol": { content: "" } },
    settings: { optimizer: { enabled: true }, outputSelection: { "*": everything } },
  };
  assert.deepEqual(selectTests(input, (file) => file.endsWith(".t.sol")).settings.outputSelection, {
    "project/contracts/Market.sol": { "": ["ast"], "*": [] },
    "project/test/Market.t.sol": everything,
  });
});

test("lists unrequested contracts without code and keeps requested ones", () => {
  const test = { abi: [{ type: "receive" }] };
  const contract = (name: string) => ({ nodeType: "ContractDefinition", name });
  const output: CompilerOutput = {
    sources: {
      "Market.sol": { id: 0, ast: { nodes: [contract("Market"), { nodeType: "StructDefinition", name: "Job" }] } },
      "Types.sol": { id: 1, ast: { nodes: [] } },
      "Market.t.sol": { id: 2, ast: { nodes: [contract("MarketTest")] } },
    },
    contracts: { "Market.t.sol": { MarketTest: test } },
  };
  const { contracts = {} } = fillCode(output);
  assert.deepEqual(Object.keys(contracts).sort(), ["Market.sol", "Market.t.sol"]);
  assert.deepEqual(Object.keys(contracts["Market.sol"] ?? {}), ["Market"]);
  assert.equal(contracts["Market.sol"]?.Market?.evm?.bytecode?.object, "");
  assert.equal(contracts["Market.t.sol"]?.MarketTest, test);
});
