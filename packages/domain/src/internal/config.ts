import { CHAINS_PACE_MS } from "@quorate/chain/internal";
import { postgresSetting } from "@quorate/cluster/internal";
import {
  type Address,
  addressSetting,
  FatalError,
  isLoopbackUrl,
  type NodeLimits,
  nodeLimitsSetting,
  urlSetting,
} from "@quorate/core/internal";
import { line, type Profile, profileSchema } from "@quorate/wire/internal";
import { getAddress } from "viem";
import * as z from "zod";

/** What the provider sells with one verifier of a dataset. One price for all: it tells nothing about the answer. */
export type DomainOfferConfig = {
  /** The dataset's ID or name. */
  readonly dataset: string;
  /** The circuit that proves the answer. */
  readonly circuit: "sealed-answer" | "scorecard";
  /** Address of that circuit's verifier contract. */
  readonly verifier: Address;
  /** The ERC-20 token of the price and the bond. */
  readonly token: Address;
  /** Price of an answer, in base units. */
  readonly price: bigint;
  /** What the provider loses if it doesn't answer in time, in base units. */
  readonly bond: bigint;
  /** Seconds from the paid question to its deadline. */
  readonly window: number;
};

/** What an agent grants. */
export type DomainLimits = {
  /** Unexpired one-time keys in total. */
  readonly openKeys: number;
  /** Unexpired one-time keys per source. */
  readonly openKeysPerSource: number;
  /** Open quotes per asker. */
  readonly openQuotesPerAsker: number;
  /** Quotes per asker and day. */
  readonly quotesPerAskerPerDay: number;
  /** POST requests per source and minute. */
  readonly writesPerMinute: number;
  /** GET requests per source and minute. */
  readonly readsPerMinute: number;
  /** POST requests processed at once. */
  readonly concurrentRequests: number;
  /** Concurrent connections. */
  readonly connections: number;
  /** Concurrent connections per source. Ignored behind a proxy. */
  readonly connectionsPerSource: number;
};

/** A data provider's OpenID Connect client. */
export type LoginConfig = {
  /** The OpenID provider's issuer URL. */
  readonly issuer: string;
  /** The ID of the client that you registered there. */
  readonly clientId: string;
  /** Its secret. Omit it for a public client. */
  readonly clientSecret?: string | undefined;
  /** This server's public URL, followed by `/consent/callback`. The issuer must allow it after a logout too. */
  readonly redirectUri: string;
  /** The claim that holds a person's reference. People must not be able to change it. */
  readonly claim: string;
  /** The scopes that release that claim, separated by spaces. */
  readonly scope: string;
  /**
   * Accepts a session that is already open at the issuer, for one that can't prove a fresh login. The next user of a
   * shared device can then read the last person's record, and agree for them.
   */
  readonly allowStaleLogin?: boolean | undefined;
  /** Says that the issuer allows `redirectUri` after a logout. It only counts while the issuer itself doesn't tell. */
  readonly logoutRedirect?: boolean | undefined;
};

