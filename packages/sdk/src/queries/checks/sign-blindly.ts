import {
  type ConsentRequest,
  consentMessage,
  leafOf,
  queryOfQuestion,
  subjectFromSecret,
  subjectIdOf,
} from "@quorate/proofs/internal";
import { sealConsent } from "@quorate/wire/internal";
import type { SealedConsent, SubjectClient } from "../subject/subject-client.ts";

/** Signs without a review, as a careless or cheating client would. For test people and the demo. */
export async function signBlindly(
  client: SubjectClient,
  secret: Uint8Array,
  request: ConsentRequest,
): Promise<SealedConsent> {
  const { chainId, market, provider, dataset, asker, person } = request;
  const { encryptionKey, expiry: notAfter } = request.questionKey.key;
  const subject = subjectFromSecret(secret, provider);
  const [view] = await client.records();
  if (view === undefined) throw new TypeError("the provider shows no record");

  const query = queryOfQuestion(request);
  const leaf = leafOf(view.record, { subjectId: subjectIdOf(subject.publicKey, person), nk: subject.nk });
  const consent = { query, leaf, notAfter, signature: subject.sign(consentMessage(query, leaf)) };
  const sealed = await sealConsent(consent, encryptionKey, { chainId, market, provider, dataset, asker });
  return { query, sealed, notAfter };
}
