import { FatalError, isQuorateError, QuestionStatus, withJson } from "@quorate/core/internal";
import { type Address, type Client, type Hex, isAddressEqual, isHex, keccak256 } from "viem";
import { getChainId } from "viem/actions";
import * as z from "zod/mini";
import { parseChallenge } from "./challenge.ts";
import { describeStatement } from "./describe.ts";
import { assertField } from "./field.ts";
import { answersAbi } from "./internal/abi.ts";
import { type CheckedAccepts, checkAccepts, type VerifyReceiptParameters } from "./internal/accepts.ts";
import { address, decimalBelow, fieldElement, hash32, parseWith, toJson, word } from "./internal/json.ts";
import { readContract } from "./internal/read-contract.ts";
import { isSignedBy } from "./internal/signature.ts";
import { findKeyRisk } from "./key-risk.ts";
import { contextOf, keyHashOf, NONCE_BITS, openCipher, queryOf, SECRET_BITS } from "./query.ts";
import {
  type Circuit,
  checkNotVacuous,
  dateOf,
  type EncodedAttributeStatement,
  encodeStatement,
  type Statement,
  statementSchema,
} from "./statement.ts";
import { judgeReceipt, type ReceiptFacts, type ReceiptJudgment, type ValidFacts } from "./verdict.ts";
import { verificationKeyFor } from "./verifiers.ts";
import { type ProofWords, type Signals, verificationKeyOf, verifyProof } from "./verify.ts";

/** A shareable answer: the question, the answer key and the proof. Nothing in it identifies the subject's record. */
export type Receipt = {
  readonly version: 1;
  readonly chainId: number;
  /** The query market. */
  readonly market: Address;
  readonly provider: Address;
  readonly dataset: Hex;
  readonly asker: Address;
  readonly verifier: Address;
  readonly verifierCodeHash: Hex;
  readonly circuit: Circuit;
  readonly nonce: bigint;
  /** Blinded subject. */
  readonly subjectRef: bigint;
  /** From `personOf`, or 0 for a record without an identity document. */
  readonly person: bigint;
  /** The ID details behind `person`, encrypted with those that the asker gave. Only set if `personLike` needs it. */
  readonly spelling?: Hex | undefined;
  readonly statement: Statement;
  /** Answer key. */
  readonly k: bigint;
  readonly root: bigint;
  readonly cipher: bigint;
  readonly nullifier: bigint;
  readonly proof: ProofWords;
  /** The transaction that carried the answer. The proof doesn't cover it, so see the check's own `transaction`. */
  readonly transaction?: Hex | undefined;
};

const MAX_SPELLING_LENGTH = 4_096;

const receiptSchema: z.ZodMiniType<Receipt> = z.strictObject({
  version: z.literal(1),
  chainId: z.int().check(z.gte(1)),
  market: address,
  provider: address,
  dataset: hash32,
  asker: address,
  verifier: address,
  verifierCodeHash: hash32,
  circuit: z.enum(["sealed-answer", "scorecard"]),
  nonce: decimalBelow(1n << NONCE_BITS, "2^128"),
  subjectRef: fieldElement,
  person: fieldElement,
  spelling: z.optional(z.custom<Hex>((text) => isHex(text) && text.length <= MAX_SPELLING_LENGTH, "isn't short hex")),
  statement: statementSchema,
  k: decimalBelow(1n << SECRET_BITS, "2^248"),
  root: fieldElement,
  cipher: fieldElement,
  nullifier: fieldElement,
  proof: z.tuple([word, word, word, word, word, word, word, word]),
  transaction: z.optional(hash32),
});

/**
 * Parses an untrusted receipt from text, JSON or an already parsed receipt.
 *
 * @throws FatalError `RECEIPT_INVALID`.
 */
export function parseReceipt(given: unknown): Receipt {
  return parseWith(receiptSchema, readInput(given), "RECEIPT_INVALID", "The receipt is malformed");
}

function readInput(given: unknown): unknown {
  if (typeof given === "string") return toReceiptJson(given);
  return isParsed(given) ? toJson(given) : given;
}

function toReceiptJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (cause) {
    const what = text.trimStart().startsWith("<") ? "a web page, so its address may be wrong" : "no JSON";
    throw new FatalError("RECEIPT_INVALID", `What was given is ${what}.`, { cause });
  }
}

/** Only a parsed receipt has bigints. */
function isParsed(given: unknown): boolean {
  return typeof given === "object" && given !== null && "nonce" in given && typeof given.nonce === "bigint";
}

