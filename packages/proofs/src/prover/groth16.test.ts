import assert from "node:assert/strict";
import { test } from "node:test";
import { FIELD_MODULUS } from "@quorate/receipt-check/internal/questions";
import { seededRandom } from "@quorate/testkit";
import { readProvingKey } from "./groth16.ts";

const numbers = (...values: readonly number[]): Uint8Array => new Uint8Array(Uint32Array.from(values).buffer);
const word = (value: bigint): Uint8Array =>
  Uint8Array.from({ length: 32 }, (_, n) => Number((value >> BigInt(8 * n)) & 255n));
const points = (count: number): Uint8Array => new Uint8Array(count * 64).fill(7);

/** Builds a `.zkey` file from sections. */
function buildKeyFile(sections: readonly (readonly [type: number, ...parts: readonly Uint8Array[]])[]): Uint8Array {
  const parts = sections.flatMap(([type, ...content]) => {
    const bytes = Buffer.concat(content);
    return [numbers(type, bytes.length, 0), bytes];
  });
  return Buffer.concat([Buffer.from("zkey"), numbers(1, sections.length), ...parts]);
}

/** Three variables, one of them public; two rows, each with a coefficient of A and one of B. */
const [VARIABLES, PUBLIC, ROWS] = [3, 1, 2];
const field = [numbers(32), word(FIELD_MODULUS)];
const coefficients = [0, 1].flatMap((row) => [0, 1].flatMap((matrix) => [numbers(matrix, row, row + 1), word(5n)]));
const file = buildKeyFile([
  [1, numbers(1)],
  [2, ...field, ...field, numbers(VARIABLES, PUBLIC, ROWS), points(9)],
  [3, points(PUBLIC + 1)],
  [4, numbers(4), ...coefficients],
  [5, points(VARIABLES)],
  [6, points(VARIABLES)],
  [7, points(2 * VARIABLES)],
  [8, points(VARIABLES - PUBLIC - 1)],
  [9, points(ROWS)],
]);

test("reads a proving key", () => {
  const { variables, publicSignals, domain, a, b, variablesB, pointsB2 } = readProvingKey(file);
  assert.deepEqual(
    [variables, publicSignals, domain, variablesB, pointsB2.length],
    [VARIABLES, PUBLIC, ROWS, [1, 2], 256],
  );
  const signals = [a, b].map((matrix) => matrix.map((terms) => terms.map(({ signal }) => signal)));
  assert.deepEqual(signals, [
    [[1], [2]],
    [[1], [2]],
  ]);
});

test("reads a corrupt or truncated proving key or rejects it cleanly, whatever sizes it declares", () => {
  const random = seededRandom(1);
  let refused = 0;
  for (let run = 0; run < 3_000; run++) {
    const damaged = Buffer.from(file);
    for (let damages = random.integer(1, 3); damages > 0; damages--) {
      const at = random.integer(0, damaged.length - 4);
      damaged.writeUInt32LE(random.pick([0, 1, 3, 255, 2 ** 16, 2 ** 28, 2 ** 31, 2 ** 32 - 1]), at - (at % 4));
    }
    try {
      readProvingKey(random.integer(0, 3) === 0 ? damaged.subarray(0, random.integer(0, damaged.length)) : damaged);
    } catch (error) {
      // An out-of-bounds read or a huge allocation would throw a RangeError or TypeError.
      assert.equal((error as Error).constructor, Error, `run ${run}: ${error}`);
      refused++;
    }
  }
  assert.ok(refused > 1_000);
});
