import type { Address, Hex, MarketDomain, ProviderTerms } from "@quorate/core/internal";
import * as z from "zod";
import type { EnvelopeSigner } from "./envelope.ts";
import { parseWire, relayError } from "./errors.ts";
import { fitPanelRule } from "./internal/panel-rule.ts";
import { address, ecdsaSignature, line, uint, uint96, unixTime } from "./internal/primitives.ts";
import { typedStatement, verifyStatement } from "./internal/statement.ts";
import type { Profile } from "./profile.ts";
import type { ProviderStatus } from "./provider-status.ts";

/**
 * A provider's prices and limits, signed by the provider or one of its agents. It's stored with the profile, and
 * doesn't name the provider's customers.
 */
export type TermsStatement = {
  /** The provider's account. */
  readonly provider: Address;
  /** The provider, or an agent that its profile lists. */
  readonly sender: Address;
  /** Prices and limits, exactly as they were signed. */
  readonly body: Readonly<Record<string, unknown>>;
  /** Creation time, in Unix seconds. A provider's newest terms count. */
  readonly createdAt: number;
  /** When it expires, in Unix seconds. */
  readonly expiry: number;
  /** The sender's ECDSA signature of the EIP-712 `Envelope` of kind `terms`. */
  readonly signature: Hex;
};

const seconds = uint(40);
const count = uint(53);

/** Members that later versions add are ignored. */
const termsSchema: z.ZodType<ProviderTerms, unknown> = z.object({
  tokens: z
    .record(
      z.string().regex(/^0x[0-9a-f]{40}$/) as unknown as z.ZodType<Address, Address>,
      z.object({
        prices: z.object({
          base: uint96,
          perMegafuel: uint96,
          perMebibyteMemory: uint96,
          perMebibyteOutput: uint96,
          perSecond: uint96,
          perMebibytePackage: uint96,
        }),
        bond: z.object({ least: uint96, most: uint96 }),
        gas: z.object({ perMegagas: uint96, included: uint96, coinRate: uint96.exactOptional() }).optional(),
      }),
    )
    .refine((tokens) => Object.keys(tokens).length <= 16, "expected at most 16 tokens"),
  leastCalloutBps: uint(16),
  windows: z.object({
    leastCommitSeconds: seconds,
    longestCommitSeconds: seconds,
    leastRevealSeconds: seconds,
    longestRevealSeconds: seconds,
    longestLockSeconds: seconds,
  }),
  engines: z
    .array(z.object({ name: line(32), version: line(64) }))
    .max(16)
    .optional(),
  limits: z.object({ fuel: count, memoryBytes: count, outputBytes: count, wallTimeMs: count, packageBytes: count }),
});

/** Schema of a statement: JSON outside, {@link TermsStatement} inside. */
export const termsStatementSchema: z.ZodType<TermsStatement, unknown> = z.strictObject({
  provider: address,
  sender: address,
  body: z.record(z.string(), z.unknown()),
  createdAt: unixTime,
  expiry: unixTime,
  signature: ecdsaSignature,
});

/** Converts a terms statement to its JSON value. */
export function encodeTerms(statement: TermsStatement): Record<string, unknown> {
  return z.encode(termsStatementSchema, statement) as Record<string, unknown>;
}

/** Parses the terms in a verified statement. Undefined if this version can't read them. */
export function readTerms({ body }: Pick<TermsStatement, "body">): ProviderTerms | undefined {
  return termsSchema.safeParse(body).data;
}

/**
 * Signs a provider's terms.
 *
 * @param signer The provider, or an agent in its profile.
 * @throws FatalError `INVALID_PROFILE`
 */
export async function signTerms(
  draft: Pick<TermsStatement, "provider" | "createdAt" | "expiry"> & {
    readonly terms: ProviderTerms;
    readonly status?: ProviderStatus | undefined;
  },
  signer: EnvelopeSigner,
  domain: MarketDomain,
): Promise<TermsStatement> {
  const { terms, status, ...rest } = draft;
  if (rest.expiry <= rest.createdAt) {
    throw relayError("INVALID_PROFILE", "The terms expire before they were created.");
  }
  const body = z.safeEncode(termsSchema, terms);
  if (!body.success) {
    throw relayError("INVALID_PROFILE", `The terms cannot be encoded: ${body.error.message.slice(0, 300)}`);
  }

  const more = status && { status: { ...status, panelRule: status.panelRule && fitPanelRule(status.panelRule) } };
  const unsigned = { ...rest, sender: signer.address, body: { ...(body.data as TermsStatement["body"]), ...more } };
  const signature = await signer.signTypedData(typedStatement("terms", unsigned, { terms: unsigned.body }, domain));
  return parseWire(termsStatementSchema, { ...unsigned, signature }, "INVALID_PROFILE", "The terms");
}

/** Checks whether a verified profile's provider or one of its agents signed the terms. */
export function verifyTerms(statement: TermsStatement, profile: Profile, domain: MarketDomain): Promise<boolean> {
  return verifyStatement("terms", statement, { terms: statement.body }, profile, domain);
}
