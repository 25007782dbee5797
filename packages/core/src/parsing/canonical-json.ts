import { FatalError } from "../errors.ts";

/** Maximum nesting depth, several times that of any message. */
const MAX_DEPTH = 64;

/**
 * Serializes a value as canonical JSON (RFC 8785): keys sorted by UTF-16 code units, no whitespace, and ECMAScript's
 * number and string formats. Like `JSON.stringify`, it omits `undefined` properties.
 *
 * @param value Null, a boolean, a finite number, a well-formed string, or an array or plain object of these.
 * @throws FatalError `NOT_CANONICAL_JSON` for anything else.
 */
export function canonicalJson(value: unknown): string {
  return serialize(value, 0);
}

/**
 * Parses untrusted JSON. It rejects deep nesting, which would overflow the stack in `JSON.stringify` and other
 * recursive code.
 *
 * @param source Text or UTF-8 bytes.
 * @throws SyntaxError for invalid or too deeply nested JSON, TypeError for invalid UTF-8.
 */
export function readJson(source: Uint8Array | string): unknown {
  const text = typeof source === "string" ? source : new TextDecoder("utf-8", { fatal: true }).decode(source);
  const value: unknown = JSON.parse(text);
  if (!isWithinDepth(value, MAX_DEPTH)) throw new SyntaxError(`The JSON is nested deeper than ${MAX_DEPTH}`);
  return value;
}

function isWithinDepth(value: unknown, depth: number): boolean {
  if (typeof value !== "object" || value === null) return true;
  return depth > 0 && Object.values(value).every((member) => isWithinDepth(member, depth - 1));
}

function serialize(value: unknown, depth: number): string {
  if (depth > MAX_DEPTH) return refuse(`is nested deeper than ${MAX_DEPTH}`);
  if (value === null || typeof value === "boolean") return JSON.stringify(value);
  if (typeof value === "number")
    return Number.isFinite(value) ? JSON.stringify(value) : refuse("contains a number that isn't finite");
  if (typeof value === "string") return value.isWellFormed() ? JSON.stringify(value) : refuse("holds a lone surrogate");
  if (Array.isArray(value)) return `[${value.map((item) => serialize(item, depth + 1)).join(",")}]`;
  if (typeof value !== "object" || !isPlain(value)) return refuse(`holds a ${typeof value}`);
  const members = Object.entries(value)
    .filter(([, member]) => member !== undefined)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, member]) => `${serialize(name, depth)}:${serialize(member, depth + 1)}`);
  return `{${members.join(",")}}`;
}

function isPlain(value: object): boolean {
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === Object.prototype || prototype === null;
}

function refuse(why: string): never {
  throw new FatalError("NOT_CANONICAL_JSON", `The value ${why}. Use plain JSON values, and write bigints as strings.`);
}
