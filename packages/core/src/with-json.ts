/**
 * Returns a copy that `JSON.stringify` writes as `encode` says, for values with bigints, bytes or maps. The method isn't
 * enumerable, so comparisons and `structuredClone` don't see it.
 */
export function withJson<Value extends object>(value: Value, encode: (value: Value) => unknown): Value {
  return Object.defineProperty({ ...value }, "toJSON", { value: () => encode(value) });
}
