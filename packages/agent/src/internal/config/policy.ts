import { type Address, addressSetting, type ProviderTerms, type TokenTerms } from "@quorate/core/internal";
import * as z from "zod";

/**
 * Everything a provider decides beforehand. Every section has a default but the tokens, the requesters served and the
 * version: an agent must be told for whom it works and for how much.
 * An example is in `docs/operate/agent-policy.md`.
 */
export type Policy = Omit<ProviderTerms, "tokens"> & {
  /** Accepted ERC-20 tokens, by lowercase address. */
  readonly tokens: Readonly<
    Record<
      Address,
      Omit<TokenTerms, "gas"> & {
        /** What one native coin, such as 1 ETH, is worth in base units. Without it, prices ignore gas. */
        readonly coinRate?: bigint | undefined;
      }
    >
  >;
  /** Version of the file's format. */
  readonly version: 1;
  /** Who the provider works for. */
  readonly requesters: {
    /** `allow` serves only the listed requesters. `any` serves everyone who isn't denied. */
    readonly mode: "allow" | "any";
    /** Allowed requesters. */
    readonly allow: readonly Address[];
    /** Denied requesters. */
    readonly deny: readonly Address[];
  };
  /** Which other providers it shares a job with. */
  readonly panel: {
    /** Organizations that the provider knows. */
    readonly known: readonly {
      /** The organization's name. */
      readonly organization: string;
      /** Its provider accounts. */
      readonly providers: readonly Address[];
    }[];
    /** `no-veto` declines a job in which unknown providers could block the quorum together. `accept` doesn't check. */
    readonly unknown: "no-veto" | "accept";
    /** Declines a job that includes any of these providers. */
    readonly deny: readonly Address[];
    /** Declines a job that lacks any of these providers. */
    readonly require: readonly Address[];
  };
  /** Maximum number of programs that run at once. */
  readonly maxConcurrentJobs: number;
  /** Maximum number of outstanding offers. */
  readonly maxLiveOffers: number;
  /** What the agent's offers say. */
  readonly offer: {
    /** How long an offer is valid. It's renewed while the request is open, unless it keeps others waiting. */
    readonly lifetimeSeconds: number;
    /** The roles that it accepts in a job. */
    readonly roles: readonly ("seat" | "spare" | "shadow")[];
  };
  /** Whether the agent submits other providers' commitments and reveals to the chain. */
  readonly carrying: {
    /** `rotate` takes turns submitting everyone's. `never` submits others' only to protect its seat or pay. */
    readonly mode: "rotate" | "never";
    /** How long it waits for the provider whose turn comes before its own. Less if a job's windows are short. */
    readonly patienceSeconds: number;
  };
  /** How long it keeps a result after settlement, to upload it again on request. */
  readonly retentionSeconds: number;
  /** Blocks to wait before it acts on an opened job or a commitment. */
  readonly confirmations: number;
  /** Seconds of chain time that must also pass. If omitted, the time that those blocks stand for on the chain. */
  readonly confirmationSeconds?: number | undefined;
  /** What it waits for before it reveals a vote or delivers a result. */
  readonly finality: {
    /** `depth` waits for a number of blocks, `finalized` for the chain's finalized block. */
    readonly mode: "depth" | "finalized";
    /** That number of blocks. In `depth` mode it must be at least `confirmations`. */
    readonly depth: number;
    /** Seconds of chain time that must also pass. If omitted, the time that those blocks stand for on the chain. */
    readonly seconds?: number | undefined;
    /** RPC endpoints that must report the same block. 1 only suits a local chain. */
    readonly endpoints: number;
  };
  /** The agent's gas budget. */
  readonly gas: {
    /** Gas reserved for each offer and each open job, to commit, reveal and settle. */
    readonly perJob: number;
    /** Extra balance that must stay in the agent's account. */
    readonly reserveWei: bigint;
    /** Maximum fee per gas that the agent pays. */
    readonly maxFeePerGasWei: bigint;
    /** Unpaid gas in 24 hours after which a known requester, or all strangers, get no offers. Default: 5,000,000. */
    readonly maxDailyLoss?: number | undefined;
  };
  /** Whether and for how much the agent runs the jobs that smart contracts order. */
  readonly keeper?: {
    /** Whether it keeps the orders that list this provider. Its key needs a balance in `JobOrders` for the stakes. */
    readonly enabled: boolean;
    /** Maximum gas for a consumer's callback, which the keeper pays for. */
    readonly maxCallbackGas: number;
    /** Limits by token, in its base units. */
    readonly tokens: Readonly<
      Record<
        Address,
        {
          /** The minimum fee per order. Default: the token's base price, plus gas if it has a coin rate. */
          readonly minFee?: bigint | undefined;
          /** The most that failed jobs may cost it in 24 hours. Default: the token's maximum bond. */
          readonly maxDailyLoss?: bigint | undefined;
        }
      >
    >;
  };
  /** What the agent does with the provider's balance. */
  readonly treasury: {
    /** Whether it claims quarantined bonds once probation has ended. */
    readonly claimQuarantine: boolean;
    /** Automatic withdrawals. They need the provider's own key, because an agent's key can't withdraw. */
    readonly sweep: readonly {
      /** The token to withdraw. */
      readonly token: Address;
      /** The available balance to leave in the market, in base units. */
      readonly above: bigint;
      /** The recipient. */
      readonly to: Address;
    }[];
  };
};

const address = addressSetting.transform((value): Address => value.toLowerCase() as Address);

/** Base units as a decimal string, since JSON numbers lose precision above 2^53. Parsed policies pass unchanged. */
const amount = z
  .union([z.string().regex(/^\d{1,29}$/, "an amount is a decimal string in base units"), z.bigint().nonnegative()])
  .transform((value): bigint => BigInt(value));

