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

/** A provider that a network file recommends. Accounts with the same name count as one organization. */
export type FoundingProvider = { readonly provider: Address; readonly name: string };

/** One market as this machine reaches it. */
export type Network = {
  /** Chain id; every endpoint is checked against it. */
  readonly chainId: number;
  /** JSON-RPC endpoints; with two or more, one that lags or lies is noticed. */
  readonly rpc: readonly string[];
  /** Address of the JobMarket. */
  readonly market: Address;
  /** Address of the QueryMarket, where zero-knowledge queries are asked. */
  readonly queryMarket?: Address | undefined;
  /** Code hashes of verifiers that are taken besides those that this version knows, by circuit. */
  readonly verifiers?: Readonly<Record<string, readonly Hex[]>> | undefined;
  /** Published verification keys of verifiers of a ceremony, as the file has them, by circuit or code hash. */
  readonly verificationKeys?: Readonly<Record<string, Readonly<Record<string, unknown>>>> | undefined;
  /** Verifiers that data providers name unless told, by circuit. */
  readonly verifierAddresses?: Readonly<Record<string, Address>> | undefined;
  /** Transactions that deployed the markets: they show the code. */
  readonly deployments?: { readonly market: Hex; readonly queryMarket?: Hex | undefined } | undefined;
  /** Tokens that people use at this market, where there are several. */
  readonly tokens?: readonly Address[] | undefined;
  /** Token that amounts mean when none is named. */
  readonly token?: Address | undefined;
  /** Block from which events are read: the block of the deployment. */
  readonly fromBlock: number;
  /** Relays to write to and read from. */
  readonly relays: readonly string[];
  /** Providers that started the market. A new user trusts them until they choose their own. */
  readonly foundingProviders?: readonly FoundingProvider[] | undefined;
  /** Relays of the drand beacon, in place of its public ones. */
  readonly beaconRelays?: readonly string[] | undefined;
  /** Blocks after which an event is acted on. */
  readonly confirmations: number;
  /** Nodes that must say the same where money or a secret hangs on it; 1 for a node of one's own. The SDK's number when absent. */
  readonly agreement?: number | undefined;
  /** Highest fee per unit of gas that is signed, gwei; the SDK's limit when absent. */
  readonly maxFeeGwei?: number | undefined;
  /** What the nodes take at most; found out when absent. */
  readonly rpcLimits?: NodeLimits | undefined;
};

/** Schema of {@link Network}: relays, first block and confirmations have defaults. */
export const networkSchema: z.ZodType<Network, unknown> = z.strictObject({
  chainId: z.int().positive(),
  rpc: z.array(urlSetting).min(1),
  market: addressSetting,
  queryMarket: addressSetting.optional(),
  verifiers: z.record(z.string().regex(/^[a-z0-9-]{1,64}$/), z.array(hashSetting)).optional(),
  verificationKeys: z.record(z.string().regex(/^[a-z0-9-]{1,66}$/), z.record(z.string(), z.unknown())).optional(),
  verifierAddresses: z.record(z.string().regex(/^[a-z0-9-]{1,64}$/), addressSetting).optional(),
  deployments: z.strictObject({ market: hashSetting, queryMarket: hashSetting.optional() }).optional(),
  token: addressSetting.optional(),
  tokens: z.array(addressSetting).max(32).optional(),
  fromBlock: z.int().nonnegative().default(0),
  relays: z.array(urlSetting).default([]),
  foundingProviders: foundingProvidersSetting.optional(),
  beaconRelays: z.array(urlSetting).min(1).max(16).optional(),
  confirmations: z.int().min(1).max(1_000).default(2),
  agreement: z.int().min(1).max(10).optional(),
  maxFeeGwei: z.number().positive().max(1e9).optional(),
  rpcLimits: nodeLimitsSetting.optional(),
});

/** What a network may be called. */
export const NETWORK_NAME: RegExp = /^[a-z0-9][a-z0-9-]{0,31}$/;

/** The same for everyone in a market. A file never sets how many endpoints must agree, or what you pay for gas. */
const SHARED = [
  "chainId",
  "market",
  "queryMarket",
  "fromBlock",
  "deployments",
  "token",
  "tokens",
  "relays",
  "foundingProviders",
  "beaconRelays",
  "verifierAddresses",
  "verifiers",
  "verificationKeys",
] as const;

/** What others need to join a market. `rpc` only lists public endpoints. */
export type NetworkFile = Pick<Network, (typeof SHARED)[number]> & { readonly rpc?: readonly string[] };

/** Picks the settings of a network that belong in its file. Its RPC URLs stay out, since they often contain an API key. */
export function getSharedSettings(network: Partial<Network>): NetworkFile {
  return Object.fromEntries(
    SHARED.flatMap((name) => (network[name] === undefined ? [] : [[name, network[name]]])),
  ) as NetworkFile;
}

const headSchema = z.looseObject({ version: z.literal(1), rpc: z.array(urlSetting).min(1).optional() });

/**
 * Validates the JSON of a network file. Members that it doesn't know are ignored.
 *
 * @throws FatalError `USAGE_FILE`
 */
export function parseNetworkFile(json: unknown): NetworkFile {
  const head = headSchema.safeParse(json);
  // A network needs an endpoint, but a file doesn't.
  const rest = networkSchema.safeParse({
    ...getSharedSettings((head.data ?? {}) as Partial<Network>),
    rpc: ["http://localhost"],
  });
  if (head.success && rest.success)
    return { ...getSharedSettings(rest.data), ...(head.data.rpc && { rpc: head.data.rpc }) };
  const cause = (head.error ?? rest.error) as z.ZodError;
  throw new FatalError("USAGE_FILE", `This isn't a network file:\n${z.prettifyError(cause)}\nAsk for it again.`, {
    cause,
  });
}
