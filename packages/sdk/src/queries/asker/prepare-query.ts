import { checkBirthDate, FatalError, RetryableError, unixSeconds } from "@quorate/core/internal";
import {
  attributeOf,
  type Circuit,
  type ConsentRequest,
  checkStatement,
  type DatasetDefinition,
  encodeStatement,
  generateAnswerKey,
  generateNonce,
  generateSubjectNonce,
  type IdentityDocument,
  keyHashOf,
  NOBODY,
  normalizeIdentity,
  openIdentity,
  parseDatasetDefinition,
  parseStatement,
  personLike,
  personOf,
  type Question,
  queryOfQuestion,
  type Statement,
  schemaOf,
} from "@quorate/proofs/internal";
import { sealSpelling } from "@quorate/receipt-check/internal/questions";
import type { DomainOffer, JsonObject, SignedQuestionKey, SubjectKey } from "@quorate/wire/internal";
import { type Address, type Hex, isAddressEqual, keccak256, numberToHex } from "viem";
import { readDataset } from "../../chain/actions/read-dataset.ts";
import { readRoot } from "../../chain/actions/read-root.ts";
import { describeAmount } from "../../chain/describe-amount.ts";
import { getBlockHead } from "../../chain/reading/head.ts";
import { read } from "../../chain/reading/read.ts";
import { requireAccount } from "../../chain/sending/send-call.ts";
import { type AskerContext, refuseReplaced } from "../context.ts";
import { type FetchedDataset, fetchDataset, findOffer } from "../fetch-dataset.ts";
import { type QueryDraft, type QueryRecord, toNamedPerson } from "../storage/record.ts";
import { isSamePerson } from "./is-same-person.ts";
import { findKeyProblem } from "./question-key.ts";

/** Parameters of {@link prepareQuery}. */
export type PrepareQueryParameters = {
  /** The base URL of the data provider's server. */
  readonly providerUrl: string;
  /** A dataset ID, or the result of `fetchDataset` to save a request. Default: the provider's only dataset. */
  readonly dataset?: Hex | FetchedDataset | undefined;
  readonly statement: Statement;
  /**
   * The subject's identity document, as you saw it. Pass either this or `person`, or neither for records that aren't
   * tied to a document. Its name and birth date are stored with the query.
   */
  readonly papers?: IdentityDocument | undefined;
  /**
   * The `papers` from the subject's card. They hold the provider's spelling, so that yours can differ and still match.
   */
  readonly cardPapers?: string | undefined;
  /** The identity hash of the subject's document. */
  readonly person?: bigint | undefined;
  /** The subject's public key for this provider, from their card. */
  readonly subjectKey: SubjectKey;
  /** The token to pay in. Default: the provider chooses. */
  readonly token?: DomainOffer["token"] | undefined;
  /** The maximum price, in base units of the token that `findOffer` picks. */
  readonly maxPrice?: bigint | undefined;
  /** Your name as shown to the subject. It isn't verified. */
  readonly askerName?: string | undefined;
  /** Your name for the query. It stays in the store. */
  readonly label?: string | undefined;
  readonly signal?: AbortSignal | undefined;
};

/** Return type of {@link prepareQuery}. */
export type PreparedQuery = {
  readonly queryId: Hex;
  /** For the subject. It has all of the query's inputs except the decryption key. */
  readonly consentRequest: ConsentRequest;
  /** The provider's advertised terms. A quote with worse ones is rejected. */
  readonly offer: DomainOffer;
  /** When the dataset's current root was published, in Unix seconds. The answer may use a later one. */
  readonly rootPublishedAt: number;
};

/** A one-time key that expires sooner leaves the subject too little time. */
const MIN_KEY_LIFETIME_S = 60;

/**
 * Creates and stores a query: verifies the provider's dataset against the chain, fetches a one-time key, and generates
 * the secrets. The subject and the statement only appear in the consent request, which the caller gives to the subject.
 *
 * @throws FatalError `DOMAIN_OTHER_MARKET`, `DATASET_UNKNOWN`, `DATASET_AMBIGUOUS`, `DATASET_MISMATCH`,
 *   `STATEMENT_NOT_OFFERED`, `STATEMENT_VACUOUS`, `STATEMENT_STALE`, `STATEMENT_INVALID`, `PRICE_TOO_HIGH`,
 *   `VERIFIER_UNKNOWN`, `QUESTION_KEY_INVALID`, `PAPERS_INVALID`; RetryableError `DATASET_NOT_PUBLISHED`; the errors
 *   of `createDomainClient`.
 */
