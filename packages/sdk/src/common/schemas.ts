import { type Address, getAddress, type Hex, isHex } from "viem";
import * as z from "zod";

/** The maximum length of a job's label, in characters. */
export const MAX_LABEL = 200;

/** Hex of the given number of bytes, or of any length. */
export function hexSchema(bytes?: number): z.ZodType<Hex, unknown> {
  return z.custom<Hex>(
    (value) => isHex(value, { strict: true }) && (bytes === undefined || value.length === 2 + 2 * bytes),
    bytes === undefined ? "expected hex" : `expected ${bytes} bytes of hex`,
  );
}

/** An address, which is checksummed when parsed. */
export const addressSchema: z.ZodType<Address, string> = z.codec(
  z.string().regex(/^0x[0-9a-fA-F]{40}$/, "expected an address"),
  z.custom<Address>((value) => typeof value === "string"),
  { decode: (text) => getAddress(text), encode: (value) => value },
);

/** A 256-bit number as a decimal string. */
export const bigSchema: z.ZodType<bigint, string> = z.codec(
  z
    .string()
    .max(78)
    .regex(/^(0|[1-9][0-9]*)$/, "expected a decimal number"),
  z
    .bigint()
    .min(0n)
    .max(2n ** 256n - 1n),
  { decode: (text) => BigInt(text), encode: (value) => value.toString() },
);

/** A safe integer. */
export const countSchema: z.ZodType<number, number> = z.int().min(0);

/** JSON that `@quorate/proofs` validates. */
export const jsonObjectSchema: z.ZodType<Readonly<Record<string, unknown>>, unknown> = z.record(
  z.string(),
  z.unknown(),
);

/** A ready program's settings. A fraction has to be text, because its digits and its separator matter. */
export const settingsSchema: z.ZodType = z.record(
  z.string(),
  z.union(
    [z.string(), z.int(), z.undefined()],
    'expected text or a whole number. Write a fraction as text, such as "0.5"',
  ),
);
