import { isQuorateError, withJson } from "@quorate/core/internal";
import * as z from "zod";

/** Returns a copy that `JSON.stringify` can write: bigints as decimal strings, and bytes in base64. */
export function withPlainJson<Value extends object>(value: Value): Value {
  return withJson(value, toPlain);
}

function toPlain(value: unknown): unknown {
  if (typeof value === "bigint") return String(value);
  if (typeof value !== "object" || value === null) return value;

  if (value instanceof Uint8Array) return z.util.uint8ArrayToBase64(value);
  if (Array.isArray(value)) return value.map(toPlain);
  if (isQuorateError(value)) return { ...value, message: value.message };
  // Other errors can quote an RPC endpoint's URL, with its API key.
  if (value instanceof Error) return { name: value.name };

  return Object.fromEntries(Object.entries(value).map(([name, member]) => [name, toPlain(member)]));
}
