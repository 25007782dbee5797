import assert from "node:assert/strict";
import { test } from "node:test";
import { concatHex, type Hex, keccak256, numberToHex, recoverAddress, slice } from "viem";
import { privateKeyToAccount } from "viem/accounts";
import { recoverSigner } from "./signer.ts";

const ORDER = 0xfffffffffffffffffffffffffffffffebaaedce6af48a03bbfd25e8cd0364141n;
const word = (value: bigint | number): Hex => numberToHex(value, { size: 32 });

test("recovers the signer whether v is based on 0 or 27", async () => {
  for (let seed = 1; seed <= 8; seed += 1) {
    const account = privateKeyToAccount(keccak256(word(seed)));
    const hash = keccak256(word(seed + 100));
    const signature = await account.sign({ hash });
    const fromZero = concatHex([slice(signature, 0, 64), numberToHex(Number(slice(signature, 64)) - 27, { size: 1 })]);
    assert.equal(await recoverSigner(hash, signature), account.address);
    assert.equal(await recoverSigner(hash, fromZero), account.address);
  }
});

test("Node and browsers agree on unusual signatures, so no message is valid for only one party", async () => {
  const signature = await privateKeyToAccount(word(7)).sign({ hash: word(9) });
  const [r, s] = [BigInt(slice(signature, 0, 32)), BigInt(slice(signature, 32, 64))];
  const edges = [0n, 1n, 5n, ORDER - 1n, ORDER, 2n ** 256n - 1n];
  const odd: Hex[] = ["0x", slice(signature, 0, 64), `${signature}00`, `0x${"zz".repeat(65)}`];
  for (const v of ["0x00", "0x02", "0x1c", "0x1d"] as const) {
    for (const edge of edges) odd.push(concatHex([word(edge), word(s), v]), concatHex([word(r), word(edge), v]));
    odd.push(concatHex([word(r), word(ORDER - s), v]));
  }
  const found = new Set<boolean>();
  for (const hash of [word(9), word(0), word(2n ** 256n - 1n)]) {
    for (const each of odd) {
      const inBrowsers = await recoverAddress({ hash, signature: each }).catch(() => undefined);
      assert.equal(await recoverSigner(hash, each), inBrowsers, `${hash} ${each}`);
      found.add(inBrowsers === undefined);
    }
  }
  assert.equal(found.size, 2, "some are signatures, and some aren't");
});
