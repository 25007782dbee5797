import { FatalError, isQuorateError } from "@quorate/core";
import type { Address, Client, Hex } from "viem";
import * as z from "zod/mini";
import { parseStatement, type Statement } from "../statement.ts";
import type { KnownVerifiers, VerificationKeys } from "../verifiers.ts";
import { address, fieldElement, hash32, isUnixTime, parseWith } from "./json.ts";

/** A statement that a receipt may be about, on any day. */
export type ExpectedStatement = Statement extends infer S ? (S extends Statement ? Omit<S, "asOf"> : never) : never;

/** What shows that the asker of a receipt is the one who shows it. */
export type SignedChallenge = {
  /** From {@link drawChallenge}, kept since. */
  readonly text: string;
  readonly signature: Hex;
  /**
   * Your name, as you drew the words: they are refused if they name somebody else or nobody. Left out, any words count,
   * and another site may have had them signed for you.
   */
  readonly party?: string | undefined;
  /** The return address that you drew it with: a phrase for any other address, or for none, is refused. */
  readonly back?: string | undefined;
};

/** What a relying party accepts. */
export type VerifyReceiptParameters = {
  /** Reads the chain; without it the result is not anchored. */
  readonly client?: Client | undefined;
  /** The query market that is trusted. */
  readonly market: Address;
  readonly chainId: number;
  /** Domain providers that are trusted. */
  readonly providers: readonly Address[];
  /** Code hashes of the verifiers that are trusted, by circuit. */
  readonly verifiers: KnownVerifiers;
  /** What it must say, on any day. Left out, any receipt would do, and the result isn't `ok`. */
  readonly statement?: ExpectedStatement | "anything" | undefined;
  /** From `personOf` over the papers that you saw. Left out, anybody's receipt would do, and the result isn't `ok`. */
  readonly person?: bigint | "anybody" | undefined;
  /** How old the day of the statement may be, seconds; 30 days unless given. */
  readonly maxAge?: number | undefined;
  /** Words that you drew for this asker, with its signature over {@link challengeMessage}. */
  readonly challenge?: SignedChallenge | undefined;
  /** Unix s. */
  readonly now: number;
  /** Verification keys in place of those for development: of a ceremony. */
  readonly verificationKeys?: VerificationKeys | undefined;
};

/** What a relying party accepts, once its parts make sense. */
export type CheckedAccepts = Pick<VerifyReceiptParameters, "chainId" | "market" | "providers" | "verifiers"> & {
  /** On any day; undefined for anything. */
  readonly statement: Statement | undefined;
  /** Undefined for anybody. */
  readonly person: bigint | undefined;
  readonly maxAge: number | undefined;
  /** What was left out, so that any receipt would do. */
  readonly missing: readonly ("statement" | "person")[];
};

const number = (least: number): z.ZodMiniType<number> =>
  z.custom<number>((value) => typeof value === "number" && value >= least, "isn't a number of seconds");
const points = z.custom<object>(
  (value) => typeof value === "object" && value !== null && "alpha" in value && "signals" in value,
  "isn't a verification key. Read the published file with parseVerificationKey",
);
const text = z.string().check(z.minLength(1));

const acceptsSchema = z.object({
  chainId: z.int().check(z.gte(1)),
  market: address,
  providers: z.array(address),
  // A circuit that is left out has no verifier that is trusted.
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
  now: z.custom<number>(isUnixTime, "isn't a time in seconds since 1970"),
});

/**
 * Refuses settings that make no sense before any receipt is looked at: a mistake in them is no fault of a receipt, nor
 * silence of a chain.
 *
 * @param parameters From the relying party's program, maybe plain JavaScript.
 * @throws FatalError `ACCEPTS_INVALID` naming the fields.
 */
export function checkAccepts(parameters: VerifyReceiptParameters): CheckedAccepts {
  const what = "What you accept is malformed";
  const { chainId, market, providers, verifiers, maxAge } = parseWith(
    acceptsSchema,
    // `checkReceipt` calls it maxAgeS. Ignoring that would let older receipts pass.
    parameters?.maxAge === undefined ? { ...parameters, maxAge: Reflect.get(parameters ?? {}, "maxAgeS") } : parameters,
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

/** A statement of any day. */
function expected(statement: object): Statement {
  try {
    return parseStatement({ ...statement, asOf: 0 });
  } catch (cause) {
    if (!isQuorateError(cause)) throw cause;
    throw new FatalError("ACCEPTS_INVALID", `What you accept is malformed: statement: ${cause.message}`, { cause });
  }
}
