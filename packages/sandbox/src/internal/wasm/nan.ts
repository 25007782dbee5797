import { F32, F64, V128 } from "./types.ts";

/** How the canonical NaN of a type takes the place of others: the only bits that the engine lets a program see. */
export type CanonicalNan = {
  /** Value type of the number, or of the vector that has some. */
  readonly type: number;
  /** Instructions that push it. */
  readonly nan: readonly number[];
  /** Tells a number from NaN, compared with itself. */
  readonly isNumber: readonly number[];
  /** Takes the first of two by what that said, each lane for itself. */
  readonly select: readonly number[];
};

const F32_BITS = [0x00, 0x00, 0xc0, 0x7f];
const F64_BITS = [0x00, 0x00, 0x00, 0x00, 0x00, 0x00, 0xf8, 0x7f];

const OF_F32: CanonicalNan = { type: F32, nan: [0x43, ...F32_BITS], isNumber: [0x5b], select: [0x1b] };
const OF_F64: CanonicalNan = { type: F64, nan: [0x44, ...F64_BITS], isNumber: [0x61], select: [0x1b] };
const OF_F32X4 = ofVector(Array(4).fill(F32_BITS), 0x41);
const OF_F64X2 = ofVector(Array(2).fill(F64_BITS), 0x47);

function ofVector(lanes: readonly (readonly number[])[], equal: number): CanonicalNan {
  return { type: V128, nan: [0xfd, 12, ...lanes.flat()], isNumber: [0xfd, equal], select: [0xfd, 0x52] };
}

/** The canonical NaN for an instruction whose result may be one of unspecified bits. */
export function getCanonicalNan(op: number): CanonicalNan | undefined {
  if ((op >= 0x8d && op <= 0x97) || op === 0xb6) return OF_F32;
  return (op >= 0x9b && op <= 0xa5) || op === 0xbb ? OF_F64 : undefined;
}

/** The same for a vector instruction. */
export function getCanonicalVectorNan(op: number): CanonicalNan | undefined {
  if (op === 0x5e || (op >= 0x67 && op <= 0x6a) || (op >= 0xe3 && op <= 0xe9)) return OF_F32X4;
  const isDouble =
    op === 0x5f || op === 0x74 || op === 0x75 || op === 0x7a || op === 0x94 || (op >= 0xef && op <= 0xf5);
  return isDouble ? OF_F64X2 : undefined;
}

/** On the stack in place of a value that isn't a result of arithmetic. */
const OTHER = -1;
/** In place of a result that nobody can see. */
const UNSEEN = 0;

/**
 * Follows the results of arithmetic through a straight run of code. Those that only go into further arithmetic or
 * comparisons may keep their bits: any NaN gives the same there.
 */
export class ArithmeticResults {
  /**
   * Where each one's instruction ends, negative for 32 bits. One function can have millions of them: objects would take
   * twenty times the size of its code.
   */
  #results: number[] = [];
  /** What was pushed since the first of them, as indexes of results. */
  #stack: number[] = [];

  /**
   * Ends the run.
   *
   * @param see Gets each result whose bits can be seen, with the end of its instruction.
   */
  takeSeen(see: (end: number, canonical: CanonicalNan) => void): void {
    if (this.#results.length === 0) return;
    for (const result of this.#results) if (result !== UNSEEN) see(Math.abs(result), result < 0 ? OF_F32 : OF_F64);
    this.#results = [];
    this.#stack = [];
  }

  /**
   * Goes on by an instruction.
   *
   * @param op Its first byte.
   * @param end Where it ends.
   */
  follow(op: number, end: number): void {
    const canonical = getCanonicalNan(op);
    if (canonical === undefined && this.#results.length === 0) return;
    const stack = this.#stack;
    // The result stays what it was, but for its sign. copysign sees that of the second operand.
    if (ABS_AND_NEG.includes(op)) return;
    if (COPYSIGN.includes(op)) {
      stack.pop();
      return;
    }
    const operands = countOperands(op);
    if (operands === undefined) {
      stack.length = 0;
      return;
    }
    const seesBits = op < 0x45 || REINTERPRET.includes(op);
    for (let operand = 0; operand < operands; operand += 1) {
      const result = stack.pop() ?? OTHER;
      if (result !== OTHER && !seesBits) this.#results[result] = UNSEEN;
    }
    stack.push(canonical === undefined ? OTHER : this.#results.push(canonical === OF_F32 ? -end : end) - 1);
  }
}

export const ABS_AND_NEG: readonly number[] = [0x8b, 0x8c, 0x99, 0x9a];
export const COPYSIGN: readonly number[] = [0x98, 0xa6];
export const REINTERPRET: readonly number[] = [0xbc, 0xbd];

/** How many values an instruction takes that pushes one; undefined for all others. */
export function countOperands(op: number): 0 | 1 | 2 | undefined {
  // Locals, globals and constants; local.tee and loads.
  if (op === 0x20 || op === 0x23 || (op >= 0x41 && op <= 0x44)) return 0;
  if (op === 0x22 || (op >= 0x28 && op <= 0x35)) return 1;
  if (op < 0x45 || op > 0xc4) return undefined;
  const takesTwo =
    (op >= 0x46 && op <= 0x4f) ||
    (op >= 0x51 && op <= 0x66) ||
    (op >= 0x6a && op <= 0x78) ||
    (op >= 0x7c && op <= 0x8a) ||
    (op >= 0x92 && op <= 0x97) ||
    (op >= 0xa0 && op <= 0xa5);
  return takesTwo ? 2 : 1;
}