/** Converts a receipt to the JSON value that {@link parseReceipt} reads. */
export function receiptToJson(receipt: Receipt): unknown {
  return toJson(receipt);
}

/** The query that a receipt is about. */
export function queryOfReceipt(receipt: Receipt): bigint {
  const { topic, params } = encodeStatement(receipt.statement);
  return queryOf({
    context: contextOf(receipt),
    subjectRef: assertField(receipt.subjectRef, "The subject reference"),
    person: receipt.person,
    topic,
    params,
    keyHash: keyHashOf(receipt.k),
  });
}

/**
 * Returns the EIP-191 message that an asker signs to show that a receipt is their own, not a copy.
 *
 * @param receipt Text or JSON.
 * @param text From `drawChallenge`.
 * @throws FatalError `RECEIPT_INVALID`.
 */
export function challengeMessage(receipt: unknown, text: string): string {
  const read = parseReceipt(receipt);
  return (
    `I asked query ${queryOfReceipt(read)} in the market ${read.market} on chain ${read.chainId}.\nChallenge: ` +
    `${text}`
  );
}

/** How long an asker may take to sign, seconds. */
const CHALLENGE_AGE_S = 86_400;

/** What a receipt shows. */
export type VerifiedReceipt = {
  /**
   * Whether it matches your criteria. False if you gave no `statement` or `person`: then read both yourself before
   * acting.
   */
  readonly ok: boolean;
  /** Whether the chain confirmed it. If not, `words` says so. */
  readonly anchored: boolean;
  /** What the receipt claims. Act on `isYes`. */
  readonly answer: boolean;
  /** In plain words. The first sentence says what isn't known. */
  readonly words: string;
  readonly statement: Statement;
  /** 0 for a record without an identity document. */
  readonly person: bigint;
  readonly query: bigint;
  /** Whether the asker proved that the receipt is their own. */
  readonly askerPresent: boolean;
  /** When the root was published and superseded (0 if current), in Unix seconds. Only set if anchored. */
  readonly root?: { readonly publishedAt: number; readonly supersededAt: number } | undefined;
};

const DEFAULT_MAX_AGE_S = 30 * 86_400;
/** Clocks differ; a statement may be about today in another time zone. */
const CLOCK_TOLERANCE_S = 86_400;

/**
 * Verifies a receipt from {@link parseReceipt} against a relying party's criteria.
 *
 * @throws FatalError `ACCEPTS_INVALID` for invalid parameters; `RECEIPT_MARKET`, `_PROVIDER`, `_VERIFIER`,
 *   `_STATEMENT`, `_VACUOUS`, `_PERSON`, `_STALE`, `_QUERY`, `_ANSWER`, `_PROOF`, `_TEST_KEYS`, `_CHALLENGE`, and from
 *   the chain `_UNANSWERED`, `_CIPHER`, `_NULLIFIER`, `_DATASET`, `_ROOT`, `_CODE`; `NODE_OF_OTHER_CHAIN`. The client's
 *   errors are passed through.
 */
export async function verifyReceipt(
  receipt: Receipt,
  parameters: VerifyReceiptParameters,
): Promise<VerifiedReceipt & Pick<ReceiptJudgment, "verdict" | "isYes"> & { readonly facts: ValidFacts }> {
  const accepts = checkAccepts(parameters);
  checkAccepted(receipt, accepts, parameters.now);

  const query = queryOfReceipt(receipt);
  const answer = openOrRefuse(receipt, query);
  if (accepts.statement !== undefined && !implies(receipt.statement, answer, accepts.statement)) {
    throw refused("STATEMENT", `its question is whether ${describeStatement(receipt.statement)}`);
  }

  const signals: Signals = [receipt.cipher, receipt.nullifier, receipt.root, query];
  const key = verificationKeyFor(receipt.circuit, receipt.verifierCodeHash, parameters.verificationKeys);
  if (!(await verifyProof(receipt.circuit, receipt.proof, signals, key))) {
    throw refused("PROOF", "its proof does not verify");
  }

  // Without a key for its verifier, the proof was verified with the test keys.
  const keyRisk = findKeyRisk(receipt, { [receipt.circuit]: key ?? verificationKeyOf(receipt.circuit) });
  if (keyRisk === "test-keys" && parameters.testKeys !== true) {
    throw refused(
      "TEST_KEYS",
      "it uses test keys, so it can be forged. To accept it for a test, pass --accept-test-keys or testKeys: true",
    );
  }

  await checkChallenge(receipt, parameters);
  const root =
    parameters.client === undefined ? undefined : await checkChain(receipt, query, parameters.client, parameters);

  const askerPresent = parameters.challenge !== undefined;
  const chain = root === undefined ? "not-asked" : "confirmed";
  const facts = listFacts(receipt, accepts, {
    answer,
    chain,
    ...(keyRisk && { keyRisk, acceptsTestKeys: parameters.testKeys }),
  });
  const { verdict, isYes } = judgeReceipt(facts);
  const verified = {
    ok: accepts.missing.length === 0,
    verdict,
    isYes,
    facts,
    anchored: root !== undefined,
    answer,
    words: describeReceipt(receipt, facts, askerPresent),
    statement: receipt.statement,
    person: receipt.person,
    query,
    askerPresent,
    root,
  };
  return withJson(verified, toJson);
}

