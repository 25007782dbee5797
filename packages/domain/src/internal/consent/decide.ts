import { createSemaphore, unixSeconds } from "@quorate/core/internal";
import { consentMessage, queryOfQuestion, sealIdentity } from "@quorate/proofs/internal";
import { toConsentFile } from "@quorate/sdk/internal/queries";
import { consentHashOf, sealConsent } from "@quorate/wire/internal";
import type { SignIn } from "../storage/consent-log.ts";
import { isPlaced } from "../storage/publications.ts";
import type { Agreement } from "../storage/replies.ts";
import type { ConsentContext } from "./context.ts";
import type { Link } from "./links.ts";
import type { Review } from "./review.ts";

/** Sending a backlog all at once makes every send time out, and each retry adds to the load. */
const MAX_CONCURRENT_SENDS = 8;

/** Signs and stores a consent. {@link sendAgreements} delivers it, even if the person closes the page. */
export async function agree(context: ConsentContext, link: Link, review: Review, signIn: SignIn): Promise<void> {
  const { identity, replies, logger } = context;
  const { request, dataset, secret, replyKey, deadline } = link;
  const { signedInId, subject, key, record, leaf } = review;
  const { asker, askerName, statement } = request;
  const { encryptionKey, expiry: notAfter } = request.questionKey.key;

  // Before anything is awaited, so that an import in between removes this copy.
  context.records.copy(dataset, review.stored, key);
  context.requestRoot();

  const query = queryOfQuestion({ ...request, subjectKey: key.publicKey, person: subject.person });
  const consent = { query, leaf, notAfter, signature: key.sign(consentMessage(query, leaf)) };
  const sealed = await sealConsent(consent, encryptionKey, { ...identity, dataset: dataset.dataset, asker });
  const papers = review.sentPapers && (await sealIdentity(review.sentPapers));

  // An asker may collect consents before paying for any, so they count from now.
  context.history.add(subject, query, { statement, asker, record, validFrom: record.validFrom }, context.now());

  const logged = { at: context.now(), signIn, askerName, statement };
  context.consents.add({
    subjectId: subject.id,
    query,
    leaf,
    asker,
    consentHash: consentHashOf(consent),
    consent: logged,
  });
  replies.addAgreement({
    invitation: { secret, replyKey, deadline },
    datasetId: dataset.id,
    subjectId: subject.id,
    signedInId,
    leaf,
    agreedAt: unixSeconds(context.clock),
    reply: { subjectKey: key.publicKey, papers, consent: toConsentFile({ query, sealed, notAfter }) },
  });
  logger.info("consent_given", { subject: subject.id, asker });
}

/** Tells the asker that there will be no consent. */
export async function decline({ mailbox, replies }: ConsentContext, link: Link): Promise<void> {
  await mailbox.send(link, "declined");
  replies.addDecline(link);
}

/** Sends the consents whose leaves are published. The others wait for the next call, until their deadlines. */
export async function sendAgreements(context: ConsentContext): Promise<void> {
  const { replies, clock, logger } = context;
  const unsent = replies.listUnsent(unixSeconds(clock)).toSorted((a, b) => a.agreedAt - b.agreedAt);
  const slots = createSemaphore(MAX_CONCURRENT_SENDS);

  const send = async (agreement: Agreement): Promise<void> => {
    const leave = await slots.enter();
    await sendIfPublished(context, agreement).catch((error: unknown) => logger.info("consent_not_sent", { error }));
    leave();
  };
  await Promise.all(unsent.map(send));
}

async function sendIfPublished(context: ConsentContext, agreement: Agreement): Promise<void> {
  const { records, publications, replies, mailbox, now } = context;
  const { invitation, datasetId, subjectId, leaf, reply } = agreement;

  // An import changed the record, so the person has to see it again.
  const copy = records.copies(subjectId, datasetId).find((each) => each.leaf === leaf);
  if (copy === undefined) return replies.drop(invitation.secret);

  const root = publications.current(datasetId)?.root ?? 0n;
  const tree = publications.findQueryable(datasetId, root, now(), 0)?.tree;
  if (tree === undefined || !isPlaced(tree, copy.slot, leaf)) return context.requestRoot();

  await mailbox.send(invitation, { ...reply, root });
  replies.markSent(invitation.secret);
}