/** Where a domain provider's agent lives and what it does. */
export type DomainConfig = {
  /** EIP-155 chain ID. */
  readonly chainId: number;
  /** Address of the `QueryMarket` contract. */
  readonly market: Address;
  /** First block to read, usually the market's deployment. Only used on the first start. */
  readonly fromBlock: number;
  /** The data provider's account, which holds its bonds and datasets. */
  readonly provider: Address;
  /** JSON-RPC endpoints, preferred first. */
  readonly rpcUrls: readonly string[];
  /** Folder for the agent's state. Each agent needs its own. */
  readonly dataDir: string;
  /** The agent's key, or the provider's own. Not needed if the program passes an account. */
  readonly keystore?:
    | {
        /** Path of a keystore v3 file. */
        readonly file: string;
        /** Passphrase that decrypts it. */
        readonly passphrase: string;
      }
    | undefined;
  /** Name shown to clients. */
  readonly name: string;
  /** A profile that the provider's key signed for this market. Clients show its name as self-declared. */
  readonly profile?: Profile | undefined;
  /** The kind of number in people's ID details, such as `tax number`. Askers can read it. */
  readonly identifier?: string | undefined;
  /** Where the consent page finds askers' invitations. Without it, there's no consent page. */
  readonly relays?:
    | {
        /** The network's relays. */
        readonly urls: readonly string[];
        /** Address of the `JobMarket` contract that they serve. */
        readonly market: Address;
      }
    | undefined;
  /** The consent page's login. Without it, people need enrollment codes. */
  readonly login?: LoginConfig | undefined;
  /** URL of your privacy notice, which the consent page links to. */
  readonly privacyUrl?: string | undefined;
  /** An email address or URL where people reach you, which the consent page links to. */
  readonly contact?: string | undefined;
  /** Where askers and subjects reach the agent. Put a TLS proxy in front. */
  readonly listen: {
    /** Address to listen on. */
    readonly host: string;
    /** Port to listen on. 0 picks a free one. */
    readonly port: number;
  };
  /** Number of reverse proxies in front, and so of trusted entries in `X-Forwarded-For`. */
  readonly trustProxy: number;
  /** Where to serve health, readiness and metrics over HTTP. Off if omitted. */
  readonly health?:
    | {
        /** Address to listen on. */
        readonly host: string;
        /** Port to listen on. 0 picks a free one. */
        readonly port: number;
      }
    | undefined;
  /** Limits of each RPC endpoint. Detected if omitted. */
  readonly rpcLimits?: NodeLimits | undefined;
  /** Time between polls of the chain. With the default, it follows the chain's block time. */
  readonly pollIntervalMs: number;
  /** When the agent acts on an event. If a reorg drops a question that it has answered, that answer is unpaid. */
  readonly finality: {
    /** Blocks to wait. */
    readonly confirmations: number;
    /** Seconds of chain time that must also pass. If omitted, the time that those blocks stand for on the chain. */
    readonly seconds?: number | undefined;
    /** RPC endpoints that must agree on a block. If omitted, 2 with three or more endpoints, otherwise 1. */
    readonly agreement?: number | undefined;
  };
  /** The agent's gas budget. */
  readonly gas: {
    /** Maximum fee per gas that the agent pays. */
    readonly maxFeePerGasWei: bigint;
  };
  /** What the provider sells. */
  readonly offers: readonly DomainOfferConfig[];
  /** Maximum total bond of open quotes and questions, by token. Without an entry, the whole available balance. */
  readonly maxLockedBonds: Readonly<Record<Address, bigint>>;
  /** How long a quote is valid, in seconds. */
  readonly quoteLifeS: number;
  /** How long a one-time key is valid, in seconds. A subject may need a day to consent. */
  readonly keyLifeS: number;
  /** Who may ask. */
  readonly askers: {
    /** `listed` serves only the allowed askers. `any` serves everyone. */
    readonly mode: "any" | "listed";
    /** Allowed askers. */
    readonly allow: readonly Address[];
    /** Askers who are refused in either mode. */
    readonly deny: readonly Address[];
  };
  /** Different questions per asker about a person's attribute in 90 days. No limit if omitted. Setup sets 3. */
  readonly thresholdsPerAsker?: number | undefined;
  /** A record gives no answers once no import has listed it for this many seconds. No limit if omitted. Setup sets 60 days. */
  readonly maxRecordAgeS?: number | undefined;
  /** Quotas and rate limits. A source is a client's IP address. */
  readonly limits: DomainLimits;
  /** How changed records reach the chain. */
  readonly publish: {
    /** Minimum seconds between two Merkle roots, 60 if omitted. 0 publishes at once. */
    readonly everyS: number;
    /** The same while a person waits for one. If omitted, 5, or `everyS` if you set that. */
    readonly requestedEveryS?: number | undefined;
  };
  /** How answers reach the chain. */
  readonly answer: {
    /** Whether waiting answers share one transaction. */
    readonly batch: boolean;
    /** Within this many seconds of the deadline, the agent gives up a question that fails instead of retrying. */
    readonly reserveS: number;
  };
  /** Refusals are delayed to a multiple of this time, so that their timing doesn't reveal the reason. */
  readonly refusalMs: number;
  /** How proofs are made. */
  readonly prover: {
    /** Folder with a ceremony's proving keys, which are verified once. The built-in test keys if omitted. */
    readonly artifactsDir?: string | undefined;
    /** An external prover, such as rapidsnark, to use instead of the built-in one. */
    readonly executable?: string | undefined;
  };
  /** PostgreSQL URL of the workers' queue. If omitted, the agent makes proofs itself. */
  readonly workers?: string | undefined;
};

const address = addressSetting.transform((value): Address => getAddress(value.toLowerCase()));
const amount = z
  .union([
    z
      .string()
      .regex(/^(0|[1-9][0-9]{0,28})$/, "expected an amount in base units, as a decimal string")
      .transform((text) => BigInt(text)),
    z.bigint().nonnegative(),
  ])
  .refine((value) => value < 1n << 96n, "does not fit into 96 bits");
const count = z.int().min(1).max(1_000_000_000);
const interval = z
  .int()
  .min(0)
  .max(30 * 86_400);
const port = z.int().min(0).max(65_535);
const host = z.string().min(1).max(255).default("127.0.0.1");

/** Limits of an agent that its operator did not tune. */
export const defaultDomainLimits: DomainLimits = {
  openKeys: 10_000,
  openKeysPerSource: 1_000,
  openQuotesPerAsker: 100,
  quotesPerAskerPerDay: 1_000,
  writesPerMinute: 120,
  readsPerMinute: 1_200,
  concurrentRequests: 32,
  connections: 2_048,
  connectionsPerSource: 256,
};

const limitsSchema = z
  .strictObject(Object.fromEntries(Object.keys(defaultDomainLimits).map((name) => [name, count.optional()])))
  .transform((given): DomainLimits => ({ ...defaultDomainLimits, ...(given as Partial<DomainLimits>) }));

const secureUrl = urlSetting.refine(
  (url) => url.startsWith("https:") || (URL.canParse(url) && isLoopbackUrl(url)),
  "expected https://, or http:// on loopback",
);

