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
} from "@quorate/core/internal";
import * as z from "zod";

/** A provider that a network file recommends. Accounts with the same name count as one organization. */
export type FoundingProvider = {
  /** The provider's account. */
  readonly provider: Address;
  /** Its organization's name. */
  readonly name: string;
};

/** The settings for connecting to one market. */
export type Network = {
  /** EIP-155 chain ID. Every RPC endpoint is checked against it. */
  readonly chainId: number;
  /** JSON-RPC endpoints. With two or more, one that lags or lies is detected. */
  readonly rpc: readonly string[];
  /** Address of the `JobMarket` contract. */
  readonly market: Address;
  /** Address of the `QueryMarket` contract. Without it there are no zero-knowledge queries. */
  readonly queryMarket?: Address | undefined;
  /** Address of the `JobOrders` contract. Without it, contracts can't order jobs. */
  readonly jobOrders?: Address | undefined;
  /** Hash of the transaction that deployed `JobOrders`, for verifying its bytecode. */
  readonly jobOrdersDeployment?: Hex | undefined;
  /** The `JobOrders` that `jobOrders` replaced. Deployed consumers stay with it, so keepers serve both. */
  readonly previousJobOrders?: Address | undefined;
  /** Hash of the transaction that deployed that one. */
  readonly previousJobOrdersDeployment?: Hex | undefined;
  /** Code hashes of verifiers to accept besides the built-in ones, by circuit. */
  readonly verifiers?: Readonly<Record<string, readonly Hex[]>> | undefined;
  /** Verification keys from a trusted setup, as snarkjs exports them, by circuit or code hash. */
  readonly verificationKeys?: Readonly<Record<string, Readonly<Record<string, unknown>>>> | undefined;
  /** The current verifiers, by circuit. With one, new queries take only the circuit's last hash in `verifiers`. */
  readonly verifierAddresses?: Readonly<Record<string, Address>> | undefined;
  /** The transactions that deployed the markets, for verifying their bytecode. */
  readonly deployments?:
    | {
        /** Hash of the transaction that deployed `JobMarket`. */
        readonly market: Hex;
        /** Hash of the transaction that deployed `QueryMarket`. */
        readonly queryMarket?: Hex | undefined;
      }
    | undefined;
  /** The blocks of contracts that were deployed long after the job market, for endpoints without a transaction index. */
  readonly deploymentBlocks?: readonly number[] | undefined;
  /** The ERC-20 tokens in use, if there are several. */
  readonly tokens?: readonly Address[] | undefined;
  /** The default ERC-20 token. */
  readonly token?: Address | undefined;
  /** Block of the deployment. Events are read from there. */
  readonly fromBlock: number;
  /** Base URLs of the relays. */
  readonly relays: readonly string[];
  /** The web app for checks at data providers without a consent page. If omitted, the first relay that serves it. */
  readonly app?: string | undefined;
  /** Providers that started the market. Without a trust list, the SDK trusts them, and the CLI asks first. */
  readonly foundingProviders?: readonly FoundingProvider[] | undefined;
  /** Accounts that the founders admitted. It comes from the market's directory, and is never saved. */
  readonly members?: readonly Address[] | undefined;
  /** URLs of drand relays to use instead of the public ones. */
  readonly beaconRelays?: readonly string[] | undefined;
  /** Blocks to wait before acting on an event. If the chain gets faster, the wait keeps its length in time. */
  readonly confirmations: number;
  /** RPC endpoints that must agree before money or a secret depends on an answer: 2 if omitted. Use 1 for your own. */
  readonly agreement?: number | undefined;
  /** Maximum fee per gas to sign, in gwei. If omitted, the SDK's limit for the chain. */
  readonly maxFeeGwei?: number | undefined;
  /** Limits of each RPC endpoint. Detected if omitted. */
  readonly rpcLimits?: NodeLimits | undefined;
};

/** The schema of {@link Network}. The relays, first block and confirmations have defaults. */
export const networkSchema: z.ZodType<Network, unknown> = z.strictObject({
  chainId: z.int().positive(),
  rpc: z.array(urlSetting).min(1),
  market: addressSetting,
  queryMarket: addressSetting.optional(),
  jobOrders: addressSetting.optional(),
  // Not in `deployments`, where 0.6.0 rejects a network file with unknown members.
  jobOrdersDeployment: hashSetting.optional(),
  previousJobOrders: addressSetting.optional(),
  previousJobOrdersDeployment: hashSetting.optional(),
  verifiers: z.record(z.string().regex(/^[a-z0-9-]{1,64}$/), z.array(hashSetting)).optional(),
  verificationKeys: z.record(z.string().regex(/^[a-z0-9-]{1,66}$/), z.record(z.string(), z.unknown())).optional(),
  verifierAddresses: z.record(z.string().regex(/^[a-z0-9-]{1,64}$/), addressSetting).optional(),
  deployments: z.strictObject({ market: hashSetting, queryMarket: hashSetting.optional() }).optional(),
  deploymentBlocks: z.array(z.int().nonnegative()).max(32).optional(),
  token: addressSetting.optional(),
  tokens: z.array(addressSetting).max(32).optional(),
  fromBlock: z.int().nonnegative().default(0),
  relays: z.array(urlSetting).default([]),
  app: urlSetting.optional(),
  foundingProviders: foundingProvidersSetting.optional(),
  beaconRelays: z.array(urlSetting).min(1).max(16).optional(),
  confirmations: z.int().min(1).max(1_000).default(2),
  agreement: z.int().min(1).max(10).optional(),
  maxFeeGwei: z.number().positive().max(1e9).optional(),
  rpcLimits: nodeLimitsSetting.optional(),
});

/** The pattern for network names. */
export const NETWORK_NAME: RegExp = /^[a-z0-9][a-z0-9-]{0,31}$/;

/** The same for everyone in a market. A file never sets how many endpoints must agree, or what you pay for gas. */
const SHARED = [
  "chainId",
  "market",
  "queryMarket",
  "jobOrders",
  "jobOrdersDeployment",
  "previousJobOrders",
  "previousJobOrdersDeployment",
  "fromBlock",
  "deployments",
  "deploymentBlocks",
  "token",
  "tokens",
  "relays",
  "app",
  "foundingProviders",
  "beaconRelays",
  "verifierAddresses",
  "verifiers",
  "verificationKeys",
] as const;

/** What others need to join a market. `rpc` only lists public endpoints. */
export type NetworkFile = Pick<Network, (typeof SHARED)[number]> & { readonly rpc?: readonly string[] };

/**
 * Picks the settings of a network that belong in its file. Its RPC URLs stay out, since they often contain an API key.
 */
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
