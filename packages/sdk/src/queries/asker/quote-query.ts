import {
  FatalError,
  isQuorateError,
  quoteDigest,
  RetryableError,
  sealedQuestionTypes,
  typedDomain,
} from "@quorate/core/internal";
import { type QuestionMessage, type SignedQuote, sealQuestion } from "@quorate/wire/internal";
import { BaseError, type Hex, isAddressEqual, keccak256 } from "viem";
import { readDataset } from "../../chain/actions/read-dataset.ts";
import { type ReadRootReturnType, readRoot } from "../../chain/actions/read-root.ts";
import { verifySigner } from "../../chain/actions/verify-signer.ts";
import type { SigningWallet } from "../../chain/clients/market-client.ts";
import { getBlockHead } from "../../chain/reading/head.ts";
import { requireAccount } from "../../chain/sending/send-call.ts";
import { type AskerContext, addToQuery, refuseReplaced, requireQuery } from "../context.ts";
import type { QueryRecord } from "../storage/record.ts";
import { quoteExpired } from "./ask-query.ts";
import { findQuote } from "./find-quote.ts";

const UNPAID = ["CANNOT_ANSWER", "QUESTION_KEY_EXPIRED", "VERIFIER_UNKNOWN"] as const;

/**
 * Sends the encrypted query to the provider, and gets its quote. The ciphertext is stored first, so that a retry
 * sends the same bytes. A stored quote isn't requested again.
 *
 * @param consent The subject's encrypted consent in base64. Default: the stored one.
 * @throws FatalError `CONSENT_MISSING`, `QUOTE_MISMATCH`, `QUESTION_KEY_EXPIRED`, `CANNOT_ANSWER` (nothing was paid,
 *   and the provider doesn't say why); a RetryableError for a connection failure, after which it's safe to call again.
 */
export async function quoteQuery(
  context: AskerContext,
  queryId: Hex,
  consent: string | undefined,
  signal?: AbortSignal,
): Promise<SignedQuote> {
  const record = await requireQuery(context, queryId);
  if (record.quote !== undefined) return record.quote;

  try {
    return await requestQuote(context, record, consent, signal);
  } catch (error) {
    if (!UNPAID.some((code) => isQuorateError(error, code))) throw error;
    // These errors claim that nothing was paid, which a store restored from a backup can't know.
    const asked = await findQuote(context, record);
    if (asked?.quote === undefined) throw error;
    return asked.quote;
  }
}

async function requestQuote(
  context: AskerContext,
  known: QueryRecord,
  consent: string | undefined,
  signal: AbortSignal | undefined,
): Promise<SignedQuote> {
  const { queryId } = known;
  if (known.refusedAt !== undefined) throw cannotAnswer();
  await refuseReplaced(context, known.offer, signal);

  const storeMessage = async (root: bigint, sealedConsent: string): Promise<QueryRecord> => {
    const message = await sealMessage(context, { ...known, root }, sealedConsent);
    signal?.throwIfAborted();
    return await addToQuery(context, queryId, { root, message });
  };

  let record = known;
  const head = await getBlockHead(context.client);
  if (record.message === undefined) {
    if (consent === undefined)
      throw consentMissing(queryId, "Send them the request, then continue with their consent.");
    if (record.key.key.expiry <= head.timestamp) throw keyExpired();
    record = await storeMessage(await chooseRoot(context, record, head.timestamp), consent);
  }

  let quoted = await request(context, record, head.timestamp, signal);
  if (quoted instanceof Error) {
    const asked = await findQuote(context, record);
    if (asked?.quote !== undefined) return asked.quote;

    // A person who enrolled after `prepare`, or whose record was corrected, consented to a leaf that its root lacks.
    const root = await findNewerRoot(context, record, head.timestamp, signal);
    if (root !== undefined) {
      if (consent === undefined) throw consentMissing(queryId, "The provider's data has changed, so pass it again.");
      record = await storeMessage(root, consent);
      quoted = await request(context, record, head.timestamp, signal);
    }
  }

  if (quoted instanceof Error) {
    await addToQuery(context, queryId, { refusedAt: context.clock.now() });
    throw cannotAnswer(quoted);
  }

  await validateQuote(context, record, quoted, head.timestamp);
  await addToQuery(context, queryId, { quote: quoted });
  return quoted;
}

/** Sends the stored message. Returns the quote, or the provider's refusal. */
async function request(
  context: AskerContext,
  record: QueryRecord,
  now: number,
  signal: AbortSignal | undefined,
): Promise<SignedQuote | Error> {
  try {
    return await context.connect(record.providerUrl, signal).question(record.message as QuestionMessage);
  } catch (error) {
    if (!isQuorateError(error, "CANNOT_ANSWER")) throw error;
    if (record.key.key.expiry <= now) throw keyExpired(error);
    return error;
  }
}

/**
 * The provider's latest final root, if the chain confirms that it replaced the query's. The provider has read the query
 * by now, but the consent fixes the leaf, so no choice of tree changes the answer.
 */
async function findNewerRoot(
  context: AskerContext,
  { dataset, root, providerUrl }: QueryRecord,
  now: number,
  signal: AbortSignal | undefined,
): Promise<bigint | undefined> {
  const { supersededAt } = await readRoot(context.client, { dataset, root });
  if (supersededAt === 0) return undefined;

  const { datasets } = await context.connect(providerUrl, signal).info();
  const latest = datasets.find((each) => each.dataset === dataset)?.root;
  if (latest === undefined || latest === root) return undefined;

  const facts = await readRoot(context.client, { dataset, root: latest });
  const { grace } = await readDataset(context.client, { dataset });
  return facts.publishedAt >= supersededAt && isUsable(facts, grace, now) ? latest : undefined;
}

