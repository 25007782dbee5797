import {
  checkOptions,
  datasetIdOf,
  FatalError,
  isQuorateError,
  type MarketDomain,
  type OptionNames,
  type QuestionKey,
} from "@quorate/core/internal";
import type { KnownVerifiers } from "@quorate/receipt-check/internal/questions";
import {
  address,
  attributeOf,
  checkStatement,
  type DatasetDefinition,
  datasetDefinitionSchema,
  dateOf,
  decimalBelow,
  definitionHash,
  describeStatement,
  describeValue,
  encodeStatement,
  evaluateStatement,
  fieldElement,
  hash32,
  NONCE_BITS,
  parseWith,
  SECRET_BITS,
  schemaOf,
  statementSchema,
  toJson,
  unixTime,
} from "@quorate/receipt-check/internal/questions";
import type { Address, Hex } from "viem";
import * as z from "zod";
import { isAbout, recordChanges } from "./changes.ts";
import type { Consent } from "./consent.ts";
import { checkProvable } from "./inputs.ts";
import { type AnsweredQuestion, combineAnswers, type Knowledge, type Revealed } from "./internal/combine-answers.ts";
import { type BlindQuestion, consentMessage, queryOfQuestion } from "./query.ts";
import { leafOf, NO_END, type RecordData, titleOf, topicOf, valuesOf } from "./record.ts";
import { type PublicKey, type Subject, subjectIdOf } from "./subject.ts";
import { pathRoot, TREE_DEPTH, type TreePath } from "./tree.ts";

/** An asker's request for a subject's consent, sent as a file or link. */
export type ConsentRequest = BlindQuestion & {
  readonly version: 1;
  readonly dataset: Hex;
  readonly definition: DatasetDefinition;
  /** The asker's self-declared name, which is unverified. */
  readonly askerName?: string | undefined;
  readonly root: bigint;
  /** The provider's one-time key that the consent is sealed to. */
  readonly questionKey: { readonly key: QuestionKey; readonly signature: Hex };
  readonly providerUrl: string;
};

/** A subject's record as the provider showed it. */
export type OwnRecord = {
  readonly record: RecordData;
  readonly person: bigint;
  readonly path: TreePath;
  /** The nullifier key that the data provider claims to have put in the leaf, if it says. */
  readonly nk?: bigint | undefined;
  /** All earlier records from this data provider that the subject's client has stored. */
  readonly stored: readonly RecordData[];
};

/** What the subject's client read from the chain before a review. */
export type ChainFacts = {
  readonly root: {
    /** Unix seconds; 0 if it was never published. */
    readonly publishedAt: number;
    /** Unix seconds; 0 while it is current. */
    readonly supersededAt: number;
    readonly revoked: boolean;
    readonly askable: boolean;
  };
  /** The `EXTCODEHASH` of the request's verifier. */
  readonly verifierCodeHash: Hex;
  /** Whether the data provider or one of its active agents signed the one-time key. */
  readonly keySignerOk: boolean;
};

/** Parameters of {@link reviewConsent}. */
export type ReviewParameters = {
  readonly request: ConsentRequest;
  readonly subject: Subject;
  readonly record: OwnRecord;
  /** Every earlier consent at this provider, answered or not. */
  readonly earlier: readonly AnsweredQuestion[];
  readonly chainFacts: ChainFacts;
  readonly knownVerifiers: KnownVerifiers;
  /** The market that the subject knows. */
  readonly domain: MarketDomain;
  /** Unix seconds. */
  readonly now: number;
};

/** The kinds of warning. None of them blocks a consent. */
export type WarningCode =
  | "FIRST_SEEN"
  | "RENEWED_EARLY"
  | "REVEALS_VALUE"
  | "BUDGET_TIGHT"
  | "TELLS_NOTHING_NEW"
  | "ROOT_SUPERSEDED"
  | "ABOUT_THE_PAST"
  | "EXACT_RELATION";

/** Something that the subject should think about. */
export type ConsentWarning = {
  readonly code: WarningCode;
  readonly text: string;
  /** On `REVEALS_VALUE`: the value isn't given away yet, but questions are closing in on it. */
  readonly isClosingIn?: true;
};

/** A review with the facts behind its words, for apps that word them in another language. */
export type DetailedConsentReview = ConsentReview & {
  /** The record that the answer comes from. */
  readonly record: RecordData;
  /** The facts behind `words.together`. */
  readonly revealed: Revealed;
};

