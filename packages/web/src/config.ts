import {
  type Address,
  addressSetting,
  FatalError,
  foundingProvidersSetting,
  type Hex,
  hashSetting,
  type NodeLimits,
  nodeLimitsSetting,
  originSetting,
  projectIdSetting,
  urlSetting,
} from "@quorate/core/internal";
import * as z from "zod";

/** Checks only enough to recognize a verification key. The verifier parses the rest. */
const publishedKey = z.looseObject({ protocol: z.literal("groth16"), IC: z.array(z.array(z.string())) });
/** A token that amounts are shown in. What the configuration does not name is read from the token's contract. */
export type TokenConfig = {
  /** Address of the ERC-20 contract. */
  readonly address: Address;
  /** The symbol shown with amounts. */
  readonly symbol: string;
  /** The token's decimals. */
  readonly decimals: number;
};

/** Somebody who doesn't exist, on a local market: whoever opens the app asks about them, and answers in their place. */
export type DemoPerson = {
  /** The name on their identity document. */
  readonly name: string;
  /** As YYYY-MM-DD. */
  readonly birthDate: string;
  /** The number of that document. */
  readonly documentNumber: string;
  /** The data provider that holds their record. */
  readonly provider: Address;
  /** That data provider's base URL. */
  readonly providerUrl: string;
  /** The enrollment code that every browser uses. */
  readonly code: string;
  /** The seed of their key. It's public, like every key of a local market. */
  readonly secret: Hex;
};

/** One market as a browser reaches it. */
export type NetworkConfig = {
  /** The name that the app shows. */
  readonly name: string;
  /** EIP-155 chain ID. */
  readonly chainId: number;
  /** JSON-RPC endpoints, preferred first. */
  readonly rpc: readonly string[];
  /** Address of the `JobMarket` contract. */
  readonly market: Address;
  /** Address of the `QueryMarket` contract. Without it there are no zero-knowledge queries. */
  readonly queryMarket?: Address | undefined;
  /** Address of the `JobOrders` contract, through which other contracts order jobs. */
  readonly jobOrders?: Address | undefined;
  /** Code hashes of verifiers to accept besides the built-in ones, by circuit. */
  readonly verifiers?: Readonly<Record<string, readonly Hex[]>> | undefined;
  /** The current verifiers, by circuit. With one, new queries take only the circuit's last hash in `verifiers`. */
  readonly verifierAddresses?: Readonly<Record<string, Address>> | undefined;
  /** Verification keys from a trusted setup, as snarkjs exports them, by circuit or code hash. */
  readonly verificationKeys?: Readonly<Record<string, Readonly<Record<string, unknown>>>> | undefined;
  /** The tokens that the app offers. Forms start with the first one. */
  readonly tokens: readonly TokenConfig[];
  /** Base URLs of the relays. */
  readonly relays: readonly string[];
  /** The market's servers when this was written. If present, the app follows the market's directory on the chain. */
  readonly listedServers?: readonly string[] | undefined;
  /** Providers that started the market. Listing them here doesn't make a visitor trust them. */
  readonly foundingProviders?:
    | readonly {
        /** The provider's account. */
        readonly provider: Address;
        /** Its organization's name. */
        readonly name: string;
      }[]
    | undefined;
  /** URLs of drand relays to use instead of the public ones. */
  readonly beaconRelays?: readonly string[] | undefined;
  /** Base URLs of data providers. */
  readonly domains: readonly string[];
  /** Block of the deployment. Events are read from there. */
  readonly fromBlock: number;
  /** Blocks until an event counts, including its own. */
  readonly confirmations: number;
  /** RPC endpoints that must agree before money or a secret depends on an answer: 2 if omitted. Use 1 for your own. */
  readonly agreement?: number | undefined;
  /** How many recent blocks the app reads on a first visit. With the default, it reads more on a fast chain. */
  readonly firstVisitBlocks: number;
  /** Limits of each RPC endpoint. Detected if omitted. */
  readonly rpcLimits?: NodeLimits | undefined;
  /** A JSON-RPC endpoint that serves `eth_getLogs` over long ranges, for older history. */
  readonly index?: string | undefined;
  /** An ERC-7677 service that pays the gas of wallets that take a paymaster (EIP-5792). */
  readonly paymaster?:
    | {
        /** The service's URL. Every visitor can read it. */
        readonly url: string;
        /** Passed on to the service, such as the ID of a sponsorship policy. */
        readonly context?: Readonly<Record<string, unknown>> | undefined;
      }
    | undefined;
  /** A fictional person whom visitors can ask about and answer for. Only used on local chains. */
  readonly demo?: DemoPerson | undefined;
};

/** Schema of {@link NetworkConfig}. */
export const networkSchema: z.ZodType<NetworkConfig, unknown> = z.strictObject({
  name: z.string().min(1).max(60),
  chainId: z.int().positive(),
  rpc: z.array(urlSetting).min(1).max(8),
  market: addressSetting,
  queryMarket: addressSetting.optional(),
  jobOrders: addressSetting.optional(),
  verifiers: z.record(z.string().regex(/^[a-z0-9-]{1,64}$/), z.array(hashSetting)).optional(),
  verifierAddresses: z.record(z.string().regex(/^[a-z0-9-]{1,64}$/), addressSetting).optional(),
  verificationKeys: z.record(z.string().regex(/^[a-z0-9-]{1,66}$/), publishedKey).optional(),
  tokens: z
    .array(
      z.strictObject({ address: addressSetting, symbol: z.string().min(1).max(12), decimals: z.int().min(0).max(36) }),
    )
    .min(1)
    .max(32),
  relays: z.array(urlSetting).max(16).default([]),
  listedServers: z.array(z.string()).optional(),
  foundingProviders: foundingProvidersSetting.optional(),
  beaconRelays: z.array(urlSetting).min(1).max(16).optional(),
  domains: z.array(urlSetting).max(32).default([]),
  fromBlock: z.int().nonnegative().default(0),
  confirmations: z.int().min(1).max(1_000).default(2),
  agreement: z.int().min(1).max(8).optional(),
  firstVisitBlocks: z.int().min(1).max(10_000_000).default(20_000),
  rpcLimits: nodeLimitsSetting.optional(),
  index: urlSetting.optional(),
  paymaster: z.strictObject({ url: urlSetting, context: z.record(z.string(), z.unknown()).optional() }).optional(),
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

/** How the app reaches wallet apps through WalletConnect. */
export type WalletConnectConfig = {
  /** From WalletConnect's dashboard. Every visitor can read it. */
  readonly projectId: string;
  /** A relay to use instead of WalletConnect's, as `wss://…`. Wallets then can't verify the app's domain. */
  readonly relayUrl?: string | undefined;
};

/** The file `config.json` beside the app. */
export type SiteConfig = {
  readonly version: 1;
  /** The first one is what a new visitor sees. */
  readonly networks: readonly NetworkConfig[];
  /** Lets visitors connect a wallet app, such as one on their phone. */
  readonly walletConnect?: WalletConnectConfig | undefined;
  /** Origins whose pages may show the app in a frame, such as `https://app.safe.global`. Default: none. */
  readonly frameAncestors?: readonly string[] | undefined;
};

const siteSchema: z.ZodType<SiteConfig, unknown> = z.strictObject({
  version: z.literal(1),
  networks: z.array(networkSchema).min(1).max(32),
  walletConnect: z
    .strictObject({
      projectId: projectIdSetting,
      relayUrl: z.url({ protocol: /^wss?$/ }).optional(),
    })
    .optional(),
  frameAncestors: z.array(originSetting).max(16).optional(),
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
