// circomlib's Poseidon. A partial round applies the S-box to one element and only mixes the others. Keeping those in
// another basis makes a round cost 2t multiplications instead of t² (https://eprint.iacr.org/2019/458, appendix B).

import { Field } from "@noble/curves/abstract/modular.js";
import { grainGenConstants } from "@noble/curves/abstract/poseidon.js";
import { FIELD_MODULUS } from "./modulus.ts";

type Vector = readonly bigint[];
/** Row-major. */
type Matrix = readonly Vector[];

/** Full rounds before the partial ones, and again after them. */
const FULL_ROUNDS = 4;
const P = FIELD_MODULUS;
/** Not `bn254_Fr`: its module would bring the pairing code to every page that hashes. */
const Fr = /* @__PURE__ */ Field(P);

function dot(left: Vector, right: Vector): bigint {
  let sum = 0n;
  for (let n = 0; n < left.length; n++) sum += (left[n] ?? 0n) * (right[n] ?? 0n);
  return sum;
}

function fifthPower(x: bigint): bigint {
  const square = (x * x) % P;
  return (square * square * x) % P;
}

const plus = (left: Vector, right: Vector): Vector => left.map((x, n) => x + (right[n] ?? 0n));
const times = (matrix: Matrix, vector: Vector): Vector => matrix.map((row) => dot(row, vector) % P);
const transpose = (matrix: Matrix): Matrix => matrix.map((_, n) => matrix.map((row) => row[n] ?? 0n));
const identity = (like: Matrix): Matrix => like.map((row, m) => row.map((_, n) => (m === n ? 1n : 0n)));

/** Gauss-Jordan elimination. An MDS matrix has no zero minors, so it needs no pivoting. */
function invert(matrix: Matrix): Matrix {
  const unit = identity(matrix);
  let rows: Matrix = matrix.map((row, n) => [...row, ...(unit[n] ?? [])]);
  for (const step of matrix.keys()) {
    const factor = Fr.inv(rows[step]?.[step] ?? 0n);
    const pivot = (rows[step] ?? []).map((x) => Fr.mul(x, factor));
    rows = rows.map((row, m) =>
      m === step ? pivot : row.map((x, n) => Fr.sub(x, (row[step] ?? 0n) * (pivot[n] ?? 0n))),
    );
  }
  return rows.map((row) => row.slice(matrix.length));
}

/**
 * Combines all partial rounds into one function. With the matrix split into `[[corner, top], [left, inner]]`, all
 * elements except the first equal `innerⁱ · rest + offset` before round i, and only `rest` is stored.
 */
function partialRounds([[corner = 0n, ...top] = [], ...lower]: Matrix, constants: Matrix): (state: Vector) => Vector {
  const inner = lower.map((row) => row.slice(1));
  const [undo, byColumns] = [invert(inner), transpose(inner)];

  let left: Vector = lower.map(([x = 0n]) => x);
  let offset: Vector = top.map(() => 0n);
  let power = identity(inner);
  const rounds = constants.map(([before = 0n, ...others]) => {
    const shifted = plus(offset, others);
    const read = times(transpose(power), top);
    left = times(undo, left);
    offset = times(inner, shifted);
    power = power.map((row) => times(byColumns, row));
    return { before, read, write: left, after: dot(top, shifted) % P };
  });

  return ([start = 0n, ...others]) => {
    let first = start;
    // Reduce sums only where they would keep growing, since a division costs several multiplications.
    let rest: Vector = others;
    for (const { before, read, write, after } of rounds) {
      const raised = fifthPower(first + before);
      first = (corner * raised + dot(read, rest) + after) % P;
      rest = rest.map((x, n) => x + (write[n] ?? 0n) * raised);
    }
    return [first, ...plus(times(power, rest), offset)];
  };
}

/**
 * Builds the Poseidon permutation over BN254's scalar field.
 *
 * @param width The number of state elements.
 */
export function poseidon(width: number, roundsPartial: number): (state: Vector) => Vector {
  const { mds, roundConstants } = grainGenConstants({ Fp: Fr, t: width, roundsFull: 2 * FULL_ROUNDS, roundsPartial });
  const [opening, closing] = [roundConstants.slice(0, FULL_ROUNDS), roundConstants.slice(-FULL_ROUNDS)];
  const partial = partialRounds(mds, roundConstants.slice(FULL_ROUNDS, -FULL_ROUNDS));
  const full = (state: Vector, constants: Vector): Vector => times(mds, plus(state, constants).map(fifthPower));
  return (state) => closing.reduce(full, partial(opening.reduce(full, state)));
}