function listFacts(
  receipt: Receipt,
  { statement, person, missing }: CheckedAccepts,
  found: Pick<ValidFacts, "answer" | "chain" | "keyRisk" | "acceptsTestKeys">,
): ValidFacts {
  const getExpectation = (name: "statement" | "person", value: unknown): "expected" | "open" | "any" => {
    if (value !== undefined) return "expected";
    return missing.includes(name) ? "open" : "any";
  };

  return {
    ...found,
    isProviderTrusted: true,
    question: getExpectation("statement", statement),
    person: getExpectation("person", person),
    hasIdDetails: receipt.person !== 0n,
    ...(receipt.transaction && { transaction: "unchecked" }),
  };
}

/** Checks the relying party's criteria, without any cryptography. */
function checkAccepted(receipt: Receipt, parameters: CheckedAccepts, now: number): void {
  const { statement, circuit } = receipt;
  if (receipt.chainId !== parameters.chainId || !isAddressEqual(receipt.market, parameters.market)) {
    throw refused("MARKET", `it's from market ${receipt.market} on chain ${receipt.chainId}`);
  }
  if (!parameters.providers.some((provider) => isAddressEqual(provider, receipt.provider))) {
    throw refused("PROVIDER", `provider ${receipt.provider} is not trusted`);
  }

  const codeHash = receipt.verifierCodeHash.toLowerCase();
  if (!parameters.verifiers[circuit].some((known) => known.toLowerCase() === codeHash)) {
    throw refused("VERIFIER", `the verifier's code is not known for ${circuit}`);
  }

  const encoded = encodeStatement(statement);
  if (encoded.circuit !== circuit) throw refused("VERIFIER", `its question isn't one of ${circuit}`);
  try {
    checkNotVacuous(statement);
  } catch (cause) {
    if (!isQuorateError(cause, "STATEMENT_VACUOUS")) throw cause;
    throw refused("VACUOUS", cause.message, cause);
  }

  if (parameters.person !== undefined && parameters.person !== receipt.person) {
    throw refused("PERSON", "it doesn't match the ID details");
  }

  const age = now - statement.asOf;
  if (age > (parameters.maxAge ?? DEFAULT_MAX_AGE_S)) {
    throw refused("STALE", `it is about ${dateOf(statement.asOf)}, which is too long ago`);
  }
  if (age < -CLOCK_TOLERANCE_S) throw refused("STALE", `it is about ${dateOf(statement.asOf)}, which is in the future`);
}

/**
 * Whether one statement's answer implies another's on the same date: earning at least 104,250 implies earning at least
 * 100,000.
 */
function implies(asked: Statement, answer: boolean, expected: Statement): boolean {
  const [one, other] = [encodeStatement(asked), encodeStatement({ ...expected, asOf: asked.asOf })];
  if (one.topic !== other.topic) return false;
  if (one.params === other.params) return true;
  if (one.circuit !== "sealed-answer" || other.circuit !== "sealed-answer") return false;
  return answer ? isSubset(one, other) : isSubset(other, one);
}

/** Whether every value that satisfies one statement satisfies the other. */
function isSubset(one: EncodedAttributeStatement, other: EncodedAttributeStatement): boolean {
  if (!one.negate && !other.negate) return other.lo <= one.lo && one.hi <= other.hi;
  if (one.negate && other.negate) return one.lo <= other.lo && other.hi <= one.hi;
  return !one.negate && (one.hi < other.lo || other.hi < one.lo);
}

function openOrRefuse({ cipher, k }: Receipt, query: bigint): boolean {
  try {
    // The proof is verified before the answer is returned.
    return openCipher(cipher, k, query, { isProven: true });
  } catch (cause) {
    throw refused("ANSWER", "its answer can't be decrypted, because part of the question was changed", cause);
  }
}

