// The person's side of a check.
import { isQuorateError, pause } from "@quorate/core";
import { type ConsentRequest, openIdentity, sealIdentity } from "@quorate/proofs";
import type { CallOptions, RelayClient } from "@quorate/wire";
import { readDataset } from "../actions/read-dataset.ts";
import type { MarketClient } from "../client.ts";
import { isSamePerson } from "../queries/asker/is-same-person.ts";
import type { SubjectState } from "../queries/storage/subject-store.ts";
import type { ConsentFile } from "../queries/subject/handover.ts";
import type { SubjectClient } from "../queries/subject/subject-client.ts";
import type { Invitation } from "./invitation.ts";
import { sendReply } from "./reply.ts";

const POLL_INTERVAL_MS = 3_000;

/**
 * Completes an invitation's request for an enrolled person, who then reviews it as usual. It waits until their record is
 * published, which takes a while after enrolling. Nothing is sent to the asker.
 *
 * @param client The query market's.
 */
export async function completeRequest(
  client: MarketClient,
  subject: SubjectClient,
  invitation: Invitation,
  { signal, onWait }: CallOptions & { readonly onWait?: () => void } = {},
): Promise<ConsentRequest> {
  const { dataset, person } = invitation.request;
  const named = await findNamedKey(subject, invitation);
  // Someone else keeps the asker's identity hash, which the review refuses.
  const identity = { subjectKey: named?.subjectKey ?? subject.publicKey, person: named?.persons[dataset] ?? person };

  const build = async (): Promise<ConsentRequest> => {
    const { root } = await readDataset(client, { dataset });
    return { ...invitation.request, ...identity, root };
  };

  while (await isUnpublished(subject, await build())) {
    onWait?.();
    await pause(POLL_INTERVAL_MS, signal);
  }
  return await build();
}

/** Sends a consent to the asker, with the parts of the person's card that it depends on. */
export async function sendAgreement(
  relays: RelayClient,
  subject: SubjectClient,
  {
    invitation,
    request,
    consent,
  }: { readonly invitation: Invitation; readonly request: ConsentRequest; readonly consent: ConsentFile },
  options?: CallOptions,
): Promise<void> {
  const { subjectKey, dataset, person } = request;
  const state = (await subject.states()).find((each) => each.subjectKey[0] === subjectKey[0]);
  const spelling = person === invitation.request.person ? undefined : state?.papers?.[dataset];
  const sealed = spelling && (await sealIdentity(spelling));

  // The provider refuses the chain's newest root until it's final.
  const root = (await subject.records()).find((record) => record.root !== undefined)?.root ?? request.root;
  await sendReply(relays, invitation, { subjectKey, papers: sealed, root, consent }, options);
}

/** The newest of the person's keys whose identity document is the one that the asker named, in any spelling. */
async function findNamedKey(
  subject: SubjectClient,
  { request, papers: sealed }: Invitation,
): Promise<SubjectState | undefined> {
  for (const state of await subject.states()) {
    if (state.persons[request.dataset] === request.person) return state;

    const own = state.papers?.[request.dataset];
    const named = own && (await openIdentity(sealed, own));
    if (own && named && (await isSamePerson(own, named))) return state;
  }
  return undefined;
}

async function isUnpublished(subject: SubjectClient, request: ConsentRequest): Promise<boolean> {
  try {
    await subject.review(request);
    return false;
  } catch (error) {
    // The caller's own review reports every other problem.
    return isQuorateError(error, "RECORD_NOT_FOUND") && error.details?.state === "unpublished";
  }
}
