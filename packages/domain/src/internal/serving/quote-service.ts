import {
  type Address,
  generateEncryptionKeyPair,
  type Hex,
  hex,
  isQuorateError,
  type Logger,
  type MarketDomain,
  Mutex,
  type QuestionKey,
  type Quote,
  questionKeyTypes,
  quoteDigest,
  quoteTypes,
  sealedQuestionDigest,
  typedDomain,
} from "@quorate/core";
import {
  attributeOf,
  buildInputs,
  checkStatement,
  encodeStatement,
  isNonMalleable,
  parseStatement,
  queryOfQuestion,
  type Statement,
  schemaOf,
  verifyConsent,
} from "@quorate/proofs";
import { hasShare } from "@quorate/service";
import {
  type ConsentContent,
  consentHashOf,
  domainError,
  type KeyRequest,
  openConsent,
  openQuestion,
  type QuestionContent,
  type QuestionMessage,
  type SignedQuestionKey,
  type SignedQuote,
} from "@quorate/wire";
import { keccak256 } from "viem";
import { type ChainReader, isZeroAddress } from "../chain/chain-reader.ts";
import type { Liabilities } from "../chain/liabilities.ts";
import type { DomainConfig, DomainOfferConfig } from "../config.ts";
import { type Dataset, findDataset, type Identity } from "../context.ts";
import type { Publications } from "../storage/publications.ts";
import type { Questions } from "../storage/questions.ts";
import { type Records, toRecordData } from "../storage/records.ts";
import type { StoredSubject, Subjects } from "../storage/subjects.ts";
import type { Budget, Use, Uses } from "../storage/uses.ts";
import { refusal } from "./refusal.ts";

/** The settings that quoting depends on. */
export type QuotePolicy = Pick<DomainConfig, "offers" | "quoteLifeS" | "keyLifeS" | "askers" | "limits">;

/** Signs keys and quotes. */
export type QuoteSigner = {
  readonly address: Address;
  // biome-ignore lint/suspicious/noExplicitAny: viem's accounts take a generic typed data definition, which only `any` accepts for both
  signTypedData(typedData: any): Promise<Hex>;
};

/** Dependencies of {@link createQuoteService}. */
export type QuoteServicePorts = {
  readonly identity: Identity;
  readonly policy: QuotePolicy;
  readonly signer: QuoteSigner;
  readonly datasets: readonly Dataset[];
  readonly subjects: Subjects;
  readonly records: Records;
  readonly publications: Publications;
  readonly questions: Questions;
  readonly uses: Uses;
  readonly liabilities: Liabilities;
  readonly reader: Pick<ChainReader, "codeHash" | "nullifier" | "isSigned">;
  /** The minimum seconds from a question to its answer. */
  readonly leastWindowS: () => number;
  /** How long a dataset's superseded root can still be queried, in seconds. */
  readonly getGraceS: (datasetId: number) => number;
  /** The later of local time and chain time, in Unix seconds. */
  readonly now: () => number;
  readonly logger: Logger;
  /** Called after each persisted step, for tests. */
  readonly onStep?: ((step: "key-stored" | "question-stored") => void) | undefined;
};

/** Issues one-time keys and quotes. */
export type QuoteService = {
  /** @throws `UNKNOWN_DATASET`, `TOO_MANY_KEYS` */
  key(request: KeyRequest, source: string): Promise<SignedQuestionKey>;
  /** @throws `UNKNOWN_DATASET`, `DOMAIN_BUSY`, and `CANNOT_ANSWER` for everything else, whatever the reason is */
  question(message: QuestionMessage): Promise<SignedQuote>;
};

/** A quote that expires sooner would be useless. */
const MIN_QUOTE_LIFETIME_S = 15;

/** Maximum nullifiers checked on chain per question. The next question continues from there. */
const MAX_NULLIFIER_LOOKUPS = 64;

const DAY_S = 86_400;
const SUBJECT_KEY_LIFETIME_S = 600;

/**
 * Creates a {@link QuoteService}. Whether it quotes depends on consent, policy and whether a proof exists, but never on
 * the answer.
 */
