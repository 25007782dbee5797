import assert from "node:assert/strict";
import { test } from "node:test";
import { runCompiler } from "../verify/solidity.ts";
import soljson from "./soljson.ts";

test("each compilation calls its own callback", () => {
  const sources = new Map([["Main.sol", 'import "./Imported.sol";']]);
  const settings = { outputSelection: { "*": { "*": ["abi"] } } };

  for (const name of ["First", "Second"]) {
    const { contracts } = runCompiler(sources, settings, { import: () => ({ contents: `contract ${name} {}` }) });
    assert.deepEqual(Object.keys(contracts?.["Imported.sol"] ?? {}), [name]);
  }
});

test("the cache forgets a table entry that is overwritten", () => {
  const table = Object.values(soljson.asm).find((exported) => exported instanceof WebAssembly.Table);
  assert.ok(table);
  const slot = table.grow(1);

  table.set(slot, table.get(1));
  assert.equal(typeof table.get(slot), "function");

  table.set(slot, null);
  assert.equal(table.get(slot), null);
});
