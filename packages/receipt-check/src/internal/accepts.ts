import { FatalError, isQuorateError } from "@quorate/core";
import type { Address, Client, Hex } from "viem";
import * as z from "zod/mini";
import { parseStatement, type Statement } from "../statement.ts";
import type { KnownVerifiers, VerificationKeys } from "../verifiers.ts";
import { address, fieldElement, hash32, isUnixTime, parseWith } from "./json.ts";

/** An expected statement, for any date. */
export type ExpectedStatement = Statement extends infer S ? (S extends Statement ? Omit<S, "asOf"> : never) : never;

/** Shows that the person presenting a receipt is its asker. */
export type SignedChallenge = {
  /** The phrase that you kept from {@link drawChallenge}. */
  readonly text: string;
  readonly signature: Hex;
  /**
   * The name that you generated the phrase with. A phrase for anyone else, or for nobody, is rejected. If omitted, any
   * phrase is accepted, even one that was signed for another site.
   */
  readonly party?: string | undefined;
  /**
   * The return address that you generated the phrase with. A phrase for any other address, or for none, is rejected.
   */
  readonly back?: string | undefined;
};

/** A relying party's acceptance criteria, for `verifyReceipt`. */
export type VerifyReceiptParameters = {
  /** A chain client. Without one, the result is unanchored. */
  readonly client?: Client | undefined;
  /** The trusted query market. */
  readonly market: Address;
  readonly chainId: number;
  /** The trusted data providers. */
  readonly providers: readonly Address[];
  /** Code hashes of the trusted verifiers, by circuit. */
  readonly verifiers: KnownVerifiers;
  /** The required statement, for any date. If omitted, the result isn't `ok`. */
  readonly statement?: ExpectedStatement | "anything" | undefined;
  /** `personOf` of the identity document that you saw. If omitted, the result isn't `ok`. */
  readonly person?: bigint | "anybody" | undefined;
  /** Maximum age of the statement's date, in seconds. Default: 30 days. */
  readonly maxAge?: number | undefined;
  /** The phrase that you generated for this asker, with their signature of {@link challengeMessage}. */
  readonly challenge?: SignedChallenge | undefined;
  /** Unix seconds. */
  readonly now: number;
  /** A trusted setup's verification keys, used instead of the development keys. */
  readonly verificationKeys?: VerificationKeys | undefined;
  /** Accepts test keys beyond a local chain, although anyone can forge their proofs. Default: false. */
  readonly testKeys?: boolean | undefined;
};

/** A relying party's validated acceptance criteria. */
export type CheckedAccepts = Pick<VerifyReceiptParameters, "chainId" | "market" | "providers" | "verifiers"> & {
  /** For any date. Undefined accepts any statement. */
  readonly statement: Statement | undefined;
  /** Undefined accepts anyone. */
  readonly person: bigint | undefined;
  readonly maxAge: number | undefined;
  /** The criteria that were omitted, so that any receipt would match them. */
  readonly missing: readonly ("statement" | "person")[];
};

const number = (min: number): z.ZodMiniType<number> =>
  z.custom<number>((value) => typeof value === "number" && value >= min, "isn't a number of seconds");
const points = z.custom<object>(
  (value) => typeof value === "object" && value !== null && "alpha" in value && "signals" in value,
  "isn't a verification key. Take it from the network file's verificationKeys",
);
const text = z.string().check(z.minLength(1));

const acceptsSchema = z.object({
  chainId: z.int().check(z.gte(1)),
  market: address,
  providers: z.array(address),
  // An omitted circuit has no trusted verifier.
  verifiers: z.object({ "sealed-answer": z._default(z.array(hash32), []), scorecard: z._default(z.array(hash32), []) }),
  maxAge: z.optional(number(0)),
  challenge: z.optional(
    z.object({
      text,
      signature: z.string().check(z.regex(/^0x(?:[0-9a-fA-F]{2})*$/, "isn't hex")),
      party: z.optional(text),
      back: z.optional(z.string().check(z.refine((url) => URL.canParse(url), "isn't a URL"))),
    }),
  ),
  verificationKeys: z.optional(z.record(z.string(), points)),
  testKeys: z.optional(z.boolean()),
  now: z.custom<number>(isUnixTime, "isn't a time in seconds since 1970"),
});

/**
 * Validates acceptance criteria before any receipt is read, so that a mistake in them isn't blamed on the receipt or
 * the chain. Callers may be plain JavaScript.
 *
 * @throws FatalError `ACCEPTS_INVALID` naming the fields.
 */
export function checkAccepts(parameters: VerifyReceiptParameters): CheckedAccepts {
  const what = "What you accept is malformed";
  const { chainId, market, providers, verifiers, maxAge } = parseWith(
    acceptsSchema,
    parameters,
    "ACCEPTS_INVALID",
    what,
  );

  const { statement, person } = parameters;
  return {
    chainId,
    market,
    providers,
    verifiers,
    maxAge,
    statement: statement === undefined || statement === "anything" ? undefined : expected(statement),
    person:
      person === undefined || person === "anybody"
        ? undefined
        : parseWith(z.object({ person: fieldElement }), { person: `${person}` }, "ACCEPTS_INVALID", what).person,
    missing: [
      ...(statement === undefined ? (["statement"] as const) : []),
      ...(person === undefined ? (["person"] as const) : []),
    ],
  };
}

/** Parses a statement for any date. */
function expected(statement: object): Statement {
  try {
    return parseStatement({ ...statement, asOf: 0 });
  } catch (cause) {
    if (!isQuorateError(cause)) throw cause;
    throw new FatalError("ACCEPTS_INVALID", `What you accept is malformed: statement: ${cause.message}`, { cause });
  }
}
