import { FatalError, isQuorateError } from "@quorate/core";

/** JSON has no bigint and no bytes: both are wrapped under this key, and a real key of this name is wrapped too. */
const tag = "$q";

/**
 * Maps an object's values. This is several times faster than using entries, and an import does it millions of times.
 */
function mapMembers(value: object, change: (item: unknown) => unknown): Record<string, unknown> {
  const copy: Record<string, unknown> = { ...value };
  for (const key of Object.keys(copy)) copy[key] = change(copy[key]);
  return copy;
}

function wrap(value: unknown): unknown {
  if (typeof value === "string") return value;
  if (typeof value === "bigint") return { [tag]: "n", v: value.toString() };
  if (value instanceof Uint8Array) return { [tag]: "b", v: Buffer.from(value).toString("base64") };
  if (value instanceof Map) return { [tag]: "m", v: [...value].map(([key, item]) => [wrap(key), wrap(item)]) };
  if (value instanceof Set) return { [tag]: "s", v: [...value].map(wrap) };
  if (Array.isArray(value)) return value.map(wrap);
  if (typeof value === "number" && !Number.isFinite(value)) throw unstorable(String(value));
  if (typeof value === "function" || typeof value === "symbol") throw unstorable(typeof value);
  if (typeof value !== "object" || value === null) return value;
  const prototype: unknown = Object.getPrototypeOf(value);
  if (prototype !== Object.prototype && prototype !== null) throw unstorable((value as object).constructor.name);
  const plain = mapMembers(value, wrap);
  return tag in plain ? { [tag]: "o", v: Object.entries(plain) } : plain;
}

function unwrap(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(unwrap);
  if (typeof value !== "object" || value === null) return value;
  const { [tag]: kind, v } = value as { [tag]?: unknown; v?: unknown };
  switch (kind) {
    case undefined:
      return mapMembers(value, unwrap);
    case "n":
      return BigInt(v as string);
    case "b":
      return new Uint8Array(Buffer.from(v as string, "base64"));
    case "m":
      return new Map((v as [unknown, unknown][]).map(([key, item]) => [unwrap(key), unwrap(item)]));
    case "s":
      return new Set((v as unknown[]).map(unwrap));
    case "o":
      return Object.fromEntries((v as [string, unknown][]).map(([key, item]) => [key, unwrap(item)]));
    default:
      throw new FatalError(
        "STATE_CORRUPT",
        `Stored state has a value of unknown kind ${String(kind)}. Use the program that wrote it.`,
      );
  }
}

function unstorable(what: string): FatalError {
  return new FatalError(
    "STATE_UNSTORABLE",
    `A ${what} cannot be stored. Store plain data: objects, arrays, strings, finite numbers, bigint, bytes, Map, Set.`,
  );
}

/**
 * Serializes data as JSON, with support for bigint, `Uint8Array`, `Map` and `Set`. Omits `undefined` fields.
 *
 * @throws `STATE_UNSTORABLE` for class instances, functions, NaN and infinities.
 */
export function encodeState(value: unknown): string {
  return JSON.stringify(wrap(value)) ?? "null";
}

/**
 * Parses the output of {@link encodeState}.
 *
 * @throws `STATE_CORRUPT`.
 */
export function decodeState(text: string): unknown {
  try {
    return unwrap(JSON.parse(text));
  } catch (error) {
    if (isQuorateError(error)) throw error;
    throw new FatalError("STATE_CORRUPT", "Stored state is not readable. Restore a backup.", { cause: error });
  }
}
