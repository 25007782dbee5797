import { type Hex, type Quote, quoteDigest, quoteTypes, typedDomain } from "@quorate/core/internal";
import { buildInputs, type RecordTree, type Statement } from "@quorate/proofs/internal";
import {
  type ConsentContent,
  consentHashOf,
  type QuestionContent,
  type QuestionMessage,
  type SignedQuote,
} from "@quorate/wire/internal";
import type { DomainOfferConfig } from "../config.ts";
import type { Dataset } from "../context.ts";
import { findOnlyRecord } from "../several-records.ts";
import { findHold } from "../sources/holds.ts";
import { isExpired } from "../storage/freshness.ts";
import { isPlaced } from "../storage/publications.ts";
import { type StoredRecord, toRecordData } from "../storage/records.ts";
import type { StoredSubject } from "../storage/subjects.ts";
import type { Budget, Use } from "../storage/uses.ts";
import { hashSealed, type QuoteContext } from "./quote-context.ts";
import { refusal } from "./refusal.ts";

/** A quote that expires sooner would be useless. */
const MIN_QUOTE_LIFETIME_S = 15;

/** Maximum nullifiers checked on chain per question. The next question continues from there. */
const MAX_NULLIFIER_LOOKUPS = 64;

/** A question whose asker, statement and consent were checked. */
type CheckedQuestion = {
  readonly message: QuestionMessage;
  readonly dataset: Dataset;
  readonly content: QuestionContent;
  readonly consent: ConsentContent;
  readonly statement: Statement;
  readonly offer: DomainOfferConfig;
  readonly verifierCodeHash: Hex;
  readonly query: bigint;
  readonly subject: StoredSubject;
  readonly now: number;
};

/** The part that depends on a subject's record. The caller holds the lock, so that two questions can't take one index. */
export async function createQuote(ports: QuoteContext, input: CheckedQuestion): Promise<SignedQuote> {
  const { identity, policy, signer, publications, questions, history, uses, logger, domain } = ports;
  const { chainId, market, provider } = identity;
  const { message, dataset, content, consent, statement, offer, verifierCodeHash, query, subject, now } = input;
  const { keys } = subject;
  if (keys === undefined) throw refusal("SUBJECT_UNKNOWN", "This person hasn't enrolled.");

  const askable = publications.findQueryable(dataset.id, content.root, now, ports.getGraceS(dataset.id));
  if (askable === undefined)
    throw refusal("ROOT_NOT_ASKABLE", "This version of the data (its root) can't be asked about.");

  const record = requireRecord(ports, input, askable.tree);
  if (!history.allows(subject, message.asker, statement, policy.thresholdsPerAsker))
    throw refusal("THRESHOLD_LIMIT", "The asker has reached their limit of different questions about this person.");

  const expiry = Math.min(now + policy.quoteLifeS, askable.until ?? Number.MAX_SAFE_INTEGER, consent.notAfter);
  if (expiry < now + MIN_QUOTE_LIFETIME_S)
    throw refusal("TOO_LATE", "The root or the consent expires before anyone could use the quote.");

  const body = uses.withRenewals(subject.id, record.body);
  const data = toRecordData(dataset.definition, body);
  const { topic, validFrom, budget } = body;
  const lane = uses.getLane(subject.id, topic, validFrom);
  const use = await findUnusedUse(ports, { lane, budget, nk: keys.nk, topic, validFrom });
  // Only now are the answers known that a restored backup lacks.
  if (!uses.allows(subject.id, record.body, message.asker, statement))
    throw refusal("THRESHOLD_LIMIT", "The asker has had as many different questions as this record's budget.");

  const path = askable.tree.path(record.slot);

  // This throws if no proof exists.
  buildInputs({
    question: { chainId, market, provider, asker: message.asker, ...content, statement },
    record: data,
    subjectKey: keys.publicKey,
    person: subject.person,
    nk: keys.nk,
    consent,
    path,
    root: content.root,
    i: use.i,
    now,
  });

  const quote: Quote = {
    asker: message.asker,
    provider,
    query,
    dataset: dataset.dataset,
    root: content.root,
    verifier: offer.verifier,
    verifierCodeHash,
    token: offer.token,
    price: offer.price,
    bond: offer.bond,
    window: offer.window,
    expiry,
  };
  const signature = await signer.signTypedData({
    domain: typedDomain(domain),
    types: quoteTypes,
    primaryType: "Quote",
    message: quote,
  });

  // The record may have ended while the chain or the signer was awaited.
  requireRecord(ports, input, askable.tree);

  const quoteId = quoteDigest(quote, domain);
  const { nonce, subjectKey, subjectNonce, person, k } = content;
  history.add(subject, query, { statement, validFrom, record: data, asker: message.asker }, now);
  questions.add({
    quoteId,
    quote,
    signature,
    encryptionKey: message.encryptionKey,
    sealedHash: hashSealed(message),
    datasetId: dataset.id,
    body: {
      statement,
      nonce,
      subjectKey,
      subjectNonce,
      person,
      k,
      consent,
      record: data,
      path,
      nk: keys.nk,
      subjectId: subject.id,
      lane,
    },
    use,
    consentHash: consentHashOf(consent),
    now,
  });
  ports.onStep?.("question-stored");
  logger.info("question_quoted", { id: quoteId, asker: quote.asker, price: quote.price, expiry });

  return { quote, signature };
}

