import type { Address, Hex } from "viem";
import * as z from "zod";

/** An address in a settings file, as written there. */
export const addressSetting: z.ZodType<Address, string> = z
  .string()
  .regex(/^0x[0-9a-fA-F]{40}$/, "an address is 0x and 40 hex digits")
  .transform((text) => text as Address);

/** A hash in a settings file, normalized to lowercase. */
export const hashSetting: z.ZodType<Hex, string> = z
  .string()
  .regex(/^0x[0-9a-fA-F]{64}$/, "a hash is 0x and 64 hex digits")
  .transform((text) => text.toLowerCase() as Hex);

/** The URL of a server in a settings file. */
export const urlSetting: z.ZodType<string, string> = z.url({
  protocol: /^https?$/,
  error: "a URL begins with http:// or https://",
});

/** A web origin in a settings file, as browsers write it. A wildcard would include every subdomain's owner. */
export const originSetting: z.ZodType<string, string> = z
  .string()
  .refine(
    (text) => /^https?:\/\/[a-z0-9.-]+(:\d+)?$/.test(text) && URL.canParse(text) && new URL(text).origin === text,
    "an origin begins with https:// or http:// and has no path or wildcard, such as https://app.safe.global",
  );

/** A WalletConnect project ID in a settings file. */
export const projectIdSetting: z.ZodType<string, string> = z
  .string()
  .regex(/^[0-9a-f]{32}$/, "a project ID is 32 hex digits");

/** The founding providers in a settings file. Each name must be valid in a provider's policy, and safe to display. */
export const foundingProvidersSetting: z.ZodType<readonly { readonly provider: Address; readonly name: string }[]> = z
  .array(
    z.strictObject({
      provider: addressSetting.refine((address) => !/^0x0+$/.test(address), "the zero address isn't a provider"),
      name: z
        .string()
        .trim()
        .min(1)
        .max(100)
        .regex(/^[^\p{C}\p{Zl}\p{Zp}]*$/u, "a name has no control or invisible characters"),
    }),
  )
  .max(64)
  .refine(
    (founders) => new Set(founders.map(({ provider }) => provider.toLowerCase())).size === founders.length,
    "a provider is listed twice",
  );

/** An RPC endpoint's limits. Omitted ones are discovered automatically. */
export type NodeLimits = {
  /** Maximum calls in one batch request. 1 turns batching off. */
  readonly batch?: number | undefined;
  /** Maximum calls per second. */
  readonly perSecond?: number | undefined;
  /** Maximum blocks in one `eth_getLogs` call. */
  readonly logRange?: number | undefined;
};

/** An RPC endpoint's limits in a settings file. */
export const nodeLimitsSetting: z.ZodType<NodeLimits> = z.strictObject({
  batch: z.int().min(1).max(1_000).optional(),
  perSecond: z.number().positive().max(1e6).optional(),
  logRange: z.int().min(1).max(1e9).optional(),
});
