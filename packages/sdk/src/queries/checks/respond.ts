// The person's side of a check.
import { isQuorateError, pause } from "@quorate/core/internal";
import { type ConsentRequest, openIdentity, sealIdentity } from "@quorate/proofs/internal";
import type { CallOptions, RelayClient } from "@quorate/wire/internal";
import { readDataset } from "../../chain/actions/read-dataset.ts";
import type { MarketClient } from "../../chain/clients/market-client.ts";
import { isSamePerson } from "../asker/is-same-person.ts";
import type { SubjectState } from "../storage/subject-store.ts";
import type { ConsentFile } from "../subject/handover.ts";
import type { SubjectClient } from "../subject/subject-client.ts";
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
  const build = async (state: SubjectState | undefined): Promise<ConsentRequest> => {
    const { root } = await readDataset(client, { dataset });
    // Someone else keeps the asker's identity hash, which the review refuses.
    const identity = { subjectKey: state?.subjectKey ?? subject.publicKey, person: state?.persons[dataset] ?? person };
    return { ...invitation.request, ...identity, root };
  };

  // Several jobs are added up under one of the keys.
  const keys = await listNamedKeys(subject, invitation);
  while (keys.length > 1 && (await findRecordState(subject, await build(keys[0]))) === "missing") keys.shift();

  while ((await findRecordState(subject, await build(keys[0]))) === "unpublished") {
    onWait?.();
    await pause(POLL_INTERVAL_MS, signal);
  }
  return await build(keys[0]);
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

/** The person's keys whose identity document is the one that the asker named, in any spelling. Newest first. */
async function listNamedKeys(
  subject: SubjectClient,
  { request, papers: sealed, identity }: Invitation,
): Promise<SubjectState[]> {
  const isNamed = async ({ persons, papers }: SubjectState): Promise<boolean> => {
    const [person, own] = [persons[request.dataset], papers?.[request.dataset]];
    if (person === request.person) return true;
    // A stored key may have no details to compare. The asker still ignores a consent about anyone else.
    if (own === undefined) return identity !== undefined && Boolean(person);

    const named = await openIdentity(sealed, own);
    return named !== undefined && (await isSamePerson(own, named));
  };

  const found = [];
  for (const state of await subject.states()) if (await isNamed(state)) found.push(state);
  return found;
}

async function findRecordState(
  subject: SubjectClient,
  request: ConsentRequest,
): Promise<"missing" | "unpublished" | undefined> {
  try {
    await subject.review(request);
    return undefined;
  } catch (error) {
    if (isQuorateError(error, "RECORD_NOT_FOUND"))
      return error.details?.state === "unpublished" ? "unpublished" : "missing";
    // The caller's own review reports every other problem.
    return isQuorateError(error, "CONSENT_REFUSED_RECORD") ? "missing" : undefined;
  }
}
