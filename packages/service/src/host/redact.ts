import { hideUrlKeys, QuorateError } from "@quorate/core/internal";

/** Names of fields whose values never reach a log; compared without case, `-` and `_`. */
const secretNames =
  /^(.*(privatekey|secret|passphrase|password|mnemonic|apikey|credential|keywrap|salts?|packagekey|contentkey|resultkey|leafkey|seed|seedphrase)|authorization|cookie|pass|pwd|raw|rawtransaction|plaintext|opening|preimage)$/;
const hidden = "[redacted]";
const maxDepth = 8;

/**
 * Makes a value safe to log. It replaces secrets by field name, strips credentials from URLs and breaks cycles. Bigints
 * become decimal strings, bytes become their length, and errors keep their code and causes.
 */
export function redact(value: unknown): unknown {
  return clean(value, 0, new Set());
}

function clean(value: unknown, depth: number, above: Set<object>): unknown {
  if (typeof value === "string") return hideUrlKeys(value);
  if (typeof value === "bigint") return value.toString();
  if (typeof value === "function" || typeof value === "symbol") return `[${typeof value}]`;
  if (typeof value !== "object" || value === null) return value;
  if (value instanceof Uint8Array) return `[${value.length} bytes]`;
  if (value instanceof Date) return value.toISOString();

  if (above.has(value) || depth >= maxDepth) return "[…]";
  above.add(value);
  try {
    if (value instanceof Error) return cleanError(value, depth, above);
    if (value instanceof Map)
      return clean(Object.fromEntries([...value].map(([key, item]) => [String(key), item])), depth, above);
    if (value instanceof Set) return clean([...value], depth, above);
    if (Array.isArray(value)) return value.map((item) => clean(item, depth + 1, above));
    return Object.fromEntries(
      Object.entries(value).map(([name, item]) => [
        name,
        secretNames.test(name.toLowerCase().replace(/[-_]/g, "")) && item !== undefined
          ? hidden
          : clean(item, depth + 1, above),
      ]),
    );
  } finally {
    above.delete(value);
  }
}

function cleanError(error: Error, depth: number, above: Set<object>): unknown {
  const code = (error as { code?: unknown }).code;
  return {
    name: error.name,
    ...(typeof code === "string" || typeof code === "number" ? { code } : {}),
    // viem appends request bodies, including raw transactions, to its messages. The first line is enough.
    message: hideUrlKeys(error instanceof QuorateError ? error.message : (error.message.split("\n")[0] ?? "")),
    ...(error instanceof QuorateError && error.details !== undefined
      ? { details: clean(error.details, depth + 1, above) }
      : {}),
    ...(error.cause === undefined ? {} : { cause: clean(error.cause, depth + 1, above) }),
  };
}
