import { FatalError } from "@quorate/core";
import { getAddress, isAddress } from "viem";
import * as z from "zod/mini";
import en from "zod/v4/locales/en.js";
import { FIELD_MODULUS } from "../field.ts";

/** An address that is lowercase or correctly checksummed, normalized to its checksummed form. */
export const address: z.ZodMiniType<`0x${string}`> = z.pipe(
  z.string().check(z.refine((text) => isAddress(text), "isn't an address")),
  z.transform((text) => getAddress(text)),
);

/** 32 bytes as hex. */
export const hash32: z.ZodMiniType<`0x${string}`> = z.pipe(
  z.string().check(z.regex(/^0x[0-9a-fA-F]{64}$/, "is not 32 bytes of hex")),
  z.transform((text) => text.toLowerCase() as `0x${string}`),
);

/** A field element as decimal digits. */
export const fieldElement: z.ZodMiniType<bigint> = decimalBelow(FIELD_MODULUS, "the field's modulus");

/** A coordinate of a curve point over BN254's base field, or any number of 256 bits, as decimal digits. */
export const word: z.ZodMiniType<bigint> = decimalBelow(1n << 256n, "2^256");

/**
 * A non-negative integer below `limit`, as decimal digits.
 *
 * @param name Names the limit in errors.
 */
export function decimalBelow(limit: bigint, name: string): z.ZodMiniType<bigint> {
  return z
    .pipe(
      z.string().check(z.regex(/^(0|[1-9][0-9]{0,77})$/, "isn't a non-negative integer in decimal digits")),
      z.transform((text) => BigInt(text)),
    )
    .check(z.refine((value) => value < limit, `is not below ${name}`));
}

/** Unix seconds of at most 40 bits. */
export const unixTime: z.ZodMiniType<number> = z.int().check(z.gte(0), z.lte(2 ** 40 - 1));

/** Checks that a value is in Unix seconds, rather than JavaScript's milliseconds. */
export function isUnixTime(value: unknown): boolean {
  return typeof value === "number" && value >= 0 && value < 1e11;
}

/** Error messages, since zod's mini build has none. */
const { localeError } = en();

/**
 * Parses an untrusted value, treating bigints as decimal strings.
 *
 * @param what The start of the error message, such as `The consent is malformed`.
 * @throws FatalError with the given code, naming the invalid fields but never their values.
 */
export function parseWith<T>(schema: z.core.$ZodType<T>, value: unknown, code: string, what: string): T {
  const result = z.safeParse(schema, value, { error: localeError });
  if (result.success) return result.data;
  const issues = result.error.issues.map((issue) => {
    const message =
      issue.code === "unrecognized_keys" ? `Unrecognized key: ${quoteName(issue.keys[0] ?? "")}` : issue.message;
    const path = issue.path.map((name) => (isPlainName(String(name)) ? String(name) : "…"));
    return path.length === 0 ? message : `${path.join(".")}: ${message}`;
  });
  throw new FatalError(code, `${what}: ${issues.slice(0, 5).join("; ")}.`, {
    cause: result.error,
    docsPath: "protocol/queries.md",
  });
}

const isPlainName = (name: string): boolean => /^[\p{L}\p{N}_%$€£/ -]{0,30}$/u.test(name);

/** Quotes an untrusted name for a message. Long or punctuated names are omitted, since they could pose as a verdict. */
export function quoteName(name: string): string {
  return isPlainName(name) ? `"${name}"` : '"…"';
}

/** Recursively converts bigints to decimal strings, for `JSON.stringify`. */
export function toJson(value: unknown): unknown {
  if (typeof value === "bigint") return value.toString();
  if (Array.isArray(value)) return value.map(toJson);
  if (typeof value !== "object" || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([name, member]) => [name, toJson(member)]));
}
