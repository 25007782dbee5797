import { FatalError } from "@quorate/core";
import type { Address } from "viem";
import * as z from "zod";
import { addressSchema as address } from "../../common/schemas.ts";
import { PROVING_JOBS } from "./track-record.ts";

const amount: z.ZodType<bigint, string | bigint> = z
  .union([z.bigint().nonnegative(), z.string().regex(/^(0|[1-9][0-9]*)$/, "expected base units as a decimal string")])
  .transform((value) => BigInt(value)) as unknown as z.ZodType<bigint, string | bigint>;

const name = z.string().min(1).max(120);

/** A provider on the trust list. */
export type TrustedProvider = {
  readonly provider: Address;
  /** Accounts of one organization get only one place per job. */
  readonly organization?: string | undefined;
  /** The keys that may sign for it, besides its own. Default: any that it authorized on chain. */
  readonly agents?: readonly Address[] | undefined;
  /** A comment for whoever maintains the file. */
  readonly note?: string | undefined;
};

/** A provider that is never chosen. */
export type DeniedProvider = {
  readonly provider: Address;
  /** Shown when its offer is refused. */
  readonly reason?: string | undefined;
};

/** The track record required of a provider that isn't on the trust list. */
export type HistoryRule = {
  /** The minimum number of accepted answers in counted jobs. */
  readonly leastAligned: number;
  /** The maximum number of faults in counted jobs. */
  readonly mostFaults: number;
  /** The maximum fraction (0 to 1) of counted jobs in which it was late or declined. */
  readonly mostMissedShare: number;
  /** How many co-panelists must be on the trust list for another requester's job to count. */
  readonly leastKnownCoPanelists: number;
  /** Other requesters whose jobs count. Your own always do. */
  readonly knownRequesters: readonly Address[];
};

/** How many organizations a job needs. */
export type ReplicationRule = {
  /** The required probability of an accepted answer. It must be below 1. */
  readonly target: number;
  readonly leastSeats: number;
  readonly mostSeats: number;
  readonly mostSpares: number;
};

/** Limits for jobs in one token, in its base units. */
export type TokenLimits = {
  /** The minimum bond per place. */
  readonly leastBond?: bigint | undefined;
  /** The maximum price per place. */
  readonly highestPrice?: bigint | undefined;
};

/** Which providers a requester trusts with its data and with a vote. It's stored as a JSON file. */
export type TrustPolicy = {
  readonly version: 1;
  /**
   * Who may be seated: only listed providers (`allow-list`), also those with a good enough track record (`history`), or
   * everyone who isn't denied (`anyone`).
   */
  readonly accept: "allow-list" | "history" | "anyone";
  readonly allow: readonly TrustedProvider[];
  readonly deny: readonly DeniedProvider[];
  readonly history: HistoryRule;
  readonly onePlacePerOrganization: boolean;
  /** The minimum bond per place, in base units of the job's token. */
  readonly leastBond?: bigint | undefined;
  /** The maximum price per place, in base units of the job's token. */
  readonly highestPrice?: bigint | undefined;
  /** Limits by lowercase token address. For a listed token, they replace both `leastBond` and `highestPrice`. */
  readonly tokens?: Readonly<Record<string, TokenLimits>> | undefined;
  readonly replication: ReplicationRule;
};

const historySchema = z.strictObject({
  leastAligned: z.int().min(0).default(PROVING_JOBS),
  mostFaults: z.int().min(0).default(0),
  mostMissedShare: z.number().min(0).max(1).default(0.2),
  leastKnownCoPanelists: z.int().min(1).default(2),
  knownRequesters: z.array(address).default([]),
});

const replicationSchema = z.strictObject({
  target: z.number().gt(0).lt(1).default(0.99),
  leastSeats: z.int().min(2).max(16).default(2),
  mostSeats: z.int().min(2).max(16).default(7),
  mostSpares: z.int().min(0).max(14).default(3),
});

/**
 * The schema of a trust policy file. Every field but `version` has a default, and by default only listed providers are
 * trusted.
 */
const trustPolicySchema: z.ZodType<TrustPolicy, unknown> = z
  .strictObject({
    version: z.literal(1),
    accept: z.enum(["allow-list", "history", "anyone"]).default("allow-list"),
    allow: z
      .array(
        z.strictObject({
          provider: address,
          organization: name.optional(),
          agents: z.array(address).max(16).optional(),
          note: name.optional(),
        }),
      )
      .default([]),
    deny: z.array(z.strictObject({ provider: address, reason: name.optional() })).default([]),
    history: historySchema.prefault({}),
    onePlacePerOrganization: z.boolean().default(true),
    leastBond: amount.optional(),
    highestPrice: amount.optional(),
    tokens: z
      .record(
        address.transform((token) => token.toLowerCase()),
        z.strictObject({ leastBond: amount.optional(), highestPrice: amount.optional() }),
      )
      .optional(),
    replication: replicationSchema.prefault({}),
  })
  .refine((policy) => policy.replication.leastSeats <= policy.replication.mostSeats, {
    path: ["replication"],
    message: "leastSeats is more than mostSeats",
  });

/**
 * Validates parsed JSON as a trust policy.
 *
 * @throws FatalError `TRUST_POLICY_INVALID`, which names the invalid fields.
 */
export function parseTrustPolicy(json: unknown): TrustPolicy {
  const result = trustPolicySchema.safeParse(json);
  if (result.success) return result.data;
  const issues = result.error.issues
    .slice(0, 8)
    .map((issue) => `${issue.path.length === 0 ? "the file" : issue.path.map(String).join(".")}: ${issue.message}`)
    .join("; ");
  throw new FatalError("TRUST_POLICY_INVALID", `The trust policy cannot be used. ${issues}.`, {
    cause: result.error,
    docsPath: "integrate/sdk-steps.md#trust-policy",
  });
}
