import {
  type Address,
  addressSetting,
  FatalError,
  foundingProvidersSetting,
  type Hex,
  hashSetting,
  type NodeLimits,
  nodeLimitsSetting,
  urlSetting,
} from "@quorate/core";
import * as z from "zod";

/** Enough to tell the published file from another one; whoever holds proofs against it reads all of it. */
const publishedKey = z.looseObject({ protocol: z.literal("groth16"), IC: z.array(z.array(z.string())) });
/** A token that amounts are shown in. What the configuration does not name is read from the token's contract. */
export type TokenConfig = {
  readonly address: Address;
  readonly symbol: string;
  /** Digits after the point of the display unit. */
  readonly decimals: number;
};

/** Somebody who doesn't exist, on a local market: whoever opens the app asks about them, and answers in their place. */
export type DemoPerson = {
  readonly name: string;
  /** YYYY-MM-DD. */
  readonly birthDate: string;
  readonly documentNumber: string;
  /** Who has their record. */
  readonly provider: Address;
  readonly providerUrl: string;
  /** Each browser enrols with it, by the same key. */
  readonly code: string;
  /** Their key follows from it, 32 bytes. Public, as everything of a local market. */
  readonly secret: Hex;
};

/** One market as a browser reaches it. */
export type NetworkConfig = {
  /** For people. */
  readonly name: string;
  readonly chainId: number;
  /** JSON-RPC endpoints, preferred first. */
  readonly rpc: readonly string[];
  /** Address of the JobMarket. */
  readonly market: Address;
  /** Address of the QueryMarket, where questions are asked; none if absent. */
  readonly queryMarket?: Address | undefined;
  /** Code hashes of verifiers that are taken besides those that this version knows, by circuit. */
  readonly verifiers?: Readonly<Record<string, readonly Hex[]>> | undefined;
  /** Published verification keys of verifiers of a ceremony, as the file has them, by circuit or code hash. */
  readonly verificationKeys?: Readonly<Record<string, Readonly<Record<string, unknown>>>> | undefined;
  /** The first one is what forms begin with. */
  readonly tokens: readonly TokenConfig[];
  readonly relays: readonly string[];
  /** Providers that started the market. Listing them here doesn't make a visitor trust them. */
  readonly foundingProviders?: readonly { readonly provider: Address; readonly name: string }[] | undefined;
  /** Relays of the drand beacon, in place of its public ones. */
  readonly beaconRelays?: readonly string[] | undefined;
  /** Base URLs of domain providers' agents. */
  readonly domains: readonly string[];
  /** Block from which events are read: the block of the deployment. */
  readonly fromBlock: number;
  /** Blocks after which an event counts, its own included. */
  readonly confirmations: number;
  /** Nodes that must say the same where money or a secret hangs on it; 1 where all are the site's own. The SDK's number if absent. */
  readonly agreement?: number | undefined;
  /** Newest blocks that a first visit reads by itself. */
  readonly firstVisitBlocks: number;
  /** What the nodes take at most; found out if absent. */
  readonly rpcLimits?: NodeLimits | undefined;
  /** JSON-RPC endpoint that answers `eth_getLogs` for long ranges; what happened before is read there. None if absent. */
  readonly index?: string | undefined;
  /** For local chains; elsewhere it's left alone. */
  readonly demo?: DemoPerson | undefined;
};

/** Schema of {@link NetworkConfig}. */
export const networkSchema: z.ZodType<NetworkConfig, unknown> = z.strictObject({
  name: z.string().min(1).max(60),
  chainId: z.int().positive(),
  rpc: z.array(urlSetting).min(1).max(8),
  market: addressSetting,
  queryMarket: addressSetting.optional(),
  verifiers: z.record(z.string().regex(/^[a-z0-9-]{1,64}$/), z.array(hashSetting)).optional(),
  verificationKeys: z.record(z.string().regex(/^[a-z0-9-]{1,66}$/), publishedKey).optional(),
  tokens: z
    .array(
      z.strictObject({ address: addressSetting, symbol: z.string().min(1).max(12), decimals: z.int().min(0).max(36) }),
    )
    .min(1)
    .max(32),
  relays: z.array(urlSetting).max(16).default([]),
  foundingProviders: foundingProvidersSetting.optional(),
  beaconRelays: z.array(urlSetting).min(1).max(16).optional(),
  domains: z.array(urlSetting).max(32).default([]),
  fromBlock: z.int().nonnegative().default(0),
  confirmations: z.int().min(1).max(1_000).default(2),
  agreement: z.int().min(1).max(8).optional(),
  firstVisitBlocks: z.int().min(1).max(10_000_000).default(20_000),
  rpcLimits: nodeLimitsSetting.optional(),
  index: urlSetting.optional(),
  demo: z
    .strictObject({
      name: z.string(),
      birthDate: z.string(),
      documentNumber: z.string(),
      provider: addressSetting,
      providerUrl: urlSetting,
      code: z.string(),
      secret: hashSetting,
    })
    .optional(),
});

/** The file `config.json` beside the app. */
export type SiteConfig = {
  readonly version: 1;
  /** The first one is what a new visitor sees. */
  readonly networks: readonly NetworkConfig[];
};

const siteSchema: z.ZodType<SiteConfig, unknown> = z.strictObject({
  version: z.literal(1),
  networks: z.array(networkSchema).min(1).max(32),
});

/**
 * Reads the configuration of a site.
 *
 * @param json - Parsed JSON from anywhere.
 * @throws FatalError `SITE_CONFIG_INVALID` naming every field that is wrong.
 */
export function parseSiteConfig(json: unknown): SiteConfig {
  const parsed = siteSchema.safeParse(json);
  if (parsed.success) return parsed.data;
  throw invalid(parsed.error);
}

/**
 * Reads the settings of one network.
 *
 * @param json - Parsed JSON from anywhere.
 * @throws FatalError `SITE_CONFIG_INVALID` naming every field that is wrong.
 */
export function parseNetwork(json: unknown): NetworkConfig {
  const parsed = networkSchema.safeParse(json);
  if (parsed.success) return parsed.data;
  throw invalid(parsed.error);
}

function invalid(cause: z.ZodError): FatalError {
  return new FatalError(
    "SITE_CONFIG_INVALID",
    `The configuration of the web app cannot be used:\n${z.prettifyError(cause)}\nCorrect these fields.`,
    { cause, docsPath: "operate/web-app.md#configuration" },
  );
}

/** Burner wallets and test tokens are offered on local chains, and nowhere else. */
export { isLocalChain } from "@quorate/chain";
