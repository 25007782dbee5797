import { personOf } from "@quorate/proofs/internal";
import { getQueryMarket, getTrustedProofs } from "../client.ts";
import { memorySubjectStore } from "../storage/subject-store.ts";
import { createSubject } from "../subject/create-subject.ts";
import { toConsentFile } from "../subject/handover.ts";
import { fetchInvitation, toLinkSecret } from "./invitation.ts";
import type { CheckRecord } from "./record.ts";
import { sendReply } from "./reply.ts";
import { completeRequest, sendAgreement } from "./respond.ts";
import { signBlindly } from "./sign-blindly.ts";
import { getTestSecret, type TestPersonName } from "./test-people.ts";
import type { CheckClient } from "./types.ts";

/** Replies to a check as a test person. They sign anything, so it's the data provider that refuses a wrong record. */
export async function playTestPerson(
  client: CheckClient,
  record: CheckRecord,
  name: TestPersonName,
  signal: AbortSignal | undefined,
): Promise<void> {
  const { relays, network, fetch } = client;
  const published = await fetchInvitation(relays, toLinkSecret(record.invitation), { signal });
  const invitation = { ...published, request: { ...published.request, person: personOf(record.papers) } };
  if (name === "declines") return await sendReply(relays, invitation, "declined", { signal });

  const { provider, providerUrl, dataset } = record.draft;
  const { verifiers } = getTrustedProofs(network);
  const market = getQueryMarket(client);
  const secret = getTestSecret(name);
  const store = memorySubjectStore();
  const subject = createSubject({
    client: market,
    secret,
    provider,
    providerUrl,
    dataset,
    store,
    verifiers,
    signal,
    ...(fetch && { fetch }),
  });
  await subject.enrol({});

  const request = await completeRequest(market, subject, invitation, { signal });
  const consent = toConsentFile(await signBlindly(subject, secret, request));
  await sendAgreement(relays, subject, { invitation, request, consent }, { signal });
}