/** What a subject reads before consenting. Only {@link reviewConsent} creates one. */
export type ConsentReview = {
  readonly query: bigint;
  readonly leaf: bigint;
  /** The key that must sign. */
  readonly publicKey: PublicKey;
  /** What the answer will be. */
  readonly answer: boolean;
  readonly words: {
    readonly statement: string;
    readonly asker: string;
    readonly provider: string;
    readonly date: string;
    /** What is on record. */
    readonly record: string;
    /** What the asker learns. */
    readonly learns: string;
    /** What this answer reveals together with earlier ones. */
    readonly together: string;
    /** A reminder that the asker can show the answer to anyone. */
    readonly forever: string;
  };
  readonly warnings: readonly ConsentWarning[];
};

const requestSchema: z.ZodType<ConsentRequest> = z.strictObject({
  version: z.literal(1),
  chainId: z.int().min(1),
  market: address,
  dataset: hash32,
  definition: datasetDefinitionSchema,
  provider: address,
  asker: address,
  // It's displayed to a person, possibly in a terminal.
  askerName: z
    .string()
    .max(200)
    .regex(/^\P{C}*$/u, "has control characters")
    .optional(),
  verifier: address,
  root: fieldElement,
  nonce: decimalBelow(1n << NONCE_BITS, "2^128"),
  subjectKey: z.tuple([fieldElement, fieldElement]),
  subjectNonce: decimalBelow(1n << SECRET_BITS, "2^248"),
  person: fieldElement,
  statement: statementSchema,
  keyHash: fieldElement,
  questionKey: z.strictObject({
    key: z.strictObject({
      provider: address,
      asker: address,
      dataset: hash32,
      encryptionKey: hash32,
      expiry: unixTime,
    }),
    signature: z
      .string()
      .max(10_000, { abort: true })
      .regex(/^0x(?:[0-9a-fA-F]{2})*$/)
      .transform((text) => text as Hex),
  }),
  providerUrl: z.url({ protocol: /^https?$/ }).max(2000),
});

/**
 * Parses a consent request from untrusted JSON.
 *
 * @throws FatalError `CONSENT_REQUEST_INVALID`.
 */
export function parseConsentRequest(json: unknown): ConsentRequest {
  return parseWith(requestSchema, json, "CONSENT_REQUEST_INVALID", "The consent request is malformed");
}

/** Converts a consent request to the JSON value that {@link parseConsentRequest} reads. */
export function consentRequestToJson(request: ConsentRequest): unknown {
  return toJson(request);
}

/** Reviews created in this process. Only these can be signed. */
const reviews = new WeakSet<ConsentReview>();

const REVIEW_PARAMETERS: OptionNames<ReviewParameters> = {
  request: true,
  subject: true,
  record: true,
  earlier: true,
  chainFacts: true,
  knownVerifiers: true,
  domain: true,
  now: true,
};

/**
 * Checks a consent request against the subject's own data, and explains it in plain language. It rejects anything that
 * it can't recompute.
 *
 * @throws FatalError `CONSENT_REFUSED_MARKET`, `_DATASET`, `_KEY`, `_SUBJECT`, `_VERIFIER`, `_ROOT`, `_STATEMENT`,
 *   `_PERSON`, `_RECORD`, `_RECORD_CHANGED`, `_NULLIFIER_KEY`, `_PATH`: each names what does not fit.
 */
export function reviewConsent(parameters: ReviewParameters): DetailedConsentReview {
  checkOptions("reviewConsent", parameters, REVIEW_PARAMETERS);
  const { request, subject, record: own, earlier, now } = parameters;
  const { statement } = request;
  const { record } = own;
  checkContext(parameters);
  const history = request.definition.history;
  orRefuse(
    () => checkStatement(statement, { now, history }),
    (why, cause) => refuse("STATEMENT", why, cause),
  );
  orRefuse(
    () => checkProvable(record, statement),
    (why, cause) => refuse("RECORD", `your record cannot answer it. ${why}`, cause),
  );
  const leaf = checkRecord(parameters);
  const query = queryOfQuestion(request);

  const sameRecord = earlier.filter((question) => isAbout(question, record));
  const knowledge = combineAnswers(statement, { record, stored: own.stored, earlier });
  const answer = evaluateStatement(statement, valuesOf(record));
  const review: DetailedConsentReview = {
    query,
    leaf,
    publicKey: subject.publicKey,
    answer,
    record,
    revealed: knowledge.revealed,
    words: {
      statement: describeStatement(statement),
      asker:
        request.askerName === undefined ? request.asker : `${request.asker}, who claims to be "${request.askerName}"`,
      provider: `${request.provider}, dataset "${request.definition.name}"`,
      date: dateOf(statement.asOf),
      record: describeRecord(record),
      learns:
        `They learn whether it's true that ${describeStatement(statement)}. ` +
        `The answer will be ${answer ? "yes" : "no"}.`,
      together: knowledge.words,
      forever: "They can prove the answer to anyone, forever. Once your consent is used, you can't take it back.",
    },
    warnings: collectWarnings(parameters, sameRecord, knowledge),
  };
  reviews.add(review);
  return review;
}

