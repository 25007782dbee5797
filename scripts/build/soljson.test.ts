import assert from "node:assert/strict";
import { test } from "node:test";
import { runCompiler } from "../verify/solidity.ts";

test("each compilation calls its own callback, although they share a slot of the cached function table", () => {
  const sources = new Map([["Main.sol", 'import "./Imported.sol";']]);
  const settings = { outputSelection: { "*": { "*": ["abi"] } } };

  for (const name of ["First", "Second"]) {
    const { contracts } = runCompiler(sources, settings, { import: () => ({ contents: `contract ${name} {}` }) });
    assert.deepEqual(Object.keys(contracts?.["Imported.sol"] ?? {}), [name]);
  }
});
