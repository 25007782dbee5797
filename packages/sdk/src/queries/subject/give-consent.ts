import { FatalError, unixSeconds } from "@quorate/core/internal";
import {
  type ConsentRequest,
  type ConsentReview,
  type DetailedConsentReview,
  queryOfQuestion,
  type RecordData,
  reviewConsent,
  signConsent,
} from "@quorate/proofs/internal";
import { type JsonObject, sealConsent } from "@quorate/wire/internal";
import { isAddressEqual, keccak256 } from "viem";
import { readDataset } from "../../chain/actions/read-dataset.ts";
import { readRoot } from "../../chain/actions/read-root.ts";
import { read } from "../../chain/reading/read.ts";
import type { GivenConsent } from "../storage/subject-store.ts";
import { fetchRecords } from "./fetch-records.ts";
import {
  findRecordForStatement,
  findSeenRecord,
  getAcceptedRecords,
  requirePath,
  requirePerson,
  toEarlierConsent,
  toSeenRecord,
} from "./own-records.ts";
import type { SealedConsent } from "./subject-client.ts";
import type { SubjectContext } from "./subject-context.ts";

/** A review with the record that the consent would be about. */
type ReviewedRequest = { readonly review: DetailedConsentReview; readonly record: RecordData };

/**
 * See `SubjectClient.review`.
 *
 * @param others Lists the consents given under the subject's other keys.
 */
export async function reviewRequest(
  context: SubjectContext,
  request: ConsentRequest,
  others: () => Promise<readonly GivenConsent[]>,
): Promise<ReviewedRequest> {
  const { client, domain, subject, channel, verifiers, clock } = context;
  const { dataset, definition } = await channel.dataset();
  const state = await context.loadState();
  const consents = [...state.consents, ...(await others())];

  const { root: shownRoot, records, identityChange } = await fetchRecords(context);
  if (identityChange !== undefined) {
    throw new FatalError(
      "CONSENT_REFUSED_RECORD_CHANGED",
      `Do not consent yet: ${identityChange.changes.join(", ")}, says your provider. ` +
        "If that's right, accept the change. If not, ask the provider.",
      { docsPath: "protocol/queries.md#what-the-subjects-client-checks" },
    );
  }
  const { shown, record } = findRecordForStatement(records, request.statement);

  const [asked, latest, code, keyProblem] = await Promise.all([
    readRoot(client, { dataset: request.dataset, root: request.root }),
    readRoot(client, { dataset: request.dataset, root: shownRoot }),
    read(client.public.getCode({ address: request.verifier })),
    channel.findKeyProblem(request.questionKey),
  ]);
  const onChain = await readDataset(client, { dataset: request.dataset });

  // The provider's Merkle proofs are for its latest data. Consent applies to a record, whichever root the query
  // ends up using. So it's enough that the record is under a published root, and that the request's root is
  // published too.
  const isNewer = request.root !== shownRoot && asked.publishedAt > 0 && !asked.revoked;
  const root = isNewer ? latest : asked;
  const isOwnProvider = isAddressEqual(onChain.provider, subject.provider);

  const query = queryOfQuestion(request);
  const review = reviewConsent({
    request: isNewer ? { ...request, root: shownRoot } : request,
    subject,
    record: {
      record,
      person: requirePerson(state, dataset),
      path: requirePath(shown),
      stored: getAcceptedRecords(state, dataset, definition),
    },
    // Repeating a consent because its file was lost doesn't count as an earlier answer.
    earlier: consents
      .filter((given) => given.query !== query)
      .map((given) => toEarlierConsent(given, state, definition)),
    chainFacts: {
      root: isOwnProvider ? root : { ...root, publishedAt: 0, askable: false },
      verifierCodeHash: keccak256(code ?? "0x"),
      keySignerOk: keyProblem === undefined,
    },
    knownVerifiers: verifiers,
    domain,
    now: unixSeconds(clock),
  });
  return { review, record };
}

/** Signs a reviewed request, encrypts the consent to the provider, and stores it. */
export async function giveConsent(
  { domain, subject, clock, changeState }: SubjectContext,
  request: ConsentRequest,
  { review, record }: { readonly review: ConsentReview; readonly record: RecordData },
  notAfter: number | undefined,
): Promise<SealedConsent> {
  const { provider } = subject;
  const { dataset, asker } = request;
  const { key } = request.questionKey;
  const until = Math.min(notAfter ?? key.expiry, key.expiry);

  const consent = signConsent(review, subject, until);
  const sealed = await sealConsent(consent, key.encryptionKey, { ...domain, provider, dataset, asker });

  const given = {
    query: review.query,
    dataset,
    asker,
    statement: request.statement as unknown as JsonObject,
    validFrom: record.validFrom,
    notAfter: until,
    givenAt: clock.now(),
  };
  // Store it before returning it, so that there's always a record of what an asker may know.
  await changeState((state) => {
    const isNew = findSeenRecord(state, dataset, record) === undefined;
    return {
      ...state,
      seen: isNew ? [...state.seen, toSeenRecord(dataset, record)] : state.seen,
      consents: [...state.consents.filter(({ query }) => query !== given.query), given],
    };
  });

  return { query: review.query, sealed, notAfter: until };
}
