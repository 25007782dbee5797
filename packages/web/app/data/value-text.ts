// Values as text, since only bytes can be encrypted. What JSON lacks, and every array, becomes `[type, content]`.
import { fromBase64, toBase64 } from "@quorate/wire/internal";

/** Writes plain objects, arrays, maps, sets, bytes and primitives. */
export function encodeValue(value: unknown): string {
  return JSON.stringify(pack(value));
}

/** Reads what {@link encodeValue} wrote, and throws for anything else. */
export function decodeValue(text: string): unknown {
  return unpack(JSON.parse(text));
}

function pack(value: unknown): unknown {
  if (value === undefined) return ["undefined"];
  if (typeof value === "bigint") return ["bigint", `${value}`];
  if (typeof value === "number" && !Number.isFinite(value)) return ["number", `${value}`];
  if (value instanceof Uint8Array) return ["bytes", toBase64(value)];
  if (value instanceof Map) return ["map", Array.from(value, pack)];
  if (value instanceof Set) return ["set", Array.from(value, pack)];
  if (Array.isArray(value)) return ["array", Array.from(value, pack)];
  return mapFields(value, pack);
}

function unpack(json: unknown): unknown {
  if (!Array.isArray(json)) return mapFields(json, unpack);

  const [type, content] = json;
  if (type === "undefined") return undefined;
  if (type === "bigint") return BigInt(content);
  if (type === "number") return Number(content);
  if (type === "bytes") return fromBase64(content);
  if (type === "map") return new Map(content.map(unpack));
  if (type === "set") return new Set(content.map(unpack));
  if (type === "array") return content.map(unpack);
  throw new TypeError("a stored value has an unknown type");
}

function mapFields(value: unknown, change: (field: unknown) => unknown): unknown {
  if (typeof value !== "object" || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([name, field]) => [name, change(field)]));
}