const seconds = (max: number) => z.number().int().min(1).max(max);
const DAY = 86_400;

const token = z.strictObject({
  prices: z.strictObject({
    base: amount,
    perMegafuel: amount.default(0n),
    perMebibyteMemory: amount.default(0n),
    perMebibyteOutput: amount.default(0n),
    perSecond: amount.default(0n),
    perMebibytePackage: amount.default(0n),
  }),
  bond: z.strictObject({ least: amount.default(0n), most: amount }),
  coinRate: amount.optional(),
});

const windows = z.strictObject({
  leastCommitSeconds: seconds(60 * DAY).default(300),
  longestCommitSeconds: seconds(60 * DAY).default(DAY),
  leastRevealSeconds: seconds(60 * DAY).default(300),
  longestRevealSeconds: seconds(60 * DAY).default(DAY),
  longestLockSeconds: seconds(60 * DAY).default(7 * DAY),
});

const panel = z.strictObject({
  known: z
    .array(z.strictObject({ organization: z.string().min(1).max(100), providers: z.array(address).min(1) }))
    .default([]),
  unknown: z.enum(["no-veto", "accept"]).default("no-veto"),
  deny: z.array(address).default([]),
  require: z.array(address).default([]),
});

const limits = z.strictObject({
  fuel: z.number().int().positive().default(1_000_000_000_000),
  memoryBytes: z.number().int().positive().default(2_147_483_648),
  outputBytes: z.number().int().positive().default(67_108_864),
  wallTimeMs: z.number().int().positive().default(600_000),
  packageBytes: z.number().int().positive().default(268_435_456),
});

/** Schema of the policy file: amounts are decimal strings, unknown members are refused. */
export const policySchema: z.ZodType<Policy> = z
  .strictObject({
    version: z.literal(1),
    tokens: z.record(address, token).refine((tokens) => Object.keys(tokens).length > 0, "name at least one token"),
    requesters: z.strictObject({
      mode: z.enum(["allow", "any"]),
      allow: z.array(address).default([]),
      deny: z.array(address).default([]),
    }),
    leastCalloutBps: z.number().int().min(0).max(5000).default(1000),
    windows: windows.prefault({}),
    panel: panel.prefault({}),
    engines: z.array(z.strictObject({ name: z.string().min(1), version: z.string().min(1) })).optional(),
    limits: limits.prefault({}),
    maxConcurrentJobs: z.number().int().min(1).max(256).default(2),
    maxLiveOffers: z.number().int().min(1).max(10_000).default(16),
    offer: z
      .strictObject({
        lifetimeSeconds: seconds(DAY).default(300),
        roles: z
          .array(z.enum(["seat", "spare", "shadow"]))
          .min(1)
          .default(["seat", "spare", "shadow"]),
      })
      .prefault({}),
    carrying: z
      .strictObject({
        mode: z.enum(["rotate", "never"]).default("rotate"),
        patienceSeconds: seconds(3600).default(30),
      })
      .prefault({}),
    retentionSeconds: seconds(60 * DAY).default(7 * DAY),
    confirmations: z.number().int().min(0).max(1000).default(3),
    confirmationSeconds: z.number().int().min(0).max(600).optional(),
    finality: z
      .strictObject({
        mode: z.enum(["depth", "finalized"]).default("depth"),
        depth: z.number().int().min(0).max(1000).default(12),
        seconds: z.number().int().min(0).max(600).optional(),
        endpoints: z.number().int().min(1).max(10).default(2),
      })
      .prefault({}),
    gas: z
      .strictObject({
        perJob: z.number().int().positive().default(1_000_000),
        reserveWei: amount.default(0n),
        maxFeePerGasWei: amount.default(200_000_000_000n),
        maxDailyLoss: z.number().int().min(0).optional(),
      })
      .prefault({}),
    keeper: z
      .strictObject({
        enabled: z.boolean().default(false),
        maxCallbackGas: z.number().int().min(0).max(5_000_000).default(2_000_000),
        tokens: z
          .record(address, z.strictObject({ minFee: amount.optional(), maxDailyLoss: amount.optional() }))
          .default({}),
      })
      .prefault({}),
    treasury: z
      .strictObject({
        claimQuarantine: z.boolean().default(true),
        sweep: z.array(z.strictObject({ token: address, above: amount, to: address })).default([]),
      })
      .prefault({}),
  })
  .superRefine((policy, context) => {
    const refuse = (path: string[], message: string): void => {
      context.addIssue({ code: "custom", path, message });
    };
    const { windows } = policy;
    if (windows.leastCommitSeconds > windows.longestCommitSeconds)
      refuse(["windows"], "leastCommitSeconds is above longestCommitSeconds");
    if (windows.leastRevealSeconds > windows.longestRevealSeconds)
      refuse(["windows"], "leastRevealSeconds is above longestRevealSeconds");
    for (const [name, { bond }] of Object.entries(policy.tokens)) {
      if (bond.least > bond.most) refuse(["tokens", name, "bond"], "least is above most");
    }
    for (const name of Object.keys(policy.keeper.tokens)) {
      if (!(name in policy.tokens)) refuse(["keeper", "tokens", name], "this token isn't listed under tokens");
    }
    if (policy.requesters.mode === "allow" && policy.requesters.allow.length === 0)
      refuse(["requesters", "allow"], "mode is allow, but the allow list is empty");
    const both = policy.panel.require.find((provider) => policy.panel.deny.includes(provider));
    if (both !== undefined) refuse(["panel"], `${both} is both required and denied`);
    if (policy.finality.mode === "depth" && policy.finality.depth < policy.confirmations)
      refuse(["finality", "depth"], "finality.depth must be at least confirmations");
  });
