// The Solidity compiler from npm, with a cache in front of its function table. Its output is unchanged.
//
// This Emscripten build calls `WebAssembly.Table.get` for every C++ call that may throw, which is slow in V8.
import { createRequire } from "node:module";

type EmscriptenModule = { readonly asm: WebAssembly.Exports };

function cacheLookups(table: WebAssembly.Table): void {
  const get = table.get.bind(table);
  const set = table.set.bind(table);
  const entries = new Array<unknown>(table.length);

  table.get = (index) => (entries[index] ??= get(index));
  // Emscripten writes to the table to register a callback.
  table.set = (index, value) => {
    set(index, value);
    entries[index] = undefined;
  };
}

const soljson: EmscriptenModule = createRequire(import.meta.url)("solc/soljson.js");
for (const exported of Object.values(soljson.asm)) {
  if (exported instanceof WebAssembly.Table) cacheLookups(exported);
}

export default soljson;
