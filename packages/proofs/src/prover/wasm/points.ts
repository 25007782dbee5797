// Batched affine point addition. All sums share one field inversion, which leaves six multiplications per sum instead
// of the eleven that projective points need.
import { type Code, type CodeBuilder, define, type ModuleBuilder } from "./builder.ts";

/**
 * Adds two functions to a group. Both write `count` affine points to `results`.
 *
 * - `negateAll(points, count, results)`
 * - `addPairs(points, pairs, count, results)`: a pair is two 32-bit indices into `points`. Results must not overlap
 *   those points.
 *
 * @param group The prefix of the group's functions.
 * @param field The prefix of its coordinate field's functions.
 * @param bytes The size of a coordinate.
 */
export function addPointFunctions(module: ModuleBuilder, group: string, field: string, bytes: number): void {
  const { c, emit } = define(module, `${group}_negateAll`, ["points", "count", "results"], ["n"]);
  emit(loopUp(c, c.call(`${group}_negAffine`, item(c, "points", 2 * bytes), item(c, "results", 2 * bytes))));
  addPairs(module, group, field, bytes);
}

function addPairs(module: ModuleBuilder, group: string, field: string, bytes: number): void {
  const { c, emit } = define(
    module,
    `${group}_addPairs`,
    ["points", "pairs", "count", "results"],
    ["n", "a", "b", "sum"],
  );
  const f = (name: string, ...parameters: readonly Code[]): Code => c.call(`${field}_${name}`, ...parameters);
  const g = (name: string, ...parameters: readonly Code[]): Code => c.call(`${group}_${name}`, ...parameters);
  const room = (coordinates: number): Code => c.i32_const(module.alloc(coordinates * bytes));
  const [product, inverse, slope, spare, projective] = [room(1), room(1), room(1), room(1), room(3)];
  // A point's address is also its x coordinate's.
  const [a, b, sum] = [c.getLocal("a"), c.getLocal("b"), c.getLocal("sum")];
  const y = (point: Code): Code => c.i32_add(point, c.i32_const(bytes));
  const locate = [
    ...c.setLocal("a", item(c, "points", 2 * bytes, c.i32_load(item(c, "pairs", 8), 0))),
    ...c.setLocal("b", item(c, "points", 2 * bytes, c.i32_load(item(c, "pairs", 8), 4))),
    ...c.setLocal("sum", item(c, "results", 2 * bytes)),
  ];
  // Until a sum is computed, its slot holds its divisor and the product of earlier ones. Zero marks a pair without a
  // slope.
  const collect = [
    c.if(c.i32_or(g("isZeroAffine", a), g("isZeroAffine", b)), f("zero", sum), f("sub", b, a, sum)),
    c.if(f("isZero", sum), [], [...f("copy", product, y(sum)), ...f("mul", product, sum, product)]),
  ];
  const bySlope = [
    f("mul", inverse, y(sum), slope),
    f("mul", inverse, sum, inverse),
    f("sub", y(b), y(a), spare),
    f("mul", slope, spare, slope),
    f("square", slope, spare),
    f("sub", spare, a, spare),
    f("sub", spare, b, sum),
    f("sub", a, sum, spare),
    f("mul", slope, spare, spare),
    f("sub", spare, y(a), y(sum)),
  ];
  const withSameX = [...g("addAffine", a, b, projective), ...g("toAffine", projective, sum)];
  const withoutSlope = c.if(
    g("isZeroAffine", a),
    g("copyAffine", b, sum),
    c.if(g("isZeroAffine", b), g("copyAffine", a, sum), withSameX),
  );
  emit(
    f("one", product),
    loopUp(c, locate, ...collect),
    f("inverse", product, inverse),
    loopDown(c, locate, c.if(f("isZero", sum), withoutSlope, bySlope.flat())),
  );
}

/** The address of an array element, by default at index `n`. */
function item(c: CodeBuilder, list: string, bytes: number, index: Code = c.getLocal("n")): Code {
  return c.i32_add(c.getLocal(list), c.i32_mul(index, c.i32_const(bytes)));
}

/** Loops `n` up to `count`. */
function loopUp(c: CodeBuilder, ...body: readonly Code[]): Code {
  const n = c.getLocal("n");
  const next = c.setLocal("n", c.i32_add(n, c.i32_const(1)));
  return c.block(c.loop(c.br_if(1, c.i32_eq(n, c.getLocal("count"))), ...body, next, c.br(0)));
}

/** Loops `n` down to zero. */
function loopDown(c: CodeBuilder, ...body: readonly Code[]): Code {
  const n = c.getLocal("n");
  const next = c.setLocal("n", c.i32_sub(n, c.i32_const(1)));
  return c.block(c.loop(c.br_if(1, c.i32_eq(n, c.i32_const(0))), next, ...body, c.br(0)));
}
