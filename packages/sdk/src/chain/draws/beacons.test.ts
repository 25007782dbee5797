import assert from "node:assert/strict";
import { test } from "node:test";
import { bls12_381 } from "@noble/curves/bls12-381.js";
import { getBeacons, getRoundFrom, getRoundTime, quicknet, testBeacon, verifyRound } from "./beacons.ts";

// Rounds that the League of Entropy published on drand quicknet (https://drand.love).
const FIRST = {
  round: 1_000,
  signature: "b44679b9a59af2ec876b1a6b1ad52ea9b1615fc3982b19576350f93447cb1125e342b73a8dd2bacbe47e4b6b63ed5e39",
  randomness: "fe290beca10872ef2fb164d2aa4442de4566183ec51c56ff3cd603d930e54fdd",
};
const SECOND = {
  round: 657_413,
  signature: "b713718a38ae728dfd477991af2822e08d2f305e47718cef9f7848ce4050e7be41076862b98fad56e91a6b85b89cd97b",
  randomness: "fc1873a13f3545aeade8401532ef5519920652eee6b0d2b19ca12643b87b3587",
};

test("verifies published rounds of quicknet, and derives their published randomness", async () => {
  for (const { round, signature, randomness } of [FIRST, SECOND])
    assert.equal(await verifyRound(quicknet, round, signature), randomness);
});

test("rejects a signature for another round or beacon, and anything that isn't one", async () => {
  const { round, signature } = FIRST;
  assert.equal(await verifyRound(quicknet, round + 1, signature), undefined);
  assert.equal(await verifyRound(testBeacon, round, signature), undefined);
  for (const other of [`c0${"0".repeat(94)}`, "f".repeat(96), `9${signature.slice(1)}`, ""])
    assert.equal(await verifyRound(quicknet, round, other), undefined);
});

test("rejects other encodings of a valid signature, which would hash to other seeds", async () => {
  const { round, signature } = FIRST;
  const uncompressed = bls12_381.G1.Point.fromHex(signature).toHex(false);
  const unreduced = (BigInt(`0x${signature}`) + bls12_381.fields.Fp.ORDER).toString(16);
  for (const other of [uncompressed, unreduced]) assert.equal(await verifyRound(quicknet, round, other), undefined);
});

test("maps a time to the first round at or after it", () => {
  const time = Date.parse("2023-08-23T15:59:24Z") / 1_000;
  assert.equal(getRoundTime(quicknet, 1_000), time);
  assert.deepEqual(
    [-3, -2, 0, 1].map((offset) => getRoundFrom(quicknet, time + offset)),
    [999, 1_000, 1_000, 1_001],
  );
});

test("accepts the test beacon only on a local chain", () => {
  assert.deepEqual([1, 8_453, 999_999].map(getBeacons), [[quicknet], [quicknet], [quicknet]]);
  assert.deepEqual(getBeacons(31_337), [testBeacon, quicknet]);
});
