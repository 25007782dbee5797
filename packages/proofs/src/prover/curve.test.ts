import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { after, test } from "node:test";
import { bn254 } from "@noble/curves/bn254.js";
import { bytesToNumberLE, concatBytes, numberToBytesLE } from "@noble/curves/utils.js";
import { loadCurve } from "./curve.ts";
import { multiScalarMul } from "./multi-scalar-mul.ts";

const curve = await loadCurve();
after(() => curve.terminate());
const order = curve.Fr.p;
const word = (value: bigint): Uint8Array => numberToBytesLE(value, 32);
const scattered = (count: number, below: bigint): bigint[] =>
  Array.from({ length: count }, (_, n) => bytesToNumberLE(createHash("sha256").update(`${n}`).digest()) % below);

test("both fields match bigint arithmetic, even when every limb carries", () => {
  for (const field of [curve.F1, curve.Fr]) {
    const { p } = field;
    const edges = [0n, 24n, 29n, 52n, 58n, 64n, 128n, 208n, 232n, 253n].map((bits) => 1n << bits);
    const numbers = [...edges.flatMap((edge) => [edge - 1n, edge, p - edge]), ...scattered(30, p)];
    for (const x of numbers) {
      for (const y of numbers) {
        assert.equal(bytesToNumberLE(field.add(word(x), word(y))), (x + y) % p);
        assert.equal(bytesToNumberLE(field.sub(word(x), word(y))), (x - y + p) % p);
        const product = bytesToNumberLE(field.mul(word(x), word(y)));
        assert.ok(product < p && (product << 256n) % p === (x * y) % p, `${x} · ${y}`);
      }
    }
  }
});

/** Points as multiples of the generator, and their scalars. */
const sums: Readonly<Record<string, readonly [points: readonly bigint[], scalars: readonly bigint[]]>> = {
  "one point": [[3n], [order - 1n]],
  "equal points, opposite ones and zero": [
    [5n, 5n, 7n, order - 7n, 0n, 9n, 11n, 0n, 0n, 0n],
    Array(10).fill(order - 2n),
  ],
  "scalars that are bits": [
    [1n, 2n, 3n, 4n, 5n],
    [1n, 0n, 1n, 1n, 0n],
  ],
  "many points": [Array.from({ length: 300 }, (_, n) => BigInt(n * n + 1)), scattered(300, order)],
};
for (const [name, [points, scalars]] of Object.entries(sums)) {
  test(`multi-scalar multiplication matches another library: ${name}`, async () => {
    const total = points.reduce((sum, point, n) => sum + point * (scalars[n] as bigint), 0n) % order;
    const one = bn254.G1.Point.BASE.multiplyUnsafe(total).toAffine();
    const two = bn254.G2.Point.BASE.multiplyUnsafe(total).toAffine();
    const found = [];
    for (const group of [curve.G1, curve.G2]) {
      const affine = points.map((times) => group.toAffine(group.timesScalar(group.g, times)));
      const sum = await multiScalarMul(curve, group, concatBytes(...affine), concatBytes(...scalars.map(word)));
      found.push(group.toObject(group.toAffine(sum)).slice(0, 2));
    }
    assert.deepEqual(found.flat(2), [one.x, one.y, two.x.c0, two.x.c1, two.y.c0, two.y.c1]);
  });
}
