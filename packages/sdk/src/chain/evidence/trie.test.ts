import assert from "node:assert/strict";
import { test } from "node:test";
import { type Hex, keccak256, numberToHex, toRlp } from "viem";
import { buildReceiptTrie, openProof } from "./trie.ts";

const buildValues = (count: number): Hex[] =>
  Array.from({ length: count }, (_, index) => numberToHex(index, { size: 40 }));

// Computed by @ethereumjs/mpt 10.1.3. Keys get longer at index 128, and again at 256.
for (const [count, root] of [
  [1, "0x8dfc685a2c7a22d11bb93eb874d043a849bc8ee906e4e001b32d32ab7c210009"],
  [2, "0x6a7ae272e91288e9878e16f826cafa6ee5c46ba96f0829e19619f740e00a9460"],
  [17, "0x66afdf2dc2c7f4da14e91f539f945da2dc08920272b933b60da0a871eeed68b8"],
  [130, "0xda0bc21d1f8e4d718a69dab74ed55890ebca1445f6ba67923dcb4f2b84ad5f74"],
  [300, "0x18c5bc70e31762a9a58e0cb0a860aeca10ffe7f62dfeffb0d18aaa03e85fa068"],
] as const) {
  test(`a trie of ${count} receipts has the standard root, and proves its first, middle and last one`, () => {
    const values = buildValues(count);
    const trie = buildReceiptTrie(values);
    for (const index of [0, count >> 1, count - 1])
      assert.deepEqual(openProof(trie.prove(index)), { root, value: values[index] });
  });
}

test("rejects a proof with a missing, foreign or malformed node", () => {
  const trie = buildReceiptTrie(buildValues(20));
  const [root, branch, leaf] = trie.prove(5) as [Hex, Hex, Hex];
  const foreign = toRlp(["0x20", "0x1234"]);
  assert.equal(openProof([foreign])?.value, "0x1234");

  const broken: Hex[][] = [
    [],
    [root, branch],
    [root, leaf],
    [root, branch, foreign],
    [root, branch, leaf, leaf],
    [leaf.slice(0, -2) as Hex],
    ["0x822000"],
    [toRlp(["0x20", "0x1234", "0x"])],
    [toRlp(["0x20", ["0x1234"]])],
  ];
  for (const [index, nodes] of broken.entries()) assert.equal(openProof(nodes), undefined, `case ${index}`);
});

test("a leaf's value can't continue a proof", () => {
  const forged = toRlp(["0x20", "0x1234"]);
  assert.equal(openProof([toRlp(["0x00", keccak256(forged)]), forged])?.value, "0x1234");
  assert.equal(openProof([toRlp(["0x20", keccak256(forged)]), forged]), undefined);
});