const loginSchema = z.strictObject({
  issuer: secureUrl,
  clientId: z.string().min(1),
  clientSecret: z.string().min(1).optional(),
  redirectUri: secureUrl.refine((url) => /^[^?#]+\/consent\/callback$/.test(url), "must end in /consent/callback"),
  claim: z.string().min(1).default("sub"),
  scope: z
    .string()
    .regex(/(^| )openid( |$)/, "must include openid")
    .default("openid"),
  allowStaleLogin: z.boolean().optional(),
  logoutRedirect: z.boolean().optional(),
});

/** Schema of the agent's configuration. Unknown members are refused. */
export const domainConfigSchema: z.ZodType<DomainConfig, unknown> = z.strictObject({
  chainId: z.int().positive(),
  market: address,
  fromBlock: z.int().min(0).default(0),
  provider: address,
  // A duplicate endpoint must not count twice.
  rpcUrls: z
    .array(urlSetting)
    .min(1)
    .max(10)
    .transform((urls) => [...new Set(urls)]),
  dataDir: z.string().min(1),
  keystore: z.strictObject({ file: z.string().min(1), passphrase: z.string() }).optional(),
  name: line(80).default("quorate-domain"),
  profile: profileSchema.optional(),
  identifier: line(80).optional(),
  relays: z.strictObject({ urls: z.array(urlSetting).min(1).max(16), market: address }).optional(),
  login: loginSchema.optional(),
  privacyUrl: secureUrl.optional(),
  contact: z.union([z.email(), secureUrl], "expected an email address or an https:// URL").optional(),
  listen: z.strictObject({ host, port: port.default(7_500) }).default({ host: "127.0.0.1", port: 7_500 }),
  trustProxy: z.int().min(0).max(8).default(0),
  health: z.strictObject({ host, port }).optional(),
  pollIntervalMs: z.int().min(50).max(600_000).default(CHAINS_PACE_MS),
  rpcLimits: nodeLimitsSetting.optional(),
  finality: z
    .strictObject({
      confirmations: z.int().min(0).max(4_096).default(12),
      seconds: z.int().min(0).max(600).optional(),
      agreement: z.int().min(1).max(10).optional(),
    })
    .default({ confirmations: 12 }),
  gas: z
    .strictObject({ maxFeePerGasWei: amount.default(200_000_000_000n) })
    .default({ maxFeePerGasWei: 200_000_000_000n }),
  offers: z
    .array(
      z.strictObject({
        dataset: z.string().min(1).max(100),
        circuit: z.enum(["sealed-answer", "scorecard"]),
        verifier: address,
        token: address,
        price: amount,
        bond: amount,
        window: z
          .int()
          .min(1)
          .max(2 ** 32 - 1),
      }),
    )
    .max(64)
    .default([]),
  maxLockedBonds: z.record(address, amount).default({}),
  quoteLifeS: z.int().min(30).max(86_400).default(600),
  keyLifeS: z
    .int()
    .min(60)
    .max(30 * 86_400)
    .default(86_400),
  askers: z
    .strictObject({
      mode: z.enum(["any", "listed"]).default("any"),
      allow: z.array(address).max(100_000).default([]),
      deny: z.array(address).max(100_000).default([]),
    })
    .default({ mode: "any", allow: [], deny: [] }),
  thresholdsPerAsker: count.optional(),
  maxRecordAgeS: count.min(3_600).optional(),
  limits: limitsSchema.default(defaultDomainLimits),
  publish: z
    .strictObject({ everyS: interval.optional(), requestedEveryS: interval.optional() })
    .transform(({ everyS, requestedEveryS }) => ({
      everyS: everyS ?? 60,
      requestedEveryS: requestedEveryS ?? everyS ?? 5,
    }))
    .prefault({}),
  answer: z
    .strictObject({
      batch: z.boolean().default(false),
      reserveS: z.int().min(1).max(86_400).default(30),
    })
    .default({ batch: false, reserveS: 30 }),
  refusalMs: z.int().min(0).max(60_000).default(1_000),
  workers: postgresSetting.optional(),
  prover: z
    .strictObject({ artifactsDir: z.string().min(1).optional(), executable: z.string().min(1).optional() })
    .default({}),
});

/**
 * Validates a configuration and applies defaults.
 *
 * @throws FatalError `DOMAIN_CONFIG`, listing every invalid setting.
 */
export function parseDomainConfig(input: unknown): DomainConfig {
  const parsed = domainConfigSchema.safeParse(input);
  if (parsed.success) return parsed.data;
  const issues = parsed.error.issues.map(({ path, message }) => `${path.join(".") || "configuration"}: ${message}`);
  throw domainConfigError(`${issues.join("; ")}.`);
}

/** Creates the error for an invalid configuration. */
export function domainConfigError(message: string): FatalError {
  return new FatalError("DOMAIN_CONFIG", `The data provider's configuration isn't valid. ${message}`, {
    docsPath: "operate/data-provider.md",
  });
}
