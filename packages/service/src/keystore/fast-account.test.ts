import assert from "node:assert/strict";
import { test } from "node:test";
import { testAddress } from "@quorate/testkit";
import { type Hex, keccak256, numberToHex, type PrivateKeyAccount } from "viem";
import { privateKeyToAccount } from "viem/accounts";
import { fastAccount } from "./fast-account.ts";

const ORDER = 0xfffffffffffffffffffffffffffffffebaaedce6af48a03bbfd25e8cd0364141n;
const word = (number: bigint): Hex => numberToHex(number, { size: 32 });

/** Produces every kind of signature. */
function signEverything(account: PrivateKeyAccount, hash: Hex, nonce: number): Promise<readonly unknown[]> {
  const call = { chainId: 8_453, nonce, to: testAddress(1), data: hash, gas: 50_000n };
  const types = { T: [{ name: "hash", type: "bytes32" }] } as const;
  return Promise.all([
    account.address,
    account.publicKey,
    account.type,
    account.source,
    account.sign({ hash }),
    account.signMessage({ message: `größe ${nonce}` }),
    account.signTypedData({ domain: { name: "Quorate" }, types, primaryType: "T", message: { hash } }),
    account.signTransaction({ ...call, maxFeePerGas: 7n, maxPriorityFeePerGas: 1n }),
    account.signTransaction({ ...call, gasPrice: 7n }),
    account.signTransaction({ ...call, gasPrice: 7n }, { serializer: (_, signature) => signature?.s ?? hash }),
    account.signAuthorization({ address: testAddress(2), chainId: 1, nonce }),
  ]);
}

test("signs byte for byte like viem's account", async () => {
  const edges = [1n, ORDER - 1n].map(word);
  const keys = [...edges, ...Array.from({ length: 30 }, (_, n) => keccak256(numberToHex(n)))];
  for (const [nonce, key] of keys.entries()) {
    const hash = nonce === 0 ? word(0n) : keccak256(key);
    assert.deepEqual(
      await signEverything(fastAccount(key), hash, nonce),
      await signEverything(privateKeyToAccount(key), hash, nonce),
    );
  }
});

test("rejects an invalid private key", () => {
  for (const key of [word(0n), word(ORDER), "0x01", `0x${"zz".repeat(32)}`, `${word(1n)}00`] as const)
    assert.throws(() => fastAccount(key), key);
});
