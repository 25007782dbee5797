import {
  type Address,
  type Hex,
  isQuorateError,
  Mutex,
  RetryableError,
  sealedQuestionDigest,
} from "@quorate/core/internal";
import {
  attributeOf,
  checkStatement,
  encodeStatement,
  isNonMalleable,
  parseStatement,
  queryOfQuestion,
  type Statement,
  schemaOf,
  verifyConsent,
} from "@quorate/proofs/internal";
import {
  consentHashOf,
  domainError,
  type KeyExpiry,
  type KeyRequest,
  openConsent,
  openQuestion,
  type QuestionMessage,
  type SignedQuestionKey,
  type SignedQuote,
} from "@quorate/wire/internal";
import type { DomainOfferConfig } from "../config.ts";
import { type Dataset, findDataset } from "../context.ts";
import { servesAsker } from "./askers.ts";
import { createQuote } from "./create-quote.ts";
import { issueKey } from "./issue-key.ts";
import { getDataset, hashSealed, type QuoteContext, type QuoteServicePorts } from "./quote-context.ts";
import { refusal } from "./refusal.ts";

/** Issues one-time keys and quotes. */
export type QuoteService = {
  /** @throws `UNKNOWN_DATASET`, `TOO_MANY_KEYS`, and `CANNOT_ANSWER` for an asker that isn't served */
  key(request: KeyRequest, source: string): Promise<SignedQuestionKey>;
  expireKey(request: KeyExpiry): void;
  /** @throws `UNKNOWN_DATASET`, `DOMAIN_BUSY`, and `CANNOT_ANSWER` for everything else, whatever the reason is */
  question(message: QuestionMessage): Promise<SignedQuote>;
};

const DAY_S = 86_400;

/** Reasons that pass. They're found before any person is looked up, so asking for a retry reveals nothing about one. */
const SHORTAGES = ["ASKER_LIMIT", "BOND_LIMIT", "BOND_SHORT", "GAS_PRICE_HIGH", "GAS_SHORT"];

/**
 * Creates a {@link QuoteService}. Whether it quotes depends on consent, policy and whether a proof exists, but never on
 * the answer.
 */
export function createQuoteService(ports: QuoteServicePorts): QuoteService {
  const { chainId, market } = ports.identity;
  const context: QuoteContext = { ...ports, domain: { chainId, market }, mutex: new Mutex(), codeHashes: new Map() };

  return {
    key: (request, source) => issueKey(context, request, source),
    expireKey: ({ encryptionKey, expiresInS }) => ports.questions.expireKey(encryptionKey, ports.now() + expiresInS),
    question: (message) => quoteOrRefuse(context, message),
  };
}

/** Logs why a question is refused, and gives the asker the same error for every reason but a shortage. */
async function quoteOrRefuse(ports: QuoteContext, message: QuestionMessage): Promise<SignedQuote> {
  const { logger } = ports;
  const dataset = getDataset(ports, message.dataset);
  try {
    return await judgeQuestion(ports, message, dataset, ports.now());
  } catch (error) {
    if (!isQuorateError(error)) {
      logger.error("question_failed", { error });
      throw domainError(
        "DOMAIN_BUSY",
        "The data provider can't reach a service that it needs. Try again later.",
        error,
      );
    }

    const { code, message: reason, cause } = error;
    logger.info("question_refused", {
      asker: message.asker,
      code,
      reason,
      ...(cause === undefined ? {} : { cause }),
    });
    if (SHORTAGES.includes(code) || error instanceof RetryableError)
      throw domainError("DOMAIN_BUSY", "The data provider can't take this query right now. Try again later.", error);
    throw domainError("CANNOT_ANSWER", "cannot answer", error);
  }
}

