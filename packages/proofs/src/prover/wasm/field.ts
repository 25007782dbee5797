// Branch-free arithmetic modulo a 254-bit prime. Elements use snarkjs' layout: 32 bytes in Montgomery form with R =
// 2^256. WebAssembly has no carry flag, so products use 29-bit limbs, which lets a whole column fit in 64 bits.
import { type Code, define, type ModuleBuilder, type Writer } from "./builder.ts";

const LIMB_BITS = 29;
const LIMBS = 9;
/** Addition can use wider limbs, since it needs no room for products. */
const WIDE_BITS = 52;
const WIDE_LIMBS = 5;

/** A number's limbs, least significant first. */
type Limbs = readonly Code[];

/**
 * Replaces a field's `add`, `sub`, `mul` and `square` with faster versions.
 *
 * @param field The prefix of the field's functions.
 */
export function replaceField(module: ModuleBuilder, field: string, modulus: bigint): void {
  for (const operation of ["add", "sub"] as const) {
    const writer = define(module, `${field}_${operation}`, ["x", "y", "result"]);
    const y = load(writer, "y", WIDE_BITS, WIDE_LIMBS);
    const limbs = load(writer, "x", WIDE_BITS, WIDE_LIMBS).map((x, n) => writer.c[`i64_${operation}`](x, y[n] as Code));
    const prime = constant(writer, modulus, WIDE_BITS, WIDE_LIMBS);
    store(writer, operation === "add" ? minus(writer, limbs, prime) : limbs, prime, WIDE_BITS);
  }
  multiply(define(module, `${field}_mul`, ["x", "y", "result"]), modulus);
  const { c, emit } = define(module, `${field}_square`, ["x", "result"]);
  emit(c.call(`${field}_mul`, c.getLocal("x"), c.getLocal("x"), c.getLocal("result")));
}

/** @see Montgomery, "Modular Multiplication Without Trial Division", 1985 */
function multiply(writer: Writer, modulus: bigint): void {
  const { c, keep } = writer;
  // Nine rounds divide by 2^261, which is five bits too many.
  const x = load(writer, "x", LIMB_BITS, LIMBS, LIMBS * LIMB_BITS - 256);
  const y = load(writer, "y", LIMB_BITS, LIMBS);
  const prime = constant(writer, modulus, LIMB_BITS, LIMBS);
  let inverse = 1n;
  for (let bits = 1; bits < LIMB_BITS; bits *= 2)
    inverse = BigInt.asUintN(LIMB_BITS, inverse * (2n - modulus * inverse));
  const negated = c.i64_const(BigInt.asUintN(LIMB_BITS, -inverse));
  /** Multiples of the prime that cancel the low columns. */
  const factors: Code[] = [];
  const upper: Code[] = [];
  let carry = c.i64_const(0);
  for (let column = 0; column < 2 * LIMBS; column++) {
    const products = (left: Limbs, right: Limbs): Limbs =>
      left.flatMap((limb, n) => (column - n in right ? [c.i64_mul(limb, right[column - n] as Code)] : []));
    const sum = keep([...products(x, y), ...products(factors, prime), carry].reduce((a, b) => c.i64_add(a, b)));
    if (column < LIMBS) {
      const factor = keep(low(writer, c.i64_mul(sum, negated), LIMB_BITS));
      factors.push(factor);
      carry = c.i64_shr_u(c.i64_add(sum, c.i64_mul(factor, prime[0] as Code)), c.i64_const(LIMB_BITS));
    } else {
      upper.push(sum);
      carry = c.i64_const(0);
    }
  }
  store(writer, minus(writer, upper, prime), prime, LIMB_BITS);
}

/** Reads the number that a parameter points to, times `2^shift`. */
function load(writer: Writer, parameter: string, bits: number, count: number, shift = 0): Limbs {
  const { c, keep } = writer;
  const words = [0, 8, 16, 24].map((offset) => keep(c.i64_load(c.getLocal(parameter), offset)));
  return Array.from({ length: count }, (_, n) =>
    keep(low(writer, cut(writer, words, 64, n * bits - shift, bits), bits)),
  );
}

/** Stores a result between −p and p, adding p if it's negative. */
function store(writer: Writer, limbs: Limbs, prime: Limbs, bits: number): void {
  const { c, keep, emit } = writer;
  const carried = (number: Limbs): Limbs => {
    let carry = c.i64_const(0);
    return number.map((limb) => {
      const sum = keep(c.i64_add(limb, carry));
      carry = c.i64_shr_s(sum, c.i64_const(bits));
      return sum;
    });
  };
  const number = limbs.map(keep);
  const sign = keep(c.i64_shr_s(carried(number).at(-1) as Code, c.i64_const(63)));
  const positive = number.map((limb, n) => c.i64_add(limb, c.i64_and(prime[n] as Code, sign)));
  const result = carried(positive).map((limb) => keep(low(writer, limb, bits)));
  for (const offset of [0, 8, 16, 24])
    emit(c.i64_store(c.getLocal("result"), offset, cut(writer, result, bits, offset * 8, 64)));
}

/** Extracts a number's bits from an offset. At least `length` bits are correct. */
function cut({ c }: Writer, limbs: Limbs, bits: number, from: number, length: number): Code {
  const parts = limbs.flatMap((limb, n) => {
    const at = n * bits - from;
    if (at <= -bits || at >= length) return [];
    return [at < 0 ? c.i64_shr_u(limb, c.i64_const(-at)) : c.i64_shl(limb, c.i64_const(at))];
  });
  return parts.reduce((a, b) => c.i64_or(a, b));
}

function low({ c }: Writer, value: Code, bits: number): Code {
  return c.i64_and(value, c.i64_const((1n << BigInt(bits)) - 1n));
}

function minus({ c }: Writer, left: Limbs, right: Limbs): Limbs {
  return left.map((limb, n) => c.i64_sub(limb, right[n] as Code));
}

function constant({ c }: Writer, value: bigint, bits: number, count: number): Limbs {
  return Array.from({ length: count }, (_, n) => c.i64_const(BigInt.asUintN(bits, value >> BigInt(n * bits))));
}
