// Adds many pairs of affine points at once. Each sum needs a division, and all of them share one: that leaves six
// products for a sum, where projective points take eleven.
import { type Code, type CodeBuilder, define, type ModuleBuilder } from "./builder.ts";

/**
 * Adds two functions to a group. Both write `count` affine points to `results`.
 *
 * - `negateAll(points, count, results)`
 * - `addPairs(points, pairs, count, results)`: a pair is two indexes of 32 bits into `points`. No result may lie where
 *   one of them does.
 *
 * @param module Of the curve.
 * @param group Begins the names of the group's functions.
 * @param field The same for the field of its coordinates.
 * @param bytes Of a coordinate.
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
  // The address of a point is that of its x.
  const [a, b, sum] = [c.getLocal("a"), c.getLocal("b"), c.getLocal("sum")];
  const y = (point: Code): Code => c.i32_add(point, c.i32_const(bytes));
  const locate = [
    ...c.setLocal("a", item(c, "points", 2 * bytes, c.i32_load(item(c, "pairs", 8), 0))),
    ...c.setLocal("b", item(c, "points", 2 * bytes, c.i32_load(item(c, "pairs", 8), 4))),
    ...c.setLocal("sum", item(c, "results", 2 * bytes)),
  ];
  // Until a sum is known, its place holds its divisor and the product of those before. Zero marks a pair that has no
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

/** Address of an item of a list; of number `n` unless told. */
function item(c: CodeBuilder, list: string, bytes: number, index: Code = c.getLocal("n")): Code {
  return c.i32_add(c.getLocal(list), c.i32_mul(index, c.i32_const(bytes)));
}

/** Repeats while `n` goes up to `count`. */
function loopUp(c: CodeBuilder, ...body: readonly Code[]): Code {
  const n = c.getLocal("n");
  const next = c.setLocal("n", c.i32_add(n, c.i32_const(1)));
  return c.block(c.loop(c.br_if(1, c.i32_eq(n, c.getLocal("count"))), ...body, next, c.br(0)));
}

/** Repeats while `n` goes back to zero. */
function loopDown(c: CodeBuilder, ...body: readonly Code[]): Code {
  const n = c.getLocal("n");
  const next = c.setLocal("n", c.i32_sub(n, c.i32_const(1)));
  return c.block(c.loop(c.br_if(1, c.i32_eq(n, c.i32_const(0))), next, ...body, c.br(0)));
}