/** Finds the record that a consent names, if it still gives answers. */
function requireRecord(
  ports: QuoteContext,
  { dataset, subject, consent, statement, now }: CheckedQuestion,
  tree: RecordTree,
): StoredRecord & { readonly slot: number } {
  const { records, policy } = ports;
  const candidates = [...records.of(subject.id, dataset.id), ...records.copies(subject.id, dataset.id)];
  const record = candidates.find(({ slot }) => isPlaced(tree, slot, consent.leaf));
  if (record?.slot === undefined)
    throw refusal("RECORD_UNKNOWN", "The consent doesn't match any of this person's published records.");
  if (record.leaf !== consent.leaf)
    throw refusal(
      "RECORD_CHANGED",
      "The record has been corrected since. The provider doesn't answer from a record it knows is wrong.",
    );

  const hold = findHold(ports, dataset, subject, statement, { now, maxAgeS: policy.maxRecordAgeS });
  if (hold !== undefined && hold !== "notAddable")
    throw refusal("JOBS_UNSETTLED", `This person's jobs give no answers (${hold}). The status command says why.`);

  const original = findOnlyRecord(ports, dataset, subject, statement);
  if (original === "several" || hold !== undefined)
    throw refusal("SEVERAL_RECORDS", "This person has current records under several references.");
  if (original !== undefined && isExpired(original, dataset, policy.maxRecordAgeS, { asOf: statement.asOf, now }))
    throw refusal(
      "RECORD_UNCONFIRMED",
      "No import has listed this record within maxRecordAgeS. Import a current export.",
    );

  return { ...record, slot: record.slot };
}

/** Finds a use whose nullifier is free on chain. The local state may be an outdated backup. */
async function findUnusedUse(ports: QuoteContext, budget: Budget): Promise<Use> {
  const { identity, uses, reader, logger } = ports;
  const { provider } = identity;
  let looked = 0;
  for (const use of uses.free(budget)) {
    const found = await reader.nullifier(provider, use.nullifier);
    if (found === "free") return use;

    logger.warn("nullifier_used", { found });
    // Only persist this if most endpoints agree, so that a lying one can't exhaust a budget.
    if (found === "used") uses.spend(budget.lane, use.i);
    looked += 1;
    if (looked === MAX_NULLIFIER_LOOKUPS) break;
  }
  throw refusal("BUDGET_SPENT", "All of this record's answers for this year are used or promised.");
}
