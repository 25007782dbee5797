import type { TableOptions } from "quorate/sdk/node";
import { type Address, getAddress, isAddress } from "viem";
import * as z from "zod";
import { readJson } from "./files.ts";

/** Plays the Safe on the local market. Nobody has its key. */
export const STAND_IN_SAFE: Address = getAddress("0x0000000000000000000000000000000000005afe");

export const addressSchema = z
  .string()
  .refine((text) => isAddress(text), "expected an address, without a wrong letter or digit")
  .transform((text) => getAddress(text));

const amount = z.string().regex(/^\d+(\.\d+)?$/, 'expected whole tokens, such as "12.5"');

/** Relays keep a list for a year. */
const days = z.number().positive().max(365);

const tableSchema = z
  .strictObject({
    columns: z.record(z.string(), z.string()),
    where: z.record(z.string(), z.union([z.string(), z.array(z.string())])),
    // The SDK checks its members.
    mapping: z.custom<Exclude<TableOptions["mapping"], string>>((value) => typeof value === "object" && value !== null),
    encoding: z.string(),
    delimiter: z.string(),
    decimal: z.enum([".", ","]),
    header: z.int(),
    keepLines: z.array(z.int()),
    skipLines: z.array(z.int()),
  })
  .partial();

const settingsSchema = z.strictObject({
  name: z.string().min(1),
  network: z.string().min(1),
  safe: z.preprocess((value) => (value === "stand-in" ? STAND_IN_SAFE : value), addressSchema),
  token: addressSchema.optional(),
  providers: z.array(addressSchema).optional(),
  quorum: z.int().min(2).max(8).default(2),
  objectionDays: days,
  decisionDays: days,
  claimDays: days,
  objectionBond: amount,
  maxPrice: amount,
  deposit: amount,
  tables: z.record(z.string().regex(/^[^/]+\.csv$/i), tableSchema).default({}),
  allowLower: z.array(z.string()).default([]),
});

/** The content of rewards.json. The README explains each setting. */
export type Settings = z.infer<typeof settingsSchema>;

export function readSettings(): Settings {
  const settings = readJson("rewards.json", settingsSchema);
  if (settings === undefined) throw new Error("rewards.json is missing. Run this in the project's folder.");
  return settings;
}