export async function prepareQuery(context: AskerContext, parameters: PrepareQueryParameters): Promise<PreparedQuery> {
  const { client } = context;
  const { subjectKey, papers: document, cardPapers: sealed } = parameters;
  if (document !== undefined) checkBirthDate(normalizeIdentity(document).birthDate, context.clock.now());

  const offered = await requireAnswerable(context, parameters);
  const { provider, dataset } = offered.listed;

  // The root comes from the chain, not from the provider.
  const { root, provider: owner } = await readDataset(client, { dataset });
  if (root === 0n || !isAddressEqual(owner, provider)) {
    throw new RetryableError(
      "DATASET_NOT_PUBLISHED",
      `Dataset ${dataset} has no root on chain yet. A new provider publishes within a minute or two, so try again. ` +
        "If that fails, ask the provider.",
    );
  }
  const { publishedAt } = await readRoot(client, { dataset, root });

  const draft = await draftQuery(context, offered, parameters);
  const identity =
    document === undefined
      ? { person: parameters.person ?? NOBODY }
      : { ...(await resolvePerson(document, sealed)), about: toNamedPerson(document) };
  const record = completeDraft(draft, { subjectKey, ...identity, root });
  await context.store.put(record);

  const { queryId, offer } = record;
  return { queryId, consentRequest: buildConsentRequest(record), offer, rootPublishedAt: publishedAt };
}

/** The parameters of a query that don't depend on its subject. */
export type DraftParameters = Omit<PrepareQueryParameters, "papers" | "cardPapers" | "person" | "subjectKey">;

type OfferedStatement = { readonly listed: FetchedDataset; readonly statement: Statement; readonly offer: DomainOffer };

/** Checks that the provider answers a statement, within the price limit and with the current verifier. */
export async function requireAnswerable(context: AskerContext, parameters: DraftParameters): Promise<OfferedStatement> {
  const { client, domain, clock } = context;
  const { providerUrl, dataset, signal } = parameters;
  requireAccount(client);
  const agent = context.connect(providerUrl, signal);
  const listed = typeof dataset === "object" ? dataset : await fetchDataset(agent, { domain, dataset });

  const statement = parseStatement(parameters.statement);
  requireOffered(statement, listed.definition);
  checkStatement(statement, { now: unixSeconds(clock), history: listed.definition.history });

  const { circuit } = encodeStatement(statement);
  const offer = requireOffer(context, listed, circuit, parameters);
  await requireVerifier(context, offer, context.verifiers[circuit]);
  await refuseReplaced(context, offer, signal);
  signal?.throwIfAborted();
  return { listed, statement, offer };
}

/** Fetches a one-time key, and generates a query's secrets. */
export async function draftQuery(
  context: AskerContext,
  { listed, statement, offer }: OfferedStatement,
  { providerUrl, askerName, label, signal }: DraftParameters,
): Promise<QueryDraft> {
  const { client, domain, clock } = context;
  const { provider, dataset, definition } = listed;
  const asker = requireAccount(client).address;

  const head = await getBlockHead(client);
  const key = await context.connect(providerUrl, signal).questionKey({ dataset, asker });
  await requireKey(context, key, { listed, asker, now: head.timestamp });

  return {
    version: 1,
    ...domain,
    asker,
    provider,
    providerUrl,
    dataset,
    definition: definition as unknown as JsonObject,
    statement: statement as unknown as JsonObject,
    offer,
    nonce: generateNonce(),
    subjectNonce: generateSubjectNonce(),
    k: generateAnswerKey(),
    key,
    ...(askerName === undefined ? {} : { askerName }),
    ...(label === undefined ? {} : { label }),
    createdAt: clock.now(),
    createdAtBlock: head.number,
    transactions: [],
  };
}

/** Makes a draft the query about one subject. */
export function completeDraft(
  draft: QueryDraft,
  subject: Pick<QueryRecord, "subjectKey" | "person" | "about" | "spelling" | "root">,
): QueryRecord {
  const record = { ...draft, ...subject };
  const question: Question = { ...record, verifier: draft.offer.verifier, statement: parseStatement(draft.statement) };
  return { ...record, queryId: numberToHex(queryOfQuestion(question), { size: 32 }) };
}

/** Uses the provider's spelling of the identity document, if the card has it. */
export async function resolvePerson(
  seen: IdentityDocument,
  sealed: string | undefined,
): Promise<Pick<QueryRecord, "person" | "spelling">> {
  const typed = personOf(seen);
  const written = sealed === undefined ? undefined : await openIdentity(sealed, seen);
  if (written === undefined || !(await isSamePerson(written, seen))) return { person: typed };

  // A receipt only gets a spelling that can't be derived.
  const person = personOf(written);
  return personLike(seen, person) === person ? { person } : { person, spelling: sealSpelling(written, seen) };
}