/**
 * Signs a consent.
 *
 * @param review From {@link reviewConsent}, in this process.
 * @param notAfter The consent's expiry, in Unix seconds.
 * @throws FatalError `CONSENT_NOT_REVIEWED` if the review wasn't created here, or is for another subject.
 */
export function signConsent(review: ConsentReview, subject: Subject, notAfter: number): Consent {
  if (!reviews.has(review) || !samePoint(review.publicKey, subject.publicKey)) {
    throw new FatalError("CONSENT_NOT_REVIEWED", "Review this request before you sign it.");
  }
  const { query, leaf } = review;
  return { query, leaf, notAfter, signature: subject.sign(consentMessage(query, leaf)) };
}

/** Checks the market, dataset, one-time key, subject, verifier and root. */
function checkContext({ request, subject, chainFacts, knownVerifiers, domain, now }: ReviewParameters): void {
  if (request.chainId !== domain.chainId || !sameAddress(request.market, domain.market)) {
    refuse("MARKET", `it is for market ${request.market} on chain ${request.chainId}, which you do not use`);
  }

  const dataset = datasetIdOf(request.provider, definitionHash(request.definition));
  if (dataset !== request.dataset)
    refuse("DATASET", "it describes the data differently than the provider registered it");

  const { key } = request.questionKey;
  if (!chainFacts.keySignerOk) refuse("KEY", "its one-time key isn't signed by the provider or one of its agents");
  if (!sameAddress(key.provider, request.provider) || !sameAddress(key.asker, request.asker)) {
    refuse("KEY", "its one-time key is from another provider or for another asker");
  }
  if (key.dataset !== request.dataset) refuse("KEY", "its one-time key is for another dataset");
  if (key.expiry < now)
    refuse("KEY", `its one-time key expired on ${dateOf(key.expiry)}, so the asker has to start again`);

  if (!sameAddress(subject.provider, request.provider) || !samePoint(request.subjectKey, subject.publicKey)) {
    refuse("SUBJECT", "it's about someone else's key");
  }

  const { circuit, nullifierTopic } = orRefuse(
    () => encodeStatement(request.statement),
    (why, cause) => refuse("STATEMENT", why, cause),
  );
  const { attributes, scorecards } = request.definition;
  if (![...attributes.map(attributeOf), ...scorecards.map(schemaOf)].includes(nullifierTopic)) {
    refuse("STATEMENT", "it asks about something the data doesn't describe");
  }

  if (!knownVerifiers[circuit].some((known) => known.toLowerCase() === chainFacts.verifierCodeHash.toLowerCase())) {
    refuse(
      "VERIFIER",
      `the contract ${request.verifier} that would check the proof isn't a known verifier for ${circuit}`,
    );
  }

  const { root } = chainFacts;
  if (root.publishedAt === 0) refuse("ROOT", "it's about data that was never published by the provider");
  if (root.revoked) refuse("ROOT", "the provider has revoked the data it's about");
  if (!root.askable) refuse("ROOT", "its data is too old to ask about");
}

/** Checks the subject's record against the stored copies and the Merkle root. */
function checkRecord({ request, subject, record: own, earlier, now }: ReviewParameters): bigint {
  const { record, person, path, nk, stored } = own;
  if (person !== request.person) refuse("PERSON", "its ID details don't match your record");
  if (nk !== undefined && nk !== subject.nk) {
    refuse("NULLIFIER_KEY", "the provider put a nullifier key in your record that isn't yours");
  }

  const before = stored.find((kept) => topicOf(kept) === topicOf(record) && kept.validFrom === record.validFrom);
  const changes = before === undefined ? [] : recordChanges(before, record, earlier, now);
  if (changes.length > 0) {
    refuse(
      "RECORD_CHANGED",
      `your record of ${titleOf(record)} has changed: ${changes.join(", ")}. Ask the provider why. ` +
        "If the change is right, accept it",
    );
  }

  const notThere = (why: string, cause?: unknown): never => {
    return refuse("PATH", `your record isn't in the provider's published data. ${why}`, cause);
  };
  const [leaf, root] = orRefuse(() => {
    const own = leafOf(record, { subjectId: subjectIdOf(subject.publicKey, person), nk: subject.nk });
    return [own, pathRoot(own, path)] as const;
  }, notThere);
  if (path.index.length !== TREE_DEPTH || root !== request.root) notThere("Its path leads to another root");
  return leaf;
}

