import { F32, F64, V128 } from "./types.ts";

/** Instructions that replace any NaN of a type with the canonical one, so that programs can't observe other bits. */
export type CanonicalNan = {
  /** The scalar or vector value type. */
  readonly type: number;
  /** Instructions that push it. */
  readonly nan: readonly number[];
  /** The self-comparison that is false for NaN. */
  readonly isNumber: readonly number[];
  /** Selects by that result, per lane. */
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

/** The canonical NaN for an instruction whose result may be a NaN with unspecified bits. */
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

/** A vector instruction whose result doesn't depend on the bits of its operands' NaNs. */
export type VectorArithmetic = {
  readonly operands: 1 | 2;
  /** The lanes that it splits its operands into. It does see the bits of another shape's NaN. */
  readonly reads: CanonicalNan;
};

/** Describes float arithmetic and comparisons on vectors. Undefined for all other vector instructions. */
export function getVectorArithmetic(op: number): VectorArithmetic | undefined {
  if (op >= 0x41 && op <= 0x46) return { operands: 2, reads: OF_F32X4 };
  if (op >= 0x47 && op <= 0x4c) return { operands: 2, reads: OF_F64X2 };
  // Demotion and promotion.
  if (op === 0x5e) return { operands: 1, reads: OF_F64X2 };
  if (op === 0x5f) return { operands: 1, reads: OF_F32X4 };

  const reads = getCanonicalVectorNan(op);
  const isBinary = (op >= 0xe4 && op <= 0xe9) || (op >= 0xf0 && op <= 0xf5);
  return reads && { operands: isBinary ? 2 : 1, reads };
}

/** Stack placeholder for a value that isn't an arithmetic result. */
const OTHER = -1;
/** Placeholder for an unobservable result. */
const UNSEEN = 0;

/**
 * Tracks arithmetic results through a basic block. Those that only feed arithmetic or comparisons need no
 * canonicalization, since any NaN behaves the same there.
 */
export class ArithmeticResults {
  /**
   * Each result's end offset, negated for 32 bits. A function can have millions, and objects would take twenty times
   * the size of its code.
   */
  #results: number[] = [];
  /** The operand stack since the first result, as result indexes. */
  #stack: number[] = [];

  /** Ends the basic block, and calls `see` for each observable result with its end offset. */
  takeSeen(see: (end: number, canonical: CanonicalNan) => void): void {
    if (this.#results.length === 0) return;
    for (const result of this.#results) if (result !== UNSEEN) see(Math.abs(result), result < 0 ? OF_F32 : OF_F64);
    this.#results = [];
    this.#stack = [];
  }

  /** Processes the instruction that ends at offset `end`. */
  follow(op: number, end: number): void {
    const canonical = getCanonicalNan(op);
    if (canonical === undefined && this.#results.length === 0) return;
    const stack = this.#stack;
    // Only the sign changes. copysign observes the second operand's sign.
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

/** The operand count of an instruction that pushes one value. Undefined for all others. */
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