export function createQuoteService(ports: QuoteServicePorts): QuoteService {
  const {
    identity,
    policy,
    signer,
    datasets,
    subjects,
    records,
    publications,
    questions,
    uses,
    liabilities,
    reader,
    logger,
  } = ports;
  const { chainId, market, provider } = identity;
  const domain: MarketDomain = { chainId, market };
  const mutex = new Mutex();
  const codeHashes = new Map<Address, Hex>();

  const getDataset = (dataset: Hex): Dataset => {
    const found = datasets.find((candidate) => candidate.dataset === dataset);
    if (found === undefined) throw domainError("UNKNOWN_DATASET", "The provider has no such dataset.");
    return found;
  };

  const pinnedCodeHash = async (verifier: Address): Promise<Hex> => {
    // Read once. If a verifier's code changes under live quotes, the operator has to investigate.
    const known = codeHashes.get(verifier);
    if (known !== undefined) return known;
    const hash = await reader.codeHash(verifier);
    if (hash === undefined) throw refusal("VERIFIER_WITHOUT_CODE", `The verifier ${verifier} has no code.`);
    codeHashes.set(verifier, hash);
    return hash;
  };

  const checkAsker = (asker: Address, now: number): void => {
    const { mode, allow, deny } = policy.askers;
    if (deny.includes(asker) || (mode === "listed" && !allow.includes(asker)))
      throw refusal("ASKER_REFUSED", "The policy does not serve this asker.");
    const { open, since } = questions.countQuotes(asker, now - DAY_S);
    if (open >= policy.limits.openQuotesPerAsker)
      throw refusal("ASKER_LIMIT", "The asker has reached their limit of open quotes.");
    if (since >= policy.limits.quotesPerAskerPerDay)
      throw refusal("ASKER_LIMIT", "The asker has reached their daily limit of quotes.");
  };

  const offerOf = (dataset: Dataset, statement: Statement, verifier: Address): DomainOfferConfig => {
    const { definition } = dataset;
    const isDefined =
      statement.kind === "attribute"
        ? definition.attributes.some((attribute) => attributeOf(attribute) === attributeOf(statement.attribute))
        : definition.scorecards.some((scorecard) => schemaOf(scorecard) === schemaOf(statement.scorecard));
    if (!isDefined) throw refusal("STATEMENT_NOT_OFFERED", "The dataset doesn't have what the question is about.");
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
  };

  /** Finds a use whose nullifier is free on chain. The local state may be an outdated backup. */
  const openUse = async (budget: Budget): Promise<Use> => {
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
    throw refusal("BUDGET_SPENT", "All of this record's answers are used or promised.");
  };

  /**
   * The part that depends on a subject's record. It holds the lock, so that two questions can't take the same index.
   */
  const createQuote = async (input: {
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
  }): Promise<SignedQuote> => {
    const { message, dataset, content, consent, statement, offer, verifierCodeHash, query, subject, now } = input;
    const { keys } = subject;
    if (keys === undefined) throw refusal("SUBJECT_UNKNOWN", "This person hasn't enrolled.");
    const askable = publications.findQueryable(dataset.id, content.root, now, ports.getGraceS(dataset.id));
    if (askable === undefined)
      throw refusal("ROOT_NOT_ASKABLE", "This version of the data (its root) can't be asked about.");
    const record = records
      .of(subject.id, dataset.id)
      .find(({ slot }) => slot !== undefined && isPlaced(askable.tree, slot, consent.leaf));
    if (record?.slot === undefined)
      throw refusal("RECORD_UNKNOWN", "The consent doesn't match any of this person's published records.");
    if (record.leaf !== consent.leaf)
      throw refusal(
        "RECORD_CHANGED",
        "The record has been corrected since. The provider doesn't answer from a record it knows is wrong.",
      );
    const expiry = Math.min(now + policy.quoteLifeS, askable.until ?? Number.MAX_SAFE_INTEGER, consent.notAfter);
    if (expiry < now + MIN_QUOTE_LIFETIME_S)
      throw refusal("TOO_LATE", "The root or the consent expires before anyone could use the quote.");
    const data = toRecordData(dataset.definition, record.body);
    const { topic, validFrom, budget } = record.body;
    const lane = uses.getLane(subject.id, topic, validFrom);
    const use = await openUse({ lane, budget, nk: keys.nk, topic, validFrom });
    const path = askable.tree.path(record.slot);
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
    const quoteId = quoteDigest(quote, domain);
    const { nonce, subjectKey, subjectNonce, person, k } = content;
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
  };

  const judge = async (message: QuestionMessage, dataset: Dataset, now: number): Promise<SignedQuote> => {
    const { asker, encryptionKey } = message;
    const digest = sealedQuestionDigest(
      { asker, dataset: dataset.dataset, encryptionKey, sealedHash: hashSealed(message) },
      domain,
    );
    if (!(await reader.isSigned(asker, digest, message.signature)))
      throw refusal("SIGNATURE_INVALID", "The asker did not sign the question.");
    const earlier = questions.byEncryptionKey(encryptionKey);
    if (earlier !== undefined) {
      // A retry after a lost response gets the same quote.
      const isSame = earlier.sealedHash === hashSealed(message) && earlier.quote.asker === asker;
      if (isSame && earlier.phase === "quoted" && earlier.quote.expiry > now)
        return { quote: earlier.quote, signature: earlier.signature };
      throw refusal("KEY_USED", "The one-time key was used for a question before.");
    }
    const privateKey = questions.findKey(encryptionKey, dataset.id, asker, now);
    if (privateKey === undefined) throw refusal("KEY_UNKNOWN", "The one-time key is unknown, or expired.");
    checkAsker(asker, now);
    const context = { ...identity, dataset: dataset.dataset, asker };
    const content = await openQuestion(message.sealed, privateKey, context);
    const consent = await openConsent(content.consent, privateKey, context);
    const statement = parseStatement(content.statement);
    checkStatement(statement, { now, history: dataset.definition.history });
    const offer = offerOf(dataset, statement, content.verifier);
    const verifierCodeHash = await pinnedCodeHash(offer.verifier);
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
      checkAsker(asker, now);
      liabilities.assertCovered(balances, offer);
      const subject = subjects.byKey(content.subjectKey);
      if (subject === undefined) throw refusal("SUBJECT_UNKNOWN", "This person hasn't enrolled.");
      try {
        return await createQuote({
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
        const { leaf } = consent;
        questions.refused({
          subjectId: subject.id,
          leaf,
          query,
          asker,
          consentHash: consentHashOf(consent),
          reason,
          quotedAt: now,
        });
        // A problem with a record must be indistinguishable from any other refusal.
        throw isQuorateError(error)
          ? error
          : refusal("INTERNAL", "Something went wrong while checking the record.", error);
      }
    });
  };

  return {
    async key({ dataset: wanted, asker }, source) {
      const dataset = getDataset(wanted);
      const now = ports.now();
      const { openKeys: most, openKeysPerSource: mostOfSource } = policy.limits;
      // Key requests are unauthenticated, and askers hold their keys for a day, so subjects get a separate quota.
      const open = questions.openKeys(isZeroAddress(asker) ? "subjects" : "askers", source, now);
      if (!hasShare({ most, mostOfSource }, open.all, open.ofSource))
        throw domainError("TOO_MANY_KEYS", "Too many one-time keys are open. Use the ones you have, or wait.");
      const { publicKey, privateKey } = generateEncryptionKeyPair();
      const key: QuestionKey = {
        provider,
        asker,
        dataset: dataset.dataset,
        encryptionKey: publicKey,
        // A subject's message follows immediately, while a question has to wait for consent.
        expiry: now + (isZeroAddress(asker) ? Math.min(policy.keyLifeS, SUBJECT_KEY_LIFETIME_S) : policy.keyLifeS),
      };
      const signature = await signer.signTypedData({
        domain: typedDomain(domain),
        types: questionKeyTypes,
        primaryType: "QuestionKey",
        message: key,
      });
      questions.addKey({ publicKey, privateKey, datasetId: dataset.id, asker, expiry: key.expiry, source });
      ports.onStep?.("key-stored");
      return { key, signature };
    },
    async question(message) {
      const dataset = getDataset(message.dataset);
      try {
        return await judge(message, dataset, ports.now());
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
        throw domainError("CANNOT_ANSWER", "cannot answer", error);
      }
    },
  };
}

function isPlaced(tree: { readonly size: number; get(index: number): bigint }, slot: number, leaf: bigint): boolean {
  return slot < tree.size && tree.get(slot) === leaf;
}

function hashSealed({ sealed }: QuestionMessage): Hex {
  return keccak256(hex(Buffer.from(sealed, "base64")));
}