function collectWarnings(
  parameters: ReviewParameters,
  earlier: readonly AnsweredQuestion[],
  knowledge: Knowledge,
): readonly ConsentWarning[] {
  const { request, record: own, chainFacts, now } = parameters;
  const { statement } = request;
  const { record, stored } = own;
  const warnings: ConsentWarning[] = [];
  const warn = (code: WarningCode, text: string): void => {
    warnings.push({ code, text });
  };

  const same = stored.filter((kept) => topicOf(kept) === topicOf(record));
  if (!same.some((kept) => kept.validFrom === record.validFrom)) {
    warn("FIRST_SEEN", `This record is new to you. Is it right? ${describeRecord(record)}`);
  }
  const replaced = same.find((kept) => kept.validFrom < record.validFrom && record.validFrom <= kept.validUntil);
  if (replaced !== undefined) {
    warn(
      "RENEWED_EARLY",
      `The provider renewed this record early. The one before was valid until ${dateOf(replaced.validUntil)}. ` +
        `Each renewal allows ${record.budget} more answers, and with many answers people can guess the value.`,
    );
  }

  const left = record.budget - earlier.length;
  if (left <= 1) {
    const uses = earlier.length === 1 ? "1 time" : `${earlier.length} times`;
    warn("BUDGET_TIGHT", `You've agreed ${uses}, and this record gives only ${record.budget} answers.`);
  }

  if (chainFacts.root.supersededAt !== 0) {
    const since = dateOf(chainFacts.root.supersededAt);
    warn("ROOT_SUPERSEDED", `The provider published newer data on ${since}. This question is about the older data.`);
  }
  if (statement.asOf < now - 86_400)
    warn("ABOUT_THE_PAST", `The question is about ${dateOf(statement.asOf)}, not today.`);
  if (statement.kind === "attribute") {
    if (statement.relation === "equal" || statement.relation === "not-equal") {
      warn("EXACT_RELATION", "The question is about one exact value, so the answer may give the value away.");
    }
  }

  if (knowledge.isOld) warn("TELLS_NOTHING_NEW", "Earlier answers already give this one away.");
  if (knowledge.exact.length > 0) {
    const what =
      statement.kind === "attribute" ? "the exact value" : `the exact value of ${knowledge.exact.join(", ")}`;
    warn("REVEALS_VALUE", `Together with earlier answers, this one gives away ${what}.`);
  } else if (knowledge.isClosingIn && !knowledge.isOld) {
    const text = "Questions are closing in on the exact value. Each further answer narrows it down.";
    warnings.push({ code: "REVEALS_VALUE", text, isClosingIn: true });
  }

  return warnings;
}

function describeRecord(record: RecordData): string {
  const values =
    record.kind === "attribute"
      ? `${record.attribute.name} ${describeValue(record.value, record.attribute)}`
      : record.scorecard.fields
          .map((field, n) => `${field.name} ${describeValue(record.values[n] ?? 0n, field)}`)
          .join(", ");
  const end = record.validUntil === NO_END ? "on" : `to ${dateOf(record.validUntil)}`;
  return (
    `${values}; from ${dateOf(record.validFrom)} ${end}, for ${record.budget} ` +
    `${record.budget === 1 ? "answer" : "answers"}.`
  );
}

/** Runs a check, and turns its error into the cause of a refusal. */
function orRefuse<T>(check: () => T, refusal: (why: string, cause: unknown) => never): T {
  try {
    return check();
  } catch (cause) {
    if (!isQuorateError(cause)) throw cause;
    return refusal(cause.message, cause);
  }
}

function refuse(code: string, why: string, cause?: unknown): never {
  throw new FatalError(`CONSENT_REFUSED_${code}`, `Do not consent: ${why.replace(/\.$/, "")}.`, {
    cause,
    docsPath: "protocol/queries.md#what-the-subjects-client-checks",
  });
}

function samePoint(a: PublicKey, b: PublicKey): boolean {
  return a[0] === b[0] && a[1] === b[1];
}

function sameAddress(a: Address, b: Address): boolean {
  return a.toLowerCase() === b.toLowerCase();
}