async function judgeQuestion(
  ports: QuoteContext,
  message: QuestionMessage,
  dataset: Dataset,
  now: number,
): Promise<SignedQuote> {
  const { identity, subjects, questions, liabilities, reader, domain, mutex } = ports;
  const { chainId, market, provider } = identity;
  const { asker, encryptionKey } = message;

  const digest = sealedQuestionDigest(
    { asker, dataset: dataset.dataset, encryptionKey, sealedHash: hashSealed(message) },
    domain,
  );
  if (!(await reader.isSigned(asker, digest, message.signature)))
    throw refusal("SIGNATURE_INVALID", "The asker didn't sign the query.");

  const earlier = questions.byEncryptionKey(encryptionKey);
  if (earlier !== undefined) {
    // A retry after a lost response gets the same quote.
    const isSame = earlier.sealedHash === hashSealed(message) && earlier.quote.asker === asker;
    if (isSame && earlier.phase === "quoted" && earlier.quote.expiry > now)
      return { quote: earlier.quote, signature: earlier.signature };
    throw refusal("KEY_USED", "The one-time key was used for an earlier query.");
  }

  const privateKey = questions.findKey(encryptionKey, dataset.id, asker, now);
  if (privateKey === undefined) throw refusal("KEY_UNKNOWN", "The one-time key is unknown, or expired.");
  checkAsker(ports, asker, now);

  const context = { ...identity, dataset: dataset.dataset, asker };
  const content = await openQuestion(message.sealed, privateKey, context);
  const consent = await openConsent(content.consent, privateKey, context);
  const statement = parseStatement(content.statement);
  checkStatement(statement, { now, history: dataset.definition.history });

  const offer = findOffer(ports, dataset, statement, content.verifier);
  const verifierCodeHash = await getPinnedCodeHash(ports, offer.verifier);
  // That verifier would reject every proof from this version's circuits, and the bond would be lost.
  if (!isNonMalleable(offer.circuit, verifierCodeHash)) {
    throw refusal("VERIFIER_OUTDATED", "The verifier is from the first release. Deploy this version's verifier.");
  }

  const balances = await liabilities.readBalances(offer.token);
  const question = { chainId, market, provider, asker, ...content, statement };
  const query = queryOfQuestion(question);

  // Check consent first, so that nobody learns whether a record exists without it.
  verifyConsent({ consent, question, now });

  return mutex.run(async () => {
    if (questions.hasQuery(query)) throw refusal("QUERY_KNOWN", "The query was quoted before.");
    checkAsker(ports, asker, now);
    liabilities.assertCovered(balances, offer, questions.countQuotes(asker, now).open > 0);

    const keyOwner = subjects.byKey(content.subjectKey);
    const subject = keyOwner ?? ports.hostedKeys.findSubject(content.subjectKey);
    if (subject === undefined) throw refusal("SUBJECT_UNKNOWN", "This person hasn't enrolled.");

    // The consent page logs its own consents.
    const entry = { subjectId: subject.id, leaf: consent.leaf, query, asker, consentHash: consentHashOf(consent) };
    if (keyOwner !== undefined)
      ports.consents.add({ ...entry, consent: { at: now, signIn: { method: "own key" }, statement } });

    try {
      return await createQuote(ports, {
        message,
        dataset,
        content,
        consent,
        statement,
        offer,
        verifierCodeHash,
        query,
        subject,
        now,
      });
    } catch (error) {
      const reason = isQuorateError(error) ? error.code : "INTERNAL";
      questions.refused({ ...entry, reason, quotedAt: now });
      // A problem with a record must be indistinguishable from any other refusal.
      throw isQuorateError(error) && !(error instanceof RetryableError)
        ? error
        : refusal("INTERNAL", "Something went wrong while checking the record.", error);
    }
  });
}

function checkAsker(ports: QuoteContext, asker: Address, now: number): void {
  const { policy, questions } = ports;
  if (!servesAsker(policy.askers, asker)) throw refusal("ASKER_REFUSED", "The policy does not serve this asker.");

  const { open, since } = questions.countQuotes(asker, now - DAY_S);
  if (open >= policy.limits.openQuotesPerAsker)
    throw refusal("ASKER_LIMIT", "The asker has reached their limit of open quotes.");
  if (since >= policy.limits.quotesPerAskerPerDay)
    throw refusal("ASKER_LIMIT", "The asker has reached their daily limit of quotes.");
}

function findOffer(ports: QuoteContext, dataset: Dataset, statement: Statement, verifier: Address): DomainOfferConfig {
  const { policy, datasets } = ports;
  const { definition } = dataset;
  const isDefined =
    statement.kind === "attribute"
      ? definition.attributes.some((attribute) => attributeOf(attribute) === attributeOf(statement.attribute))
      : definition.scorecards.some((scorecard) => schemaOf(scorecard) === schemaOf(statement.scorecard));
  if (!isDefined) throw refusal("STATEMENT_NOT_OFFERED", "The dataset doesn't have what the query is about.");

  const { circuit } = encodeStatement(statement);
  const offer = policy.offers.find(
    (candidate) =>
      findDataset(datasets, candidate.dataset).id === dataset.id &&
      candidate.circuit === circuit &&
      candidate.verifier === verifier,
  );
  if (offer === undefined) throw refusal("VERIFIER_NOT_OFFERED", "The policy does not offer this verifier.");
  if (offer.window <= ports.leastWindowS())
    throw refusal(
      "WINDOW_TOO_SHORT",
      "The answer would be late. Offer a window that's long enough for finality and a proof.",
    );

  return offer;
}

async function getPinnedCodeHash(ports: QuoteContext, verifier: Address): Promise<Hex> {
  const { reader, codeHashes } = ports;
  // Read once. If a verifier's code changes under live quotes, the operator has to investigate.
  const known = codeHashes.get(verifier);
  if (known !== undefined) return known;

  const hash = await reader.codeHash(verifier);
  if (hash === undefined) throw refusal("VERIFIER_WITHOUT_CODE", `The verifier ${verifier} has no code.`);
  codeHashes.set(verifier, hash);
  return hash;
}
