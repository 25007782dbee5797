import assert from "node:assert/strict";
import { test } from "node:test";
import { testAddress, testDomain, testHash } from "@quorate/testkit";
import fc from "fast-check";
import { bytesToHex, hashTypedData } from "viem";
import { envelopeTypes, quoteTypes, requestTypes, typedDomain } from "./typed-data.ts";
import { typedDigest } from "./typed-digest.ts";

const bytes = (length: number) =>
  fc.uint8Array({ minLength: length, maxLength: length }).map((value) => bytesToHex(value));

function arbitraryValue(type: string): fc.Arbitrary<unknown> {
  if (type === "string") return fc.string({ unit: "grapheme" });
  if (!type.startsWith("uint")) return bytes(type === "address" ? 20 : 32);
  const bits = BigInt(type.slice(4));
  return fc.bigInt(0n, 2n ** bits - 1n).map((value) => (bits <= 48n ? Number(value) : value));
}

test("matches viem's digest for any values and any number of markets", () => {
  // Use few addresses, so that markets repeat on the same chain and on others.
  const anyDomain = fc.record({ chainId: fc.integer({ min: 1, max: 8 }), market: fc.nat(4).map(testAddress) });
  for (const [primaryType, members] of Object.entries({ ...requestTypes, ...quoteTypes, ...envelopeTypes })) {
    const anyMessage = fc.record(Object.fromEntries(members.map(({ name, type }) => [name, arbitraryValue(type)])));
    const property = fc.property(anyMessage, anyDomain, (message, domain) => {
      const typedData = { domain: typedDomain(domain), types: { [primaryType]: members }, primaryType, message };
      assert.equal(typedDigest(primaryType, members, message as never, domain), hashTypedData(typedData as never));
    });
    fc.assert(property, { seed: 712, numRuns: 40 });
  }
});

test("rejects a value that doesn't fit its type", () => {
  const envelope = {
    kind: "a",
    topic: testHash(1),
    sender: testAddress(1),
    bodyHash: testHash(2),
    createdAt: 1,
    expiry: 2,
  };
  const digest = (change: object) =>
    typedDigest("Envelope", envelopeTypes.Envelope, { ...envelope, ...change }, testDomain);
  assert.match(digest({}), /^0x[0-9a-f]{64}$/);
  for (const change of [
    ...[2 ** 40, -1, 1.5, undefined].map((expiry) => ({ expiry })),
    ...["0x01", `${testHash(1)}00`, undefined].map((topic) => ({ topic })),
    ...["0x01", "0xFB6916095ca1df60bB79Ce92cE3Ea74c37c5d359", undefined].map((sender) => ({ sender })),
  ])
    assert.throws(() => digest(change), JSON.stringify(change));
});

test("two structs with the same fields have different digests", () => {
  const members = [{ name: "amount", type: "uint96" }] as const;
  for (const primaryType of ["Pay", "Refund", "Pay"]) {
    const message = { amount: 5n };
    const typedData = { domain: typedDomain(testDomain), types: { [primaryType]: members }, primaryType, message };
    assert.equal(typedDigest(primaryType, members, message, testDomain), hashTypedData(typedData as never));
  }
});