/** A root with less of its grace period left could expire before the query is paid for. */
const MIN_GRACE_S = 900;

function isUsable({ askable, supersededAt }: ReadRootReturnType, grace: number, now: number): boolean {
  const hasTimeLeft = supersededAt === 0 || supersededAt + grace > now + MIN_GRACE_S;
  return askable && hasTimeLeft;
}

/**
 * Uses the root from `prepare` while it can still be queried, or else the current one. Neither the query nor the
 * consent commits to a root, and the subject may take a while.
 */
async function chooseRoot({ client }: AskerContext, record: QueryRecord, now: number): Promise<bigint> {
  const { dataset, root } = record;
  const facts = await readRoot(client, { dataset, root });
  const onChain = await readDataset(client, { dataset });
  if (isUsable(facts, onChain.grace, now)) return root;
  if (onChain.root !== 0n) return onChain.root;

  throw new RetryableError(
    "DATASET_NOT_PUBLISHED",
    `Dataset ${dataset} has no current root: its provider revoked it. Nothing was sent. ` +
      "Ask again once it has published.",
  );
}

async function sealMessage(context: AskerContext, record: QueryRecord, consent: string): Promise<QuestionMessage> {
  const { client, domain } = context;
  const { dataset, provider, asker, root, statement, nonce, subjectKey, subjectNonce, person, k } = record;
  const { encryptionKey } = record.key.key;

  const account = requireAccount(client);
  if (!isAddressEqual(account.address, asker)) {
    throw new FatalError(
      "QUERY_OF_OTHER_ASKER",
      `Query ${record.queryId} is ${asker}'s, but this client signs as ${account.address}. Use the asker's wallet.`,
    );
  }

  const { verifier } = record.offer;
  const sealed = await sealQuestion(
    { root, verifier, statement, nonce, subjectKey, subjectNonce, person, k, consent },
    encryptionKey,
    { ...domain, provider, dataset, asker },
  );

  const sealedHash = keccak256(Uint8Array.from(atob(sealed), (char) => char.charCodeAt(0)));
  const wallet = client.wallet as SigningWallet;
  try {
    const signature = await wallet.signTypedData({
      account,
      domain: typedDomain(domain),
      types: sealedQuestionTypes,
      primaryType: "SealedQuestion",
      message: { asker, dataset, encryptionKey, sealedHash },
    });
    return { encryptionKey, dataset, asker, sealed, signature };
  } catch (cause) {
    if (!(cause instanceof BaseError)) throw cause;
    throw new FatalError(
      "WALLET_REFUSED",
      `The wallet did not sign the sealed query: ${cause.shortMessage}. Nothing was sent, so you can try again.`,
      { cause },
    );
  }
}

/** The quote commits the asker's money, so every field is compared with what was asked and advertised. */
async function validateQuote(
  { client, domain }: AskerContext,
  record: QueryRecord,
  { quote, signature }: SignedQuote,
  now: number,
): Promise<void> {
  const { offer } = record;
  const matches = {
    asker: isAddressEqual(quote.asker, record.asker),
    provider: isAddressEqual(quote.provider, record.provider),
    query: quote.query === BigInt(record.queryId),
    dataset: quote.dataset === record.dataset,
    root: quote.root === record.root,
    verifier: isAddressEqual(quote.verifier, offer.verifier),
    "code hash of the verifier": quote.verifierCodeHash === offer.verifierCodeHash,
    token: isAddressEqual(quote.token, offer.token),
    price: quote.price <= offer.price,
    bond: quote.bond >= offer.bond,
    window: quote.window <= offer.window,
  };

  const wrong = Object.entries(matches).flatMap(([field, isRight]) => (isRight ? [] : [field]));
  if (wrong.length > 0) {
    throw new FatalError(
      "QUOTE_MISMATCH",
      `The provider's quote doesn't match your query or its own offer: ${wrong.join(", ")}. You haven't paid. ` +
        "Don't use this provider.",
      { details: { fields: wrong.join(",") } },
    );
  }
  if (quote.expiry <= now) throw quoteExpired();

  // The contract verifies the signature again before taking the price, so a lying endpoint can only waste gas.
  const { standing } = await verifySigner(client, {
    provider: quote.provider,
    digest: quoteDigest(quote, domain),
    signature,
    tokens: [quote.token],
    now,
    limits: { bond: quote.bond, window: quote.window },
    fromBlock: record.createdAtBlock,
  });
  if (standing === "none") {
    throw new FatalError(
      "QUOTE_MISMATCH",
      "The quote wasn't signed by the provider, or by an agent acting within its limits. You haven't paid.",
      { details: { fields: "signature" } },
    );
  }
}

function consentMissing(queryId: Hex, advice: string): FatalError {
  return new FatalError("CONSENT_MISSING", `The person's consent to query ${queryId} is missing. ${advice}`);
}

function keyExpired(cause?: unknown): RetryableError {
  return new RetryableError(
    "QUESTION_KEY_EXPIRED",
    "The query expired before it arrived. You haven't paid. Ask again, with a new consent.",
    { cause },
  );
}

function cannotAnswer(cause?: unknown): FatalError {
  return new FatalError(
    "CANNOT_ANSWER",
    "The data provider can't answer. It won't say if that's the consent, the record or its rules. " +
      "You haven't paid. The person can ask why.",
    { cause },
  );
}