/** Everything that the subject needs to recompute a query and decide on it. */
export function buildConsentRequest(record: Omit<QueryRecord, "queryId">): ConsentRequest {
  const { chainId, market, dataset, provider, asker, root, nonce, subjectKey, subjectNonce, person } = record;
  return {
    version: 1,
    chainId,
    market,
    dataset,
    definition: parseDatasetDefinition(record.definition),
    provider,
    asker,
    verifier: record.offer.verifier,
    root,
    nonce,
    subjectKey,
    subjectNonce,
    person,
    statement: parseStatement(record.statement),
    keyHash: keyHashOf(record.k),
    questionKey: record.key,
    ...(record.askerName === undefined ? {} : { askerName: record.askerName }),
    providerUrl: record.providerUrl,
  };
}

function requireOffered(statement: Statement, definition: DatasetDefinition): void {
  const isOffered =
    statement.kind === "attribute"
      ? definition.attributes.some((item) => attributeOf(item) === attributeOf(statement.attribute))
      : definition.scorecards.some((item) => schemaOf(item) === schemaOf(statement.scorecard));
  if (isOffered) return;

  const name = statement.kind === "attribute" ? statement.attribute.name : statement.scorecard.name;
  const known = [...definition.attributes, ...definition.scorecards].map((item) => item.name);
  throw new FatalError(
    "STATEMENT_NOT_OFFERED",
    `The dataset "${definition.name}" does not define "${name}" the way your statement does. ` +
      `It has: ${known.join(", ")}.`,
  );
}

function requireOffer(
  { client }: AskerContext,
  listed: FetchedDataset,
  circuit: Circuit,
  { maxPrice, token }: Pick<PrepareQueryParameters, "maxPrice" | "token">,
): DomainOffer {
  const offer = findOffer(listed, circuit, token);
  if (offer === undefined) {
    throw new FatalError(
      "STATEMENT_NOT_OFFERED",
      `The provider doesn't answer queries of the kind ${circuit} about dataset ` +
        `${listed.dataset}${token === undefined ? "" : ` for token ${token}`}.`,
    );
  }

  if (maxPrice !== undefined && offer.price > maxPrice) {
    throw new FatalError(
      "PRICE_TOO_HIGH",
      `An answer costs ${describeAmount(client, offer.price, offer.token)}, ` +
        `more than your limit of ${describeAmount(client, maxPrice, offer.token)}.`,
      { details: { price: offer.price.toString(), allowed: maxPrice.toString() } },
    );
  }
  return offer;
}

/** A verifier that says yes to everything would make any answer true. */
async function requireVerifier({ client }: AskerContext, offer: DomainOffer, known: readonly Hex[]): Promise<void> {
  const code = await read(client.public.getCode({ address: offer.verifier }));
  const found = code === undefined || code === "0x" ? undefined : keccak256(code);
  const isKnown = found === offer.verifierCodeHash && known.some((hash) => hash.toLowerCase() === found);
  if (isKnown) return;

  throw new FatalError(
    "VERIFIER_UNKNOWN",
    `The verifier ${offer.verifier} of circuit ${offer.circuit} has the code hash ${found ?? "of no contract"}, ` +
      "which isn't a known one, so its proofs could mean anything. " +
      "After a new ceremony, you and the data provider both need its keys. " +
      "Only add the hash after you've compared it with the published one.",
    { details: { verifier: offer.verifier, circuit: offer.circuit, ...(found === undefined ? {} : { found }) } },
  );
}

async function requireKey(
  { client }: AskerContext,
  signed: SignedQuestionKey,
  expected: { listed: FetchedDataset; asker: Address; now: number },
): Promise<void> {
  const { listed, asker, now } = expected;
  const { key } = signed;

  const isOurs =
    isAddressEqual(key.provider, listed.provider) && key.dataset === listed.dataset && isAddressEqual(key.asker, asker);
  if (!isOurs) throw keyInvalid("it is for another provider, dataset or asker");
  if (key.expiry < now + MIN_KEY_LIFETIME_S) throw keyInvalid("it ends too soon");

  const problem = await findKeyProblem(client, listed, signed, now);
  if (problem !== undefined) throw keyInvalid(problem);
}

function keyInvalid(why: string): FatalError {
  return new FatalError(
    "QUESTION_KEY_INVALID",
    `The data provider's one-time key can't be used: ${why}. Nothing was sent to it. Check the URL.`,
  );
}