async function checkChallenge(receipt: Receipt, { challenge, client, now }: VerifyReceiptParameters): Promise<void> {
  if (challenge === undefined) return;

  const { party, back, drawnAt } = parseChallenge(challenge.text) ?? {};
  if (challenge.party !== undefined && challenge.party !== party) {
    throw refused("CHALLENGE", `the signed phrase isn't for ${challenge.party}`);
  }
  if (challenge.back !== undefined && new URL(challenge.back).href !== back) {
    throw refused("CHALLENGE", `the signed phrase isn't for the return address ${challenge.back}`);
  }
  if (drawnAt !== undefined && Math.abs(now - Date.parse(drawnAt) / 1_000) > CHALLENGE_AGE_S) {
    throw refused("CHALLENGE", `the signed phrase is from ${drawnAt}, so make a new one`);
  }

  const message = challengeMessage(receipt, challenge.text);
  const valid = await isSignedBy(receipt.asker, message, challenge.signature, client);
  if (!valid)
    throw refused("CHALLENGE", "the asker hasn't signed the challenge, so whoever shows it may have copied it");
}

async function checkChain(
  receipt: Receipt,
  query: bigint,
  client: Client,
  { chainId }: VerifyReceiptParameters,
): Promise<NonNullable<VerifiedReceipt["root"]>> {
  const { market, provider, dataset, root, verifier, nullifier } = receipt;
  const contract = { address: market, abi: answersAbi } as const;
  const found = await getChainId(client);
  if (found !== chainId) {
    throw new FatalError(
      "NODE_OF_OTHER_CHAIN",
      `The RPC endpoint serves chain ${found}, but you accept receipts from chain ${chainId}. ` +
        "The receipt wasn't checked. Use an endpoint on that chain.",
    );
  }

  const [question, used, registered, published, code] = await Promise.all([
    readContract(client, { ...contract, functionName: "questionOf", args: [provider, query] }),
    readContract(client, { ...contract, functionName: "isUsed", args: [provider, nullifier] }),
    readContract(client, { ...contract, functionName: "datasetOf", args: [dataset] }),
    readContract(client, { ...contract, functionName: "rootOf", args: [dataset, root] }),
    client.request({ method: "eth_getCode", params: [verifier, "latest"] }),
  ]);

  const [status, , cipher] = question;
  if (status !== QuestionStatus.Answered) throw refused("UNANSWERED", "the chain has no answer to its question");
  if (cipher !== receipt.cipher) throw refused("CIPHER", "the chain has a different answer");
  if (!used) throw refused("NULLIFIER", "its proof is not the one that was paid for");

  const [owner] = registered;
  if (!isAddressEqual(owner, provider)) throw refused("DATASET", "its dataset is not the provider's");

  const [publishedAt, supersededAt, revoked] = published;
  if (publishedAt === 0) throw refused("ROOT", "the provider never published the data behind its proof");
  if (revoked) throw refused("ROOT", "the provider revoked the data behind its proof");

  if (keccak256(code ?? "0x") !== receipt.verifierCodeHash.toLowerCase()) {
    throw refused("CODE", "the verifier's code isn't what the receipt says");
  }
  return { publishedAt, supersededAt };
}

/**
 * The verdict on a receipt as one paragraph.
 *
 * @param receipt One that {@link verifyReceipt} let pass.
 * @param facts From {@link verifyReceipt}.
 * @param askerPresent Whether the asker signed a challenge.
 */
export function describeReceipt(receipt: Receipt, facts: ReceiptFacts, askerPresent: boolean): string {
  const { verdict, sentence, answerSentence } = judgeReceipt(facts, describeStatement(receipt.statement));
  if (answerSentence === undefined) return sentence;
  const copied = askerPresent ? [] : ["Whoever shows it may have copied it."];
  return [sentence, answerSentence, describeSource(verdict, receipt.provider), ...copied].join(" ");
}

/**
 * Whose record a receipt with an answer is from. Only the chain confirms that.
 *
 * @param verdict From `judgeReceipt`.
 * @param provider The data provider that the receipt names.
 */
export function describeSource(verdict: ReceiptJudgment["verdict"], provider: Address): string {
  return verdict === "unanchored"
    ? `Unanchored: it names ${provider} as its data provider.`
    : `As registered by ${provider}.`;
}

function refused(code: string, why: string, cause?: unknown): FatalError {
  return new FatalError(`RECEIPT_${code}`, `The receipt is refused: ${why.replace(/\.$/, "")}.`, {
    cause,
    docsPath: "protocol/queries.md#receipt",
  });
}
